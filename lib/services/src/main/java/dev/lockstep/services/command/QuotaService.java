package dev.lockstep.services.command;

import dev.lockstep.api.ManagedService;
import dev.lockstep.api.StateSize;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;

/**
 * A {@link CommandService} that refuses to grow beyond a quota. {@link QuotaClient} reads and sets
 * the quota.
 *
 * <p>The quota is replicated state, and only an ordered command that the managers signed changes
 * it. So all replicas refuse the same writes whatever their heaps are, and a replay refuses exactly
 * the writes that were refused at the time.
 *
 * <p>In a group without a first quota and until the first such command, all ordered replies and all
 * snapshots are byte for byte those of release 1e4b0723, which has no quota. No client can
 * therefore make replicas of the two versions diverge during a rolling upgrade.
 */
@NullMarked
public abstract class QuotaService extends CommandService implements StateSize, ManagedService {
  /** No fields. Answers i64 serial, i64 quota (0 for none), i64 size of the state. */
  static final int GET_QUOTA = 0xf0;

  /** i64 serial (1 more than the current one), i64 quota, bytes approval. Answers nothing. */
  static final int SET_QUOTA = 0xf1;

  private static final int MAX_APPROVAL_BYTES = 8 << 10;
  private static final int SNAPSHOT_WITHOUT_QUOTA = 1;

  /** Has i64 serial and i64 quota before the fields of version 1. */
  private static final int SNAPSHOT_WITH_QUOTA = 2;

  private final int format;
  private final String name;
  Approvals approvals = (statement, approval) -> false;

  /** How often the quota was set. Keeps an old approval from being used again. */
  private long serial;

  // Written only by the executing thread; read by metrics.
  private volatile long quota;
  private volatile long size;

  private long reserved;

  /** In force until the quota is first set; 0 for none. */
  private long firstQuota;

  /**
   * For subclasses.
   *
   * @param format the byte that the service's commands and replies begin with
   * @param name of the service in its snapshots
   */
  protected QuotaService(int format, String name) {
    super(format);
    this.format = format;
    this.name = name;
  }

  /** Whether the operation byte is one that reads or sets the quota. */
  protected static boolean isQuotaOperation(int operation) {
    return operation == GET_QUOTA || operation == SET_QUOTA;
  }

  /** True for reading and setting the quota. */
  @Override
  protected boolean mayUseReserve(int operation, ByteReader fields) throws RefusedException {
    return isQuotaOperation(operation);
  }

  /** What the managers sign. */
  static byte[] statement(int format, long serial, long quota) {
    return new ByteWriter().u8(format).u8(SET_QUOTA).i64(serial).i64(quota).toByteArray();
  }

  @Override
  public final void setApprovals(Approvals approvals) {
    this.approvals = approvals;
  }

  @Override
  public final void setFirstQuota(long bytes) {
    firstQuota = bytes;
    quota = bytes;
  }

  @Override
  public final OptionalInt quotaFormat() {
    return OptionalInt.of(format);
  }

  @Override
  public final long stateBytes() {
    return size;
  }

  @Override
  public final OptionalLong quotaBytes() {
    long current = quota;
    return current == 0 ? OptionalLong.empty() : OptionalLong.of(current);
  }

  /**
   * Accounts for a change of the state. Call it after all other refusals, and before the state
   * grows.
   *
   * @param bytes by which the state grows; negative if it shrinks
   * @throws RefusedException if the state would grow and end above the quota
   */
  protected final void resize(long bytes) throws RefusedException {
    if (bytes > 0 && quota > 0 && size + bytes > quota - reserved) {
      throw new RefusedException(
          Status.QUOTA_EXCEEDED,
          "The state quota is exceeded: this write needs "
              + bytes
              + " bytes, and "
              + (size + reserved)
              + " of "
              + quota
              + " are in use. Delete data or raise the quota.");
    }
    size += bytes;
  }

