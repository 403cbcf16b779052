package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.OutsideProgram;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code .ci/slow} on suites of shell commands. */
@EnabledOnOs(OS.LINUX)
@Timeout(60)
@Tag("integration")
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
    return run(exitCode, lines, "one");
  }

  private String run(int exitCode, String lines, String arguments) throws Exception {
    Files.writeString(folder.resolve("tree/.ci/suites.txt"), "suite one A suite\n" + lines);
    Path log = folder.resolve("log");
    int code =
        OutsideProgram.start(
                log, Map.of(), "bash", "-c", "env --default-signal tree/.ci/slow " + arguments)
            .waitFor();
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

  private void write(String name, String text) throws Exception {
    Path file = folder.resolve("tree").resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
  }

  /** The module "app" depends on "base", and nothing on "other". */
  private void makeModules() throws Exception {
    write("pom.xml", "<p><module>app</module><module>base</module><module>other</module></p>");
    String pom = "<p><artifactId>%s</artifactId><dependencies>%s</dependencies></p>";
    write("app/pom.xml", pom.formatted("a", "<dependency><artifactId>b</artifactId></dependency>"));
    write("base/pom.xml", pom.formatted("b", ""));
    write("other/pom.xml", pom.formatted("o", ""));
    write("app/src/test/java/AppTest.java", "(\"slow\")");
    write("other/src/test/java/OtherTest.java", "(\"slow\") void a()");
  }

  @Test
  void onlyAModuleThatAStepUsesVoidsIt() throws Exception {
    makeModules();
    String steps = "uses app\nrun printf x >>../count\n";
    run(0, steps);
    write("README.md", "");
    write("other/src/main/java/New.java", "");
    write("base/src/test/java/NewTest.java", "");
    run(0, steps);
    assertThat(folder.resolve("count")).hasContent("x");
    write("base/src/main/java/New.java", "");
    run(0, steps);
    assertThat(folder.resolve("count")).hasContent("xx");
  }

  @Test
  void stepsAreChosenByChangeByTierAndByTest() throws Exception {
    makeModules();
    String steps = "slow app *\nslow other *\nrelease-suite two\nlarge app *\n";
    run(0, steps, "");
    String commit = "cd tree && git add -A && git -c user.name=a -c user.email=a@b commit -qm a";
    OutsideProgram.run(folder, Map.of(), "sh", "-c", commit);
    write("base/src/main/java/New.java", "");

    assertThat(run(0, steps, "changed --since HEAD --list")).matches("one-1 +slow app \\*\n");
    assertThat(run(0, "slow other O*", "changed --since HEAD --list")).contains("slow other O*");
    assertThat(run(1, steps, "changed")).contains("--since").hasLineCount(1);
    assertThat(run(1, steps, "OtherTest#b")).contains("no test 'OtherTest#b'").hasLineCount(1);
    assertThat(run(0, steps, "release --list")).matches("two-1 +large app \\*\n");
    assertThat(run(0, steps, "OtherTest#a --list")).matches("\\S+ +slow other OtherTest#a\n");
  }

  @Test
  void stepsRunSideBySideUnlessTheirSuiteRunsAlone() throws Exception {
    run(0, "run timeout 30 sh -c 'until test -e ../go; do sleep 0.1; done'\nrun touch ../go\n");
    run(0, "alone\nrun sleep 0.3; touch ../first\nrun test -e ../first\n");
  }

  @Test
  void aProcessThatIsLeftBehindFailsTheSuiteAndIsEnded() throws Exception {
    assertThat(run(1, "run setsid -f env -i sh -c 'echo $$ >../pid; exec sleep 50'"))
        .contains("process left behind: sleep 50");
    long pid = Long.parseLong(Files.readString(folder.resolve("pid")).strip());
    assertThat(ProcessHandle.of(pid)).isEmpty();
  }

  @Test
  void aClosedTerminalEndsTheProcessesOfAStep() throws Exception {
    run(1, "run setsid sleep 50 & echo $! >../pid; kill -HUP $PPID; wait");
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
