package dev.lockstep.replica.execution;

import dev.lockstep.storage.rolling.RollingStore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Follows a migration by the entries that it scans and writes. On the watching thread. */
@NullMarked
public final class MigrationProgress {
  /** A migration that does more than this for each entry goes in a circle. */
  private static final int STEPS_PER_ENTRY = 20;

  private static final long LINE_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final RollingStore store;
  private final Consumer<String> lines;
  private long entries;
  private long first;
  private long done;
  private long shownAt;

  public MigrationProgress(RollingStore store, Consumer<String> lines) {
    this.store = store;
    this.lines = lines;
  }

  void begin(long nowNanos) {
    entries = store.size();
    first = store.steps();
    done = 0;
    shownAt = nowNanos;
  }

  boolean hasAdvanced(long nowNanos) {
    long before = done;
    done = store.steps() - first;
    if (done == before || done > STEPS_PER_ENTRY * entries) {
      return false;
    }
    if (nowNanos - shownAt >= LINE_NANOS) {
      shownAt = nowNanos;
      lines.accept(
          "migrating: %d reads and writes so far, in a state of %d entries"
              .formatted(done, entries));
    }
    return true;
  }
}
