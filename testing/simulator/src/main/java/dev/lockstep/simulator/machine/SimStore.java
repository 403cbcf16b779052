package dev.lockstep.simulator.machine;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.api.MessageContext;
import dev.lockstep.simulator.SimCrypto;
import dev.lockstep.storage.rolling.RollingStore;
import dev.lockstep.typed.TypedCalls;
import java.io.InputStream;
import java.util.Arrays;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The entries that the simulated service keeps in the real {@link RollingStore}. */
@NullMarked
final class SimStore {
  /** The typed service has the keys below. */
  private static final byte[] FIRST_KEY = {0x40};

  private static final int KEYS = 48;
  private static final int TYPED_AMOUNTS = 100;
  private static final int WRITES_PER_DELETION = 5;

  private final int pieceBytes;
  private final RollingStore store;

  private final TypedSums typed;

  /** Of the entries from {@link #FIRST_KEY} on; empty until it is computed from the store. */
  private OptionalLong hash = OptionalLong.empty();

  SimStore(int pieceBytes) {
    this.pieceBytes = pieceBytes;
    store = new RollingStore(pieceBytes);
    typed = new TypedSums(store);
  }

  RollingStore store() {
    return store;
  }

  long hash() {
    return ownHash() ^ hashOfRange(null, FIRST_KEY);
  }

  private long ownHash() {
    if (hash.isEmpty()) {
      hash = OptionalLong.of(hashOfRange(FIRST_KEY, null));
    }
    return hash.getAsLong();
  }

  private long hashOfRange(byte @Nullable [] from, byte @Nullable [] to) {
    long[] all = {0};
    store.scan(
        from,
        to,
        (key, value) -> {
          all[0] ^= hash(key, value);
          return true;
        });
    return all[0];
  }

  private static long hash(byte[] key, byte @Nullable [] value) {
    return value == null ? 0 : SimCrypto.mix(Arrays.hashCode(key), Arrays.hashCode(value));
  }

  /** Each step of the service's history writes or deletes an entry. */
  void change(long history) {
    SplittableRandom random = new SplittableRandom(history);
    byte[] key = {(byte) (FIRST_KEY[0] + random.nextInt(KEYS))};
    long next = ownHash() ^ hash(key, store.get(key));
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

  /** Fires the typed service's timers, calls it, and returns a hash of its reply. */
  int call(long history, MessageContext context) {
    if (typed.nextDeadlineMicros() <= context.timestampMicros()) {
      typed.onDeadline(context, (client, message) -> {});
    }
    byte[] amount = Integer.toString(Math.floorMod(history, TYPED_AMOUNTS)).getBytes(UTF_8);
    return Arrays.hashCode(typed.executeOrdered(TypedCalls.command("add", amount), context));
  }

  void onUpgrade(int version) {
    typed.onUpgrade(version);
  }

  /** The host has restored or rolled back the store. */
  void onReplaced() {
    hash = OptionalLong.empty();
    typed.restore(InputStream.nullInputStream());
  }
}
