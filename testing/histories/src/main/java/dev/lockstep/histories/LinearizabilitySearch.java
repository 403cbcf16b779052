package dev.lockstep.histories;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Decides whether the history of one register is linearizable: the search of Wing and Gong with the
 * memory of Lowe, which never visits the same (set of placed operations, register value) twice.
 *
 * <p>An operation can be placed next when it started before the first unplaced completed operation
 * ended. Operations of unknown outcome need not be placed, so they are tried last, and only where
 * they change the register.
 *
 * <p>When values repeat, many orders fit for a while. Four rules leave out orders that cannot
 * succeed unless another one does:
 *
 * <ul>
 *   <li>An operation that fits and, by its result, changed nothing is placed immediately.
 *   <li>Equal operations of unknown outcome are placed in the order of their starts.
 *   <li>A PUT of unknown outcome never directly follows another operation of unknown outcome.
 *   <li>A state is skipped if it was reached before with only some of its unknown operations.
 * </ul>
 */
final class LinearizabilitySearch {
  /** What the search found. */
  enum Verdict {
    LINEARIZABLE,
    NOT_LINEARIZABLE,
    /** The search ran out of steps. */
    UNKNOWN
  }

  /**
   * @param start when it was called; moments are distinct
   * @param end when it returned, or {@code Long.MAX_VALUE} when its outcome is unknown
   * @param result the number that it returned; empty if it returned without telling one
   */
  record Operation(KvOperation operation, long start, long end, OptionalLong result) {
    boolean isUnknown() {
      return end == Long.MAX_VALUE;
    }
  }

  /** A set of placed completed operations and the value of the register after them. */
  private static final class Seen {
    private final int[] key;
    private final long value;
    private final int hash;

    Seen(int[] key, long value) {
      this.key = key;
      this.value = value;
      hash = 31 * Arrays.hashCode(key) + Long.hashCode(value);
    }

    @Override
    public int hashCode() {
      return hash;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Seen that && value == that.value && Arrays.equals(key, that.key);
    }
  }

  /** Completed operations by start, then those of unknown outcome by start. */
  private final Operation[] operations;

  private final int completed;
  private final long maxSteps;
  private long steps;

  /** The placed operations of unknown outcome, counted from {@link #completed}. */
  private final BitSet placedUnknown = new BitSet();

  /** For each of those, the last equal one before it, or -1. */
  private final int[] equalBefore;

  /** For each state that was visited, the sets of unknown operations with which it was reached. */
  private final Map<Seen, List<BitSet>> seen = new HashMap<>();

  /** A copy of {@link #placedUnknown} that is never changed, so that states can share it. */
  private BitSet placedUnknownCopy = new BitSet();

  /** Completed operations that are not placed, as a doubly linked list through their indices. */
  private final int[] next;

  private final int[] previous;
  private int furthestPlaced = -1;
  private List<Operation> furthest = List.of();

  LinearizabilitySearch(List<Operation> history, long maxSteps) {
    this.maxSteps = maxSteps;
    List<Operation> sorted = new ArrayList<>(history);
    sorted.sort(Comparator.comparing(Operation::isUnknown).thenComparingLong(Operation::start));
    operations = sorted.toArray(new Operation[0]);
    int known = 0;
    while (known < operations.length && !operations[known].isUnknown()) {
      known++;
    }
    completed = known;
    equalBefore = new int[operations.length - completed];
    Map<KvOperation, Integer> lastEqual = new HashMap<>();
    for (int i = 0; i < equalBefore.length; i++) {
      Integer last = lastEqual.put(operations[completed + i].operation, i);
      equalBefore[i] = last == null ? -1 : last;
    }
    // Index "completed" is the list's head and end.
    next = new int[completed + 1];
    previous = new int[completed + 1];
    for (int i = 0; i <= completed; i++) {
      next[i] = i == completed ? 0 : i + 1;
      previous[i] = i == 0 ? completed : i - 1;
    }
  }

  long steps() {
    return steps;
  }

  /** After a failure: the operations of which one would have had to come next, at the deepest. */
  List<Operation> furthest() {
    return furthest;
  }

