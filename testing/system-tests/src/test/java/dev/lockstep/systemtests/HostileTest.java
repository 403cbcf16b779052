package dev.lockstep.systemtests;

import static dev.lockstep.systemtests.Clusters.awaitOperations;
import static dev.lockstep.systemtests.Clusters.report;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.crypto.ClientCredentials;
import dev.lockstep.crypto.ReplicaCredentials;
import dev.lockstep.protocol.message.Bundle;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.services.map.BftMapList;
import dev.lockstep.testkit.process.ProcessCluster;
import dev.lockstep.testkit.process.ReplicaHandle;
import dev.lockstep.testkit.workload.MapWorkload;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * What strangers and clients can do to a cluster that serves others: it goes on, its memory stays
 * bounded, and it counts what happens.
 *
 * <p>The attackers run on the same machine as everything else and have as much of its processors as
 * they can get, so all that is asserted is that the cluster goes on; the figures are printed.
 */
@Timeout(360)
class HostileTest {
  private static final int CLIENTS = 12;

  private static final long MEASURED_NANOS =
      TimeUnit.SECONDS.toNanos(Integer.getInteger("hostile.seconds", 2));

  /** How often the load is measured without and with the attack in turn. */
  private static final int ROUNDS = Integer.getInteger("hostile.rounds", 1);

  /**
   * For figures: load before anything is measured, and of each attack before it is. A replica whose
   * compilers are at work on code that it has not met before has no processor to spare.
   */
  private static final long WARM_UP_NANOS =
      TimeUnit.SECONDS.toNanos(Integer.getInteger("hostile.warm-up-seconds", 0));

  private static final long SETTLING_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final long RESIDENT_BYTES_MOST = 900L << 20;

  @TempDir static Path folder;

  private static ProcessCluster cluster;
  private MapWorkload load;

  @BeforeAll
  static void start() throws IOException {
    cluster = Clusters.map(folder).start();
    try (MapWorkload warmUp = Clusters.load("warm-up", cluster, CLIENTS)) {
      awaitOperations(warmUp, 500);
      LockSupport.parkNanos(WARM_UP_NANOS);
    }
  }

  @AfterAll
  static void end() {
    cluster.close();
  }

  @BeforeEach
  void load(org.junit.jupiter.api.TestInfo test) {
    load = Clusters.load(test.getTestMethod().orElseThrow().getName(), cluster, CLIENTS);
    awaitOperations(load, 300);
  }

  @AfterEach
  void judge() throws Exception {
    try (MapWorkload judged = load) {
      Clusters.judge(judged, cluster);
    }
  }

  private interface Attackers {
    Attack start() throws Exception;
  }

  private void withstand(String name, List<Attack.Round> attackers) throws Exception {
    withstand(name, () -> Attack.start(attackers, () -> {}));
  }

  private void withstand(String name, Attackers attackers) throws Exception {
    withstand(name, attackers, () -> true);
  }

  /**
   * Runs the attack while others work, and says how much of their throughput is left.
   *
   * @param noticed the attack goes on until the cluster has noticed it, however slow the machine is
   */
  private void withstand(String name, Attackers attackers, BooleanSupplier noticed)
      throws Exception {
    if (Clusters.MEASURING) {
      measure(name, attackers, noticed);
    } else {
      try (Attack attack = attackers.start()) {
        awaitOperations(load, 500);
        Await.until("the cluster notices: " + name, noticed::getAsBoolean);
        report("%s: %s", name, attack.summary());
      }
    }
    awaitOperations(load, 100);
    for (int id = 0; id < cluster.size(); id++) {
      ReplicaHandle replica = cluster.replica(id);
      assertThat(replica.isRunning()).as("replica " + id + " runs").isTrue();
      long bytes = replica.residentBytes().orElse(0L);
      assertThat(bytes).as("memory of replica " + id).isLessThan(RESIDENT_BYTES_MOST);
    }
  }

