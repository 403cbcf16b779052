package dev.lockstep.apps.ledger.notary;

import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps a restored notary from committing until its managers resume it. It is replicated state, and
 * belongs to the executing thread unless a method says otherwise.
 */
@NullMarked
final class RestoreHold {
  static final int BYTES = 2 * Integer.BYTES + Digest.BYTES;

  private final List<Long> restores;

  /** The notary has resumed after so many restores. */
  private volatile int resumed;

  /** The managers approved an import after so many restores. A later restore makes it void. */
  private int approved;

  private Digest nextPart = Digest.ZERO;

  /** Takes {@link dev.lockstep.api.ServiceHost#restores}. */
  RestoreHold(List<Long> restores) {
    this.restores = restores;
  }

  private int restoresBefore(long instance) {
    int count = restores.size();
    while (count > 0 && restores.get(count - 1) >= instance) {
      count--;
    }
    return count;
  }

  boolean holds(long instance) {
    return restoresBefore(instance) > resumed;
  }

  /** Any thread. */
  boolean holdsNow() {
    return holds(Long.MAX_VALUE);
  }

  /** The hash of the import that may come at this instance, or {@link Digest#ZERO}. */
  Digest nextPart(long instance) {
    return approved == restoresBefore(instance) ? nextPart : Digest.ZERO;
  }

  /** Waits for this part, or resumes if it is {@link Digest#ZERO}. */
  void await(Digest part, long instance) {
    approved = restoresBefore(instance);
    nextPart = part;
    if (part.equals(Digest.ZERO)) {
      resumed = approved;
    }
  }

  void encodeTo(Encoder out) {
    out.i32(resumed).i32(approved).digest(nextPart);
  }

  /** Takes what {@link #encodeTo} wrote; all zeros are the first state. */
  void restore(Decoder in) throws DecodeException {
    resumed = in.i32();
    approved = in.i32();
    nextPart = in.digest();
  }
}
