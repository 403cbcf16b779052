package dev.lockstep.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.Service;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterKeys;
import dev.lockstep.config.ReplicaSettings;
import dev.lockstep.config.ReservedParameters;
import dev.lockstep.protocol.view.RulesVersion;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.ServiceReplica;
import dev.lockstep.services.map.MapListService;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A group that a program founds is as safe as one from {@code lockstep init}. */
@Timeout(60)
class BuilderDefaultsTest {
  private final ClusterKeys keys = ClusterKeys.generate(1);

  @TempDir Path data;

  @Test
  void aProgramMustChooseWhoIsAdmittedWhoManagesAndWhereTheDataIs() {
    ClusterConfig.Builder builder =
        ClusterConfig.builder("one").replica(keys.replicas().get(0), "127.0.0.1", 0, 0);
    assertThatThrownBy(builder::build).hasMessageContaining("no client authority");
    assertThatThrownBy(builder.open()::build).hasMessageContaining("no managers");
    ClusterConfig cluster = builder.managers(View.Managers.NOBODY).build();
    assertThat(cluster.isOpen()).isTrue();
    assertThat(cluster.managers().keys()).isEmpty();
    assertThatThrownBy(ReplicaSettings.builder(0)::build)
        .hasMessageContaining("no place for its data");
    assertThat(ReplicaSettings.builder(0).inMemory().build().data()).isEmpty();
  }

  @Test
  void theGroupHasTheNewestRulesAManagerAndAQuota() {
    ClusterConfig cluster = ClusterConfig.builder("one").local(keys).build();
    assertThat(cluster.view().rulesVersion()).isEqualTo(RulesVersion.NEWEST);
    assertThat(cluster.managers().keys()).containsExactly(keys.manager().publicKey());
    assertThat(ReservedParameters.quota(cluster.parameters()).orElseThrow())
        .isBetween(1L, Runtime.getRuntime().maxMemory() / 4);
  }

  @Test
  void theDataSurvivesARestartInAFolderThatIsClosedToOthers() throws IOException {
    Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwxr-xr-x"));
    ClusterConfig cluster = ClusterConfig.builder("one").local(keys).build();
    assertThat(call(cluster, replica(cluster, new Scripted()).firstStart())).isEqualTo("1");
    assertThat(call(cluster, replica(cluster, new Scripted()))).isEqualTo("2");
    assertThat(Files.getPosixFilePermissions(data))
        .isEqualTo(PosixFilePermissions.fromString("rwx------"));
  }

  @Test
  void aQuotaThatDoesNotFitTheHeapFoundsNoGroup() {
    ClusterConfig cluster =
        ClusterConfig.builder("one").local(keys).quota(Runtime.getRuntime().maxMemory()).build();
    assertThatThrownBy(replica(cluster, new MapListService()).firstStart()::start)
        .hasMessageContaining("clients could fill this heap");
  }

  private ServiceReplica.Builder replica(ClusterConfig cluster, Service service) {
    return ServiceReplica.builder(
        cluster, ReplicaSettings.builder(0).data(data).build(), keys.replicas().get(0), service);
  }

  private String call(ClusterConfig cluster, ServiceReplica.Builder builder) throws IOException {
    try (ServiceReplica replica = builder.start();
        ServiceProxy proxy =
            ServiceProxy.builder(
                    cluster.withPorts(
                        0, replica.peerAddress().getPort(), replica.clientAddress().getPort()),
                    keys.authority().issue(cluster.clusterDigest(), "client"))
                .build()) {
      return new String(proxy.invokeOrdered(Scripted.bytes("add")), UTF_8);
    }
  }
}
