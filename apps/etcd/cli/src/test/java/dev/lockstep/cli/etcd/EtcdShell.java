package dev.lockstep.cli.etcd;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Runs scripts that call outside programs, in a test's folder. */
final class EtcdShell implements AutoCloseable {
  private final Path folder;
  private final Map<String, String> variables = new HashMap<>();
  private final List<Process> started = new ArrayList<>();

  /** etcdctl talks to this port unless a script names another endpoint. */
  EtcdShell(Path folder, int port) {
    this.folder = folder;
    variables.put("ETCDCTL_API", "3");
    variables.put("ETCDCTL_COMMAND_TIMEOUT", "60s");
    variables.put("ETCDCTL_DIAL_TIMEOUT", "60s");
    variables.put("ENDPOINT", "127.0.0.1:" + port);
    variables.put("ETCDCTL_ENDPOINTS", "127.0.0.1:" + port);
  }

  /** Skips the test if a program is missing. */
  static void assumeInstalled(String... programs) {
    for (String program : programs) {
      assumeTrue(
          Stream.of(System.getenv("PATH").split(File.pathSeparator))
              .anyMatch(place -> Files.isExecutable(Path.of(place, program))),
          program + " is not on the PATH; HACKING.md names its package");
    }
  }

  EtcdShell with(String name, Object value) {
    variables.put(name, value.toString());
    return this;
  }

  /** Starts a program, whose output goes to NAME.log. */
  Process start(String name, List<String> command) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve(name + ".log").toFile());
    builder.environment().putAll(variables);
    started.add(builder.start());
    return started.get(started.size() - 1);
  }

  Process start(String name, String script) throws IOException {
    return start(name, List.of("bash", "-ec", script));
  }

  String log(String name) throws IOException {
    return Files.readString(folder.resolve(name + ".log"), ISO_8859_1);
  }

  /** Waits for a script that must succeed, and returns its output. */
  String finish(String name, Process process) throws Exception {
    boolean ended = process.waitFor(400, TimeUnit.SECONDS);
    String output = log(name);
    assertThat(ended && process.exitValue() == 0)
        .as("%s:%n%s", name, output.substring(Math.max(0, output.length() - 2000)))
        .isTrue();
    return output;
  }

  String run(String script) throws Exception {
    String name = "script-" + started.size();
    return finish(name, start(name, script));
  }

  /** Starts a single etcd member on this port and the next one. */
  void startEtcd(int port) throws Exception {
    start(
        "etcd",
        """
        client=http://127.0.0.1:%d peer=http://127.0.0.1:%d
        exec etcd --data-dir etcd-data --listen-client-urls $client --advertise-client-urls $client \\
          --listen-peer-urls $peer --initial-advertise-peer-urls $peer --initial-cluster default=$peer
        """
            .formatted(port, port + 1));
    run("ETCDCTL_ENDPOINTS=127.0.0.1:" + port + " etcdctl endpoint health");
  }

  @Override
  public void close() {
    for (Process process : started) {
      List<ProcessHandle> children = process.descendants().toList();
      process.destroyForcibly().onExit().join();
      children.forEach(ProcessHandle::destroyForcibly);
    }
  }
}
