package dev.lockstep.apps.ledger;

import dev.lockstep.api.ManagedService;
import dev.lockstep.api.ServiceWrapper;
import dev.lockstep.api.Snapshot;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/**
 * A replica's side of the {@link LedgerQuota}. It is replicated state, so all replicas refuse the
 * same calls whatever their disks hold. Methods belong to the executing thread, unless they say
 * otherwise.
 */
@NullMarked
final class ArchiveLimit {
  private static final int WARN_PERCENT = 80;
  private static final int RESERVE_PART = 8;
  private static final int NUMBERS_BYTES = 2 * Long.BYTES;

  private final ReserveShares shares = new ReserveShares();
  private long serial;
  private volatile long bytes;

  /** The size that the last call needed, if it was refused. Not part of the state. */
  private volatile long refusedAt;

  ArchiveLimit(long bytes) {
    this.bytes = bytes;
  }

  /** Whether a call fits that would bring the archive to this size. */
  boolean allows(long usedBytes) {
    refusedAt = usedBytes > bytes ? usedBytes : 0;
    return usedBytes <= bytes;
  }

  /** Gives a client's entry room in the reserve beyond the quota, if its share allows that. */
  boolean takeReserve(UUID client, long usedBytes, long entryBytes) {
    return shares.take(client, entryBytes, bytes / RESERVE_PART - (usedBytes - bytes));
  }

  ReserveShares shares() {
    return shares;
  }

  /** Whether the last call would still not fit, or none would. Any thread. */
  boolean isFull(long usedBytes) {
    return Math.max(refusedAt, usedBytes + Entry.BYTES + Opening.BYTES) > bytes;
  }

  /** The reply to a call that does not fit. */
  byte[] refusal() {
    return ServiceWrapper.refusal(
        "the ledger is full, and nothing was executed: its quota is "
            + bytes
            + " bytes; 'lockstep ledger quota' raises it");
  }

  /** The reply to {@link Operation#QUOTA}. */
  byte[] describe(long usedBytes) {
    return LedgerBatch.withNumber(
        serial, ByteBuffer.allocate(NUMBERS_BYTES).putLong(bytes).putLong(usedBytes).array());
  }

  /** Executes {@link Operation#SET_QUOTA}, and returns its reply. */
  byte[] set(byte[] argument, ManagedService.Approvals approvals) {
    if (argument.length >= NUMBERS_BYTES) {
      long next = ByteBuffer.wrap(argument).getLong(Long.BYTES);
      byte[] approval = Arrays.copyOfRange(argument, NUMBERS_BYTES, argument.length);
      if (ByteBuffer.wrap(argument).getLong() == serial + 1
          && next > 0
          && approvals.isApproved(Operation.SET_QUOTA.withNumbers(serial + 1, next), approval)) {
        serial++;
        bytes = next;
        shares.clear();
        return LedgerBatch.withNumber(serial, new byte[0]);
      }
    }
    return ServiceWrapper.refusal(
        "the quota stays: the managers did not approve the new one, or it was changed meanwhile");
  }

  /** Any thread. */
  List<String> warnings(long usedBytes) {
    long quota = bytes;
    return usedBytes * 100.0 < quota * (double) WARN_PERCENT
        ? List.of()
        : List.of(
            "the ledger has used %d of its %d bytes; 'lockstep ledger quota' raises the quota"
                .formatted(usedBytes, quota));
  }

  Snapshot snapshot() {
    byte[] both = ByteBuffer.allocate(NUMBERS_BYTES).putLong(serial).putLong(bytes).array();
    return out -> out.write(both);
  }

  void restore(InputStream stream) throws IOException {
    DataInputStream in = new DataInputStream(stream);
    serial = in.readLong();
    bytes = in.readLong();
  }
}
