package dev.lockstep.cli.shards;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.apps.shards.ShardedStore;
import dev.lockstep.cli.growth.Rig;
import dev.lockstep.cli.growth.Scenario;
import dev.lockstep.services.kv.KeyValueStore;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A store of two shards, in the growth benchmark. */
@NullMarked
public final class ShardsScenario implements Scenario {
  private static final byte[] VALUE = new byte[100];

  /** Made by the service loader. */
  public ShardsScenario() {}

  @Override
  public String name() {
    return "shards";
  }

  @Override
  public int size() {
    return 10_000;
  }

  private static byte[] key(int number) {
    return ("key-" + (100_000_000 + number)).getBytes(UTF_8);
  }

  @Override
  public void found(Rig rig) throws Exception {
    for (String group : List.of("g", "h")) {
      rig.init("shards init-group " + group + " --replicas=1");
      rig.lockstep("up " + group);
    }
    rig.lockstep("shards init s --group=g=g --group=h=h");
  }

  @Override
  public void resize(Rig rig, int from, int to) throws Exception {
    try (ShardedStore shards = ShardedStore.open(rig.folder().resolve("s"))) {
      KeyValueStore store = new KeyValueStore(shards.invoker());
      rig.all(from, to, i -> store.putAsync(key(i), VALUE));
      rig.all(to, from, i -> store.deleteAsync(key(i)));
    }
  }

  @Override
  public void measure(Rig rig, int size) throws Exception {
    try (ShardedStore store = ShardedStore.open(rig.folder().resolve("s"))) {
      rig.calls("put", Rig.Via.JAVA, i -> store.putAsync(key(Rig.spread(i, size)), VALUE));
      rig.calls("get", Rig.Via.JAVA, i -> store.getAsync(key(Rig.spread(i, size))));
    }
    rig.command("get", 1, "kv get s " + new String(key(0), UTF_8));
    rig.command("move, per entry", size, "shards move s --from=k --group=h");
    rig.lockstep("shards move s --from=k --group=g");
  }
}
