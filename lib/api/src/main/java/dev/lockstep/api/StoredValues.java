package dev.lockstep.api;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Implemented by a service that can say what each entry of its {@linkplain ServiceHost#store store}
 * means to it. A trial of new code then proves that the old and the new code read every entry
 * alike.
 */
@NullMarked
public interface StoredValues {
  /**
   * Decodes an entry as a command of this version would, and encodes the outcome again. It must not
   * change anything.
   *
   * @return the key followed by the value, as that version would store them; null for an entry that
   *     the service's own code never decodes
   * @throws RuntimeException if the entry cannot be read
   */
  byte @Nullable [] reread(byte[] key, byte[] value, int serviceVersion);

  /** Names an entry that {@link #reread} has decoded or refused, for the operator. */
  String nameOfEntry(byte[] key);
}
