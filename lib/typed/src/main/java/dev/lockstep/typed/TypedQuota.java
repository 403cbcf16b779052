package dev.lockstep.typed;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.api.ManagedService;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.SortedStore;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;

/**
 * The state quota of a typed service. It is replicated state, which only a command that the
 * managers signed changes. Its commands and replies are those of {@code QuotaClient}.
 */
@NullMarked
public final class TypedQuota {
  /** The code of the refusal of a call that would grow the state beyond the quota. */
  public static final String EXCEEDED = "state-quota-exceeded";

  /** The format for a {@code QuotaClient}. No method's name starts with this byte. */
  public static final int FORMAT = 0x01;

  /** The first version of the group's rules under which a typed service has a quota. */
  public static final int FIRST_RULES = 4;

  private static final byte GET = (byte) 0xf0;
  private static final byte SET = (byte) 0xf1;
  private static final byte OK = 0;
  private static final byte UNKNOWN_OPERATION = 3;

  /** The format, the operation, the serial and the quota, which the managers sign. */
  private static final int STATEMENT_BYTES = 2 + 2 * Long.BYTES;

  private static final int MAX_APPROVAL_BYTES = 8 << 10;

  /** What an entry takes in memory beside its key and value. */
  private static final int ENTRY_BYTES = 128;

  private static final byte[] KEY = StoreLayout.QUOTA.prefix("");

  private final SortedStore store;
  private ManagedService.Approvals approvals = (statement, approval) -> false;
  private long first;

  /** How often the quota was set. Keeps an old approval from being used again. */
  private long serial;

  /** 0 for none. Metrics read it on other threads. */
  private volatile long limit;

  TypedQuota(SortedStore store) {
    this.store = store;
  }

  /** The size of the state, as it counts towards a quota. */
  static long used(SortedStore store) {
    return store.bytes() + store.size() * ENTRY_BYTES;
  }

  void setApprovals(ManagedService.Approvals guard) {
    approvals = guard;
  }

  /**
   * Comes before the first batch, when the guard has the founding rules. A group that began under
   * earlier rules may have outgrown this number, so it has no quota until its managers set one.
   */
  void setFirst(long bytes) {
    first = approvals.rulesVersion() >= FIRST_RULES ? bytes : 0;
    limit = first;
  }

  /** The store's content has changed. */
  void load() {
    byte[] stored = store.get(KEY);
    serial = stored == null ? 0 : ByteBuffer.wrap(stored).getLong();
    limit = stored == null ? first : ByteBuffer.wrap(stored).getLong(Long.BYTES);
  }

  OptionalLong bytes() {
    long now = limit;
    return now == 0 ? OptionalLong.empty() : OptionalLong.of(now);
  }

  /** Refuses a call that has added this much, if the state is now beyond the quota. */
  void requireRoom(long growth) {
    if (growth > 0 && limit > 0 && used(store) > limit) {
      throw new RefusedException(
          EXCEEDED,
          "this call would grow the state to "
              + used(store)
              + " bytes, but its quota is "
              + limit
              + "; delete data, or raise the quota with 'lockstep quota'");
    }
  }

  /** A read enters no log, and has the rules of the last batch, of which there may be none. */
  static boolean isCommand(byte[] command, MessageContext context) {
    return command.length >= 2
        && command[0] == FORMAT
        && (!context.isOrdered() || context.rulesVersion() >= FIRST_RULES);
  }

  byte[] execute(byte[] command, boolean isOrdered) {
    if (command[1] == GET && command.length == 2) {
      return reply(OK, 3 * Long.BYTES).putLong(serial).putLong(limit).putLong(used(store)).array();
    } else if (command[1] == SET && isOrdered && set(command)) {
      return reply(OK, 0).array();
    }
    byte[] reason = "This is no approved change of the quota.".getBytes(UTF_8);
    return reply(UNKNOWN_OPERATION, Integer.BYTES + reason.length)
        .putInt(reason.length)
        .put(reason)
        .array();
  }

  /** The command is the statement, and then the approval after its i32 length. */
  private boolean set(byte[] command) {
    int approvalBytes = command.length - STATEMENT_BYTES - Integer.BYTES;
    if (approvalBytes < 0 || approvalBytes > MAX_APPROVAL_BYTES) {
      return false;
    }
    ByteBuffer in = ByteBuffer.wrap(command).position(2);
    long nextSerial = in.getLong();
    long nextLimit = in.getLong();
    if (in.getInt() != approvalBytes
        || nextSerial != serial + 1
        || nextLimit < 0
        || !approvals.isApproved(
            Arrays.copyOf(command, STATEMENT_BYTES),
            Arrays.copyOfRange(command, in.position(), command.length))) {
      return false;
    }
    store.put(KEY, StoreLayout.bytes(nextSerial, nextLimit));
    load();
    return true;
  }

  private static ByteBuffer reply(byte status, int moreBytes) {
    return ByteBuffer.allocate(2 + moreBytes).put((byte) FORMAT).put(status);
  }
}
