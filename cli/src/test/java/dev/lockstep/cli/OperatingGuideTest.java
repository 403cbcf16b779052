package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.ManualPage;
import dev.lockstep.cli.fixtures.TestGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs the shell blocks of the README and of the operator's pages as they stand, with other ports.
 * Each chapter runs in a folder of its own.
 */
@Tag("slow")
@Timeout(value = 600, unit = TimeUnit.SECONDS)
class OperatingGuideTest extends ShellBlocks {
  private static final Path GUIDE = Path.of("..", "docs", "operate/operating.md");
  private static final Path BACKUP = Path.of("..", "docs", "operate/backup.md");
  private static final Path SECURITY = Path.of("..", "docs", "operate/security.md");
  private static final Path TUTORIAL = Path.of("..", "docs", "tutorial.md");

  private static final Path README = Path.of("..", "README.md");

  /** The README's walk-through, and every chapter of the guide that has commands. */
  static Stream<Named<String>> chapters() throws IOException {
    List<String> walkThrough =
        split(README).filter(text -> text.contains("./lockstep init ")).toList();
    assertThat(walkThrough).isNotEmpty().allMatch(text -> BLOCK.matcher(text).find());
    return Stream.of(walkThrough.stream(), split(GUIDE), split(BACKUP), split(SECURITY))
        .flatMap(page -> page)
        .filter(text -> BLOCK.matcher(text).find())
        .map(text -> Named.of(text.lines().findFirst().orElseThrow(), text));
  }

  @Test
  void thePageOnAccessRunsAsItStands() throws Exception {
    assertThat(run("", Files.readString(Path.of("..", "docs", "operate/access.md"))))
        .contains("rule for role clerk", "is revoked at all replicas");
  }

  @Test
  void thePageOnPrivateDataRunsAsItStands() throws Exception {
    assertThat(run("", Files.readString(Path.of("..", "docs", "program/private-data.md"))))
        .contains("is restored");
  }

  /** The JDK's tools stand in for Maven here too. */
  @Test
  void theSettlementExampleRuns() throws Exception {
    String script =
        """
        export PATH="$PWD:%1$s:$PATH"
        javac -proc:none -parameters -cp "%2$s" -d classes "%3$s"/src/main/java/com/example/settlement/*.java
        jar --create --file settlement.jar -C classes .
        JAR="$PWD/settlement.jar" BASE_PORT=%4$d "%3$s/run.sh"
        """
            .formatted(
                Path.of(System.getProperty("java.home"), "bin"),
                System.getProperty("java.class.path"),
                ManualPage.ROOT.resolve("examples/settlement").toAbsolutePath(),
                TestGroup.freePorts());
    String output = run(script, "");
    String terms = "\"value\":{\"fee\":25,\"reference\":\"desk 4\"}";
    assertThat(output)
        .contains("Executed: accept", "REFUSED: over-limit", "\"amount\":-90000", "== Done");
    assertThat(output.lines().filter(line -> line.contains(" opens: ")))
        .satisfiesExactly(
            acme -> assertThat(acme).contains("Ada", terms).doesNotContain("Bob"),
            globex -> assertThat(globex).contains("Bob", terms).doesNotContain("Ada"),
            auditors -> assertThat(auditors).isEqualTo("auditors opens: " + terms),
            erased -> assertThat(erased).isEqualTo("acme opens: " + terms));
  }

  @Test
  void theDiversityWalkThroughReplacesAReplica() throws Exception {
    assertThat(run("", ManualPage.read("operate/diversity.md").chapter("Walk-through").text()))
        .contains("is 9.80", "Replica 4 (suse) has replaced replica", "\nhello\n");
  }

  /** The JDK's tools stand in for Maven, which would need an installed Lockstep. */
  @Test
  void theTutorialPrintsWhatItSays() throws Exception {
    String tools =
        """
        export PATH="$PWD:%1$s:$PATH"
        mvn() {
          javac -proc:none -cp "%2$s" -d target/classes src/main/java/com/example/tally/*.java
          jar --create --file target/tally.jar -C target/classes .
        }
        java() {
          command java -XX:TieredStopAtLevel=1 -cp "$2:%2$s" com.example.tally.TallyClient "${@:3}"
        }
        """
            .formatted(
                Path.of(System.getProperty("java.home"), "bin"),
                System.getProperty("java.class.path"));
    String tutorial = Files.readString(TUTORIAL);
    List<String> promised =
        Pattern.compile("# prints (\\d+)")
            .matcher(tutorial)
            .results()
            .map(r -> r.group(1))
            .toList();
    String output = run(tools, tutorial);
    assertThat(output.lines().filter(line -> line.matches("\\d+")))
        .isNotEmpty()
        .containsExactlyElementsOf(promised);
    assertThat(output.substring(output.indexOf("+ lockstep replica-keygen acme")))
        .as("the part with four organisations")
        .containsSubsequence(
            "Approvals: 2 of 3", "lacks the right write", "at most 3", "4 of 4 replicas healthy");
  }
}
