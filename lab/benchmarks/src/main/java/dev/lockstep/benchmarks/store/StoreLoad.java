package dev.lockstep.benchmarks.store;

import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.services.kv.KeyValueStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/**
 * Writes or checks the numbered keys of a {@code kv} group, and prints the operations per second.
 * The arguments are a client's folder, an action, the number of keys, the number of operations, and
 * how many of them are in flight.
 *
 * <pre>
 *   fill     writes the first keys in ascending order
 *   write    writes random keys
 *   check    reads random keys, and fails unless each has its value
 * </pre>
 *
 * <p>A value is 1,000 bytes that follow from its key and cannot be compressed.
 */
@NullMarked
public final class StoreLoad {
  private static final int VALUE_BYTES = 1_000;

  private StoreLoad() {}

  private static byte[] key(long number) {
    return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
  }

  private static byte[] value(long number) {
    byte[] value = new byte[VALUE_BYTES];
    new SplittableRandom(number).nextBytes(value);
    return value;
  }

  private static CompletableFuture<?> check(KeyValueStore store, long number) {
    return store
        .getAsync(key(number))
        .thenAccept(found -> {
          if (found.isEmpty() || !Arrays.equals(found.get().value(), value(number))) {
            throw new IllegalStateException("key " + number + " has lost its value");
          }
        });
  }

  /** Runs one action. */
  public static void main(String[] args) throws IOException {
    long keys = Long.parseLong(args[2]);
    long operations = Long.parseLong(args[3]);
    int inFlight = Integer.parseInt(args[4]);
    SplittableRandom random = new SplittableRandom();
    try (ServiceProxy proxy =
        ServiceProxy.builder(ClientDirectory.open(Path.of(args[0]))).build()) {
      KeyValueStore store = new KeyValueStore(proxy);
      store.get(key(0));
      ArrayDeque<CompletableFuture<?>> open = new ArrayDeque<>();
      long start = System.nanoTime();
      for (long i = 0; i < operations; i++) {
        long number = args[1].equals("fill") ? i : random.nextLong(keys);
        open.add(
            args[1].equals("check")
                ? check(store, number)
                : store.putAsync(key(number), value(number)));
        if (open.size() == inFlight) {
          open.remove().join();
        }
      }
      open.forEach(CompletableFuture::join);
      System.out.println(Math.round(operations * 1e9 / (System.nanoTime() - start)));
    }
  }
}
