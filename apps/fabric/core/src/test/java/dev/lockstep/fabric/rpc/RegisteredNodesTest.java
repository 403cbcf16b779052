package dev.lockstep.fabric.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterKeys;
import dev.lockstep.config.Contact;
import dev.lockstep.crypto.ReplicaCredentials;
import dev.lockstep.fabric.Samples;
import dev.lockstep.fabric.TestAuthority;
import dev.lockstep.fabric.consortium.Directory;
import dev.lockstep.fabric.consortium.Directory.Role;
import dev.lockstep.fabric.consortium.NodeRecord;
import dev.lockstep.fabric.consortium.NodeSet;
import dev.lockstep.fabric.follow.NodeSource;
import dev.lockstep.fabric.msp.SigningIdentity;
import dev.lockstep.protocol.bytes.Bytes;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What one node registers must not harm the others. No connection is opened here. */
class RegisteredNodesTest {
  private static final ClusterKeys KEYS = ClusterKeys.generate(4);
  private static final ClusterConfig CLUSTER = ClusterConfig.builder("fabric").local(KEYS).build();

  private final NodeLinks links =
      new NodeLinks(
          CLUSTER,
          KEYS.authority().issue(CLUSTER.clusterDigest(), "test"),
          Samples.orderer(1),
          NodeSet.configured(CLUSTER, Map.of(), List.of()),
          -1);

  RegisteredNodesTest() throws Exception {}

  @AfterEach
  void close() {
    links.close();
  }

  private static Bytes key(int node) {
    return KEYS.replicas().get(node).signingPublicKey().raw();
  }

  private static NodeRecord record(SigningIdentity signer, String host, int port) {
    return NodeRecord.of(signer, List.of(), InetSocketAddress.createUnresolved(host, port), key(0));
  }

  private static Directory directory(NodeRecord record, int... nodes) {
    SortedMap<Integer, Directory.Node> all = new TreeMap<>();
    for (int id : nodes) {
      all.put(
          id,
          new Directory.Node(
              CLUSTER.view().anyOrNull(id), key(id), Directory.Role.MEMBER, 1, record, null));
    }
    return new Directory(all, List.of(), new TreeMap<>(), new TreeSet<>());
  }

  @ParameterizedTest
  @ValueSource(strings = {"a..b", "-", ":", "1:2", "999.1.1.1", "a.1"})
  void aMalformedHostIsRefused(String host) throws Exception {
    assertThat(record(Samples.orderer(1), host, 9).problem(key(0))).contains("not a host");
  }

  @ParameterizedTest
  @ValueSource(strings = {"localhost", "127.0.0.1", "::1", "a.example.", "dns", "unix"})
  void everyAcceptedHostGetsALink(String host) throws Exception {
    NodeRecord record = record(Samples.orderer(1), host, 9);
    assertThat(record.problem(key(0))).isNull();
    links.update(directory(record, 0));
    assertThat(links.sources()).hasSize(1);
  }

  private NodeSet withRoles(Role... roles) throws Exception {
    NodeRecord record = record(Samples.orderer(1), "localhost", 9);
    SortedMap<Integer, Directory.Node> all = new TreeMap<>();
    for (int id = 0; id < roles.length; id++) {
      ReplicaCredentials keys = KEYS.replicas().get(id % 4);
      ClusterConfig.Member member =
          new ClusterConfig.Member(
              id, "localhost", 1, 2, 1, keys.tlsPin(), keys.signingPublicKey());
      all.put(
          id, new Directory.Node(Contact.toView(member), key(id % 4), roles[id], 1, record, null));
    }
    links.update(new Directory(all, List.of(), new TreeMap<>(), new TreeSet<>()));
    return links.nodes();
  }

  @ParameterizedTest
  @EnumSource(names = {"JOINING", "READY"})
  void aJoiningNodeDoesNotVouchForABlock(Role role) throws Exception {
    NodeSet nodes = withRoles(Role.LEAVING, Role.MEMBER, Role.MEMBER, Role.MEMBER, role);

    assertThat(nodes.includesCorrect(Set.of(1, 4))).isFalse();
    assertThat(nodes.includesCorrect(Set.of(0, 1))).isTrue();
    assertThat(nodes.isQuorum(Set.of(0, 1))).isFalse();
    assertThat(nodes.isQuorum(Set.of(0, 1, 4))).isTrue();
  }

  @Test
  void aRetiredNodeOnlyLendsSignatures() throws Exception {
    NodeSet nodes = withRoles(Role.RETIRED, Role.MEMBER, Role.MEMBER, Role.MEMBER, Role.MEMBER);

    assertThat(nodes.includesCorrect(Set.of(0, 1))).isFalse();
    assertThat(links.sources()).extracting(NodeSource::node).containsExactly(1, 2, 3, 4);
    assertThat(links.lenders()).extracting(NodeSource::node).containsOnly(0, 1, 2, 3, 4);
  }

  @Test
  void aCertificateIsTheOneThatPeersRead() throws Exception {
    SigningIdentity own = Samples.orderer(1);
    ByteString both =
        ByteString.copyFrom(own.certificate().getEncoded())
            .concat(ByteString.copyFromUtf8("\n"))
            .concat(NodeRecord.pem(Samples.orderer(2)));
    SigningIdentity posing =
        new SigningIdentity(
            own.mspId(), own.certificate(), own.key(), TestAuthority.serialized(own.mspId(), both));
    assertThat(record(posing, "localhost", 9).problem(key(0))).contains("not signed with the key");
  }

  @Test
  void aNodeThatKeepsMovingDoesNotKeepRestartingTheFollowers() throws Exception {
    SigningIdentity signer = Samples.orderer(1);
    Set<Integer> used = new HashSet<>();
    for (int port = 1; port <= 100; port++) {
      links.update(directory(record(signer, "localhost", port), 0));
      used.add(links.nodes().servers().get(0).port());
    }
    assertThat(used).contains(1, 2, 3).hasSizeLessThan(50);
    links.update(directory(record(signer, "localhost", 101), 0, 1));
    assertThat(links.sources()).as("a change of the members never waits").hasSize(2);
  }

  @Test
  @Tag("slow")
  void theLastOfManyAddressesIsUsedInTheEnd() throws Exception {
    SigningIdentity signer = Samples.orderer(1);
    for (int port = 1; port <= 100; port++) {
      links.update(directory(record(signer, "localhost", port), 0));
    }
    long deadline = System.nanoTime() + Duration.ofMinutes(1).toNanos();
    while (links.nodes().servers().get(0).port() != 100 && System.nanoTime() - deadline < 0) {
      Thread.sleep(50);
    }
    assertThat(links.nodes().servers().get(0).port()).isEqualTo(100);
  }
}
