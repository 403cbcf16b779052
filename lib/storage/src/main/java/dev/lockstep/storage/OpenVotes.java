package dev.lockstep.storage;

import java.util.ArrayDeque;
import org.jspecify.annotations.NullMarked;

/** Follows a log's frames, to know where its first vote without a decision is. Not thread-safe. */
@NullMarked
final class OpenVotes {
  private record Vote(long ordinal, long instance) {}

  /** Those on a higher instance than any before them. */
  private final ArrayDeque<Vote> open = new ArrayDeque<>();

  private long decided;

  void onFrame(int type, long ordinal, long instance) {
    if (type == Frame.DECIDED || type == Frame.DECIDED_REFERENCE) {
      decided = Math.max(decided, instance);
      while (!open.isEmpty() && open.getFirst().instance <= decided) {
        open.removeFirst();
      }
    } else if (instance > (open.isEmpty() ? decided : open.getLast().instance)) {
      open.add(new Vote(ordinal, instance));
    }
  }

  LogSummary summary(long lastOrdinal, StandingRecords standing) {
    long settled = open.isEmpty() ? lastOrdinal : open.getFirst().ordinal - 1;
    return new LogSummary(lastOrdinal, settled, decided, standing.records());
  }
}
