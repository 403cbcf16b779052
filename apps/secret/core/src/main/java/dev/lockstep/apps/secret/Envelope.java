package dev.lockstep.apps.secret;

import dev.lockstep.crypto.Hpke;
import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.services.command.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * A version of a secret as all replicas store it.
 *
 * @param threshold how many shares give the key
 * @param commitment the hash of the key. AES-GCM alone would let a ciphertext open under two keys
 * @param slots the share at position i is the polynomial's value at i + 1
 */
@NullMarked
@SuppressWarnings("ArrayRecordComponent")
record Envelope(int threshold, byte[] commitment, byte[] ciphertext, List<Slot> slots) {
  static final int MAX_VALUE_BYTES = 64 << 10;
  static final int TAG_BYTES = 16;
  static final int HASH_BYTES = 32;

  /** A share of the key, and the salt of its hash. */
  static final int SHARE_BYTES = 64;

  /** The field has 255 points other than zero, where the key is. */
  private static final int MAX_SLOTS = 255;

  /** The share of one replica. */
  record Slot(int replica, byte[] sealed, byte[] hash) {}

  int valueBytes() {
    return ciphertext.length - TAG_BYTES;
  }

  List<Integer> holders() {
    return slots.stream().map(Slot::replica).toList();
  }

  Optional<Slot> slotOf(int replica) {
    return slots.stream().filter(slot -> slot.replica == replica).findFirst();
  }

  ByteWriter writeTo(ByteWriter out) {
    out.i32(threshold).bytes(commitment).bytes(ciphertext).i32(slots.size());
    slots.forEach(slot -> out.i32(slot.replica).bytes(slot.sealed).bytes(slot.hash));
    return out;
  }

  static Envelope read(ByteReader in) throws RefusedException {
    int threshold = in.i32();
    byte[] commitment = in.bytes(HASH_BYTES);
    byte[] ciphertext = in.bytes(MAX_VALUE_BYTES + TAG_BYTES);
    int count = in.count(3 * Integer.BYTES);
    List<Slot> slots = new ArrayList<>();
    while (slots.size() < Math.min(count, MAX_SLOTS)) {
      slots.add(
          new Slot(in.i32(), in.bytes(SHARE_BYTES + Hpke.OVERHEAD_BYTES), in.bytes(HASH_BYTES)));
    }
    Envelope envelope = new Envelope(threshold, commitment, ciphertext, slots);
    if (threshold < 1
        || threshold > count
        || envelope.valueBytes() < 0
        || envelope.holders().stream().distinct().count() != count) {
      throw new RefusedException(Status.MALFORMED, "The shares do not fit together.");
    }
    return envelope;
  }
}
