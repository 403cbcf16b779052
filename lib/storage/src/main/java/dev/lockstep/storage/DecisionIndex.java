package dev.lockstep.storage;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;

/**
 * Where in the log the decisions stand: eight bytes for each of an unbroken run of instances.
 * Thread-safe.
 */
final class DecisionIndex {
  /** A place in the log. */
  record Position(long segment, long offset) {}

  private static final int OFFSET_BITS = 32;
  private static final long OFFSET_MASK = (1L << OFFSET_BITS) - 1;

  private record Run(long first, long[] positions) {}

  /** The runs before the current one, the newest first. They may overlap. */
  private final Deque<Run> earlier = new ArrayDeque<>();

  private long first = 1;
  private long[] positions = new long[64];
  private int count;

  /**
   * A decision above a gap, or before the run (after a state of others that was given up), begins a
   * new run; one that is there already changes nothing.
   */
  synchronized void add(long instance, long segment, long offset) {
    if (instance > first + count || instance < first || count == 0) {
      if (count > 0) {
        earlier.addFirst(new Run(first, Arrays.copyOf(positions, count)));
      }
      first = instance;
      count = 0;
    } else if (instance < first + count) {
      return;
    }
    if (count == positions.length) {
      positions = Arrays.copyOf(positions, count * 2);
    }
    positions[count++] = segment << OFFSET_BITS | offset;
  }

  /** The decision up to this instance can no longer be read. */
  synchronized void dropUpTo(long instance) {
    int dropped = (int) Math.max(0, Math.min(count, instance - first + 1));
    positions = Arrays.copyOfRange(positions, dropped, Math.max(dropped + 64, count));
    count -= dropped;
    first += dropped;
  }

  /** Decisions in segments before this one can no longer be read. */
  synchronized void dropSegmentsBefore(long segment) {
    earlier.removeIf(run -> run.positions[run.positions.length - 1] >>> OFFSET_BITS < segment);
    int dropped = 0;
    while (dropped < count && positions[dropped] >>> OFFSET_BITS < segment) {
      dropped++;
    }
    dropUpTo(first + dropped - 1);
  }

  /**
   * Looks in every run, because a start replays the decisions of every run and then offers them to
   * peers. Null if the instance is not there.
   */
  synchronized Position find(long instance) {
    if (instance >= first && instance < first + count) {
      return position(positions[(int) (instance - first)]);
    }
    for (Run run : earlier) {
      if (instance >= run.first && instance < run.first + run.positions.length) {
        return position(run.positions[(int) (instance - run.first)]);
      }
    }
    return null;
  }

  /** The last of the decisions that follow this instance without a gap, in whichever runs. */
  synchronized long lastAfter(long instance) {
    long last = instance;
    while (find(last + 1) != null) {
      last++;
    }
    return last;
  }

  /** The first of the decisions that lead up to this instance without a gap, or the next one. */
  synchronized long firstUpTo(long instance) {
    long from = instance + 1;
    while (find(from - 1) != null) {
      from--;
    }
    return from;
  }

  private static Position position(long position) {
    return new Position(position >>> OFFSET_BITS, position & OFFSET_MASK);
  }

  /** First instance of the current run, or one behind the last if it is empty. */
  synchronized long first() {
    return first;
  }

  /** Last instance of the current run; {@code first() - 1} if it is empty. */
  synchronized long last() {
    return first + count - 1;
  }
}
