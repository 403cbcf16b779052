package dev.lockstep.sql.client;

import dev.lockstep.sql.message.SqlColumn;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlCommand.Lock.Action;
import dev.lockstep.sql.message.SqlResult;
import java.sql.SQLException;
import java.sql.Types;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The advisory locks of one session, which the group lends it. One thread at a time, but for {@link
 * #keep}, {@link #cancel} and {@link #end}.
 */
final class AdvisoryLocks {
  private static final Logger LOG = LoggerFactory.getLogger(AdvisoryLocks.class);

  /** How often {@link #keep} is to be called: several calls may fail before a lock ends. */
  static final long KEEP_MICROS = SqlCommand.Lock.LEASE_MICROS / 6;

  /** Who waits for a lock asks after this, and then after twice as long each time. */
  private static final long PAUSE_MILLIS = 5;

  private static final long PAUSE_MILLIS_MAX = 200;

  /** The group, as far as it lends locks. */
  interface Lender {
    /**
     * Has it ordered, and waits for that until a time in {@link System#nanoTime}.
     *
     * @throws SQLException if it was not done, or that is not known
     */
    void order(SqlCommand.Lock lock, long deadline) throws SQLException;
  }

  /** The open transaction of the session, if it has one. */
  interface Snapshot {
    /**
     * Makes it show the commits of the earlier holders of a lock that was just taken.
     *
     * @throws SQLException {@code 40001} if the application has seen too much for that
     */
    void catchUp(long key) throws SQLException;
  }

  private final Lender group;
  private final long holder;
  private final Runnable onLost;

  /** What the group has lent, each with something that stands for this one loan. */
  private final Map<Long, Object> held = new ConcurrentHashMap<>();

  /** How often each was taken for the session, and not unlocked. */
  private final Map<Long, Integer> ofSession = new HashMap<>();

  private final Set<Long> ofTransaction = new HashSet<>();
  private volatile boolean cancelled;

  /**
   * @param holder not the same as that of another session of this identity
   * @param onLost called, on any thread, when another has got one of them
   */
  AdvisoryLocks(Lender group, long holder, Runnable onLost) {
    this.group = group;
    this.holder = holder;
    this.onLost = onLost;
  }

  /**
   * Does what PostgreSQL does for the call.
   *
   * @throws SQLException {@code 57014} if the lock is not free in time, or the wait is cancelled
   */
  SqlResult execute(AdvisoryCall call, Snapshot snapshot, long deadline) throws SQLException {
    cancelled = false;
    if (call.function().endsWith("_all")) {
      for (long key : List.copyOf(ofSession.keySet())) {
        ofSession.remove(key);
        giveUpIfUnused(key, deadline);
      }
      return result(call, "");
    }
    if (call.unlocks()) {
      return result(call, unlock(call.key(), deadline));
    }
    boolean isNew = !held.containsKey(call.key());
    for (long pause = PAUSE_MILLIS;
        !take(call.key(), deadline);
        pause = Math.min(2 * pause, PAUSE_MILLIS_MAX)) {
      if (call.tries()) {
        return result(call, false);
      }
      pause(pause, deadline);
    }
    if (isNew) {
      try {
        snapshot.catchUp(call.key());
      } catch (SQLException e) {
        giveUp(call.key(), deadline);
        throw e;
      }
    }
    if (call.isOfTransaction()) {
      ofTransaction.add(call.key());
    } else {
      ofSession.merge(call.key(), 1, Integer::sum);
    }
    return result(call, call.tries() ? Boolean.TRUE : "");
  }

  private static SqlResult result(AdvisoryCall call, Object value) {
    SqlColumn column =
        value instanceof Boolean
            ? SqlColumn.of(call.function(), Types.BOOLEAN, "bool")
            : SqlColumn.of(call.function(), Types.OTHER, "void");
    return SqlResult.ofValue(column, value);
  }

  private void pause(long millis, long deadline) throws SQLException {
    if (cancelled || deadline - System.nanoTime() < 2 * TimeUnit.MILLISECONDS.toNanos(millis)) {
      throw SqlErrors.exception("57014", "another session still holds the advisory lock");
    }
    try {
      TimeUnit.MILLISECONDS.sleep(millis);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw SqlErrors.exception("57014", "interrupted while waiting for an advisory lock");
    }
  }

  private boolean take(long key, long deadline) throws SQLException {
    if (held.containsKey(key)) {
      return true;
    }
    try {
      group.order(new SqlCommand.Lock(Action.TAKE, key, holder), deadline);
    } catch (SQLException e) {
      if (isNotHeld(e)) {
        return false;
      }
      giveBack(key, System.nanoTime()); // the group may still give it
      throw e;
    }
    held.put(key, new Object());
    return true;
  }

  private boolean unlock(long key, long deadline) {
    if (!ofSession.containsKey(key)) {
      return false;
    }
    ofSession.compute(key, (any, times) -> times == 1 ? null : times - 1);
    giveUpIfUnused(key, deadline);
    return true;
  }

  /** The transaction is over. */
  void endTransaction(long deadline) {
    for (long key : List.copyOf(ofTransaction)) {
      ofTransaction.remove(key);
      giveUpIfUnused(key, deadline);
    }
  }

  private void giveUpIfUnused(long key, long deadline) {
    if (!ofSession.containsKey(key) && !ofTransaction.contains(key)) {
      giveUp(key, deadline);
    }
  }

  /** Waits, so that whoever hears from this program afterwards finds the lock free. */
  private void giveUp(long key, long deadline) {
    if (held.remove(key) != null) {
      giveBack(key, deadline);
    }
  }

  private void giveBack(long key, long deadline) {
    try {
      group.order(new SqlCommand.Lock(Action.GIVE_UP, key, holder), deadline);
    } catch (SQLException e) {
      LOG.info("advisory lock {} may be held until it ends by itself: {}", key, e.getMessage());
    }
  }

  /** Asks the group to lend all of them for longer. */
  void keep(long deadline) {
    for (Map.Entry<Long, Object> loan : held.entrySet()) {
      try {
        group.order(new SqlCommand.Lock(Action.KEEP, loan.getKey(), holder), deadline);
      } catch (SQLException e) {
        if (!isNotHeld(e)) {
          LOG.warn("advisory lock {} cannot be kept just now", loan.getKey(), e);
        } else if (held.remove(loan.getKey(), loan.getValue())) {
          LOG.error(
              "advisory lock {} was not kept in time and is lost; its session is closed",
              loan.getKey());
          onLost.run();
        }
      } catch (RuntimeException e) {
        // Thrown on, it would end the keeping of all sessions' locks without a word.
        LOG.error("advisory lock {} cannot be kept just now", loan.getKey(), e);
      }
    }
  }

  /** Ends a wait for a lock. */
  void cancel() {
    cancelled = true;
  }

  /** The session is over: gives all of them up, and waits for that until a time. */
  void end(long deadline) {
    for (long key : held.keySet()) {
      giveUp(key, deadline);
    }
  }

  private static boolean isNotHeld(SQLException e) {
    return SqlCommand.Lock.NOT_HELD.equals(e.getSQLState());
  }
}
