package dev.lockstep.protocol.bytes;

import java.util.function.Supplier;

/**
 * A part of the protocol's own state that is the same at all replicas after the same instance, and
 * that checkpoints therefore hold.
 */
public interface ReplicatedPart {
  /** Everything that can influence what it does later, as canonical bytes. */
  Bytes snapshot();

  /**
   * The {@link #snapshot} of this moment, to be asked for once, later and on any thread. A large
   * part leaves its copying until then.
   */
  default Supplier<Bytes> fix() {
    Bytes now = snapshot();
    return () -> now;
  }

  /**
   * Takes the place of everything that is here.
   *
   * @throws DecodeException if these are no bytes of {@link #snapshot} within the limits; what is
   *     here is undefined then
   */
  void restore(Bytes snapshot) throws DecodeException;

  /** Another one within the same limits, as before the first instance: to try bytes out. */
  ReplicatedPart blank();

  /** The last instance that it has taken in, 0 before the first. */
  long lastInstance();

  /**
   * Digest of what all parts that have one must know alike, or null. Bytes that others made up may
   * fit each part and yet not belong together.
   */
  default Digest spineOrNull() {
    return null;
  }
}
