package dev.lockstep.cli.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.cli.growth.Rig;
import dev.lockstep.cli.growth.Scenario;
import dev.lockstep.services.kv.KeyValueStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** The key-value store, its backups and its restart, in the growth benchmark. */
@NullMarked
public final class KvScenario implements Scenario {
  private static final String TEXT = "v".repeat(100);
  private static final byte[] VALUE = TEXT.getBytes(UTF_8);
  private static final int PAGE = 100;
  private static final int LOADER_IN_FLIGHT = 4000;

  /** Made by the service loader. */
  public KvScenario() {}

  @Override
  public String name() {
    return "kv";
  }

  @Override
  public int size() {
    return 50_000;
  }

  private static String name(int number) {
    return "key-" + (100_000_000 + number);
  }

  private static byte[] key(int number) {
    return name(number).getBytes(UTF_8);
  }

  @Override
  public void found(Rig rig) throws Exception {
    rig.init("init g --replicas=1 --heap=2GiB");
    rig.lockstep("up g --service=kv");
  }

  @Override
  public void resize(Rig rig, int from, int to) throws Exception {
    KeyValueStore store = new KeyValueStore(rig.proxy());
    rig.all(from, to, i -> store.putAsync(key(i), VALUE));
    rig.all(to, from, i -> store.deleteAsync(key(i)));
  }

  @Override
  public void measure(Rig rig, int size) throws Exception {
    KeyValueStore store = new KeyValueStore(rig.proxy());
    rig.calls("put", Rig.Via.JAVA, i -> store.putAsync(key(Rig.spread(i, size)), VALUE));
    rig.calls("get", Rig.Via.JAVA, i -> store.getAsync(key(Rig.spread(i, size))));
    rig.calls(
        "page of 100",
        Rig.Via.JAVA,
        i -> store.rangeAsync(Optional.of(key(Rig.spread(i, size))), Optional.empty(), PAGE));
    rig.calls("put", Rig.Via.HTTP, i -> rig.http("PUT", path(i, size), TEXT));
    rig.calls("get", Rig.Via.HTTP, i -> rig.http("GET", path(i, size), ""));
    rig.command("get", 1, "kv get g " + name(0));
    rig.steps("load, per entry", Rig.Via.JAVA, size, () -> {}, () -> load(store, size));
    Files.write(
        rig.folder().resolve("in.csv"),
        IntStream.range(0, size).mapToObj(i -> name(i) + "," + TEXT).toList());
    rig.command("load, per entry", size, "kv load g in.csv");
    Path out = Files.createTempDirectory(rig.folder(), "out");
    rig.command("export, per entry", size, "kv export g " + out.getFileName() + "/all.jsonl");
    rig.command("backup, per entry", size, "backup g/replica-0 " + out.getFileName() + "/backup");
    rig.steps("start, per entry", Rig.Via.COMMAND, size, rig::down, () -> rig.lockstep("up g"));
  }

  private static String path(int number, int size) {
    return "/v1/kv/" + name(Rig.spread(number, size));
  }

  private static void load(KeyValueStore store, int size) {
    Deque<CompletableFuture<Long>> open = new ArrayDeque<>();
    for (int i = 0; i < size; i++) {
      open.add(store.putAsync(key(i), VALUE));
      if (open.size() == LOADER_IN_FLIGHT) {
        open.remove().join();
      }
    }
    open.forEach(CompletableFuture::join);
  }
}
