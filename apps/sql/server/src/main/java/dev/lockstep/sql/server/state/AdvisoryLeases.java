package dev.lockstep.sql.server.state;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Advisory locks. The group has them and not the engines, where each replica would give them in
 * another order. It cannot see that a program has died, so they end unless their holders keep them.
 * Service thread only.
 */
public final class AdvisoryLeases {
  /** Locks that are held at a time. */
  static final int LOCKS_MAX = 4096;

  static final int LOCKS_PER_CLIENT_MAX = 256;

  private static final SqlReply TOO_MANY =
      SqlReply.Failed.of(
          "54000",
          "too many advisory locks are held: at most "
              + LOCKS_MAX
              + ", and "
              + LOCKS_PER_CLIENT_MAX
              + " of one client");

  private static final int LEASE_BYTES = 5 * Long.BYTES;

  /**
   * @param untilMicros ordered time after which it may be taken by another
   */
  private record Lease(UUID client, long holder, long untilMicros) {
    /** It is also over if the group's time was set back to before its last renewal. */
    boolean runsAt(long micros) {
      return micros <= untilMicros && micros >= untilMicros - SqlCommand.Lock.LEASE_MICROS;
    }

    boolean isOf(UUID otherClient, SqlCommand.Lock lock) {
      return client.equals(otherClient) && holder == lock.holder();
    }
  }

  private final Map<Long, Lease> byKey = new TreeMap<>();

  /** The holders of shared locks, oldest first. */
  private final List<Map.Entry<Long, Lease>> shared = new ArrayList<>();

  /** Done, or a failure with {@link SqlCommand.Lock#NOT_HELD} or for want of room. */
  public SqlReply execute(UUID client, SqlCommand.Lock lock, long nowMicros) {
    Lease lease = byKey.get(lock.key());
    boolean isOwn = lease != null && lease.client.equals(client) && lease.holder == lock.holder();
    if (!isOwn) {
      if (lock.action() != SqlCommand.Lock.Action.TAKE
          || lease != null && lease.runsAt(nowMicros)
          || isSharedByOthers(client, lock, nowMicros)) {
        return SqlReply.Failed.of(SqlCommand.Lock.NOT_HELD, "the lock is not this session's");
      }
      if (!hasRoom(client)) {
        byKey.values().removeIf(each -> !each.runsAt(nowMicros));
      }
      if (!hasRoom(client)) {
        return TOO_MANY;
      }
    }

    if (lock.action() == SqlCommand.Lock.Action.GIVE_UP) {
      byKey.remove(lock.key());
    } else {
      byKey.put(
          lock.key(), new Lease(client, lock.holder(), nowMicros + SqlCommand.Lock.LEASE_MICROS));
    }
    return new SqlReply.Done();
  }

  private boolean isSharedByOthers(UUID client, SqlCommand.Lock lock, long nowMicros) {
    shared.removeIf(each -> each.getKey() == lock.key() && !each.getValue().runsAt(nowMicros));
    return shared.stream()
        .anyMatch(each -> each.getKey() == lock.key() && !each.getValue().isOf(client, lock));
  }

  /** The same for a lock that several can hold. */
  public SqlReply executeShared(UUID client, SqlCommand.Lock lock, long nowMicros) {
    boolean wasOwn =
        shared.removeIf(each -> each.getKey() == lock.key() && each.getValue().isOf(client, lock));
    Lease exclusive = byKey.get(lock.key());
    boolean isOthers = exclusive != null && !exclusive.isOf(client, lock);
    if (!wasOwn
        && (lock.action() != SqlCommand.Lock.Action.TAKE
            || isOthers && exclusive.runsAt(nowMicros))) {
      return SqlReply.Failed.of(SqlCommand.Lock.NOT_HELD, "the lock is not this session's");
    } else if (lock.action() == SqlCommand.Lock.Action.GIVE_UP) {

      return new SqlReply.Done();
    }
    shared.removeIf(
        each -> !each.getValue().runsAt(nowMicros) && shared.size() >= LOCKS_PER_CLIENT_MAX);
    if (shared.size() >= LOCKS_MAX
        || shared.stream().filter(each -> each.getValue().client.equals(client)).count()
            >= LOCKS_PER_CLIENT_MAX) {
      return TOO_MANY;
    }
    if (isOthers) {
      byKey.remove(lock.key());
    }
    shared.add(
        Map.entry(
            lock.key(),
            new Lease(client, lock.holder(), nowMicros + SqlCommand.Lock.LEASE_MICROS)));
    return new SqlReply.Done();
  }

  void writeShared(ByteWriter out) {
    out.i32(shared.size());
    shared.forEach(each ->
        out.i64(each.getKey())
            .client(each.getValue().client)
            .i64(each.getValue().holder)
            .i64(each.getValue().untilMicros));
  }

  void readShared(ByteReader in) throws RefusedException {
    for (int i = in.count(LEASE_BYTES); i > 0; i--) {
      shared.add(Map.entry(in.i64(), new Lease(in.client(), in.i64(), in.i64())));
    }
  }

  private boolean hasRoom(UUID client) {
    return byKey.size() < LOCKS_MAX
        && byKey.values().stream().filter(each -> each.client.equals(client)).count()
            < LOCKS_PER_CLIENT_MAX;
  }

  void write(ByteWriter out) {
    out.i32(byKey.size());
    byKey.forEach((key, lease) ->
        out.i64(key)
            .i64(lease.client.getMostSignificantBits())
            .i64(lease.client.getLeastSignificantBits())
            .i64(lease.holder)
            .i64(lease.untilMicros));
  }

  void read(ByteReader in) throws RefusedException {
    for (int i = in.count(LEASE_BYTES); i > 0; i--) {
      byKey.put(in.i64(), new Lease(new UUID(in.i64(), in.i64()), in.i64(), in.i64()));
    }
  }
}
