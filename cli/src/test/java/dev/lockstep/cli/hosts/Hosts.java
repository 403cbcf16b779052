package dev.lockstep.cli.hosts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Hosts in network namespaces, with names. This process is the client's host, and must be in
 * namespaces of its own. A second network, which no fault touches, leads to the admin endpoints.
 */
final class Hosts {
  static final int CLIENT = -1;

  private final Path folder;
  private final int[] moves;

  Hosts(Path folder, int count) throws Exception {
    assertThat(ProcessHandle.current().pid()).as("the first process of new namespaces").isOne();
    assertThat(run(CLIENT, "ip -o address")).as("addresses from outside").isEmpty();
    this.folder = folder;
    moves = new int[count];
    writeNames();
    run(
        CLIENT,
        "mount --bind "
            + folder.resolve("hosts")
            + " /etc/hosts; mount -t tmpfs none /run; ip link set lo up");
    for (int net = 0; net < 2; net++) {
      run(
          CLIENT,
          "ip link add name net%1$d address 02:00:00:00:00:0%1$d up type bridge; ip address add 10.%1$d.0.1/16 dev net%1$d"
              .formatted(net));
    }
    for (int host = 0; host < count; host++) {
      run(CLIENT, "ip netns add h" + host);
      for (int net = 0; net < 2; net++) {
        run(
            CLIENT,
            "ip link add name h%1$dn%2$d master net%2$d up type veth peer name eth%2$d netns h%1$d"
                .formatted(host, net));
        run(
            host,
            "ip link set lo up; ip link set eth%1$d up; ip address add %2$s/16 dev eth%1$d"
                .formatted(net, net == 0 ? address(host) : adminAddress(host)));
      }
      setClock(host, 0);
    }
  }

  int count() {
    return moves.length;
  }

  Path file(String name) {
    return folder.resolve(name);
  }

  static String name(int host) {
    return "host-" + host + ".test";
  }

  String address(int host) {
    return host == CLIENT ? "10.0.0.1" : "10.0." + (host + 1) + "." + (moves[host] + 1);
  }

  static String adminAddress(int host) {
    return "10.1.1." + (host + 1);
  }

  private void writeNames() throws IOException {
    Files.writeString(
        file("hosts"),
        IntStream.range(0, count())
            .mapToObj(host -> address(host) + " " + name(host) + "\n")
            .collect(Collectors.joining("", "127.0.0.1 localhost\n", "")));
  }

  void move(int host) throws Exception {
    moves[host]++;
    run(host, "ip -4 address flush dev eth0; ip address add " + address(host) + "/16 dev eth0");
    writeNames();
  }

  /** The receiver drops the packets, so the sender gets no error. */
  void drop(int from, int to, int percent) throws Exception {
    run(
        to,
        "nft 'add table ip faults; add chain ip faults in { type filter hook input priority 0; }; add rule ip faults in ip saddr 10.0.%d.0/24 numgen random mod 100 <= %d drop'"
            .formatted(from + 1, percent - 1));
  }

  void dropNothing() throws Exception {
    for (int host = CLIENT; host < count(); host++) {
      run(host, "nft flush ruleset");
    }
  }

  /** Limits what the host receives, until the result is closed. */
  AutoCloseable throttle(int host, String rate) throws Exception {
    run(
        CLIENT,
        "tc qdisc add dev h%dn0 root tbf rate %s burst 16k latency 1s".formatted(host, rate));
    return () -> run(CLIENT, "tc qdisc del dev h%dn0 root".formatted(host));
  }

  void setClock(int host, int seconds) throws IOException {
    Files.move(
        Files.writeString(file("clock"), "%+d".formatted(seconds)),
        file("clock-" + host),
        StandardCopyOption.ATOMIC_MOVE);
  }

  /** No sync of the process returns until the result is closed. */
  AutoCloseable stallDisk(Process process) throws IOException {
    Process tracer =
        start(
            CLIENT,
            List.of(
                "strace",
                "-qqf",
                "-o/dev/null",
                "-etrace=fsync,fdatasync",
                "-einject=fsync,fdatasync:delay_enter=1000s",
                "-p" + process.pid()));
    return () -> {
      assertThat(tracer.isAlive()).as("strace is attached").isTrue();
      tracer.destroyForcibly().waitFor();
    };
  }

  Process start(int host, List<String> command) throws IOException {
    return on(host, command)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(file("log-" + host).toFile()))
        .start();
  }

  static String run(int host, String script) throws Exception {
    Process shell = on(host, List.of("sh", "-ec", script)).start();
    String output = new String(shell.getInputStream().readAllBytes(), UTF_8);
    assertThat(shell.waitFor()).as("%s: %s", script, output).isZero();
    return output;
  }

  private static ProcessBuilder on(int host, List<String> command) {
    List<String> words =
        new ArrayList<>(
            host == CLIENT ? List.of() : List.of("nsenter", "--net=/run/netns/h" + host));
    words.addAll(command);
    return new ProcessBuilder(words).redirectErrorStream(true);
  }
}
