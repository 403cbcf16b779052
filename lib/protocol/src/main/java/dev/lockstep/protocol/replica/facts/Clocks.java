package dev.lockstep.protocol.replica.facts;

import dev.lockstep.protocol.replica.kernel.Clock;
import dev.lockstep.protocol.replica.kernel.Work;
import dev.lockstep.protocol.rules.DeliveryRule;
import dev.lockstep.protocol.rules.ProgressRule;
import dev.lockstep.protocol.view.Genesis;
import dev.lockstep.protocol.view.PeerTable;
import dev.lockstep.protocol.view.ViewHistory;
import dev.lockstep.protocol.view.VoteSet;

/**
 * Whether this replica's wall clock agrees with those of the others, as they tell them in STATUS. A
 * clock that does not is no measure for proposals, neither for own ones nor for those of others
 * (RULES 7).
 *
 * <p>What was told is kept against the monotonic clock, so a step of the own wall clock shows at
 * once.
 */
public final class Clocks {
  /** What a follower in crash mode allows beyond the clock bound, in microseconds. */
  private static final long CRASH_MODE_SLACK = 10_000_000;

  /** The most that a proposal may be late in Byzantine mode, beyond the clock bound. */
  private static final long OLDEST_PROPOSAL = DeliveryRule.FAR_AHEAD_MICROS / 2;

  private static final class Told {
    boolean known;

    /** What the other wall clock shows more than this replica's monotonic one, in microseconds. */
    long aheadOfMonotonic;
  }

  private final Genesis genesis;
  private final ViewHistory views;
  private final Clock clock;
  private final Timeouts timeouts;
  private final Work work;
  private final ProgressRule rule;
  private final PeerTable<Told> told;

  /** What {@link #agree} said when a peer told its clock last. */
  private boolean agreed = true;

  public Clocks(
      Genesis genesis,
      ViewHistory views,
      Clock clock,
      Timeouts timeouts,
      Work work,
      ProgressRule rule) {
    this.rule = rule;
    this.genesis = genesis;
    this.views = views;
    this.clock = clock;
    this.timeouts = timeouts;
    this.work = work;
    told = views.perPeer(id -> new Told());
  }

  /**
   * A peer tells its clock.
   *
   * @param wallMicros negative if it does not
   */
  public void onTold(int peer, long wallMicros) {
    if (wallMicros >= 0) {
      told.of(peer).known = true;
      told.of(peer).aheadOfMonotonic = wallMicros - clock.now();
    }
    boolean before = agreed;
    agreed = agree();
    if (agreed && !before) {
      work.touchAll(); // proposals wait for their judgement
    }
  }

  /** What {@link #agree} said when a peer told its clock last. */
  public boolean agreed() {
    return agreed;
  }

  /**
   * Whether the own clock can be right: not so many others differ from it that one of them must be
   * correct, or in crash mode, where any one could be wrong, a majority.
   */
  public boolean agree() {
    VoteSet differing = views.installing().none();
    for (int i = 0; i < told.size(); i++) {
      Told other = told.at(i);
      if (other.known && !fits(other.aheadOfMonotonic + clock.now(), clock.wall())) {
        differing.add(told.idAt(i));
      }
    }
    return genesis.byzantine()
        ? differing.isEmpty() || !differing.hasOneCorrect()
        : !differing.isVoteQuorum();
  }

  /**
   * Whether a time that somebody told can be that of a right clock: at most the bound ahead; at
   * most the bound and the current timeout behind, since it may have been long on its way.
   *
   * @param wallMicros what the own clock showed when it came
   */
  public boolean fits(long toldMicros, long wallMicros) {
    return fits(toldMicros, wallMicros, 0);
  }

  private boolean fits(long toldMicros, long wallMicros, long slackMicros) {
    long bound = views.newest().limits().clockBoundMicros() + slackMicros;
    return toldMicros <= wallMicros + bound
        && toldMicros >= wallMicros - bound - timeouts.current();
  }

  /** Whether {@link #accepts} means anything now. */
  public boolean canJudge() {
    return rule.trustsLeadersClock(views.acting()) || agree();
  }

  /**
   * Whether a proposed time is acceptable. In crash mode the leader has checked its own clock, so
   * this only guards against one that has heard too few others.
   *
   * @param arrivedAt when the proposal came, by the monotonic clock
   */
  public boolean accepts(long proposedMicros, long arrivedAt) {
    long own = clock.wall() - (clock.now() - arrivedAt);
    if (!rule.trustsLeadersClock(views.acting())) {
      // However long the timeout grows, a leader must not be able to feign a leap of the clocks.
      long oldest = own - views.newest().limits().clockBoundMicros() - OLDEST_PROPOSAL;
      return fits(proposedMicros, own) && proposedMicros >= oldest;
    }
    if (fits(proposedMicros, own, CRASH_MODE_SLACK)) {
      return true;
    }
    VoteSet fitting = views.installing().none();
    told.forEach((peer, other) -> {
      if (other.known && fits(proposedMicros, other.aheadOfMonotonic + arrivedAt)) {
        fitting.add(peer);
      }
    });
    return fitting.isVoteQuorum();
  }

  /**
   * How much later than this replica the member may notice a time, by what it has told of its
   * clock.
   */
  public long allowance(int member) {
    Told other = told.of(member);
    long behind = other.known ? clock.wall() - other.aheadOfMonotonic - clock.now() : 0;
    return rule.allowanceForClock(behind, views.newest().limits().clockBoundMicros());
  }

  /** Whether a time of the group is too old for a read (RULES 56). */
  public boolean isStale(long micros) {
    return agreed
        && rule.isTimeStale(
            clock.wall() - micros, views.newest().limits().clockBoundMicros(), timeouts.base());
  }
}
