package dev.lockstep.replica;

import dev.lockstep.storage.LogUpkeep;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces all of a replica's log and checkpoints by two new checkpoints. That drops damaged files
 * of which no peer has a copy, and gives back the space of deleted data. One thread.
 */
@NullMarked
final class Renewal {
  private static final Logger LOG = LoggerFactory.getLogger(Renewal.class);

  /** Less is not worth two checkpoints while the disk has room. */
  private static final long MIN_FREED_BYTES = 32 << 20;

  private static final long MIN_REST_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final int MAX_DOUBLINGS = 10;

  private final int self;
  private final CoreAccess core;
  private final LogUpkeep log;
  private final FreeSpace space;
  private final Optional<StoredState> stored;
  private final LongSupplier stateBytes;

  /** The largest state since the last renewal. */
  private long peak;

  private long lastSize;

  /** Bytes that were deleted since the index was compacted. */
  private long uncompacted;

  /** When a full disk is worth another one, because reads and background work take space too. */
  private long dueIfLow = System.nanoTime();

  /** Two checkpoints, and the wait for the second. */
  private int stepsLeft;

  /** Renewals in a row after which damage was left. */
  private int failures;

  private long beganAt;
  private long restsUntil = System.nanoTime();

  Renewal(
      int self,
      CoreAccess core,
      LogUpkeep log,
      FreeSpace space,
      Optional<StoredState> stored,
      LongSupplier stateBytes) {
    this.self = self;
    this.core = core;
    this.log = log;
    this.space = space;
    this.stored = stored;
    this.stateBytes = stateBytes;
  }

  /** Notes the size of the state, and takes the next step if one is due. */
  void look(boolean isDamaged) throws IOException {
    if (space.bytes() < 8 * FreeSpace.LOW_BYTES) {
      space.look(); // the reserve lasts only seconds under load
      if (stored.isPresent()) {
        stored.get().index().measureDisk();
      }
    }
    long size = stateBytes.getAsLong();
    boolean isShrinking = size < lastSize;
    lastSize = size;
    peak = Math.max(peak, size);
    failures = isDamaged ? failures : 0;
    if (stepsLeft > 0) {
      step();
    } else if (System.nanoTime() - restsUntil >= 0
        && space.hasRoomFor(stored.isPresent() ? 0 : size)) {
      boolean hasFreed =
          space.isLow()
              ? size < peak || System.nanoTime() - dueIfLow >= 0
              : !isShrinking && peak - size >= Math.max(MIN_FREED_BYTES, size);
      if (isDamaged || hasFreed) {
        LOG.info(
            "replica {}: takes two checkpoints to {}",
            self,
            isDamaged ? "replace damaged files" : "free disk space");
        failures = isDamaged ? Math.min(failures + 1, MAX_DOUBLINGS) : 0;
        begin(size);
      }
    }
  }

  private void begin(long size) throws IOException {
    uncompacted += peak - size;
    beganAt = System.nanoTime();
    peak = size;
    stepsLeft = 3;
    log.seal();
    if (stored.isPresent()
        && uncompacted > size / 8
        && space.hasRoomFor(2 * size + FreeSpace.FLOOR_BYTES)) {
      uncompacted = 0;
      stored.get().index().compact();
    }
  }

  private void step() throws IOException {
    if (core.isTakingCheckpoint()) {
      return;
    }
    if (--stepsLeft > 0) {
      // Above every vote so far, and so that the last W decisions, which always stay, are new too.
      core.takeCheckpointFrom(core.lastDelivered() + core.protocol().view().window() + 1);
    } else {
      long now = System.nanoTime();
      long took = Math.min(now - beganAt, TimeUnit.MINUTES.toNanos(1));
      dueIfLow = now + Math.max(TimeUnit.SECONDS.toNanos(30), 10 * took);
      restsUntil =
          now + Math.max(MIN_REST_NANOS << failures, space.isLow() || failures > 0 ? 0 : 10 * took);
    }
  }
}
