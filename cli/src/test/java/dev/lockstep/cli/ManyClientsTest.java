package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.InvocationException;
import dev.lockstep.api.Invoker;
import dev.lockstep.cli.fixtures.RunningGroup;
import dev.lockstep.cli.fixtures.TestGroup;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.crypto.ClientAuthority;
import dev.lockstep.crypto.ClientCredentials;
import dev.lockstep.network.Transports;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.services.kv.KeyValueStore;
import dev.lockstep.testsupport.Await;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.SoftAssertions;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Four replica processes and thousands of clients, each with its own identity and connections.
 * After each event all clients are served within 30 s. No client is greylisted, and only the loss
 * of the leader changes the leader.
 *
 * <p>Without {@code -Dcrowd.tls=true} there is no TLS, because one machine would have to do both
 * ends of all handshakes.
 */
@Tag("slow")
@NullMarked
class ManyClientsTest {
  private static final int CLIENTS = Integer.getInteger("crowd.clients", 4_000);
  private static final int REPLICAS = 4;
  private static final int CALLS_PER_TURN = 400;
  private static final Duration RECOVERY = Duration.ofSeconds(30);
  private static final String EVENTS = "lockstep_protocol_events_total{event=";

  private final EventLoopGroup loops = Transports.daemonLoops(2, "crowd");
  private final List<ServiceProxy> clients = new ArrayList<>();
  private final SoftAssertions verdict = new SoftAssertions();

