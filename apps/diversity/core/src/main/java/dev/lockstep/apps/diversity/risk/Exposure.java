package dev.lockstep.apps.diversity.risk;

import dev.lockstep.apps.diversity.feed.Report;
import dev.lockstep.apps.diversity.pool.Member;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A flaw that is open, or may be open, on more than f replicas.
 *
 * @param status {@link Report.Status#OPEN} if more than f certainly have it; else why that is
 *     unsure
 * @param ignored why it needs no action; null if it does
 */
@NullMarked
public record Exposure(
    Finding flaw, List<Member> replicas, Report.Status status, @Nullable String ignored) {
  public double score() {
    return flaw.score(replicas.stream().map(Member::image).toList());
  }

  public boolean isUncertain() {
    return status != Report.Status.OPEN;
  }

  public boolean needsAction() {
    return ignored == null;
  }
}
