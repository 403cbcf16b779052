package dev.lockstep.apps.shards;

import static dev.lockstep.apps.shards.Fixtures.range;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.config.ClientSettings;
import dev.lockstep.config.LimitsBuilder;
import dev.lockstep.crypto.ManagerKey;
import dev.lockstep.services.kv.KeyValueService;
import dev.lockstep.testkit.LocalCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Stream;

/** A store whose groups are durable clusters in this process, with small slices. */
final class LocalStore implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofSeconds(90);

  final Map<String, LocalCluster<Shard>> clusters = new LinkedHashMap<>();
  final Groups admin;

  private final List<ShardedStore> clients = new ArrayList<>();

  /** Thrown by a listener to stop a mover as a kill would. */
  static final class Killed extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  LocalStore(Path folder, int faults, String... names) {
    this(
        folder,
        name ->
            LocalCluster.builder(
                3 * faults + 1,
                faults,
                () -> Shard.around(Fixtures.withSmallSlices(new KeyValueService()))),
        names);
  }

  LocalStore(Path folder, Function<String, LocalCluster.Builder<Shard>> groups, String... names) {
    Map<String, List<ManagerKey>> keys = new HashMap<>();
    for (String name : names) {
      LocalCluster<Shard> cluster =
          groups
              .apply(name)
              .managed()
              .withoutTls()
              .checkpointPeriod(200)
              .onDisk(folder.resolve(name))
              .limits(LimitsBuilder.defaults().requestBytes(Setup.REQUEST_BYTES).build())
              .start();
      clusters.put(name, cluster);
      keys.put(name, cluster.managerKeys());
    }
    admin = connect(TIMEOUT, names);
    new Setup(admin, keys).join();
  }

  Groups connect(Duration timeout, String... names) {
    ClientSettings settings = ClientSettings.builder().callTimeout(timeout).build();
    return new Groups(
        Stream.of(names)
            .map(name ->
                new Group(
                    name, clusters.get(name).config(), clusters.get(name).newClient(settings)))
            .toList());
  }

  ShardedStore client() {
    return client(TIMEOUT, clusters.keySet().toArray(String[]::new));
  }

  ShardedStore client(Duration timeout, String... names) {
    clients.add(new ShardedStore(new ShardRouter(connect(timeout, names), timeout)));
    return clients.get(clients.size() - 1);
  }

  /** A new router on the proxies of {@link #admin}. */
  ShardedStore clientAsAdmin() {
    clients.add(new ShardedStore(new ShardRouter(admin, TIMEOUT)));
    return clients.get(clients.size() - 1);
  }

  Mover mover() {
    return new Mover(admin, (step, move, bytes) -> {});
  }

  /** Starts a move whose mover dies after the first step of a kind. */
  void interruptedMove(KeyRange range, String target, Mover.Step last) {
    AtomicBoolean dead = new AtomicBoolean();
    Mover doomed =
        new Mover(
            admin,
            (step, move, bytes) -> {
              if (step == last || dead.get()) {
                dead.set(true);
                throw new Killed();
              }
            });
    assertThatThrownBy(() -> doomed.move(range, target)).isInstanceOf(Killed.class);
  }

  @Override
  public void close() {
    clients.forEach(ShardedStore::close);
    clusters.values().forEach(LocalCluster::close);
  }
}
