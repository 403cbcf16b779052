package dev.lockstep.apps.diversity.pool;

import java.time.LocalDate;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A system that a replica can run.
 *
 * @param index its position in the pool
 * @param built the day of the build that a new replica would get
 * @param family a name for related systems; only a replay uses it
 */
@NullMarked
public record Image(
    int index,
    String id,
    LocalDate built,
    @Nullable LocalDate supportedUntil,
    @Nullable String family,
    Set<Part> parts) {

  /** Whether its vendor still reports and fixes flaws on that day. */
  public boolean isSupportedOn(LocalDate day) {
    return supportedUntil == null || !day.isAfter(supportedUntil);
  }
}
