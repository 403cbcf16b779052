package dev.lockstep.launch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ClusterKeys;
import dev.lockstep.config.Durability;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Where a new replica is registered if the folder has no other. Nothing connects to these hosts.
 */
class JoinerTest {
  @TempDir Path folder;

  private String hostOfJoiner(String lastHost) throws IOException {
    List<String> hosts = List.of("203.0.113.1", "203.0.113.2", "203.0.113.3", lastHost);
    ClusterKeys keys = ClusterKeys.generate(4);
    ClusterConfig cluster = ClusterConfig.builder("test").hosts(keys, hosts, 7000).build();
    ClusterDirectory directory =
        ClusterDirectory.create(
            folder.resolve("g"), cluster, keys, Durability.DURABLE, (data, digest, id) -> {});
    return Joiner.localHost(directory, List.of());
  }

  @Test
  void aMachineThatLostItsReplicaKeepsItsAddress() throws IOException {
    assertThat(hostOfJoiner("127.0.0.1")).isEqualTo("127.0.0.1");
  }

  @Test
  void anAdministratorsMachineIsRefused() {
    assertThatThrownBy(() -> hostOfJoiner("203.0.113.4"))
        .isInstanceOf(GroupException.class)
        .hasMessageContaining("view add --host");
  }
}
