package dev.lockstep.replica.health;

import dev.lockstep.replica.ReplicaStatus;
import dev.lockstep.replica.runtime.Streak;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/** Whether a replica is behind its group. One thread looks, and any may ask. */
@NullMarked
final class Lag {
  /** After its start, a replica must come this near once: a rollout then stops the next one. */
  static final int NEAR = 32;

  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long BACKLOG_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final LongSupplier nanos;
  private final Streak behind = new Streak();
  private volatile boolean wasNear;
  private volatile OptionalLong lookedAt = OptionalLong.empty();
  private volatile long resumedAt;

  Lag(LongSupplier nanos) {
    this.nanos = nanos;
    resumedAt = nanos.getAsLong() - BACKLOG_NANOS;
  }

  /** The group has reached the instance that was heard; 0 if nobody has said. */
  void look(long delivered, long heard, boolean counts) {
    behind.lookBehind(delivered, heard);
    if (counts && (heard > 0 || delivered == 0)) {
      wasNear = true;
    }
    long now = nanos.getAsLong();
    if (now - lookedAt.orElse(now) > PAUSE_NANOS) {
      resumedAt = now;
    }
    lookedAt = OptionalLong.of(now);
  }

  /** Heartbeats that have queued during a pause make the peers' clocks seem slow. */
  Optional<String> reason(long instances, boolean clocksDiffer) {
    if (instances >= (wasNear ? ReplicaStatus.FAR_BEHIND : NEAR)
        || (instances > 0 && behind.isLasting())) {
      return Optional.of("it is " + instances + " instances behind");
    }
    long now = nanos.getAsLong();
    boolean wasPaused = now - lookedAt.orElse(now) > PAUSE_NANOS || now - resumedAt < BACKLOG_NANOS;
    return clocksDiffer && wasPaused ? Optional.of("its process was paused") : Optional.empty();
  }
}
