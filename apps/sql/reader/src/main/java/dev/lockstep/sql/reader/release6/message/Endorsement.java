package dev.lockstep.sql.reader.release6.message;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import org.jspecify.annotations.NullMarked;

/**
 * A replica's word that a transaction's statements have had certain effects on its database.
 *
 * @param tenure stays the same for as long as the replica takes no transaction's locks away. It is
 *     {@link #NO_TENURE} if this one has lost its own
 * @param signature over {@link Certificate#statement}
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
@NullMarked
public record Endorsement(long tenure, byte[] signature) {
  public static final long NO_TENURE = 0;

  private static final int SIGNATURE_BYTES_MAX = 256;

  void write(ByteWriter out) {
    out.i64(tenure).bytes(signature);
  }

  static Endorsement read(ByteReader in) throws RefusedException {
    return new Endorsement(in.i64(), in.bytes(SIGNATURE_BYTES_MAX));
  }
}
