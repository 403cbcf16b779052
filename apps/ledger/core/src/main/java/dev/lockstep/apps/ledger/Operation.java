package dev.lockstep.apps.ledger;

import dev.lockstep.api.CallKind;
import dev.lockstep.api.ExecutionRule;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What the ledger itself understands: 7 fixed bytes, the ordinal, and an argument. Any other bytes
 * belong to the inner service. New operations go at the end.
 */
@NullMarked
enum Operation {
  /** A command or a read. Replies with the i64 index of its entry or NO_ENTRY, and the result. */
  CALL(-1),
  /** Ordered; a hash. Replies as CALL does. */
  APPEND(Merkle.HASH_BYTES),
  /** A query for the i64 number of entries. */
  SIZE(0),
  /** To be attested: the tree head at an i64 size. */
  HEAD(Long.BYTES),
  /** Direct: i64 level, i64 index. Like the next two, it answers nothing if it cannot. */
  TILE(2 * Long.BYTES),
  /** Direct: i64 size. */
  FRONTIER(Long.BYTES),
  /** Direct: i64 offset, i64 length. Only for replicas and auditors. */
  COMMANDS(2 * Long.BYTES),
  /** Direct: i64 size. Answers the byte 1 if the replica has checked all entries below it. */
  COMPLETE(Long.BYTES),
  /** A query for the i64 serial, i64 quota and i64 used bytes of the {@link LedgerQuota}. */
  QUOTA(0),
  /** Ordered; i64 next serial, i64 quota, and the managers' approval of the bytes so far. */
  SET_QUOTA(-1),
  /** Ordered. Replies with the encoded {@link LedgerAuditors}. */
  AUDITORS(0),
  /**
   * Ordered, without an access policy; the next auditors, and the managers' approval of the bytes
   * so far.
   */
  SET_AUDITORS(-1),
  /**
   * Direct: the i64 index of a run of eight entries. Answers an {@link Opening} for each of them,
   * or zeros in its place. Only auditors get those of other clients.
   */
  OPENINGS(Long.BYTES),
  /** Ordered; as CALL, and an entry with the caller's enrolment follows. */
  NAMED_CALL(-1),
  /** Direct: the i64 index of a blinded entry. Answers its command, only to its own client. */
  OWN_COMMAND(Long.BYTES);

  /** In place of an index, for a read that made no entry. */
  static final long NO_ENTRY = Long.MAX_VALUE;

  private static final byte[] MAGIC = {(byte) 0xff, 'L', 'E', 'D', 'G', 'E', 'R'};
  private static final int HEAD_BYTES = MAGIC.length + 1;
  private static final List<Operation> ALL = List.of(values());

  /** -1 for any length. */
  private final int argumentBytes;

  Operation(int argumentBytes) {
    this.argumentBytes = argumentBytes;
  }

  /** Returns null unless the bytes are a well-formed operation. */
  static @Nullable Operation of(byte[] bytes) {
    if (bytes.length < HEAD_BYTES
        || !Arrays.equals(bytes, 0, MAGIC.length, MAGIC, 0, MAGIC.length)
        || (bytes[MAGIC.length] & 0xff) >= ALL.size()) {
      return null;
    }
    Operation found = ALL.get(bytes[MAGIC.length]);
    return found.argumentBytes < 0 || found.argumentBytes == bytes.length - HEAD_BYTES
        ? found
        : null;
  }

  /** As {@link #of(byte[])}. The operations that these rules lack are the service's. */
  static @Nullable Operation of(byte[] bytes, int rulesVersion) {
    Operation found = of(bytes);
    boolean isLater =
        found == AUDITORS || found == SET_AUDITORS
            ? !ExecutionRule.MANAGED_LEDGER.holdsUnder(rulesVersion)
            : found == NAMED_CALL && !ExecutionRule.NAMED_CALLS.holdsUnder(rulesVersion);
    return isLater ? null : found;
  }

  /** Whether the ledger itself answers it in such a call. */
  boolean isCalledAs(CallKind kind) {
    return switch (this) {
      case CALL, SIZE, QUOTA -> kind == CallKind.ORDERED || kind == CallKind.UNORDERED;
      case APPEND, NAMED_CALL, SET_QUOTA, AUDITORS, SET_AUDITORS -> kind == CallKind.ORDERED;
      case TILE, FRONTIER, COMMANDS, COMPLETE, OPENINGS, OWN_COMMAND -> kind == CallKind.DIRECT;
      case HEAD -> kind == CallKind.ATTESTATION;
    };
  }

  static byte[] argument(byte[] bytes) {
    return Arrays.copyOfRange(bytes, HEAD_BYTES, bytes.length);
  }

  static long number(byte[] bytes, int position) {
    return ByteBuffer.wrap(bytes).getLong(HEAD_BYTES + position * Long.BYTES);
  }

  byte[] with(byte[] argument) {
    return start(argument.length).put(argument).array();
  }

  byte[] withNumbers(long... numbers) {
    ByteBuffer out = start(numbers.length * Long.BYTES);
    Arrays.stream(numbers).forEach(out::putLong);
    return out.array();
  }

  private ByteBuffer start(int bytes) {
    return ByteBuffer.allocate(HEAD_BYTES + bytes).put(MAGIC).put((byte) ordinal());
  }
}
