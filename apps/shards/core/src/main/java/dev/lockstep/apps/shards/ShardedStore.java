package dev.lockstep.apps.shards;

import dev.lockstep.api.Invoker;
import dev.lockstep.services.kv.Expectation;
import dev.lockstep.services.kv.KeyValueStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/**
 * The client of a sharded key-value store. Each call for one key is linearizable. A range read or a
 * count is linearizable for each group's part, but not as a whole. A key's version grows with each
 * write to it, also across moves; versions of different keys cannot be compared. {@link
 * ShardRouter} describes the order of concurrent calls. Safe for any number of threads.
 */
@NullMarked
public final class ShardedStore implements AutoCloseable {
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(40);

  private final ShardRouter router;
  private final Invoker invoker;
  private final KeyValueStore store;

  /** Takes over the router. */
  public ShardedStore(ShardRouter router) {
    this.router = router;
    invoker = new RoutedInvoker(new KeyValueRoute(router), router::keepsIdempotencyKeys);
    store = new KeyValueStore(invoker);
  }

  /**
   * Connects to the store that a folder of {@code lockstep shards init} stands for. Calls time out
   * after 40 s.
   *
   * @throws IOException with one sentence that names the file and what is wrong
   */
  public static ShardedStore open(Path folder) throws IOException {
    return new ShardedStore(ShardRouter.open(folder, DEFAULT_TIMEOUT));
  }

  /** Lets code that is written for a {@link KeyValueStore} use this store, except for its quota. */
  public Invoker invoker() {
    return invoker;
  }

  /** As {@link Invoker#withIdempotencyKey}: a store for one write, which is safe to repeat. */
  public KeyValueStore withIdempotencyKey(String key) {
    return new KeyValueStore(invoker.withIdempotencyKey(key));
  }

  /** As {@link KeyValueStore#get}. */
  public Optional<KeyValueStore.Entry> get(byte[] key) {
    return store.get(key);
  }

  /** As {@link KeyValueStore#getAsync}. */
  public CompletableFuture<Optional<KeyValueStore.Entry>> getAsync(byte[] key) {
    return store.getAsync(key);
  }

  /** As {@link KeyValueStore#put}. */
  public long put(byte[] key, byte[] value) {
    return store.put(key, value);
  }

  /** As {@link KeyValueStore#putAsync}. */
  public CompletableFuture<Long> putAsync(byte[] key, byte[] value) {
    return store.putAsync(key, value);
  }

  /** As {@link KeyValueStore#delete}. */
  public boolean delete(byte[] key) {
    return store.delete(key);
  }

  /** As {@link KeyValueStore#deleteAsync}. */
  public CompletableFuture<Boolean> deleteAsync(byte[] key) {
    return store.deleteAsync(key);
  }

  /** As {@link KeyValueStore#compareAndSet}. */
  public KeyValueStore.Outcome compareAndSet(byte[] key, Expectation expected, byte[] value) {
    return store.compareAndSet(key, expected, value);
  }

  /** As {@link KeyValueStore#compareAndSetAsync}. */
  public CompletableFuture<KeyValueStore.Outcome> compareAndSetAsync(
      byte[] key, Expectation expected, byte[] value) {
    return store.compareAndSetAsync(key, expected, value);
  }

  /** As {@link KeyValueStore#compareAndDelete}. */
  public KeyValueStore.Outcome compareAndDelete(byte[] key, Expectation expected) {
    return store.compareAndDelete(key, expected);
  }

  /** As {@link KeyValueStore#compareAndDeleteAsync}. */
  public CompletableFuture<KeyValueStore.Outcome> compareAndDeleteAsync(
      byte[] key, Expectation expected) {
    return store.compareAndDeleteAsync(key, expected);
  }

  /** As {@link KeyValueStore#putIfAbsent}. */
  public boolean putIfAbsent(byte[] key, byte[] value) {
    return store.putIfAbsent(key, value);
  }

  /** As {@link KeyValueStore#range}. */
  public KeyValueStore.Page range(Optional<byte[]> from, Optional<byte[]> to, int most) {
    return store.range(from, to, most);
  }

  /** As {@link KeyValueStore#rangeAsync}. */
  public CompletableFuture<KeyValueStore.Page> rangeAsync(
      Optional<byte[]> from, Optional<byte[]> to, int most) {
    return store.rangeAsync(from, to, most);
  }

  /** As {@link KeyValueStore#count}. */
  public long count(Optional<byte[]> from, Optional<byte[]> to) {
    return store.count(from, to);
  }

  /** As {@link KeyValueStore#countAsync}. */
  public CompletableFuture<Long> countAsync(Optional<byte[]> from, Optional<byte[]> to) {
    return store.countAsync(from, to);
  }

  @Override
  public void close() {
    router.close();
  }
}
