package dev.lockstep.apps.shards.bench;

import dev.lockstep.api.Executable;
import dev.lockstep.api.Service;
import dev.lockstep.apps.shards.Group;
import dev.lockstep.apps.shards.Groups;
import dev.lockstep.apps.shards.Mover;
import dev.lockstep.apps.shards.Setup;
import dev.lockstep.apps.shards.Shard;
import dev.lockstep.apps.shards.ShardRouter;
import dev.lockstep.apps.shards.ShardedStore;
import dev.lockstep.cli.Cleanup;
import dev.lockstep.cli.Text;
import dev.lockstep.config.LimitsBuilder;
import dev.lockstep.crypto.ManagerKey;
import dev.lockstep.testkit.FileTrees;
import dev.lockstep.testkit.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** A temporary store of the groups a and b, each with four durable replicas in this process. */
@NullMarked
final class BenchStore implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** The default of 'lockstep init'. */
  private static final int CHECKPOINT_PERIOD = 10_000;

  private final Path folder = Files.createTempDirectory("lockstep-shards-");
  private final Map<String, LocalCluster<?>> clusters = new LinkedHashMap<>();
  private final Cleanup cleanup = new Cleanup(this::stop);
  private final Groups admin;
  private final ShardedStore client;

  BenchStore(Supplier<Executable> service) throws IOException {
    try {
      Map<String, List<ManagerKey>> keys = new HashMap<>();
      for (String name : List.of("a", "b")) {
        keys.put(name, start(name, () -> Shard.around(service.get())).managerKeys());
      }
      admin = connect();
      new Setup(admin, keys).join();
      client = new ShardedStore(new ShardRouter(connect(), TIMEOUT));
    } catch (RuntimeException e) {
      cleanup.close();
      throw e;
    }
  }

  /** Starts a group with the settings of the store's groups. It is closed with the store. */
  LocalCluster<?> start(String name, Supplier<Service> service) {
    LocalCluster<?> cluster =
        LocalCluster.builder(4, 1, service)
            .managed()
            .onDisk(folder.resolve(name))
            .checkpointPeriod(CHECKPOINT_PERIOD)
            .limits(LimitsBuilder.defaults().requestBytes(Setup.REQUEST_BYTES).build())
            .start();
    clusters.put(name, cluster);
    return cluster;
  }

  private Groups connect() {
    List<Group> groups = new ArrayList<>();
    clusters.forEach(
        (name, cluster) -> groups.add(new Group(name, cluster.config(), cluster.newClient())));
    return new Groups(groups);
  }

  Groups admin() {
    return admin;
  }

  ShardedStore client() {
    return client;
  }

  Mover mover() {
    return new Mover(admin, (step, move, bytes) -> {});
  }

  static byte[] key(String prefix, int number) {
    return Text.bytes(prefix + Integer.toString(1_000_000 + number).substring(1));
  }

  private void stop() {
    clusters.values().forEach(LocalCluster::close);
    clusters.clear();
    FileTrees.delete(folder);
  }

  @Override
  public void close() throws IOException {
    client.close();
    cleanup.close();
  }
}
