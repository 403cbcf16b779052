package dev.lockstep.simulator.machine;

import dev.lockstep.simulator.SimCrypto;
import dev.lockstep.storage.rolling.RollingStore;
import java.util.Arrays;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The entries that the simulated service keeps in the real {@link RollingStore}. */
@NullMarked
final class SimStore {
  private static final int KEYS = 48;
  private static final int WRITES_PER_DELETION = 5;

  private final int pieceBytes;
  private final RollingStore store;

  /** Of all entries; empty until it is computed from what the store really has. */
  private OptionalLong hash = OptionalLong.empty();

  SimStore(int pieceBytes) {
    this.pieceBytes = pieceBytes;
    store = new RollingStore(pieceBytes);
  }

  RollingStore store() {
    return store;
  }

  long hash() {
    if (hash.isEmpty()) {
      long[] all = {0};
      store.scan(
          null,
          null,
          (key, value) -> {
            all[0] ^= hash(key, value);
            return true;
          });
      hash = OptionalLong.of(all[0]);
    }
    return hash.getAsLong();
  }

  private static long hash(byte[] key, byte @Nullable [] value) {
    return value == null ? 0 : SimCrypto.mix(Arrays.hashCode(key), Arrays.hashCode(value));
  }

  /** Each step of the service's history writes or deletes an entry. */
  void change(long history) {
    SplittableRandom random = new SplittableRandom(history);
    byte[] key = {(byte) random.nextInt(KEYS)};
    long next = hash() ^ hash(key, store.get(key));
    if (random.nextInt(WRITES_PER_DELETION) == 0) {
      store.delete(key);
    } else {
      byte[] value = new byte[random.nextInt(pieceBytes / 2)];
      random.nextBytes(value);
      store.put(key, value);
      next ^= hash(key, value);
    }
    hash = OptionalLong.of(next);
  }

  /** The host has restored or rolled back the store. */
  void onReplaced() {
    hash = OptionalLong.empty();
  }
}