  @Test
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void allClientsAreServedSoonAfterEachEvent(@TempDir Path temporary) throws Exception {
    Path folder = temporary.resolve("group");
    try (RunningGroup group = new RunningGroup(folder)) {
      String port = "--base-port=" + TestGroup.freePorts();
      group.run(
          "init",
          Boolean.getBoolean("crowd.tls") ? new String[] {port} : new String[] {port, "--no-tls"});
      up(group);
      connect(folder);
      callAll(1, Duration.ofMinutes(3));

      after("a restart", group, 0, () -> restart(group, follower(group)));
      after("a partition", group, 0, this::partition);
      after("a pause", group, 0, () -> pause(group.process(follower(group))));
      after("a roll", group, 1, () -> System.out.print(group.run("roll")));
      after("a burst", group, 0, () -> burst(group));
    } finally {
      loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).await();
    }
    verdict.assertAll();
  }

  private void connect(Path folder) throws IOException {
    ClusterConfig cluster = ClusterDirectory.open(folder).cluster();
    ClientAuthority authority = ClientAuthority.load(folder.resolve("authority"));
    for (int i = 0; i < CLIENTS; i++) {
      ClientCredentials keys =
          authority.issue(
              cluster.clusterDigest(), "c" + i, ClientAuthority.LONG, List.of(Access.WRITER));
      clients.add(ServiceProxy.builder(cluster, keys).eventLoops(loops).build());
    }
  }

  private interface Event {
    void happen() throws Exception;
  }

  private void after(String name, RunningGroup group, int leaderChanges, Event event)
      throws Exception {
    long regency = regency(group);
    for (int i = 0; i < CLIENTS; i += 10) {
      put(clients.get(i), i, new byte[1]).exceptionally(failure -> 0L); // under way in the event
    }
    event.happen();
    Duration took = callAll(1, RECOVERY.multipliedBy(4));
    report("serving all after " + name, took);

    verdict.assertThat(took).as("after %s", name).isLessThan(RECOVERY);
    verdict
        .assertThat(regency(group) - regency)
        .as("leader changes by %s", name)
        .isEqualTo(leaderChanges);
    for (int id = 0; id < REPLICAS; id++) {
      for (String kind : List.of("greylisted_client", "late_client")) {
        verdict
            .assertThat(group.metric(id, EVENTS + '"' + kind))
            .as("%s at replica %d after %s", kind, id, name)
            .isZero();
      }
    }
    for (int id = 0; id < REPLICAS; id++) {
      int replica = id;
      Await.until("the clients of replica " + id, () -> connections(group, replica) >= CLIENTS);
    }
  }

  private static double connections(RunningGroup group, int id) throws IOException {
    String events = "lockstep_network_events_total{event=\"";
    return group.metric(id, events + "connected") - group.metric(id, events + "disconnected");
  }

  private static void report(String what, Duration took) {
    System.out.println("[measured] %s: %.1f s".formatted(what, took.toMillis() / 1e3));
  }

  private static long regency(RunningGroup group) throws IOException {
    return (long) group.metric(0, "lockstep_regency ");
  }

  private static int follower(RunningGroup group) throws Exception {
    return (group.leaderSeenBy(0) + 1) % REPLICAS;
  }

  private static void up(RunningGroup group) {
    group.run("up", "--service", "kv", "--timeout", "" + RunningGroup.TIMEOUT);
  }

  /**
   * Returns how long it took until each client had a result. A caller that hears BUSY calls again.
   */
  private Duration callAll(int bytes, Duration patience) throws Exception {
    byte[] value = new byte[bytes];
    long began = System.nanoTime();
    CompletableFuture<?>[] calls = new CompletableFuture<?>[CLIENTS];
    for (int i = 0; i < CLIENTS; i++) {
      calls[i] = put(clients.get(i).withTimeout(patience), i, value);
      if (i % CALLS_PER_TURN == 0) {
        awaitTurn();
      }
    }
    CompletableFuture.allOf(calls).get(patience.toSeconds(), TimeUnit.SECONDS);
    return Duration.ofNanos(System.nanoTime() - began);
  }

  /**
   * Real clients have threads of their own. Here, thousands of calls at once would keep the shared
   * ones from their sockets for seconds, which is a partition.
   */
  private void awaitTurn() throws InterruptedException {
    for (EventExecutor loop : loops) {
      loop.schedule(() -> {}, 0, TimeUnit.NANOSECONDS).await();
    }
  }

  private static CompletableFuture<Long> put(Invoker client, int number, byte[] value) {
    return new KeyValueStore(client)
        .putAsync(new byte[] {(byte) (number % 64)}, value)
        .exceptionallyCompose(failure ->
            failure.getCause() instanceof InvocationException known
                    && known.outcome() == InvocationException.Outcome.BUSY
                ? put(client, number, value)
                : CompletableFuture.failedFuture(failure));
  }

  private void burst(RunningGroup group) throws Exception {
    for (int id = 0; id < REPLICAS; id++) {
      yieldToTheClients(group.process(id));
    }
    report("the burst", callAll(99_000, Duration.ofMinutes(2)));
    verdict
        .assertThat(group.metric(0, "lockstep_limit_reached{limit=\"backlog\""))
        .as("the burst has overloaded the group")
        .isOne();
  }

  /**
   * Real clients have processors of their own, so it is the replicas that must go short. Linux may
   * share the processors among sessions first, and each replica has its own.
   */
  private static void yieldToTheClients(ProcessHandle replica) throws Exception {
    Path folder = Path.of("/proc/" + replica.pid());
    if (Files.exists(folder.resolve("autogroup"))) {
      Files.writeString(folder.resolve("autogroup"), "10");
    }
    shell("renice -n 10 -g " + replica.pid());
  }

  private static void restart(RunningGroup group, int id) throws Exception {
    group.kill(id);
    up(group);
  }

  /** The clients neither send nor read for so long that every replica closes their connections. */
  private void partition() throws InterruptedException {
    CountDownLatch healed = new CountDownLatch(1);
    loops.forEach(loop -> loop.submit(() -> healed.await(1, TimeUnit.MINUTES)));
    TimeUnit.SECONDS.sleep(15);
    healed.countDown();
  }

  private static void pause(ProcessHandle replica) throws Exception {
    signal("STOP", replica);
    try {
      TimeUnit.SECONDS.sleep(30);
    } finally {
      signal("CONT", replica);
    }
  }

  private static void signal(String name, ProcessHandle process) throws Exception {
    shell("kill -" + name + " " + process.pid());
  }

  private static void shell(String command) throws Exception {
    assertThat(new ProcessBuilder("sh", "-c", command).start().waitFor()).isZero();
  }
}
