package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.cli.fixtures.TestGroup;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Runs commands of a {@link TestGroup} in JVMs of their own, with this build or an older one. */
final class Jvms implements AutoCloseable {
  /** Names the jar of release c3efe50e. */
  static final String PROPERTY = "lockstep.previous.jar";

  private final TestGroup group;
  private final String classPath;
  private final Map<String, Process> replicas = new HashMap<>();

  private Jvms(TestGroup group, String classPath) {
    this.group = group;
    this.classPath = classPath;
  }

  static Jvms ofThisBuild(TestGroup group) {
    return new Jvms(group, System.getProperty("java.class.path"));
  }

  static Jvms ofOlderRelease(TestGroup group) {
    return new Jvms(group, System.getProperty(PROPERTY));
  }

  static boolean hasOlderRelease() {
    return System.getProperty(PROPERTY) != null;
  }

  private Process start(String line, Path output) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xmx1g", // as that of the tests, for which init has chosen the quota
                "-cp",
                classPath,
                Main.class.getName()));
    command.addAll(group.arguments(line));
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(output.toFile())
        .start();
  }

  /** Runs a command line of {@link TestGroup}; all that it prints is the output. */
  Commands.Output run(String line) throws IOException, InterruptedException {
    Path output = group.path("jvm.out");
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
  Path startReplica(String folder, String command) throws Exception {
    Path log = group.path(folder + "/jvm.log");
    Process process = start(command + " @" + folder, log);
    replicas.put(folder, process);
    LocalReplica replica = LocalReplica.in(group.path(folder));
    Await.until(
        folder + " answers", () -> !process.isAlive() || replica.ask().statusOrNull() != null);
    return log;
  }

  boolean runs(String folder) {
    return replicas.containsKey(folder);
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
