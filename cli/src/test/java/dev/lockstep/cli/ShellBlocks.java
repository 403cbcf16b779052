package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.cli.fixtures.ManualPage;
import dev.lockstep.cli.fixtures.TestGroup;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the shell blocks of the chapters that a subclass names, each chapter in a folder of its own.
 */
abstract class ShellBlocks {
  static final Pattern BLOCK = Pattern.compile("(?ms)^```sh\n(.*?)^```$");

  @TempDir private Path folder;

  /**
   * The {@code lockstep} of the guide, with this test's classes. With {@code -Dguide.launcher} it
   * is the real launcher, which starts much faster once it has built its jar.
   */
  private void install(int basePort) throws IOException {
    String command =
        Boolean.getBoolean("guide.launcher")
            ? "\"%s\"".formatted(ManualPage.ROOT.resolve("lockstep").toAbsolutePath())
            : "\"$JAVA_HOME/bin/java\" $LOCKSTEP_JAVA_OPTS -cp \"%s\" %s"
                .formatted(System.getProperty("java.class.path"), Main.class.getName());
    Path script = folder.resolve("lockstep");
    Files.writeString(
        script,
        """
        #!/bin/sh
        case "$1 $*" in
          *--join*|*--base-port*) ;;
          init*|"notary notary init"*|"secret secret init"*|"contract contract init"*|"shards shards init-group"*) set -- "$@" --base-port %d ;;
        esac
        export JAVA_HOME="%s" LOCKSTEP_JAVA_OPTS="-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx300m"
        exec %s "$@"
        """
            .formatted(basePort, System.getProperty("java.home"), command));
    assertThat(script.toFile().setExecutable(true)).isTrue();
    Files.createSymbolicLink(
        folder.resolve("apps"), ManualPage.ROOT.resolve("apps").toAbsolutePath());
  }

  static Stream<String> split(Path page) throws IOException {
    return Stream.of(Files.readString(page).split("\n## "));
  }

  /** Every line must succeed, or fail where a '!' says so. An interactive shell gets no input. */
  private static String script(String chapter, int basePort) {
    StringBuilder script = new StringBuilder("set -e\nexec </dev/null\n");
    Matcher blocks = BLOCK.matcher(chapter);
    while (blocks.find()) {
      script.append(blocks.group(1));
    }
    return script
        .toString()
        .replaceAll(
            "(?m)^! (.*?)( +#.*)?$", "if $1; then echo 'this should have failed'; exit 1; fi")
        .replaceAll("(?<=--listen |localhost:)7005", String.valueOf(basePort + 5))
        .replace("$((7000 + ", "$((" + basePort + " + ")
        .replaceAll("--base-port 70(\\d)0", "--base-port \\$((" + basePort + " + $10))");
  }

  @ParameterizedTest
  @MethodSource("chapters")
  void whatTheGuideSaysIsSo(String chapter) throws Exception {
    run("", chapter);
  }

  String run(String prelude, String chapter) throws Exception {
    int basePort = TestGroup.freePorts();
    install(basePort);
    Path output = folder.resolve("output");
    Process shell =
        new ProcessBuilder("bash", "-xc", prelude + script(chapter, basePort))
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(Redirect.to(output.toFile()))
            .start();
    try {
      shell.waitFor();
    } finally {
      // After a timeout it would go on, and start replicas that nobody stops.
      List<ProcessHandle> commands = shell.descendants().toList();
      shell.destroyForcibly();
      commands.forEach(ProcessHandle::destroyForcibly);
    }
    assertThat(shell.exitValue()).as(Files.readString(output)).isZero();
    return Files.readString(output);
  }

  @AfterEach
  void endWhatAChapterLeft() throws IOException {
    List<Path> clusters;
    try (var files = Files.walk(folder, 2)) {
      clusters = files.filter(each -> Files.exists(each.resolve("cluster.yaml"))).toList();
    }
    clusters.forEach(each -> Commands.run("down", each.toString(), "--timeout", "1"));
  }
}