  private void measure(String name, Attackers attackers, BooleanSupplier noticed) throws Exception {
    if (WARM_UP_NANOS > 0) {
      Attack attack = attackers.start();
      LockSupport.parkNanos(WARM_UP_NANOS);
      attack.close();
    }
    Sample before = Sample.NONE;
    Sample during = Sample.NONE;
    Sample beside = Sample.NONE;
    double share = 0;
    String summary = "";
    long regency = Clusters.highestRegency(cluster);
    for (int round = 0; round < ROUNDS; round++) {
      before = before.plus(sample());
      // A young group gets faster by the second, so whichever comes second would look better.
      boolean besideFirst = round % 2 == 1;
      if (besideFirst) {
        beside = beside.plus(Burner.beside(share, this::sample));
      }
      try (Attack attack = attackers.start()) {
        long used = Attack.processorNanos();
        long began = System.nanoTime();
        during = during.plus(sample());
        share = (Attack.processorNanos() - used) / (double) (System.nanoTime() - began);
        Await.until("the cluster notices: " + name, noticed::getAsBoolean);
        summary = attack.summary();
      }
      if (!besideFirst) {
        beside = beside.plus(Burner.beside(share, this::sample));
      }
    }
    report(
        "%s: %.0f ops/s before, %.0f beside as much harmless work, %.0f during (%.0f %% of that);"
            + " attackers have %.0f %% of a processor, each replica spends %.0f %% on them; %d"
            + " changes of leaders; memory %s MB; %s",
        name,
        before.rate(),
        beside.rate(),
        during.rate(),
        100 * during.rate() / beside.rate(),
        100 * share,
        during.percentBesides(beside),
        Clusters.highestRegency(cluster) - regency,
        memory(),
        summary);
  }

  private Sample sample() {
    LockSupport.parkNanos(SETTLING_NANOS);
    return Sample.take(cluster, -1, load, MEASURED_NANOS);
  }

  private static List<Long> memory() throws IOException {
    List<Long> megabytes = new ArrayList<>();
    for (int id = 0; id < cluster.size(); id++) {
      megabytes.add(cluster.replica(id).residentBytes().orElse(0L) >> 20);
    }
    return megabytes;
  }

  /** What all replicas together have counted of an event on the network. */
  private static double network(String event) {
    return counted("lockstep_network_events_total", "event=\"" + event + "\"");
  }

  private static double counted(String metric, String labels) {
    return IntStream.range(0, cluster.size())
        .mapToDouble(id -> cluster.replica(id).metric(metric, labels))
        .sum();
  }

  private static int clientPort(int replica) {
    return cluster.config().member(replica).clientPort();
  }

  private static int peerPort(int replica) {
    return cluster.config().member(replica).peerPort();
  }

  /** The ports of all kinds of all replicas. */
  private static List<Integer> allPorts() {
    List<Integer> ports = new ArrayList<>();
    for (int id = 0; id < cluster.size(); id++) {
      ports.addAll(List.of(peerPort(id), clientPort(id), cluster.replica(id).adminPort()));
    }
    return ports;
  }

