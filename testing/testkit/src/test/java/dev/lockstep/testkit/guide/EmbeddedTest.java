package dev.lockstep.testkit.guide;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ClusterKeys;
import dev.lockstep.config.Durability;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.replica.DiskVoteFiles;
import dev.lockstep.replica.ServiceReplica;
import dev.lockstep.testkit.process.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class EmbeddedTest {
  @Test
  void aReplicaAndAClientNeedOnlyTheirFolders(@TempDir Path dir) throws IOException {
    ClusterKeys keys = ClusterKeys.generate(1);
    ClusterConfig config =
        ClusterConfig.builder("one")
            .hosts(keys, List.of("127.0.0.1"), FreePorts.findConsecutive(3))
            .build();
    ClusterDirectory.create(dir, config, keys, Durability.DURABLE, new DiskVoteFiles());

    ReplicaDirectory own = ReplicaDirectory.open(dir.resolve("replica-0"));
    ServiceReplica replica = ServiceReplica.builder(own, new Auction()).start();
    try (replica) {
      assertThat(bid(dir)).asString().isEqualTo("120");
      assertThat(replica.status().isLive()).isTrue();
    }
  }

  private static byte[] bid(Path dir) throws IOException {
    ClientDirectory folder = ClientDirectory.open(dir.resolve("client"));
    try (ServiceProxy proxy = ServiceProxy.builder(folder).build()) {
      return proxy.invokeOrdered("bid 120".getBytes(UTF_8));
    }
  }
}
