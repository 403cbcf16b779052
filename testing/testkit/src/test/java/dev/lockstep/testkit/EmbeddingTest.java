package dev.lockstep.testkit;

import static dev.lockstep.testkit.Scripted.bytes;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.ServiceHost;
import dev.lockstep.client.GroupManager;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ClusterKeys;
import dev.lockstep.config.Contact;
import dev.lockstep.config.Durability;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.DiskVoteFiles;
import dev.lockstep.replica.ServiceReplica;
import dev.lockstep.testkit.process.FreePorts;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A replica and a client in a program of one's own, made from the folders of a cluster. */
@Timeout(120)
class EmbeddingTest {
  @TempDir private Path folder;
  private ClusterDirectory cluster;

  @BeforeEach
  void init() throws IOException {
    ClusterKeys keys = ClusterKeys.generate(1);
    ClusterConfig config =
        ClusterConfig.builder("one")
            .hosts(keys, List.of("127.0.0.1"), FreePorts.findConsecutive(3))
            .managers(List.of(keys.manager()), 1)
            .checkpointPeriod(10)
            .parameter("fee", "3")
            .build();
    cluster =
        ClusterDirectory.create(folder, config, keys, Durability.DURABLE, new DiskVoteFiles());
  }

  private ServiceReplica.Builder replica(int id) throws IOException {
    return ServiceReplica.builder(ReplicaDirectory.open(cluster.replica(id)), new Scripted());
  }

  private ServiceProxy.Builder client() throws IOException {
    return ServiceProxy.builder(ClientDirectory.open(cluster.firstClient()));
  }

  @Test
  @Tag("slow")
  @SuppressWarnings("try")
  void theFoldersFindTheGroupWhenNoFirstMemberIsLeft() throws Exception {
    try (ServiceReplica first = replica(0).start();
        ServiceProxy proxy = client().build()) {
      proxy.invokeOrdered(bytes("add"));
      try (ServiceReplica second = replace(first, proxy);
          ServiceProxy later = client().build()) {
        assertThat(ReplicaDirectory.openWithoutKeys(cluster.replica(0)).isRetired()).isTrue();
        assertThat(later.invokeOrdered(bytes("add"))).asString().isEqualTo("2");
        try (ServiceReplica third = replace(second, later)) {
          assertThat(later.invokeOrdered(bytes("add"))).asString().isEqualTo("3");
        }
      }
    }
  }

  private ServiceReplica replace(ServiceReplica old, ServiceProxy proxy) throws Exception {
    int id = old.id() + 1;
    cluster =
        cluster.addReplica(
            id, "127.0.0.1", FreePorts.findConsecutive(3), Durability.DURABLE, new DiskVoteFiles());
    View.Member joiner = Contact.toView(cluster.cluster().member(id));
    GroupManager manager = new GroupManager(cluster.cluster(), proxy, cluster.managerKeys());
    manager.change(now -> now.withLearner(joiner), 60);
    ServiceReplica started = replica(id).start();
    manager.awaitReady(id, 60);
    manager.change(now -> now.withMember(joiner).without(old.id()), 60);
    old.whenRetired().get(60, SECONDS);
    old.close();
    return started;
  }

  @Test
  @SuppressWarnings("try")
  void theObjectThatReadsACheckpointBackGetsAScratchFolder() throws Exception {
    Path data = cluster.replica(0).resolve("data");
    Files.createDirectories(data.resolve("service-scratch").resolve("left by a crash"));
    BlockingQueue<ServiceHost> hosts = new LinkedBlockingQueue<>();
    try (ServiceReplica replica =
            ServiceReplica.hosting(
                    ReplicaDirectory.open(cluster.replica(0)),
                    host -> {
                      hosts.add(host);
                      return new Scripted();
                    })
                .start();
        ServiceProxy proxy = client().build()) {
      assertThat(hosts.remove().directory()).isEqualTo(data.resolve("service"));
      while (hosts.isEmpty()) {
        proxy.invokeOrdered(bytes("add"));
      }
      assertThat(hosts.element().parameters()).containsEntry("fee", "3");
      assertThat(hosts.element().directory())
          .isEqualTo(data.resolve("service-scratch"))
          .isEmptyDirectory();
    }
    assertThat(data.resolve("service")).exists();
    assertThat(data.resolve("service-scratch")).doesNotExist();
  }

  @Test
  void metersAppearInTheApplicationsRegistryUntilTheClose() throws Exception {
    MeterRegistry meters = new SimpleMeterRegistry();
    try (ServiceReplica replica = replica(0).meterRegistry(meters).start();
        ServiceProxy proxy = client().meterRegistry(meters).build()) {
      proxy.invokeOrderedAsync(bytes("throw")).exceptionally(e -> null).join();
      proxy.invokeUnordered(bytes("get"));
      assertThat(
              meters
                  .get("lockstep.service.exceptions")
                  .tags("cluster", "one", "replica", "0")
                  .functionCounter()
                  .count())
          .isOne();
      assertThat(meters.find("lockstep.regency").gauge()).isNotNull();
      assertThat(meters.get("lockstep.proxy.in.flight").gauge().value()).isZero();
      assertThat(replica.metrics().get("lockstep.regency").gauge().getId().getTags()).isEmpty();
    }
    assertThat(
            meters
                .get("lockstep.proxy.calls")
                .tags("kind", "ordered", "outcome", "threw")
                .timer()
                .count())
        .isOne();
    assertThat(
            meters
                .get("lockstep.proxy.calls")
                .tags("kind", "unordered", "outcome", "success")
                .timer()
                .count())
        .isOne();
    assertThat(meters.getMeters()).hasSize(2);
  }

  private static Set<Thread> clientThreadsThatHoldTheJvm() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().startsWith("lockstep-client") && !thread.isDaemon())
        .collect(Collectors.toSet());
  }

  private static void awaitEnd(Set<Thread> threads) throws InterruptedException {
    for (Thread thread : threads) {
      thread.join();
    }
  }

  @Test
  @SuppressWarnings("try")
  @Tag("integration")
  void aClientHoldsTheJvmOnlyWhileItHasCallbacksToRun() throws Exception {
    Set<Thread> others = clientThreadsThatHoldTheJvm();
    Set<Thread> holding;
    try (ServiceProxy proxy = client().build()) {
      CompletableFuture<byte[]> call = proxy.invokeOrderedAsync(bytes("add"));
      holding = clientThreadsThatHoldTheJvm();
      holding.removeAll(others);
      assertThat(holding).hasSize(1);
      holding.iterator().next().join(250);
      assertThat(holding).as("while no replica answers").allMatch(Thread::isAlive);
      try (ServiceReplica replica = replica(0).start()) {
        call.join();
        awaitEnd(holding);
      }
      proxy.onPush((instance, position, index, message) -> {});
      holding = clientThreadsThatHoldTheJvm();
      holding.removeAll(others);
      holding.iterator().next().join(250);
      assertThat(holding).as("while it listens").allMatch(Thread::isAlive);
    }
    awaitEnd(holding);
  }
}
