package dev.lockstep.cli.hosts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.lockstep.cli.fixtures.OutsideProgram;
import dev.lockstep.launch.JavaCommand;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Runs trials, such as {@link HostTrials}, in new namespaces. They have no way out, and the kernel
 * removes them with all their processes.
 */
final class Namespaces {
  private static final long SEED = Long.getLong("hosts.seed", System.nanoTime());

  private Namespaces() {}

  /** Fails if a check of the trials does. */
  static void run(Path parent, String system, String plan, String... releasedJar) throws Exception {
    launch(parent, system, plan, true, releasedJar);
  }

  /** Prints the times, whatever they are. */
  static void measure(Path parent, String system, String plan) throws Exception {
    launch(parent, system, plan, false);
  }

  private static void launch(
      Path parent, String system, String plan, boolean isJudged, String... releasedJar)
      throws Exception {
    Stream.of("unshare", "ip", "nft", "strace", "faketime").forEach(OutsideProgram::find);
    if (system.equals("etcd")) {
      OutsideProgram.find("etcd");
    }
    Path folder = Files.createDirectory(parent.resolve(system + "-" + plan));
    List<String> arguments = new ArrayList<>(List.of(system, plan, Long.toString(SEED)));
    arguments.addAll(List.of(releasedJar));
    start(
        folder,
        List.of("--map-root-user"),
        "-Dhosts.unjudged=" + !isJudged,
        HostTrials.class,
        arguments);
  }

  /**
   * Fails if the class's main method does, whose first argument is the folder.
   *
   * @param needsRoot whether its processes change their user
   */
  static void run(Path folder, Class<?> main, boolean needsRoot, String... arguments)
      throws Exception {
    Stream.of("unshare", "ip").forEach(OutsideProgram::find);
    assumeTrue(!needsRoot || System.getProperty("user.name").equals("root"), "it needs root");
    start(
        folder,
        needsRoot ? List.of() : List.of("--map-root-user"),
        "-ea",
        main,
        List.of(arguments));
  }

  private static void start(
      Path folder, List<String> user, String option, Class<?> main, List<String> arguments)
      throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of(
                "timeout",
                "-sKILL",
                "15m",
                "unshare",
                "--net",
                "--pid",
                "--mount-proc",
                "--kill-child"));
    command.addAll(user);
    command.addAll(
        JavaCommand.of(
            List.of(
                "-XX:TieredStopAtLevel=1",
                "-XX:-UsePerfData",
                "--enable-native-access=ALL-UNNAMED",
                option),
            System.getProperty("java.class.path"),
            main));
    command.add(folder.toString());
    command.addAll(arguments);
    Process trials =
        new ProcessBuilder(command).redirectError(folder.resolve("errors").toFile()).start();
    try {
      trials
          .inputReader()
          .lines()
          .forEach(line -> System.out.println("[measured] " + arguments.get(0) + ": " + line));
      int code = trials.waitFor();
      String errors = Files.readString(folder.resolve("errors"));
      assertThat(code)
          .as(
              "-Dhosts.seed=%d, logs in %s%n%s",
              SEED, folder, errors.substring(Math.max(0, errors.length() - 2_000)))
          .isZero();
    } finally {
      trials.descendants().forEach(ProcessHandle::destroyForcibly);
    }
  }
}
