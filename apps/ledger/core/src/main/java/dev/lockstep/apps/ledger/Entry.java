package dev.lockstep.apps.ledger;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.TimedService;
import dev.lockstep.crypto.VerificationException;
import dev.lockstep.protocol.bytes.Bytes;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/**
 * One leaf of the ledger: an ordered call with all of its context.
 *
 * @param commandOffset where the command is among all commands, which the archive concatenates
 * @param commandHash SHA-256 of the command, or the hash that was appended
 * @param resultHash SHA-256 of the result
 * @param isBlinded whether both hashes are salted and the context lacks its seed, as in the tree.
 *     Only the caller and the auditors get the entry opened
 */
@NullMarked
public record Entry(
    Kind kind,
    MessageContext context,
    long commandOffset,
    int commandLength,
    Bytes commandHash,
    Bytes resultHash,
    boolean isBlinded) {
  /** The length of every entry. */
  public static final int BYTES = 150;

  private static final byte PLAIN = 1;
  private static final byte BLINDED = 2;

  /** What made the entry. */
  public enum Kind {
    /** The service executed a command. */
    CALL,
    /** A client had a hash recorded. The service saw nothing, and the result is empty. */
    APPEND,
    /**
     * The service asked who the caller of the call with the same context is, or what it may do. The
     * command is that caller's enrolment, and the result is empty.
     */
    ENROLMENT
  }

  /** An entry with plain hashes. */
  public Entry(
      Kind kind,
      MessageContext context,
      long commandOffset,
      int commandLength,
      Bytes commandHash,
      Bytes resultHash) {
    this(kind, context, commandOffset, commandLength, commandHash, resultHash, false);
  }

  /** The group's time when the call was ordered. */
  public Instant time() {
    return Instant.EPOCH.plus(context.timestampMicros(), ChronoUnit.MICROS);
  }

  /** Whether it records that a deadline of the service came, and no command of a client. */
  public boolean isDeadline() {
    return context.position() == TimedService.POSITION;
  }

  /** Whether it shows that the service executed this command with this result. */
  public boolean isCall(byte[] command, byte[] result) {
    return kind == Kind.CALL
        && !isBlinded
        && Arrays.equals(commandHash.array(), Merkle.sha256(command))
        && Arrays.equals(resultHash.array(), Merkle.sha256(result));
  }

  byte[] encode() {
    return ByteBuffer.allocate(BYTES)
        .put(isBlinded ? BLINDED : PLAIN)
        .put((byte) kind.ordinal())
        .putLong(context.instance())
        .putLong(context.regency())
        .putInt(context.leader())
        .putLong(context.timestampMicros())
        .putLong(isBlinded ? 0 : context.batch().nonceSeed())
        .putLong(context.client().getMostSignificantBits())
        .putLong(context.client().getLeastSignificantBits())
        .putLong(context.session())
        .putLong(context.sequence())
        .putInt(context.position())
        .putLong(commandOffset)
        .putInt(commandLength)
        .put(commandHash.array())
        .put(resultHash.array())
        .array();
  }

  static Entry decode(byte[] bytes) {
    if (bytes.length != BYTES
        || (bytes[0] != PLAIN && bytes[0] != BLINDED)
        || (bytes[1] & 0xff) >= Kind.values().length) {
      throw new VerificationException("the entry is damaged, or was written by a newer release");
    }
    ByteBuffer in = ByteBuffer.wrap(bytes).position(2);
    MessageContext context =
        new MessageContext(
            new MessageContext.BatchContext(
                in.getLong(), in.getLong(), in.getInt(), in.getLong(), in.getLong()),
            new UUID(in.getLong(), in.getLong()),
            in.getLong(),
            in.getLong(),
            in.getInt());
    return new Entry(
        Kind.values()[bytes[1]],
        context,
        in.getLong(),
        in.getInt(),
        hash(in),
        hash(in),
        bytes[0] == BLINDED);
  }

  private static Bytes hash(ByteBuffer in) {
    byte[] hash = new byte[Merkle.HASH_BYTES];
    in.get(hash);
    return new Bytes(hash);
  }
}
