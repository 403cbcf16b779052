package dev.lockstep.replica.health;

import dev.lockstep.api.StateSize;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.replica.execution.StoredState;
import dev.lockstep.replica.log.FreeSpace;
import dev.lockstep.storage.rolling.SegmentQueue;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Publishes the figures of a service's store, and warns of a small disk. */
@NullMarked
final class StoreWatch {
  private static final Logger LOG = LoggerFactory.getLogger(StoreWatch.class);

  /** What a byte of state takes on disk, in segments and in the index. */
  private static final int DISK_PER_BYTE = 3;

  /** Beyond this, a checkpoint may have more pieces than a manifest can name. */
  private static final long MAX_STATE_BYTES =
      (long) CodecLimits.PIECES * CodecLimits.PIECE_BYTES / 2;

  private final int self;
  private final StoredState state;
  private final @Nullable StateSize sized;
  private final LongSupplier freeBytes;
  private volatile List<String> warnings = List.of();

  StoreWatch(int self, StoredState state, @Nullable StateSize sized, LongSupplier freeBytes) {
    this.self = self;
    this.state = state;
    this.sized = sized;
    this.freeBytes = freeBytes;
  }

  void bindTo(MeterRegistry registry) {
    Gauge.builder("lockstep.store.entries", () -> state.store().size())
        .description("Entries in the service's store")
        .register(registry);
    Gauge.builder("lockstep.store.bytes", () -> state.store().bytes())
        .description("Length of the store's keys and values")
        .register(registry);
    Gauge.builder(
            "lockstep.store.segment.bytes",
            () -> (long) state.queue().pieces().size() * CodecLimits.PIECE_BYTES)
        .description("Size of the segments that the next checkpoint will name")
        .register(registry);
    Gauge.builder("lockstep.store.index.bytes", () -> state.index().diskBytes())
        .description("Size of the index on disk")
        .register(registry);
    Gauge.builder("lockstep.store.cache.bytes", () -> state.index().cacheBytes())
        .description("Memory of the index's caches and write buffers")
        .register(registry);
    FunctionCounter.builder(
            "lockstep.store.written.bytes", state.queue(), SegmentQueue::writtenBytes)
        .description("Bytes of segments that were written")
        .register(registry);
  }

  /** As of the last look. Any thread. */
  List<String> warnings() {
    return warnings;
  }

  /** One thread at a time. */
  void look() {
    long size = sized == null ? state.store().bytes() : sized.stateBytes();
    long quota = sized == null ? 0 : sized.quotaBytes().orElse(0);
    List<String> now = spaceWarnings(size, quota, freeBytes.getAsLong());
    if (now.size() > warnings.size()) {
      now.forEach(line -> LOG.warn("replica {}: {}", self, line));
    }
    warnings = List.copyOf(now);
  }

  static List<String> spaceWarnings(long size, long quota, long free) {
    List<String> all = new ArrayList<>();
    if (free / DISK_PER_BYTE < quota - size) {
      all.add(
          "its disk has %d MiB free, but the state may grow by %d MiB, which takes %d times as much; add space, or lower the quota"
              .formatted(free >> 20, (quota - size) >> 20, DISK_PER_BYTE));
    } else if (free - 2 * FreeSpace.LOW_BYTES < DISK_PER_BYTE * size) {
      all.add(
          "its disk has %d MiB free, which may be too little to fetch a state of %d MiB from other replicas; add space"
              .formatted(free >> 20, size >> 20));
    }
    if (Math.max(size, quota) > MAX_STATE_BYTES) {
      all.add(
          "a state above %d GiB may be too large for a state transfer; limit it, or use shards"
              .formatted(MAX_STATE_BYTES >> 30));
    }
    return all;
  }
}
