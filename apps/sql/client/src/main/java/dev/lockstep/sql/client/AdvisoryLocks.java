package dev.lockstep.sql.client;

import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlCommand.Lock.Action;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
  private static final long GIVE_UP_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** The group, as far as it lends locks. */
  interface Lender {
    /**
     * Has it ordered, and waits for that until a time in {@link System#nanoTime}.
     *
     * @throws SQLException if it was not done, or that is not known
     */
    void order(SqlCommand lock, long deadline) throws SQLException;
  }

  /** A key in one of its two modes. */
  private record Key(long number, boolean isShared) {
    Key(AdvisoryCall call) {
      this(call.key(), call.isShared());
    }
  }

  private final Lender group;
  private final long holder;
  private final Runnable onLost;

  /** What the group has lent, each with something that stands for this one loan. */
  private final Map<Key, Object> held = new ConcurrentHashMap<>();

  /** How often each was taken for the session, and not unlocked. */
  private final Map<Key, Integer> ofSession = new HashMap<>();

  /** In the order in which they were taken. */
  private final List<Key> ofTransaction = new ArrayList<>();

  private long changes;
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

  /** Grows with each call that takes or gives up a lock of the session. */
  long changes() {
    return changes;
  }

  /**
   * @param lockMillis how long it may wait for one lock; 0 for until the deadline
   */
  Statement statement(int lockMillis, long deadline) {
    cancelled = false;
    return new Statement(lockMillis, deadline);
  }

  /**
   * The calls of one statement. Locks are taken when it asks, but only the calls of the run that
   * the program sees count.
   */
  final class Statement {
    private final int lockMillis;
    private final long deadline;

    /** By their questions, the calls that were answered with true. */
    private final Map<String, AdvisoryCall> granted = new LinkedHashMap<>();

    private final Set<Key> used = new HashSet<>();
    private long pauseMillis = PAUSE_MILLIS;
    private long waitingSince = System.nanoTime();

    private Statement(int lockMillis, long deadline) {
      this.lockMillis = lockMillis;
      this.deadline = deadline;
    }

    /** Null, after a pause, if the call has to wait. */
    Boolean answerOrNull(String question, AdvisoryCall call) throws SQLException {
      Key key = new Key(call);
      used.add(key);
      boolean answer =
          call.unlocks() ? call.unlocksAll() || timesHeld(key) > 0 : take(key, deadline);
      if (!answer && !call.unlocks() && !call.tries()) {
        if (lockMillis > 0
            && System.nanoTime() - waitingSince > TimeUnit.MILLISECONDS.toNanos(lockMillis)) {
          throw SqlErrors.exception("55P03", "canceling statement due to lock timeout");
        }
        pause(pauseMillis, deadline);
        pauseMillis = Math.min(2 * pauseMillis, PAUSE_MILLIS_MAX);
        return null;
      } else if (answer) {
        granted.put(question, call);
      }
      waitingSince = System.nanoTime();
      return answer;
    }

    private int timesHeld(Key key) {
      int times = ofSession.getOrDefault(key, 0);
      for (AdvisoryCall call : granted.values()) {
        if (call.unlocksAll()) {
          times = 0;
        } else if (new Key(call).equals(key) && !call.isOfTransaction()) {
          times += call.unlocks() ? -1 : 1;
        }
      }
      return times;
    }

    /** These calls have been made. */
    void apply(List<String> questions) {
      for (AdvisoryCall call :
          questions.stream().map(granted::get).filter(Objects::nonNull).toList()) {
        changes += call.isOfTransaction() ? 0 : 1;
        if (call.unlocksAll()) {
          used.addAll(ofSession.keySet());
          ofSession.clear();
        } else if (call.unlocks()) {
          ofSession.computeIfPresent(new Key(call), (any, times) -> times == 1 ? null : times - 1);
        } else if (call.isOfTransaction()) {
          ofTransaction.add(new Key(call));
        } else {
          ofSession.merge(new Key(call), 1, Integer::sum);
        }
      }
    }

    /** Gives up what the session does not hold after all. */
    void end() {
      used.forEach(key -> giveUpIfUnused(key, afterwards(deadline)));
    }
  }

  /** A lock is given up also when a statement's time is over. */
  private static long afterwards(long deadline) {
    return Math.max(deadline, System.nanoTime() + GIVE_UP_NANOS);
  }

  private SqlCommand command(Action action, Key key) {
    SqlCommand.Lock lock = new SqlCommand.Lock(action, key.number, holder);
    return key.isShared ? new SqlCommand.SharedLock(lock) : lock;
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

  private boolean take(Key key, long deadline) throws SQLException {
    if (held.containsKey(key)) {
      return true;
    }
    try {
      group.order(command(Action.TAKE, key), deadline);
    } catch (SQLException e) {
      if (isNotHeld(e)) {
        return false;
      }
      giveBack(key, System.nanoTime()); // the group may still give it
      throw "08007".equals(e.getSQLState())
          ? SqlErrors.exception("57014", "the advisory lock was not granted in time")
          : e;
    }
    held.put(key, new Object());
    return true;
  }

  /** Stands for the locks that the transaction has now. */
  int mark() {
    return ofTransaction.size();
  }

  /** Gives up those that it has taken since a mark. */
  void returnTo(int mark) {
    returnTo(mark, afterwards(System.nanoTime()));
  }

  private void returnTo(int mark, long deadline) {
    while (ofTransaction.size() > mark) {
      giveUpIfUnused(ofTransaction.remove(ofTransaction.size() - 1), deadline);
    }
  }

  /** The transaction is over. */
  void endTransaction(long deadline) {
    returnTo(0, deadline);
  }

  private void giveUpIfUnused(Key key, long deadline) {
    if (!ofSession.containsKey(key) && !ofTransaction.contains(key)) {
      giveUp(key, deadline);
    }
  }

  /** Waits, so that whoever hears from this program afterwards finds the lock free. */
  private void giveUp(Key key, long deadline) {
    if (held.remove(key) != null) {
      giveBack(key, deadline);
    }
  }

  private void giveBack(Key key, long deadline) {
    try {
      group.order(command(Action.GIVE_UP, key), deadline);
    } catch (SQLException e) {
      LOG.info(
          "advisory lock {} may be held until it ends by itself: {}", key.number, e.getMessage());
    }
  }

  /** Asks the group to lend all of them for longer. */
  void keep(long deadline) {
    for (Map.Entry<Key, Object> loan : held.entrySet()) {
      try {
        group.order(command(Action.KEEP, loan.getKey()), deadline);
      } catch (SQLException e) {
        if (!isNotHeld(e)) {
          LOG.warn("advisory lock {} cannot be kept just now", loan.getKey().number, e);
        } else if (held.remove(loan.getKey(), loan.getValue())) {
          LOG.error(
              "advisory lock {} was not kept in time and is lost; its session is closed",
              loan.getKey().number);
          onLost.run();
        }
      } catch (RuntimeException e) {
        // Thrown on, it would end the keeping of all sessions' locks without a word.
        LOG.error("advisory lock {} cannot be kept just now", loan.getKey().number, e);
      }
    }
  }

  /** Ends a wait for a lock. */
  void cancel() {
    cancelled = true;
  }

  /** The session is over: gives all of them up, and waits for that until a time. */
  void end(long deadline) {
    for (Key key : held.keySet()) {
      giveUp(key, deadline);
    }
  }

  private static boolean isNotHeld(SQLException e) {
    return SqlCommand.Lock.NOT_HELD.equals(e.getSQLState());
  }
}
