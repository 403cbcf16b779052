package dev.lockstep.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The quota of a service whose state is its {@link SortedStore}. It is replicated state, which only
 * a command that the managers signed changes. For Lockstep's base classes.
 *
 * <pre>
 * command   u8 format, u8 operation, a {@link #MARK} if the format is {@link #FORMAT}, fields
 * get       no fields; answers i64 serial, i64 quota, i64 size of the state
 * set       i64 serial, i64 quota, bytes approval of the format, the operation and these numbers
 * reply     u8 format, u8 status, fields
 * </pre>
 */
@NullMarked
public final class StoreQuota {
  /** The format of a service whose own commands may be any bytes. */
  public static final int FORMAT = 0xff;

  /** Sets the commands of that format apart from the service's own. In ASCII. */
  public static final String MARK = "LOCKSTEP-QUOTA";

  /** The serial and the quota. */
  private static final int STATE_BYTES = 2 * Long.BYTES;

  private static final byte GET = (byte) 0xf0;
  private static final byte SET = (byte) 0xf1;
  private static final byte OK = 0;
  private static final byte UNKNOWN_OPERATION = 3;
  private static final int MAX_APPROVAL_BYTES = 8 << 10;

  /** The bytes that an entry takes in memory beside its key and value. */
  private static final int ENTRY_BYTES = 128;

  private final SortedStore store;
  private final byte format;
  private final byte[] mark;
  private final ExecutionRule rule;
  private ManagedService.Approvals approvals = (statement, approval) -> false;
  private long first;

  /** How often the quota was set. Keeps an old approval from being used again. */
  private long serial;

  /** 0 for none. Metrics read it on other threads. */
  private volatile long limit;

  /** The rule says under which versions of the group's rules the service has a quota. */
  public StoreQuota(SortedStore store, int format, ExecutionRule rule) {
    this.store = store;
    this.format = (byte) format;
    this.rule = rule;
    mark = format == FORMAT ? MARK.getBytes(UTF_8) : new byte[0];
  }

  /** The size of the state, as it counts towards a quota. */
  public static long used(SortedStore store) {
    return store.bytes() + store.size() * ENTRY_BYTES;
  }

  public void setApprovals(ManagedService.Approvals guard) {
    approvals = guard;
  }

  /**
   * Comes before the first batch, when the guard has the founding rules. A group that began under
   * earlier rules may have outgrown this number, so it has no quota until its managers set one.
   */
  public void setFirst(long bytes) {
    first = rule.holdsUnder(approvals.rulesVersion()) ? bytes : 0;
    limit = first;
  }

  private byte[] state() {
    return ByteBuffer.allocate(STATE_BYTES).putLong(serial).putLong(limit).array();
  }

  /** For a service that does not keep the quota in its store. Empty until the quota is set. */
  byte[] snapshot() {
    return serial == 0
        ? new byte[0]
        : ByteBuffer.allocate(mark.length + STATE_BYTES).put(mark).put(state()).array();
  }

  /**
   * Ignores other bytes, which the service has written before it became a {@link StoredService}.
   */
  void restore(InputStream in) throws IOException {
    load(Arrays.equals(in.readNBytes(mark.length), mark) ? in.readNBytes(STATE_BYTES) : null);
  }

  /** Takes what {@link #execute} gave to be kept, or null if it never did. */
  public void load(byte @Nullable [] state) {

    serial = state == null ? 0 : ByteBuffer.wrap(state).getLong();
    limit = state == null ? first : ByteBuffer.wrap(state).getLong(Long.BYTES);
  }

  /** Empty if there is none. Any thread. */
  public OptionalLong bytes() {
    long now = limit;
    return now == 0 ? OptionalLong.empty() : OptionalLong.of(now);
  }

  /** The format of its commands, if the latest batch could have had one. Any thread. */
  public OptionalInt format() {
    return rule.holdsUnder(approvals.rulesVersion())
        ? OptionalInt.of(format & 0xff)
        : OptionalInt.empty();
  }

  /** Why a call that has added so many bytes must be undone, or null. */
  public @Nullable String excess(long growth) {
    return growth > 0 && limit > 0 && used(store) > limit
        ? "this call would grow the state to "
            + used(store)
            + " bytes, but its quota is "
            + limit
            + "; delete data, or raise the quota with 'lockstep quota'"
        : null;
  }

  /** Whether the command reads or sets the quota of this service. */
  static boolean concerns(StateSize service, byte[] command) {
    if (command.length < 2 || (command[1] != GET && command[1] != SET)) {
      return false;
    }
    int first = command[0] & 0xff;
    return service.quotaFormat().equals(OptionalInt.of(first))
        && (first != FORMAT
            || new String(command, 2, Math.min(MARK.length(), command.length - 2), UTF_8)
                .equals(MARK));
  }

  /** A read enters no log, and has the rules of the last batch, of which there may be none. */
  public boolean isCommand(byte[] command, MessageContext context) {
    return command.length >= 2 + mark.length
        && command[0] == format
        && Arrays.equals(command, 2, 2 + mark.length, mark, 0, mark.length)
        && (!context.isOrdered() || rule.holdsIn(context));
  }

  /**
   * Executes what {@link #isCommand} has recognized.
   *
   * @param keep takes the new state after a change
   */
  public byte[] execute(byte[] command, boolean isOrdered, Consumer<byte[]> keep) {
    ByteBuffer fields = ByteBuffer.wrap(command).position(2 + mark.length);
    if (command[1] == GET && !fields.hasRemaining()) {
      return reply(OK, 3 * Long.BYTES).putLong(serial).putLong(limit).putLong(used(store)).array();
    } else if (command[1] == SET && isOrdered && set(fields)) {
      keep.accept(state());
      return reply(OK, 0).array();
    }
    byte[] reason = "This is no approved change of the quota.".getBytes(UTF_8);
    return reply(UNKNOWN_OPERATION, Integer.BYTES + reason.length)
        .putInt(reason.length)
        .put(reason)
        .array();
  }

  private boolean set(ByteBuffer fields) {
    int approvalBytes = fields.remaining() - STATE_BYTES - Integer.BYTES;
    if (approvalBytes < 0 || approvalBytes > MAX_APPROVAL_BYTES) {
      return false;
    }
    long nextSerial = fields.getLong();
    long nextLimit = fields.getLong();
    if (fields.getInt() != approvalBytes || nextSerial != serial + 1 || nextLimit < 0) {
      return false;
    }
    byte[] approval = new byte[approvalBytes];
    fields.get(approval);
    ByteBuffer statement = ByteBuffer.allocate(2 + STATE_BYTES).put(format).put(SET);
    if (!approvals.isApproved(statement.putLong(nextSerial).putLong(nextLimit).array(), approval)) {
      return false;
    }
    serial = nextSerial;
    limit = nextLimit;
    return true;
  }

  private ByteBuffer reply(byte status, int moreBytes) {
    return ByteBuffer.allocate(2 + moreBytes).put(format).put(status);
  }
}
