package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.TestGroup;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ClusterKeys;
import dev.lockstep.config.Durability;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.config.ReplicaSettings;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.ServiceReplica;
import dev.lockstep.services.counter.CounterService;
import dev.lockstep.testkit.workload.History;
import dev.lockstep.testsupport.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What programs of release 7ce7ce7 call. */
@SuppressWarnings("deprecation")
class DeprecatedApiTest {
  private static final ClusterKeys NEW_KEYS = ClusterKeys.generate(4);
  private static final ClusterKeys KEYS =
      new ClusterKeys(NEW_KEYS.replicas(), NEW_KEYS.authority());
  private static final View.Limits LIMITS = View.Limits.defaults(View.RequestAuthentication.SIGNED);

  @Test
  void configurationsAndFolders(@TempDir Path folder) throws Exception {
    ClusterConfig built =
        ClusterConfig.builder("old")
            .hosts(KEYS, Collections.nCopies(4, "a"), 7000)
            .limits(LIMITS)
            .build();
    assertThat(built.limits()).isEqualTo(Limits.defaults(View.RequestAuthentication.SIGNED));
    assertThat(built.clientAuthority()).contains(KEYS.authority().certificate());
    ClusterConfig old =
        new ClusterConfig(
            built.name(),
            built.id(),
            built.mode(),
            built.faults(),
            built.window(),
            LIMITS,
            built.checkpointPeriod(),
            built.tls(),
            built.clientAuthority(),
            built.members());
    assertThat(old.storageDigest()).isEqualTo(built.clusterDigest());

    ClusterDirectory.create(folder, old, KEYS, Durability.DURABLE);
    ClusterDirectory made = new ClusterDirectory(folder, old);
    assertThat(made.replica(3).resolve("data/log.header")).exists();
    ReplicaDirectory replica = ReplicaDirectory.open(made.replica(0));
    assertThat(replica.cluster()).isEqualTo(old);
    assertThat(
            new ReplicaDirectory(
                    replica.path(),
                    replica.clusterFile(),
                    old,
                    replica.settings(),
                    replica.credentials())
                .effective())
        .isEqualTo(replica.effective());
    ClientDirectory client = ClientDirectory.open(made.firstClient());
    assertThat(
            new ClientDirectory(
                    client.path(),
                    client.clusterFile(),
                    old,
                    client.settings(),
                    client.credentials())
                .effective())
        .isEqualTo(client.effective());
  }

  @Test
  void historiesWithNumberedCalls() {
    History history = new History();
    history.returned(history.put(1, 5), 0);
    history.unknown(history.put(1, 6));
    history.returned(history.get(1), 6);
    assertThat(history.violation()).isEmpty();
    history.returned(history.get(1), 5);
    assertThat(history.violation()).isPresent();
    assertThat(history.size()).isEqualTo(4);
  }

  @Test
  @Tag("slow")
  void anEmbeddedGroupWithoutFirstStartSaysWhatItWaitsFor(@TempDir Path folder) throws Exception {
    ClusterConfig cluster = ClusterConfig.builder("old").local(KEYS).build();
    List<ServiceReplica> replicas = new ArrayList<>();
    try (TestGroup logs = new TestGroup(folder)) {
      for (int id = 0; id < 4; id++) {
        ServiceReplica replica =
            ServiceReplica.builder(
                    cluster,
                    ReplicaSettings.embedded(id),
                    KEYS.replicas().get(id),
                    new CounterService())
                .firstStart()
                .afterLoss()
                .start();
        replicas.add(replica);
        cluster =
            cluster.withPorts(
                id, replica.peerAddress().getPort(), replica.clientAddress().getPort());
      }
      Await.until("the hint", () -> Files.readString(logs.log()).contains("call firstStart()"));
    } finally {
      replicas.forEach(ServiceReplica::close);
    }
  }
}
