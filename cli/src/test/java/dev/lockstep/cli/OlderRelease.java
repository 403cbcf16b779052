package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The jar of release c3efe50e, which the system property {@value #PROPERTY} names. */
final class OlderRelease implements AutoCloseable {
  static final String PROPERTY = "lockstep.previous.jar";

  private final TestGroup group;
  private final Map<String, Process> replicas = new HashMap<>();

  OlderRelease(TestGroup group) {
    this.group = group;
  }

  static boolean isAvailable() {
    return System.getProperty(PROPERTY) != null;
  }

  private Process start(String line, Path output) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xmx400m",
                "-jar",
                System.getProperty(PROPERTY)));
    command.addAll(group.arguments(line));
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(output.toFile())
        .start();
  }

  /** Runs a command line of {@link TestGroup}; all that it prints is the output. */
  Commands.Output run(String line) throws IOException, InterruptedException {
    Path output = group.path("older.out");
    Process process = start(line, output);
    try {
      return new Commands.Output(process.waitFor(), Files.readString(output), "");
    } finally {
      process.destroyForcibly();
    }
  }

  String ok(String line) throws IOException, InterruptedException {
    Commands.Output done = run(line);
    assertThat(done.code()).as("%s%n%s", line, done.out()).isZero();
    return done.out();
  }

  /** Starts the replica in a folder, and returns its log file once it answers. */
  Path startReplica(String folder, String options) throws Exception {
    Path log = group.path(folder + "/older.log");
    Process process = start("replica @" + folder + " " + options, log);
    replicas.put(folder, process);
    LocalReplica replica = LocalReplica.in(group.path(folder));
    TestGroup.await(
        folder + " answers", () -> !process.isAlive() || replica.ask().statusOrNull() != null);
    return log;
  }

  /** Kills the replica as {@code kill -9} does. */
  void kill(String folder) {
    replicas.remove(folder).destroyForcibly().onExit().join();
  }

  @Override
  public void close() {
    List.copyOf(replicas.keySet()).forEach(this::kill);
  }
}
