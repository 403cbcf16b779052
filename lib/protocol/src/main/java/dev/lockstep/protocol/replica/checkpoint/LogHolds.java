package dev.lockstep.protocol.replica.checkpoint;

import dev.lockstep.protocol.replica.kernel.Clock;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * The log that peers need after the checkpoints that they have fetched. A group under load takes
 * several checkpoints while a peer installs a large state and catches up (trace F93). Times are in
 * microseconds.
 */
@NullMarked
final class LogHolds {
  /** A peer that is behind may be silent so many times longer, more than any pause it waits out. */
  private static final int BEHIND_FACTOR = 4;

  private static final class Hold {
    long instance;
    long deadline;
    long transfersUntil;
    long behindUntil = Long.MIN_VALUE;

    boolean hasEnded(long now) {
      return now >= Math.min(deadline, Math.max(transfersUntil, behindUntil));
    }
  }

  private final Clock clock;
  private final long silence;
  private final Map<Integer, Hold> holds = new TreeMap<>();

  /** A peer's transfer counts as over once it has asked for nothing during {@code silence}. */
  LogHolds(Clock clock, long silence) {
    this.clock = clock;
    this.silence = silence;
  }

  /** The peer fetches this checkpoint. Nothing that it says holds that log past the deadline. */
  void onFetched(int peer, long instance, long deadline) {
    Hold hold = holds.computeIfAbsent(peer, id -> new Hold());
    hold.instance = instance;
    hold.deadline = deadline;
    onTransferring(peer);
  }

  void onTransferring(int peer) {
    Hold hold = holds.get(peer);
    if (hold != null) {
      hold.transfersUntil = clock.now() + silence;
    }
  }

  /** The peer says whether it still lacks decisions that the next truncation would drop. */
  void onStatus(int peer, boolean isBehind) {
    Hold hold = holds.get(peer);
    if (hold != null) {
      hold.behindUntil = clock.now() + (isBehind ? BEHIND_FACTOR * silence : 0);
      if (hold.hasEnded(clock.now())) {
        holds.remove(peer);
      }
    }
  }

  /** The first instance that must stay, or {@link Long#MAX_VALUE}. Forgets holds that ended. */
  long firstNeeded() {
    holds.values().removeIf(hold -> hold.hasEnded(clock.now()));
    return holds.values().stream()
        .mapToLong(hold -> hold.instance + 1)
        .min()
        .orElse(Long.MAX_VALUE);
  }
}
