package dev.lockstep.sql.client;

import dev.lockstep.sql.message.SqlParameter;
import dev.lockstep.sql.message.SqlStatement;
import dev.lockstep.sql.message.SqlStep;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Has transactions of this client that would change the same row wait for one another before they
 * begin. Else all of them but one wait for its lock in vain and must begin anew, each with an
 * ordered round trip, again and again where a row is wanted by many.
 *
 * <p>Which ones these are is learned from how they end. Transactions that begin with the same text
 * are compared by the values of that first statement: if those with the same value at some place
 * nearly always conflict, they take turns from then on. In a payment that begins with {@code UPDATE
 * account SET balance = balance + ? WHERE id = ?} it is the account, and not the amount.
 *
 * <p>Safe for any number of threads.
 */
final class Crowds {
  /**
   * Who holds a place and never ends its transaction keeps others waiting no longer than this. For
   * a lock they would wait about as long.
   */
  private static final int PATIENCE_MILLIS = 5000;

  /** Statements that are remembered: those that began a transaction last. */
  private static final int CROWDS_MAX = 256;

  /** Longer texts have their values in them, and do not come again; they would only take memory. */
  private static final int TEXT_MAX = 4096;

  /** Values of a statement that are looked at: the first ones. */
  private static final int VALUES_MAX = 16;

  /** Transactions that were committed during another one and are compared with it. */
  private static final int SEEN_MAX = 16;

  /** How sure one can be that a value matters, or does not. */
  private static final int SURE = 8;

  /**
   * What it weighs that there was no conflict, and one at the first statement; a later one weighs
   * 1.
   */
  private static final int AGAINST = 2;

  private static final int AT_FIRST = 4;

  /**
   * Who takes turns learns nothing more. So after this many transactions that met nobody, one is a
   * little less sure; where they do conflict, one or two find out again.
   */
  private static final int DOUBT = 16;

  private final int patienceMillis;

