package dev.lockstep.cli.kv;

import dev.lockstep.protocol.bytes.Digest;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Counts the records of a file that repeat a key. It keeps hashes of the first keys, in 8 MiB. */
@NullMarked
final class RepeatedKeys {
  private static final int MAX_SLOTS = 1 << 20;

  /** Open addressing; 0 is a free slot. */
  private long[] hashes = new long[1 << 10];

  private int keys;
  private boolean isPartial;
  private long repeats;
  private long firstLine;

  void add(long line, byte[] key) {
    long hash = Digest.hash(key).a() | Long.MIN_VALUE;
    int slot = slotOf(hash);
    if (hashes[slot] == hash) {
      firstLine = repeats == 0 ? line : firstLine;
      repeats++;
    } else if (isCrowded()) {
      isPartial = true;
    } else {
      hashes[slot] = hash;
      keys++;
      if (isCrowded() && hashes.length < MAX_SLOTS) {
        grow();
      }
    }
  }

  private boolean isCrowded() {
    return keys >= hashes.length / 4 * 3;
  }

  private int slotOf(long hash) {
    int mask = hashes.length - 1;
    int slot = (int) hash & mask;
    while (hashes[slot] != 0 && hashes[slot] != hash) {
      slot = (slot + 1) & mask;
    }
    return slot;
  }

  private void grow() {
    long[] old = hashes;
    hashes = new long[2 * old.length];
    for (long hash : old) {
      if (hash != 0) {
        hashes[slotOf(hash)] = hash;
      }
    }
  }

  /** A sentence for the user, if a key was repeated. */
  Optional<String> remark() {
    return repeats == 0
        ? Optional.empty()
        : Optional.of(
            "%s%d %s an earlier key, first in line %d; the last value of a key counts."
                .formatted(
                    isPartial ? "At least " : "",
                    repeats,
                    repeats == 1 ? "record repeats" : "records repeat",
                    firstLine));
  }
}