  Verdict run() {
    // The path of the search: what was placed, and the value before it.
    int[] path = new int[operations.length];
    long[] before = new long[operations.length];
    int depth = 0;
    int placedCompleted = 0;
    long value = 0;
    long horizon = horizon();
    int candidate = first(horizon, value);
    while (placedCompleted < completed) {
      if (candidate < 0) {
        noteFurthest(placedCompleted, horizon);
        if (depth == 0) {
          return Verdict.NOT_LINEARIZABLE;
        }
        depth--;
        int undone = path[depth];
        value = before[depth];
        unplace(undone);
        placedCompleted -= undone < completed ? 1 : 0;
        horizon = horizon();
        candidate = after(undone, horizon, value);
        continue;
      }
      if (++steps > maxSteps) {
        return Verdict.UNKNOWN;
      }
      Operation operation = operations[candidate];
      long then = KvModel.after(operation.operation, value);
      boolean fits =
          operation.isUnknown()
              ? then != value && !overwritesUnknown(operation, depth == 0 ? -1 : path[depth - 1])
              : operation.result.isEmpty()
                  || KvModel.answer(operation.operation, value) == operation.result.getAsLong();
      if (fits) {
        place(candidate);
        if (visit(then)) {
          path[depth] = candidate;
          before[depth] = value;
          depth++;
          placedCompleted += candidate < completed ? 1 : 0;
          value = then;
          horizon = horizon();
          candidate = first(horizon, value);
          continue;
        }
        unplace(candidate);
      }
      candidate = after(candidate, horizon, value);
    }
    return Verdict.LINEARIZABLE;
  }

  private boolean overwritesUnknown(Operation operation, int placedLast) {
    return placedLast >= completed && operation.operation.code() == KvOperation.Code.PUT;
  }

  /** Whether the operation fits at this value, and leaves the register alone wherever it fits. */
  private static boolean onlyObserves(Operation operation, long value) {
    return operation.result.isPresent()
        && KvModel.answer(operation.operation, value) == operation.result.getAsLong()
        && KvModel.after(operation.operation, value) == value;
  }

  /** Notes the present state. Returns false if it offers nothing that an earlier one did not. */
  private boolean visit(long value) {
    List<BitSet> earlier = seen.computeIfAbsent(new Seen(key(), value), any -> new ArrayList<>(1));
    for (BitSet unknown : earlier) {
      if (unknown == placedUnknownCopy || unknown.stream().allMatch(placedUnknown::get)) {
        return false;
      }
    }
    earlier.add(placedUnknownCopy);
    return true;
  }

  /** When the first unplaced completed operation ended: nothing that started later can be next. */
  private long horizon() {
    long horizon = Long.MAX_VALUE;
    // Starts ascend, so only operations that overlap with the earliest end are looked at.
    for (int i = next[completed]; i != completed && operations[i].start < horizon; i = next[i]) {
      horizon = Math.min(horizon, operations[i].end);
    }
    return horizon;
  }

  /** First operation that may be next, or -1. */
  private int first(long horizon, long value) {
    for (int i = next[completed]; i != completed && operations[i].start < horizon; i = next[i]) {
      if (onlyObserves(operations[i], value)) {
        return i;
      }
    }
    int i = next[completed];
    return i != completed && operations[i].start < horizon ? i : unknownFrom(completed, horizon);
  }

  /** The operation to try after {@code i} at this value, or -1. */
  private int after(int i, long horizon, long value) {
    if (onlyObserves(operations[i], value)) {
      return -1;
    }
    if (i >= completed) {
      return unknownFrom(i + 1, horizon);
    }
    int n = next[i];
    return n != completed && operations[n].start < horizon ? n : unknownFrom(completed, horizon);
  }

  private int unknownFrom(int from, long horizon) {
    for (int i = from; i < operations.length && operations[i].start < horizon; i++) {
      int equal = equalBefore[i - completed];
      if (!placedUnknown.get(i - completed) && (equal < 0 || placedUnknown.get(equal))) {
        return i;
      }
    }
    return -1;
  }

  private void place(int i) {
    if (i < completed) {
      next[previous[i]] = next[i];
      previous[next[i]] = previous[i];
    } else {
      setUnknown(i, true);
    }
  }

  private void unplace(int i) {
    if (i < completed) {
      // Its own links are as they were: undoing happens in reverse order.
      next[previous[i]] = i;
      previous[next[i]] = i;
    } else {
      setUnknown(i, false);
    }
  }

  private void setUnknown(int i, boolean placed) {
    placedUnknown.set(i - completed, placed);
    placedUnknownCopy = (BitSet) placedUnknown.clone();
  }

  /**
   * Identifies the set of placed completed operations by those that may be next. All others that
   * started before the horizon are placed, and none that started after it.
   */
  private int[] key() {
    long horizon = horizon();
    int count = 0;
    for (int i = next[completed]; i != completed && operations[i].start < horizon; i = next[i]) {
      count++;
    }
    int[] key = new int[count];
    for (int at = 0, i = next[completed]; at < count; at++, i = next[i]) {
      key[at] = i;
    }
    return key;
  }

  private void noteFurthest(int placedCompleted, long horizon) {
    if (placedCompleted <= furthestPlaced) {
      return;
    }
    furthestPlaced = placedCompleted;
    furthest = new ArrayList<>();
    for (int i = next[completed]; i != completed && operations[i].start < horizon; i = next[i]) {
      furthest.add(operations[i]);
    }
  }
}
