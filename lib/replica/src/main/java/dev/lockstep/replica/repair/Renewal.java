package dev.lockstep.replica.repair;

import dev.lockstep.replica.execution.StoredState;
import dev.lockstep.replica.log.FreeSpace;
import dev.lockstep.replica.runtime.CoreAccess;
import dev.lockstep.storage.LogUpkeep;
import java.io.IOException;
import java.util.Optional;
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

  private final int self;
  private final CoreAccess core;
  private final LogUpkeep log;
  private final FreeSpace space;
  private final Optional<StoredState> stored;
  private final LongSupplier stateBytes;
  private final LongSupplier clock;
  private final RenewalPace pace;

  /** The largest state since the last renewal. */
  private long peak;

  private long lastSize;

  /** Bytes that were deleted since the index was compacted. */
  private long uncompacted;

  /** Two checkpoints, and the wait for the second. */
  private int stepsLeft;

  Renewal(
      int self,
      CoreAccess core,
      LogUpkeep log,
      FreeSpace space,
      Optional<StoredState> stored,
      LongSupplier stateBytes,
      LongSupplier clock) {
    this.clock = clock;
    pace = new RenewalPace(clock.getAsLong());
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
    if (!isDamaged) {
      pace.onWhole();
    }
    long now = clock.getAsLong();
    if (stepsLeft > 0) {
      step();
    } else if (pace.allows(now, isDamaged || space.isLow())
        && space.hasRoomFor(stored.isPresent() ? 0 : size)) {
      boolean hasFreed =
          space.isLow()
              ? size < peak || pace.isDueIfFull(now)
              : !isShrinking && peak - size >= Math.max(MIN_FREED_BYTES, size);
      if (isDamaged || hasFreed) {
        LOG.info(
            "replica {}: takes two checkpoints to {}",
            self,
            isDamaged ? "replace damaged files" : "free disk space");
        pace.onBegun(now, isDamaged);
        begin(size);
      }
    }
  }

  private void begin(long size) throws IOException {
    uncompacted += peak - size;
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
      pace.onEnded(clock.getAsLong());
    }
  }
}
