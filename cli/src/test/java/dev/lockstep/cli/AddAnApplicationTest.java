package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.ManualPage;
import dev.lockstep.cli.fixtures.TestGroup;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Builds the example of "Add an application" in HACKING.md. */
@Tag("integration")
class AddAnApplicationTest {
  private static final Pattern SOURCE =
      Pattern.compile("(?s)```java\\n(.*?public final class (\\w+).*?)```");
  private static final String CLASS_PATH = System.getProperty("java.class.path");

  @TempDir Path folder;

  @BeforeEach
  void compile() throws IOException {
    String chapter =
        new ManualPage(Files.readString(ManualPage.ROOT.resolve("HACKING.md")))
            .chapter("Add an application")
            .text();
    List<String> arguments =
        new ArrayList<>(List.of("-proc:none", "-cp", CLASS_PATH, "-d", folder.toString()));
    for (MatchResult source : SOURCE.matcher(chapter).results().toList()) {
      arguments.add(
          Files.writeString(folder.resolve(source.group(2) + ".java"), source.group(1)).toString());
    }
    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, arguments.toArray(String[]::new)))
        .isZero();
    Files.writeString(
        Files.createDirectories(folder.resolve("META-INF/services"))
            .resolve(Application.class.getName()),
        "dev.lockstep.cli.hello.HelloApplication\n");
  }

  private String lockstep(String line) throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                folder + File.pathSeparator + CLASS_PATH,
                Main.class.getName()));
    command.addAll(List.of(line.split(" ")));
    Process process =
        new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }

  @Test
  @Tag("slow")
  void itsGroupServesAndRestarts() throws Exception {
    lockstep("hello init h --replicas 1 --base-port " + TestGroup.freePorts());
    try {
      lockstep("up h");
      assertThat(lockstep("hello greet h")).isEqualTo("Hello, visitor 1\n");
      lockstep("down h");
      lockstep("up h");
      assertThat(lockstep("hello greet h")).isEqualTo("Hello, visitor 2\n");
    } finally {
      lockstep("down h");
    }
  }

  @Test
  void itsCommandIsFound() throws Exception {
    assertThat(lockstep("hello --help")).contains("init", "greet");
  }
}
