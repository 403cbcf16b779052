package dev.lockstep.sql.message;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import org.jspecify.annotations.NullMarked;

/**
 * A replica's word that it has run a transaction's statements with certain effects, and has kept
 * their locks.
 *
 * @param tenure stays the same for as long as no prepared transaction loses its locks there
 * @param signature over {@link Certificate#statement}
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
@NullMarked
public record Endorsement(long tenure, byte[] signature) {

  /** In a reply that prepares nothing. */
  public static final Endorsement NONE = new Endorsement(0, new byte[0]);

  static final int SIGNATURE_BYTES_MAX = 256;

  void write(ByteWriter out) {
    out.i64(tenure).bytes(signature);
  }

  static Endorsement read(ByteReader in) throws RefusedException {
    return new Endorsement(in.i64(), in.bytes(SIGNATURE_BYTES_MAX));
  }
}
