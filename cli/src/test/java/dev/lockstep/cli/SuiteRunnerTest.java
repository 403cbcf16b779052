package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.OutsideProgram;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code .ci/slow} on suites of shell commands. */
@EnabledOnOs(OS.LINUX)
@Timeout(60)
class SuiteRunnerTest {
  @TempDir private Path folder;

  @BeforeEach
  void makeRepository() throws Exception {
    OutsideProgram.find("python3");
    OutsideProgram.run(folder, Map.of(), "git", "init", "-q", "tree");
    String scripts = Path.of("../.ci").toAbsolutePath().toString();
    OutsideProgram.run(folder, Map.of(), "cp", "-R", scripts, "tree");
    Files.writeString(folder.resolve("tree/.gitignore"), "target/\n");
  }

  private String run(int exitCode, String lines) throws Exception {
    Files.writeString(folder.resolve("tree/.ci/suites.txt"), "suite one A suite\n" + lines);
    Path log = folder.resolve("log");
    int code = OutsideProgram.start(log, Map.of(), "bash", "tree/.ci/slow", "one").waitFor();
    assertThat(code).as(Files.readString(log)).isEqualTo(exitCode);
    return Files.readString(log);
  }

  @Test
  void passedStepsRunAgainOnlyWhenTheSourcesChange() throws Exception {
    String steps = "run printf x >>../count\nrun test -e ../ready\n";
    assertThat(run(1, steps)).contains("exit code 1");
    Files.createFile(folder.resolve("ready"));
    run(0, steps);
    assertThat(folder.resolve("count")).hasContent("x");
    Files.createFile(folder.resolve("tree/New.java"));
    run(0, steps);
    assertThat(folder.resolve("count")).hasContent("xx");
  }

  @Test
  void aProcessThatIsLeftBehindFailsTheSuiteAndIsEnded() throws Exception {
    assertThat(run(1, "run setsid -f env -i sh -c 'echo $$ >../pid; exec sleep 50'"))
        .contains("process left behind: sleep 50");
    long pid = Long.parseLong(Files.readString(folder.resolve("pid")).strip());
    assertThat(ProcessHandle.of(pid)).isEmpty();
  }

  @Test
  void aSkippedTestFailsTheSuiteUnlessItIsListed() throws Exception {
    Files.writeString(
        folder.resolve("TEST-a.xml"),
        """
        <testsuite>
          <testcase classname="p.ATest" name="runs"/>
          <testcase classname="p.ATest" name="needs(int)[1]"><skipped message="no etcd"/></testcase>
        </testsuite>
        """);
    String step = "run install -Dt m/target/surefire-reports ../TEST-a.xml\n";
    assertThat(run(1, step)).contains("skipped: ATest#needs: no etcd");
    assertThat(run(0, step + "may-skip ATest#needs")).contains(" 1 tests");
  }

  @Test
  void aWrongDefinitionIsNamed() throws Exception {
    assertThat(run(1, "slow cli GoneTest")).contains("cli has no test GoneTest");
    assertThat(run(1, "sloow cli *")).contains("line 2").hasLineCount(1);
  }
}
