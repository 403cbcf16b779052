package dev.lockstep.apps.ledger.notary;

import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Encoder;
import org.jspecify.annotations.NullMarked;

/**
 * Commands and replies start with the byte 'N' and an ordinal; new constants go at the end. The two
 * replies of success have no fields, so a verifier knows their hashes.
 */
@NullMarked
final class NotaryWire {
  static final int FORMAT = 'N';

  /** What a client asks. */
  enum Request {
    /** See {@link Transaction#command}. */
    COMMIT,
    /** A state. The reply is FOUND with the hash of the consumer's id, or NOT_FOUND. */
    CONSUMER,
    /** An id. The reply is FOUND with the i64 time of its commit, or NOT_FOUND. */
    COMMIT_TIME,
    /** The reply is FOUND if the caller may commit, or FORBIDDEN. */
    PERMISSION,
    /** Ordered, from rules version 2 on. The reply is FOUND with the {@link NotaryStatus}. */
    STATUS,
    /**
     * A {@link NotaryChange}, and the managers' approval of the bytes so far. The reply is FOUND.
     */
    CHANGE,
    /** The next part of a {@link LaterCommits}. The reply is FOUND. */
    IMPORT;

    Encoder start() {
      return new Encoder().u8(FORMAT).u8(ordinal());
    }
  }

  /** What the notary says. */
  enum Status {
    COMMITTED,
    REPEATED,
    /** A list of: a state, whether it is a reference here, the hash of its consumer's id. */
    CONFLICT,
    /** The group's i64 time. */
    OUTSIDE_WINDOW,
    ID_REUSED,
    FULL,
    FORBIDDEN,
    MALFORMED,
    FOUND,
    NOT_FOUND;

    Encoder start() {
      return new Encoder(64).u8(FORMAT).u8(ordinal());
    }

    byte[] alone() {
      return new byte[] {FORMAT, (byte) ordinal()};
    }
  }

  private NotaryWire() {}

  /** Reads the first two bytes. */
  static <E> E head(Decoder in, E[] constants) throws DecodeException {
    if (in.u8() != FORMAT) {
      throw in.refuse("it is not of a notary");
    }
    return in.oneOf(constants, "kind");
  }
}
