package dev.lockstep.network;

import static dev.lockstep.network.PeerCluster.CLUSTER;
import static dev.lockstep.network.PeerCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.network.NetworkCounters.Event;
import dev.lockstep.network.wire.Greeting;
import dev.lockstep.network.wire.GroupId;
import dev.lockstep.network.wire.WireVersions;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Digest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Other generations and clones, as their greetings show them. */
class PeerOriginsTest {
  private static final Digest OURS = new Digest(1, 1, 1, 1);
  private static final Digest OTHER = new Digest(2, 2, 2, 2);
  private static final GroupId RESTORED = new GroupId(CLUSTER.cluster(), OTHER);

  private long now;
  private final PeerOrigins origins = new PeerOrigins(CLUSTER.cluster(), OURS, () -> now);

  private void greet(String processes) {
    processes
        .chars()
        .forEach(
            each -> origins.onGreeting(1, new Greeting.ReplicaHello(CLUSTER, 0, 1, OURS, each)));
  }

  @ParameterizedTest
  @CsvSource({
    "aaaaaaaa, false",
    "aabbccddeeffgghhiijj, false",
    "ababbb, false",
    "abcacbc, false",
    "ababab, true",
    "abcabcabc, true",
    "ababcdefghijab, false"
  })
  void onlyProcessesThatKeepReturningAreClones(String processes, boolean cloned) {
    greet(processes);
    assertThat(origins.isCloned(1)).isEqualTo(cloned);
    assertThat(origins.isCloned(2)).isFalse();
  }

  @Test
  void theEvidenceOfACloneEndsAfterIt() {
    greet("ababab");
    now += PeerOrigins.MEMORY_NANOS - 1;
    greet("a");
    assertThat(origins.isCloned(1)).isTrue();
    now++;
    assertThat(origins.isCloned(1)).isFalse();
  }

  @Test
  void theEvidenceOfAGenerationEndsWithTimeOrWithABetterHello() {
    Greeting refusal = new Greeting.Refusal(Greeting.Reason.CONFIGURATION, OTHER, OTHER);
    origins.onGreeting(1, refusal);
    origins.onGreeting(2, refusal);
    greet("a");
    assertThat(origins.isOfAnotherGeneration(1)).isFalse();
    assertThat(origins.isOfAnotherGeneration(2)).isTrue();
    now += PeerOrigins.MEMORY_NANOS;
    assertThat(origins.isOfAnotherGeneration(2)).isFalse();
  }

  @Test
  void anotherClusterOrFileOrAnEarlierReleaseIsNoOtherGeneration() {
    origins.onGreeting(1, new Greeting.ReplicaHello(new GroupId(OTHER, OTHER), 0, 1, OTHER, 1));
    origins.onGreeting(2, new Greeting.ReplicaHello(RESTORED, 0, 2, OURS, 1));
    origins.onGreeting(3, new Greeting.ReplicaHello(RESTORED, 0, 3));
    for (int id = 1; id <= 3; id++) {
      assertThat(origins.isOfAnotherGeneration(id)).isFalse();
    }
  }

  @Test
  void greetingsCarryTheOrigin() throws DecodeException {
    Greeting hello = new Greeting.ReplicaHello(CLUSTER, 0, 1, OTHER, 7);
    Greeting refusal = new Greeting.Refusal(Greeting.Reason.CONFIGURATION, OURS, OTHER);
    assertThat(Greeting.decode(hello.encode(9), WireVersions.PEERS)).isEqualTo(hello);
    assertThat(Greeting.decode(refusal.encode(9), WireVersions.PEERS)).isEqualTo(refusal);
  }

  /** Replica 1 is of another generation, and shows the key of this replica, or none for -1. */
  @ParameterizedTest
  @CsvSource({"1, true", "2, false", "-1, false"})
  @Tag("integration")
  void bothEndsSeeAnotherGenerationIfItIsAuthenticated(int key, boolean seen) {
    try (PeerCluster cluster =
        new PeerCluster(3, NetworkLimits.forPeers(), key >= 0, Tls.bestProvider())) {
      cluster.start(0);
      cluster.start(2);
      cluster.generation = OTHER;
      cluster.start(1, key < 0 ? null : cluster.identities.replica(key), RESTORED);
      cluster.nodes.forEach(node -> cluster.introduce(node.id));
      await("1 was refused", () -> cluster.node(1).counters.of(Event.REFUSED_BY_OTHER, 0) > 0);
      await("2 was refused", () -> cluster.node(2).counters.of(Event.REFUSED_BY_OTHER, 1) > 0);
      assertThat(cluster.node(0).links.isOfAnotherGeneration(1)).isEqualTo(seen);
      assertThat(cluster.node(2).links.isOfAnotherGeneration(1)).isEqualTo(seen);
      assertThat(cluster.node(0).links.isOfAnotherGeneration(2)).isFalse();
    }
  }

  @Test
  @Tag("integration")
  void restartsAreNoCloneButASecondProcessIs() {
    try (PeerCluster cluster = PeerCluster.withTls(2).startAll()) {
      for (int restart = 0; restart < 6; restart++) {
        await("connected", () -> cluster.node(1).isConnected(0));
        cluster.node(1).links.close();
        cluster.start(1);
        cluster.introduce(1);
      }
      assertThat(cluster.node(0).links.isCloned(1)).isFalse();
      PeerCluster.Node clone = cluster.startClone(1);
      await("0 sees the clone", () -> cluster.node(0).links.isCloned(1));
      assertThat(clone.links.isCloned(0)).isFalse();
    }
  }

  @ParameterizedTest
  @CsvSource({"a, false", "b, true"})
  void aProcessThatKeepsKnockingBesideTheConnectedOneIsAClone(String knocking, boolean cloned) {
    origins.onAnswer(1, new Greeting.ReplicaHello(CLUSTER, 0, 1, OURS, 'a'));
    for (int knock = 0; knock < 3; knock++) {
      assertThat(origins.isCloned(1)).isFalse();
      greet(knocking);
      origins.onStillConnected(1);
    }
    assertThat(origins.isCloned(1)).isEqualTo(cloned);
  }

  @Test
  @Tag("integration")
  void aCloneOfTheLowestReplicaIsSeenToo() {
    NetworkLimits quick =
        new NetworkLimits(
            1 << 20, 1 << 20, 2 << 20, 2 << 20, 1000, 3000, 900, 256, 64, 1, 1, 20, 1000);
    try (PeerCluster cluster = new PeerCluster(2, quick, true, Tls.bestProvider()).startAll()) {
      await("connected", () -> cluster.node(1).isConnected(0));
      cluster.startClone(0);
      await("1 sees the clone", () -> cluster.node(1).links.isCloned(0));
    }
  }
}
