package dev.lockstep.protocol.state;

import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.rules.DeliveryRule;
import dev.lockstep.protocol.view.View;
import java.util.function.LongFunction;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The group's time as of the last delivered instance (RULES 7), in microseconds. Replicated state,
 * which {@link Sessions} advances and stores.
 */
@NullMarked
public final class GroupTime {
  /** While the time is ahead of the clocks, a batch is ordered at least so often. */
  static final long BEAT_MICROS = 10_000_000;

  /** In place of a pace: the managers have corrected the time, and only NOOPs have come since. */
  private static final long CORRECTING = -1;

  /** The state after an instance. */
  record Reading(long micros, long pace) {}

  private final DeliveryRule rule;
  private LongFunction<@Nullable View> views = instance -> null;
  private long instance;
  private long micros;

  /** The proposed time that corresponds to {@link #micros} while that is far ahead, else 0. */
  private long pace;

  /** Under the first rules, until it {@linkplain #follow follows} views. */
  public GroupTime(DeliveryRule rule) {
    this.rule = rule;
  }

  /** Names the view that orders each instance, up to a window ahead. */
  public void follow(LongFunction<@Nullable View> ordering) {
    views = ordering;
  }

  /** The time of the last delivered instance. */
  public long micros() {
    return micros;
  }

  long pace() {
    return pace;
  }

  void set(long delivered, Reading reading) {
    instance = delivered;
    micros = reading.micros;
    pace = reading.pace;
  }

  /** An instance with this proposed time is delivered. */
  public void advance(long delivered, long proposed) {
    set(delivered, after(new Reading(micros, pace), delivered, proposed));
  }

  Reading after(Reading before, long next, long proposed) {
    View view = steadyViewOrNull(next);
    if (view == null) {
      return new Reading(
          rule.deliveredTime(before.micros, proposed, before.pace),
          rule.isFarAhead(before.micros, proposed) ? Math.max(before.pace, proposed) : 0);
    }
    boolean isCorrecting = before.pace == CORRECTING || isCorrectedAt(next, view);
    if (proposed == Batch.NOOP_MICROS && rule.skipsNoops(view)) {
      return new Reading(before.micros + 1, isCorrecting ? CORRECTING : before.pace);
    }
    long leap = rule.leapMicros(view.limits());
    long lead = before.micros - proposed;
    if (lead > leap / 2 && isCorrecting) {
      return new Reading(proposed, 0);
    }
    // Once ahead, it stays so down to half the lead: jitter must not make it stand still.
    if (lead <= (before.pace == 0 ? leap : leap / 2)) {
      return new Reading(Math.max(before.micros + 1, proposed), 0);
    }
    long step = proposed - before.pace;
    return before.pace == 0 || Math.abs(step) > leap
        ? new Reading(before.micros + 1, proposed)
        : new Reading(before.micros + Math.max(1, step), Math.max(before.pace, proposed));
  }

  /** The view that orders an instance, if it is known. */
  @Nullable View viewAt(long at) {
    return views.apply(at);
  }

  private @Nullable View steadyViewOrNull(long at) {
    View view = views.apply(at);
    return view != null && rule.keepsSpeed(view) ? view : null;
  }

  private boolean isCorrectedAt(long at, View view) {
    View earlier = at > 1 ? views.apply(at - 1) : null;
    return earlier != null && view.timeCorrections() > earlier.timeCorrections();
  }

  /** What right clocks showed, or will show, at this time of the group. */
  public long onClocks(long groupMicros) {
    boolean isAhead = pace > 0 && steadyViewOrNull(instance + 1) != null;
    return isAhead ? groupMicros - (micros - pace) : groupMicros;
  }

  /**
   * The time on the clocks at which the next batch is needed: 0 for at once, {@link Long#MAX_VALUE}
   * for never.
   *
   * @param deadline a later time of the group that a batch must reach, or {@link Long#MAX_VALUE}
   * @param wall what this replica's clock shows
   */
  public long nextBatchAt(long deadline, long wall) {
    View view = steadyViewOrNull(instance + 1);
    if (view == null) {
      return deadline;
    }
    long leap = rule.leapMicros(view.limits());
    if (pace == CORRECTING) {
      return 0;
    }
    boolean wentBack = (pace == 0 ? micros : pace) - wall > leap;
    if (wentBack || (micros - wall > leap / 2 && isCorrectedAt(instance + 1, view))) {
      return 0;
    }
    return pace == 0 ? deadline : onClocks(Math.min(deadline, micros + BEAT_MICROS));
  }
}
