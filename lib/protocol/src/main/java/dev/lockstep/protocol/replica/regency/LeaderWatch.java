package dev.lockstep.protocol.replica.regency;

import dev.lockstep.protocol.replica.facts.Regency;
import dev.lockstep.protocol.replica.facts.Timeouts;
import dev.lockstep.protocol.replica.kernel.Clock;
import dev.lockstep.protocol.replica.kernel.RegencyListener;
import dev.lockstep.protocol.replica.requests.ClientWaits;
import dev.lockstep.protocol.replica.requests.LeaderTrial;
import dev.lockstep.protocol.replica.requests.RequestPool;
import dev.lockstep.protocol.rules.ProgressRule;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.Weights;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Replaces leaders that stay within the timeouts, as far as the view's policy asks for it (RULES
 * 43): one that is slower than expected, and one whose term is over. Times are in microseconds.
 */
@NullMarked
public final class LeaderWatch implements RegencyListener {
  /** The waits of clients are judged once in this time. */
  static final long PERIOD_MICROS = 1_000_000;

  /**
   * A late period adds 2 to the score and a timely one takes 1 off. At this score, it complains.
   */
  private static final int SLOW_SCORE = 6;

  /**
   * So many timely or idle periods in a row reset the pause. Clients can cause late ones at will.
   */
  static final int CALM_PERIODS = 600;

  /** The least time between two complaints. It doubles with each one. */
  static final long PAUSE_MICROS = 10_000_000;

  private static final long MAX_PAUSE_MICROS = 3_600_000_000L;

  private final Clock clock;
  private final Regency regency;
  private final Timeouts timeouts;
  private final LeaderTrial trial;
  private final RequestPool pool;
  private final Stops stops;
  private final ProgressRule rule;

  private long judgedAt = Long.MIN_VALUE / 2;
  private int score;
  private int timelyPeriods;
  private long complainedAt = Long.MIN_VALUE / 2;
  private long pause = PAUSE_MICROS / 2;

  /** When the term of the installed regency began, if it has. */
  private long termSince = Long.MAX_VALUE;

  public LeaderWatch(
      Clock clock,
      Regency regency,
      Timeouts timeouts,
      LeaderTrial trial,
      RequestPool pool,
      Stops stops,
      ProgressRule rule) {
    this.clock = clock;
    this.regency = regency;
    this.timeouts = timeouts;
    this.trial = trial;
    this.pool = pool;
    this.stops = stops;
    this.rule = rule;
  }

  /** To be called several times per second. */
  public void onTime() {
    if (clock.now() - judgedAt >= PERIOD_MICROS) {
      judgedAt = clock.now();
      judge();
      trial.nextPeriod(score > 0 && mayComplain());
    }
    watchTerm(regency.view());
  }

  private void judge() {
    ClientWaits waits = trial.all();
    if (waits.isEmpty() && score > 0 && pool.isLeaderAwaited()) {
      // A leader may hold each batch for longer than a period.
      score = Math.min(SLOW_SCORE, score + 2);
    } else if (waits.isEmpty()) {
      score = rule.scoreAfterIdle(score);
      if (score == 0) {
        noteCalm();
      }
    } else if (waits.areMostLate()) {
      timelyPeriods = 0;
      score = Math.min(SLOW_SCORE, score + 2);
      if (score == SLOW_SCORE && trial.proven().areMostLate()) {
        complain();
      }
    } else {
      score = Math.max(0, score - 1);
      noteCalm();
    }
  }

  private void noteCalm() {
    if (++timelyPeriods == CALM_PERIODS) {
      pause = PAUSE_MICROS / 2;
    }
  }

  /** A leader's own STOP would be an abdication, which needs no second opinion. */
  private boolean mayComplain() {
    return !regency.isLeader() && clock.now() - complainedAt >= Math.max(PAUSE_MICROS, pause);
  }

  private void complain() {
    if (mayComplain()) {
      complainedAt = clock.now();
      pause = Math.min(2 * pause, MAX_PAUSE_MICROS);
      stops.suspectAsSlow();
    }
  }

  /** A term begins with its first request, so an idle group keeps its leader. */
  private void watchTerm(View view) {
    long term = view.limits().policy().termMicros();
    if (term == 0 || !timeouts.hasProgressed()) {
      termSince = Long.MAX_VALUE;
      return;
    }
    termSince = Math.min(termSince, clock.now());
    if (clock.now() - termSince >= term && !regency.isLeader()) {
      stops.rotateTo(successor(view));
    }
  }

  /**
   * The next regency with a heavy leader, or simply the next if all heavy members could be faulty.
   */
  private long successor(View view) {
    List<Integer> heavy = Weights.heavy(view);
    long next = regency.installed() + 1;
    while (heavy.size() > Math.max(1, view.faults()) && !heavy.contains(view.leader(next))) {
      next++;
    }
    return next;
  }

  @Override
  public void onInstalled(long installed) {
    termSince = Long.MAX_VALUE;
    score = 0;
    trial.nextPeriod(false);
  }
}
