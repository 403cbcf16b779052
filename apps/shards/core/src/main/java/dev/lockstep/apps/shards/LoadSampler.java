package dev.lockstep.apps.shards;

import dev.lockstep.services.command.ByteWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * A random sample of the keys that one replica served in the last seconds. It includes unordered
 * reads, so it is not replicated state and leaves the replica only through direct queries.
 */
@NullMarked
final class LoadSampler {
  /** Longer keys are cut, so that all samples fit one answer. */
  static final int MAX_KEY_BYTES = 512;

  static final int SECONDS = 5;
  static final int KEYS_PER_SECOND = 256;

  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The reservoir of one second. */
  private static final class Second {
    final List<byte[]> keys = new ArrayList<>();
    long number = Long.MIN_VALUE;
    int calls;
  }

  private final LongSupplier nanos;
  private final SplittableRandom random = new SplittableRandom();
  private final List<Second> seconds = Stream.generate(Second::new).limit(SECONDS).toList();

  LoadSampler(LongSupplier nanos) {
    this.nanos = nanos;
  }

  void record(byte[] key) {
    long number = Math.floorDiv(nanos.getAsLong(), SECOND_NANOS);
    Second second = seconds.get(Math.floorMod(number, SECONDS));
    if (second.number != number) {
      second.number = number;
      second.calls = 0;
      second.keys.clear();
    }
    second.calls++;
    if (second.keys.size() < KEYS_PER_SECOND) {
      second.keys.add(cut(key));
    } else {
      int place = random.nextInt(second.calls);
      if (place < KEYS_PER_SECOND) {
        second.keys.set(place, cut(key));
      }
    }
  }

  private static byte[] cut(byte[] key) {
    return Arrays.copyOf(key, Math.min(key.length, MAX_KEY_BYTES));
  }

  /** i64 nanoseconds covered, and a list of seconds, each with i32 calls and a list of keys. */
  void writeTo(ByteWriter out) {
    long now = nanos.getAsLong();
    long oldest = Math.floorDiv(now, SECOND_NANOS) - SECONDS + 1;
    out.i64(now - oldest * SECOND_NANOS);
    Wire.list(
        out,
        seconds.stream().filter(second -> second.number >= oldest).toList(),
        (second, to) -> Wire.list(to.i32(second.calls), second.keys, (key, at) -> at.bytes(key)));
  }
}