  /**
   * Counts this many bytes as used when a write is checked against the quota. Snapshots do not hold
   * the number: the wrapper that sets it keeps it in its own state, and sets it after a restore.
   */
  public final void setReservedBytes(long bytes) {
    reserved = bytes;
  }

  /** Executes an operation that is not one of the subclass. */
  protected final void executeOther(
      int operation, ByteReader command, boolean ordered, ByteWriter reply)
      throws RefusedException {
    if (operation == GET_QUOTA && (!ordered || serial > 0 || firstQuota > 0)) {
      command.end();
      reply.i64(serial).i64(quota).i64(size);
    } else if (!(operation == SET_QUOTA && ordered && setQuota(command))) {
      throw unknownOperation(operation);
    }
  }

  /** Gives no reason for a refusal, because an older replica would not give the same one. */
  private boolean setQuota(ByteReader command) {
    long nextSerial;
    long nextQuota;
    byte[] approval;
    try {
      nextSerial = command.i64();
      nextQuota = command.i64();
      approval = command.bytes(MAX_APPROVAL_BYTES);
      command.end();
    } catch (RefusedException malformed) {
      return false;
    }
    if (nextSerial != serial + 1
        || nextQuota < 0
        || !approvals.isApproved(statement(format, nextSerial, nextQuota), approval)) {
      return false;
    }
    serial = nextSerial;
    quota = nextQuota;
    return true;
  }

  /** Starts a snapshot, later and on another thread. */
  @FunctionalInterface
  protected interface SnapshotHeader {
    SnapshotOutput writeTo(OutputStream stream) throws IOException;
  }

  /** The header of a snapshot of the current state. */
  protected final SnapshotHeader snapshotHeader() {
    if (serial == 0) {
      return stream -> new SnapshotOutput(stream, name, SNAPSHOT_WITHOUT_QUOTA);
    }
    return snapshotHeader(SNAPSHOT_WITH_QUOTA);
  }

  /**
   * The header for a subclass's own version, from 3 on. It has the fields of version 2, which are
   * both 0 if the quota was never set.
   */
  protected final SnapshotHeader snapshotHeader(int version) {
    long frozenSerial = serial;
    long frozenQuota = serial == 0 ? 0 : quota;
    return stream -> {
      SnapshotOutput out = new SnapshotOutput(stream, name, version);
      out.i64(frozenSerial);
      out.i64(frozenQuota);
      return out;
    };
  }

  /** An action that sets the quota and the size back to what they are now. */
  protected final Runnable quotaReverter() {
    long frozenSerial = serial;
    long frozenQuota = quota;
    long frozenSize = size;
    return () -> {
      serial = frozenSerial;
      quota = frozenQuota;
      size = frozenSize;
    };
  }

  /** Reads the header of a snapshot and resets the size; {@link #restored} adds each entry. */
  protected final SnapshotInput beginRestore(InputStream stream) throws IOException {
    return beginRestore(stream, SNAPSHOT_WITH_QUOTA);
  }

  /** As {@link #beginRestore(InputStream)}, for a subclass with versions of its own. */
  protected final SnapshotInput beginRestore(InputStream stream, int newest) throws IOException {
    SnapshotInput in = new SnapshotInput(stream, name, SNAPSHOT_WITHOUT_QUOTA, newest);
    boolean withQuota = in.version() >= SNAPSHOT_WITH_QUOTA;
    serial = withQuota ? in.count() : 0;
    long stored = withQuota ? in.count() : 0;
    quota = serial > 0 ? stored : firstQuota;
    size = 0;
    if (serial == 0 && (stored != 0 || in.version() == SNAPSHOT_WITH_QUOTA)) {
      throw in.refuse("it has a quota that was never set");
    }
    return in;
  }

  /** Accounts for a restored entry. A snapshot may be larger than its quota. */
  protected final void restored(long bytes) {
    size += bytes;
  }
}