  /** By the text of the first statement. Guarded by itself. */
  private final Map<String, Crowd> crowds =
      new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Crowd> eldest) {
          return size() > CROWDS_MAX;
        }
      };

  Crowds() {
    this(PATIENCE_MILLIS);
  }

  /**
   * @param patienceMillis how long a transaction waits at most
   */
  Crowds(int patienceMillis) {
    this.patienceMillis = patienceMillis;
  }

  /**
   * Joins those that begin as this transaction will.
   *
   * @param first its first step
   * @return its place, to be left when it is over
   */
  Place join(SqlStep first) {
    SqlStatement statement = statementOf(first);
    return crowdOf(statement.sql())
        .join(
            statement.parameters().stream()
                .limit(VALUES_MAX)
                .map(SqlParameter::valueOrNull)
                .toArray());
  }

  private Crowd crowdOf(String text) {
    if (text.length() > TEXT_MAX) {
      return new Crowd();
    }
    synchronized (crowds) {
      return crowds.computeIfAbsent(text, any -> new Crowd());
    }
  }

  private static SqlStatement statementOf(SqlStep step) {
    if (step instanceof SqlStep.Execute execute) {
      return execute.statement();
    }
    return step instanceof SqlStep.Batch batch && !batch.statements().isEmpty()
        ? batch.statements().get(0)
        : SqlStatement.of("");
  }

  /** Transactions that begin with the same text. */
  private final class Crowd {
    /** In the order in which they came. */
    private final List<Place> places = new ArrayList<>();

    /** For each value how sure it is that those who share it conflict; above 0 they take turns. */
    private final int[] scores = new int[VALUES_MAX];

    private int calm;

    /** Whether the last of them that was committed had to be vouched for. */
    private volatile boolean needsVouchers;

    synchronized Place join(Object[] values) {
      Place place = new Place(this, values);
      places.add(place);
      return place;
    }

    /** Whether somebody who came before this one is likely to change the same row. */
    private boolean isInTheWay(Place self) {
      for (Place earlier : places) {
        if (earlier == self) {
          return false;
        }
        if (takeTurns(earlier.values, self.values)) {
          return true;
        }
      }
      return false;
    }

    private boolean takeTurns(Object[] one, Object[] other) {
      boolean any = false;
      for (int i = 0; i < one.length; i++) {
        if (scores[i] > 0) {
          if (!isSame(one, other, i)) {
            return false;
          }
          any = true;
        }
      }
      return any;
    }

    private static boolean isSame(Object[] one, Object[] other, int i) {
      return i < other.length && Objects.equals(one[i], other[i]);
    }

    /**
     * A conflict tells for the values that it shares with somebody else, who may not have been the
     * reason; that there was none tells against them.
     *
     * @param weight of the conflict; 0 if there was none
     */
    private void learn(Place from, int weight) {
      boolean[] shared = new boolean[from.values.length];
      boolean any = false;
      for (Object[] other : from.seen) {
        for (int i = 0; i < shared.length; i++) {
          shared[i] |= isSame(from.values, other, i);
          any |= shared[i];
        }
      }
      from.seen.clear();
      if (!any) {
        // A conflict then was with another kind of transaction.
        if (weight == 0 && ++calm % DOUBT == 0) {
          Arrays.setAll(scores, i -> scores[i] > 0 ? scores[i] - 1 : scores[i]);
        }
        return;
      }
      for (int i = 0; i < shared.length; i++) {
        int change = weight > 0 ? (shared[i] ? weight : -1) : (shared[i] ? -AGAINST : 0);
        scores[i] = Math.max(-SURE, Math.min(SURE, scores[i] + change));
      }
    }
  }

  /** That of one transaction. */
  final class Place {
    private final Crowd crowd;
    private final Object[] values;

    /** Those of transactions that were committed during this one. */
    private final List<Object[]> seen = new ArrayList<>();

    private boolean begun;
    private boolean left;

    private Place(Crowd crowd, Object[] values) {
      this.crowd = crowd;
      this.values = values;
    }

    /**
     * Waits until the transaction may begin, or begin anew; but not for ever.
     *
     * @param deadline in {@link System#nanoTime}
     */
    void awaitTurn(long deadline) throws InterruptedException {
      long patience = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(patienceMillis);
      long until = Math.min(deadline, patience);
      synchronized (crowd) {
        while (!left && crowd.isInTheWay(this)) {
          long millis = TimeUnit.NANOSECONDS.toMillis(until - System.nanoTime());
          if (millis <= 0) {
            return;
          }
          crowd.wait(millis);
        }
      }
    }

    /** Its BEGIN is on its way: it will not see commits that are sent from now on. */
    void begun() {
      synchronized (crowd) {
        begun = true;
      }
    }

    /** Another one that changed the same was committed first, as a step has found. */
    void conflict(int step) {
      synchronized (crowd) {
        crowd.learn(this, step == 0 ? AT_FIRST : 1);
        begun = false;
      }
    }

    /**
     * Its COMMIT is on its way. What the client sends from now on is ordered after it, so the next
     * one need not wait for the reply; unless that is likely to ask for vouchers.
     */
    void committing(boolean vouchedFor) {
      if (vouchedFor || !crowd.needsVouchers) {
        leave(true);
      }
    }

    /** The group has committed it. */
    void committed(boolean vouchedFor) {
      crowd.needsVouchers = vouchedFor;
      leave(true);
    }

    /** The transaction is over. Only the first call counts. */
    void leave(boolean committed) {
      synchronized (crowd) {
        if (left) {
          return;
        }
        left = true;
        crowd.places.remove(this);
        if (committed) {
          crowd.learn(this, 0);
          for (Place each : crowd.places) {
            if (each.begun && each.seen.size() < SEEN_MAX) {
              each.seen.add(values);
            }
          }
        }
        crowd.notifyAll();
      }
    }
  }
}
