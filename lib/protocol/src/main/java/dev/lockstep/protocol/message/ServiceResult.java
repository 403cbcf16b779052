package dev.lockstep.protocol.message;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import java.util.Objects;

/**
 * What the service answered to a command or a read, with the digest by which clients compare it
 * (RULES 31). The host makes it where the service runs: hashing costs by the byte, so a read of
 * much must not hold up the protocol.
 *
 * @param droppedBytes the length of a result whose bytes were not kept, and otherwise 0
 * @param isLocal whether it holds the answer to an ordered read. That may fail on one replica
 *     alone, so it must not enter the replicated state (RULES 11)
 */
public record ServiceResult(Bytes bytes, Digest digest, int droppedBytes, boolean isLocal) {
  /** Of a command that answers nothing. */
  public static final ServiceResult EMPTY = of(Bytes.EMPTY);

  /** Of a command that has no result. Its caller is told that it was executed (RULES 11). */
  public static final ServiceResult NONE = new ServiceResult(Bytes.EMPTY, EMPTY.digest, 1, false);

  public ServiceResult {
    Objects.requireNonNull(bytes, "bytes");
    Objects.requireNonNull(digest, "digest");
  }

  /** With its bytes. */
  public ServiceResult(Bytes bytes, Digest digest) {
    this(bytes, digest, 0, false);
  }

  /** Only the digest and the length of this result (RULES 11). */
  public ServiceResult dropped() {
    return new ServiceResult(Bytes.EMPTY, digest, bytes.length(), isLocal);
  }

  /** The same, kept out of the replicated state. */
  public ServiceResult local() {
    return new ServiceResult(bytes, digest, droppedBytes, true);
  }

  /** Whether its bytes are gone. */
  public boolean isDropped() {
    return droppedBytes > 0;
  }

  /** Hashes the bytes. */
  public static ServiceResult of(Bytes bytes) {
    return new ServiceResult(bytes, ResultDigest.of(Outcome.EXECUTED, bytes));
  }
}