  private static Socket connect(int port) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setSoTimeout(2000);
    return socket;
  }

  /** The same attacker at each of the ports in turn. */
  private static Attack.Round eachOf(List<Integer> ports, PortAttack attack) {
    int[] next = {0};
    return () -> attack.play(ports.get(next[0]++ % ports.size()));
  }

  private interface PortAttack {
    void play(int port) throws Exception;
  }

  @Test
  @Tag("slow")
  void garbageOnEveryPort() throws Exception {
    double failed = network("handshake_failed");
    double bad = counted("lockstep_admin_events_total", "bad_request");
    SplittableRandom random = new SplittableRandom(1);
    withstand(
        "garbage on every port",
        List.of(
            eachOf(
                allPorts(),
                port -> {
                  byte[] garbage = new byte[1 + random.nextInt(20_000)];
                  random.nextBytes(garbage);
                  try (Socket socket = connect(port)) {
                    OutputStream out = socket.getOutputStream();
                    out.write(garbage);
                    out.flush();
                    socket.shutdownOutput();
                    InputStream in = socket.getInputStream();
                    while (in.read(garbage) >= 0) {
                      // Until it has had enough of us.
                    }
                  }
                })));
    assertThat(network("handshake_failed")).isGreaterThan(failed);
    assertThat(counted("lockstep_admin_events_total", "bad_request")).isGreaterThan(bad);
  }

  @Test
  @Tag("slow")
  void halfOpenConnections() throws Exception {
    double evicted = network("evicted") + network("handshake_timeout");
    List<Socket> open = Collections.synchronizedList(new ArrayList<>());
    try {
      withstand(
          "half-open connections",
          () ->
              Attack.start(
                  List.of(
                      eachOf(
                          allPorts(),
                          port -> {
                            Socket socket = connect(port);
                            open.add(socket);
                            if (open.size() % 2 == 0) {
                              socket.getOutputStream().write(new byte[] {0x16, 3, 1, 2, 0, 1});
                            }
                            TimeUnit.MILLISECONDS.sleep(2);
                          })),
                  () -> {}),
          () -> network("evicted") + network("handshake_timeout") > evicted);
      // The administrator still gets an answer.
      for (int id = 0; id < cluster.size(); id++) {
        assertThat(cluster.replica(id).isHealthy()).as("health of replica " + id).isTrue();
      }
    } finally {
      for (Socket socket : open) {
        socket.close();
      }
    }
  }

  @Test
  @Tag("slow")
  void twoThousandConnectionsOpenedAndDropped() throws Exception {
    double accepted = network("accepted");
    List<Integer> ports = new ArrayList<>();
    for (int id = 0; id < cluster.size(); id++) {
      ports.addAll(List.of(peerPort(id), clientPort(id)));
    }
    Attack.Round drop = eachOf(ports, port -> connect(port).close());
    withstand("connections opened and dropped", List.of(drop));
    drop.repeat(2000); // on a slow machine, the attack's fixed time allows fewer
    Await.until("2000 connections", () -> network("accepted") - accepted >= 2000);
  }

  @Test
  @Tag("slow")
  void framesThatClaimTwoGigabytes() throws Exception {
    double oversized = network("oversized_frame");
    SSLContext client = RawPeer.tls(cluster.newCredentials());
    ReplicaCredentials replica = cluster.credentials(3);
    SSLContext member = RawPeer.tls(replica.tlsKey(), replica.tlsCertificate());
    withstand(
        "frames that claim 2 GB",
        List.of(() -> {
          try (RawPeer peer = new RawPeer(clientPort(0), client)) {
            claim(peer);
          }
          try (RawPeer peer = new RawPeer(peerPort(1), member)) {
            claim(peer);
          }
        }));
    assertThat(network("oversized_frame")).isGreaterThan(oversized);
  }

  private static void claim(RawPeer peer) throws IOException {
    peer.out.writeInt(Integer.MAX_VALUE);
    peer.out.write(new byte[1000]);
    peer.out.flush();
    peer.in.read();
  }

  @Test
  @Tag("slow")
  void validTlsWithAWrongCertificate() throws Exception {
    double wrong = network("wrong_certificate");
    SSLContext stranger = RawPeer.tls(ClientCredentials.selfSigned("stranger"));
    withstand(
        "wrong certificates",
        List.of(
            eachOf(
                List.of(clientPort(0), peerPort(0), clientPort(2), peerPort(2)),
                port -> {
                  try (RawPeer peer = new RawPeer(port, stranger)) {
                    peer.in.read();
                  }
                })));
    assertThat(network("wrong_certificate")).isGreaterThan(wrong);
  }

  private interface Saying {
    Attack.Round begin(RawClient connections) throws IOException;
  }

  /** Who says something on all of its connections again and again, and reads the replies. */
  private static Attackers onConnections(ClientCredentials client, Saying saying) {
    return () -> {
      RawClient connections = RawClient.of(cluster, client);
      Attack.Round round = saying.begin(connections);
      connections.readAll();
      return Attack.start(List.of(round), connections);
    };
  }

  private static double refusals() {
    return counted("lockstep_client_held_total", "")
        + counted("lockstep_protocol_events_total", "event=\"over_budget\"");
  }

  private static Attackers flood(int commands, LongUnaryOperator answered) {
    return inSession(session -> session.flood(commands, answered));
  }

  private static Attackers inSession(Function<RawSession, Attack.Round> attack) {
    return () -> {
      ClientCredentials client = cluster.newCredentials();
      return onConnections(client, connections -> attack.apply(new RawSession(client, connections)))
          .start();
    };
  }

  @Test
  @Tag("slow")
  void clientThatFloodsBeyondItsWindow() throws Exception {
    double bad = counted("lockstep_client_bad_messages_total", "");
    withstand("a client that floods beyond its window", flood(1, sequence -> 0));
    assertThat(counted("lockstep_client_bad_messages_total", "")).isGreaterThan(bad);
  }

  /** Each of its requests looks like a correct client's; only the leader knows better. */
  @Test
  @Tag("slow")
  void clientThatFloodsAndClaimsToHaveAnswers() throws Exception {
    double refused = refusals();
    withstand(
        "a client that floods and claims to have answers",
        flood(1, sequence -> sequence - 1),
        () -> refusals() > refused);
  }

  @Test
  @Tag("slow")
  void clientThatFloodsWithBundles() throws Exception {
    double refused = refusals();
    withstand(
        "a client that floods with bundles",
        flood(Bundle.MOST, sequence -> sequence - 1),
        () -> refusals() > refused);
  }

  @Test
  @Tag("slow")
  void clientThatIsLateAtTheFollowers() throws Exception {
    DoubleSupplier late = () -> counted("lockstep_protocol_events_total", "event=\"late_client\"");
    double before = late.getAsDouble();
    withstand(
        "a client that is late at the followers",
        inSession(
            session -> session.late((int) (Clusters.highestRegency(cluster) % cluster.size()))),
        () -> late.getAsDouble() > before);
  }

  @Test
  @Tag("slow")
  void clientThatSendsMalformedRequests() throws Exception {
    SplittableRandom random = new SplittableRandom(2);
    double bad = counted("lockstep_client_bad_messages_total", "");
    withstand(
        "a client that sends malformed requests",
        onConnections(
            cluster.newCredentials(),
            connections ->
                () -> {
                  byte[] frame = new byte[1 + random.nextInt(300)];
                  random.nextBytes(frame);
                  for (RawPeer peer : connections.peers()) {
                    peer.frame(frame);
                    peer.out.flush();
                  }
                }));
    assertThat(counted("lockstep_client_bad_messages_total", "")).isGreaterThan(bad);
  }

  @Test
  @Tag("slow")
  void clientThatOpensSessionsWithoutEnd() throws Exception {
    ClientCredentials client = cluster.newCredentials();
    long[] nonce = {0};
    double refused = refusals();
    withstand(
        "a client that opens sessions without end",
        onConnections(
            client,
            connections ->
                () ->
                    connections.send(
                        RawSession.AT_A_TIME,
                        () -> new Message.ClientRequest(RawPeer.open(client, ++nonce[0]), 0))),
        () -> refusals() > refused);
  }

  @Test
  @Tag("slow")
  void clientThatNeverReadsItsReplies() throws Exception {
    String[] entries = new String[90];
    Arrays.fill(entries, "x".repeat(1000));
    new BftMapList(cluster.newClient()).set("large", List.of(entries));
    byte[] command = RecordedCommand.of(map -> map.get("large"));
    ClientCredentials client = cluster.newCredentials();
    double unread = counted("lockstep_client_unread_total", "") + network("slow_reader_closed");
    long[] sequence = {0};
    withstand(
        "a client that never reads",
        () -> {
          RawClient connections = RawClient.of(cluster, client);
          List<Attack.Round> attackers = new ArrayList<>();
          for (int id = 0; id < cluster.size(); id++) {
            RawPeer peer = connections.peers().get(id);
            int replier = id; // each is to send the whole list
            attackers.add(() -> {
              Request read = RawPeer.unordered(client, ++sequence[0], command);
              peer.send(new Message.ClientRequest(read, replier));
              peer.out.flush();
              TimeUnit.MILLISECONDS.sleep(2);
            });
          }
          return Attack.start(attackers, connections);
        },
        () -> counted("lockstep_client_unread_total", "") + network("slow_reader_closed") > unread);
  }
}
