package dev.lockstep.sql.server;

import dev.lockstep.sql.server.engine.RowLock;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The rows that transactions at READ COMMITTED have locked at this master. The engine frees a
 * transaction's locks when it moves to a newer snapshot. If a waiter then got one of its rows, both
 * programs would have seen the same state of that row, and one would have to fail. So the waiter
 * gives way instead, before its program has seen anything.
 *
 * <p>This only avoids failures. The order never reads it, and finds every conflict by itself. Any
 * thread.
 */
@NullMarked
final class Reservations {
  /** How long a holder that does nothing keeps others from a row whose lock it has lost. */
  static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** Beyond this, the holder that has not been heard of for longest loses its rows. */
  static final int HOLDERS_MAX = 512;

  /** A holder's further rows are not reserved. */
  static final int ROWS_MAX = 1000;

  private static final RowLock.Mode[] MODES = RowLock.Mode.values();

  /** One transaction of a program, through all its snapshots. */
  private static final class Holder {
    /** With the index of the step that took each. */
    private final Map<RowLock, Integer> locks = new HashMap<>();

    /** When another transaction first wanted one of its rows after its last step. */
    private @Nullable Long wantedNanos;

    private @Nullable Holder waitsFor;
    private int waitingStep;
  }

  private final Map<TransactionKey, Holder> holders = new LinkedHashMap<>(16, 0.75f, true);

  /** A shared lock has only its latest holder here. */
  private final Map<RowLock, Holder> rows = new HashMap<>();

  /** A transaction reserves its rows from now on, and inherits those of an earlier one. */
  synchronized void open(TransactionKey key, TransactionKey earlier) {
    Holder inherited = holders.remove(earlier);
    if (inherited != null) {
      release(key);
      holders.put(key, inherited);
    } else {
      holders.putIfAbsent(key, new Holder());
    }
    if (holders.size() > HOLDERS_MAX) {
      release(holders.keySet().iterator().next());
    }
  }

  synchronized boolean isOpen(TransactionKey key) {
    return holders.containsKey(key);
  }

  /**
   * Reserves the rows that a step has locked in the engine. Locks on whole tables are left out,
   * because most of them stand for a few unknown rows.
   *
   * @return false if the step has to give way, because one of the rows is another transaction's
   */
  synchronized boolean take(TransactionKey key, int step, Collection<RowLock> locks, long nanos) {
    Holder taker = holders.get(key);
    if (taker == null) {
      return true;
    }
    taker.wantedNanos = null;
    for (RowLock lock : locks) {
      Holder other = inTheWay(taker, lock, nanos);
      if (other != null) {
        taker.waitsFor = other;
        taker.waitingStep = step;
        return false;
      }
    }
    if (step >= taker.waitingStep) {
      taker.waitsFor = null;
    }
    for (RowLock lock : locks) {
      if (lock.key() != RowLock.WHOLE && taker.locks.size() < ROWS_MAX) {
        taker.locks.putIfAbsent(lock, step);
        rows.put(lock, taker);
      }
    }
    return true;
  }

  private @Nullable Holder inTheWay(Holder taker, RowLock lock, long nanos) {
    for (RowLock.Mode mode : MODES) {
      Holder other = rows.get(new RowLock(lock.table(), lock.key(), mode));
      boolean bothWrite = mode == RowLock.Mode.WRITE && lock.mode() == mode;
      if (other != null
          && (bothWrite || mode.conflictsWith(lock.mode()))
          && !isOrWaitsFor(other, taker)) {
        if (other.wantedNanos == null) {
          other.wantedNanos = nanos;
        }
        if (nanos - other.wantedNanos < PATIENCE_NANOS) {
          return other;
        }
      }
    }
    return null;
  }

  /** Whoever would close a circle does not wait, so there is none. */
  private static boolean isOrWaitsFor(Holder first, Holder wanted) {
    for (Holder each = first; each != null; each = each.waitsFor) {
      if (each == wanted) {
        return true;
      }
    }
    return false;
  }

  /** A rollback to a savepoint frees the rows of the steps between the two. */
  synchronized void releaseBetween(TransactionKey key, int savepointStep, int rollbackStep) {
    Holder holder = holders.get(key);
    if (holder != null) {
      Map.copyOf(holder.locks)
          .forEach(
              (lock, step) -> {
                if (step > savepointStep && step < rollbackStep) {
                  holder.locks.remove(lock);
                  rows.remove(lock, holder);
                }
              });
    }
  }

  synchronized void release(TransactionKey key) {
    Holder holder = holders.remove(key);
    if (holder != null) {
      holder.locks.keySet().forEach(lock -> rows.remove(lock, holder));
      holder.locks.clear();
      holder.waitsFor = null;
    }
  }
}
