package dev.lockstep.testkit;

import static dev.lockstep.testkit.LocalClusterTest.add;
import static dev.lockstep.testkit.LocalClusterTest.value;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.client.GroupManager;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.protocol.view.View;
import dev.lockstep.testkit.LocalClusterTest.Adder;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Real replicas and connections: all members are replaced, and a client is served all the time. */
@Timeout(120)
@Tag("integration")
class GroupChangesTest {
  private static final int SECONDS = 30;

  @Test
  @Tag("slow")
  void aGroupOutlivesItsMembers() throws Exception {
    try (LocalCluster<Adder> cluster = LocalCluster.builder(4, 1, Adder::new).managed().start()) {
      ServiceProxy client = cluster.client();
      GroupManager manager = cluster.manager();
      ClusterConfig first = cluster.config();
      long sum = 0;
      for (int old = 0; old < 4; old++) {
        assertThat(value(client.invokeOrdered(add(1)))).isEqualTo(++sum);
        int leaver = old;
        View.Member joiner = cluster.join();
        manager.change(now -> now.withLearner(joiner), SECONDS);
        assertThat(value(client.invokeOrdered(add(1)))).isEqualTo(++sum);
        manager.awaitReady(joiner.replica(), SECONDS);
        manager.change(now -> now.withMember(joiner).without(leaver), SECONDS);
        assertThat(value(client.invokeOrdered(add(1)))).isEqualTo(++sum);
        cluster.kill(old);
        if (old == 2) {
          assertThat(value(whoKnowsOnly(3, first, cluster).invokeOrdered(add(1)))).isEqualTo(++sum);
        }
      }
      assertThat(manager.view().members())
          .extracting(View.Member::replica)
          .containsExactly(4, 5, 6, 7);
      assertThat(value(client.invokeOrdered(add(1)))).isEqualTo(++sum);
      assertThat(value(client.invokeUnordered(add(0)))).isEqualTo(sum);
      // It knows the first four only, and none of them is there: but who has the proofs tells it.
      assertThat(cluster.service(7).executeUnordered(add(0), null)).isEqualTo(add(sum));
    }
  }

  @Test
  void theMetricsNameAReplicaThatJoinsWithoutARestart() throws Exception {
    try (LocalCluster<Adder> cluster = LocalCluster.builder(4, 1, Adder::new).managed().start()) {
      View.Member joiner = cluster.join();
      cluster.manager().change(now -> now.withLearner(joiner), SECONDS);
      cluster.client().invokeOrdered(add(1));
      LocalClusterTest.awaitSum(cluster, 0, 1);
      for (String name : List.of("lockstep.protocol.events", "lockstep.peer.bad.messages")) {
        assertThat(cluster.replica(0).metrics().find(name).tag("peer", "4").meters())
            .as(name)
            .isNotEmpty();
      }
    }
  }

  /** A client that slept through all changes, and can reach one replica of the first view. */
  private static ServiceProxy whoKnowsOnly(
      int replica, ClusterConfig first, LocalCluster<Adder> cluster) {
    ClusterConfig known = first;
    for (int other = 0; other < 4; other++) {
      int nobody = 2 * other + 1;
      known = other == replica ? known : known.withAddress(other, "127.0.0.1", nobody, nobody + 1);
    }
    return ServiceProxy.builder(known, cluster.newCredentials()).build();
  }
}
