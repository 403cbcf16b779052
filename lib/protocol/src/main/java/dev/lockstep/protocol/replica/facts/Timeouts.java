package dev.lockstep.protocol.replica.facts;

import dev.lockstep.protocol.replica.kernel.Clock;
import java.util.function.LongSupplier;

/**
 * How long to wait for a leader (RULES 36). Two things make it longer than in a group in which all
 * is well:
 *
 * <ul>
 *   <li>Slowness. What the last round of an instance took, and how late this replica's own timers
 *       are, show how much the machines have to do: nobody is at fault for that. The slowest of
 *       late counts, half of it after {@link #HALVED_MICROS}. A round counts only as far as the
 *       network, the disk and the service explain it.
 *   <li>Regencies that change without progress: doubles, and falls back step by step afterwards.
 *       Gradually, because a network that is slower than the base timeout would otherwise depose
 *       every second leader.
 * </ul>
 */
public final class Timeouts {
  private static final int DECISIONS_PER_STEP = 4;

  /** A timeout is at least so many times the slowest round of late. */
  static final int PER_ROUND = 6;

  /** Nothing is on its way for longer than so many of the slowest rounds of late. */
  static final int ROUNDS_TO_LOSS = 2;

  /** A timeout is at least so many times the reach: a request takes up to five message delays. */
  static final int PER_REACH = 3;

  /** Slowness makes a timeout at most so many times as long. */
  static final int MOST_SLOWER = 8;

  /** After so many microseconds half of the slowness is forgotten. */
  static final long HALVED_MICROS = 4_000_000;

  /** Rounds over which the usual one is a mean, roughly. */
  private static final int USUAL_MEMORY = 8;

  /** What a request may take beyond its message delays, before its leader counts as slow. */
  private static final long EXPECTED_WORK_MICROS = 50_000;

  /** A round shorter than this part of the base timeout changes no timer. */
  private static final int NOTICEABLE = 16;

  /** A leader without links gets this part of the timeout. */
  private static final int LOST_LEADER_DIVISOR = 16;

  private final Clock clock;
  private final LongSupplier baseMicros;

  private final int maxDoublings;

  /** From 0 to {@link #maxDoublings}. */
  private int doublings;

  /** Batches that were progress since the last step down, or since the regency began. */
  private int progress;

  /** Whether anything was executed in this regency. */
  private boolean progressed = true;

  private long progressAt = Long.MIN_VALUE / 2;

  private final RecentPeak slowest;
  private final RecentPeak waited;
  private final RecentPeak roundTrip;
  private final RecentPeak disk;
  private final RecentPeak service;
  private final RecentPeak intake;
  private final RecentPeak backlog;
  private final Distances distances = new Distances();
  private long usual;
  private boolean leaderLost;
  private boolean isExcused;

  /**
   * @param baseMicros how long to wait in a group in which all is well, in microseconds; may change
   * @param maxDoublings how often it may double
   */
  public Timeouts(Clock clock, LongSupplier baseMicros, int maxDoublings) {
    slowest = new RecentPeak(clock, HALVED_MICROS);
    waited = new RecentPeak(clock, HALVED_MICROS);
    roundTrip = new RecentPeak(clock, HALVED_MICROS);
    disk = new RecentPeak(clock, HALVED_MICROS);
    service = new RecentPeak(clock, HALVED_MICROS);
    intake = new RecentPeak(clock, HALVED_MICROS);
    backlog = new RecentPeak(clock, HALVED_MICROS);
    this.clock = clock;
    this.baseMicros = baseMicros;
    this.maxDoublings = maxDoublings;
  }

  /** How long to wait in a group in which all is well, in microseconds. */
  public long base() {
    return baseMicros.getAsLong();
  }

  /** The longest that {@link #current} can be, in microseconds. */
  public long longest() {
    return base() << maxDoublings;
  }

  /** How long to wait now, in microseconds. */
  public long current() {
    long least = Math.max(base(), PER_REACH * reach());
    return Math.min(Math.max(least, PER_ROUND * slowness(ownDelay())) << doublings, longest());
  }

  /** How long to wait for the present leader, in microseconds. */
  public long forLeader() {
    return leaderLost ? Math.max(current() / LOST_LEADER_DIVISOR, reach()) : current();
  }

  /** Whether enough members to replace the leader have no link to it. */
  public boolean isLeaderLost() {
    return leaderLost;
  }

  public void setLeaderLost(boolean lost) {
    leaderLost = lost;
  }

  /**
   * How long a request may take from its arrival to its delivery under a leader that is not slow
   * (RULES 43), in microseconds. No leader can raise it.
   */
  public long expected() {
    return PER_REACH * reach()
        + EXPECTED_WORK_MICROS
        + PER_ROUND * slowest.micros()
        + 2 * (disk.micros() + service.micros());
  }

  /** Whether a request was executed in this regency. */
  public boolean hasProgressed() {
    return progressed;
  }

  /** What is known of the network. */
  public Distances distances() {
    return distances;
  }

  /** {@link Distances#reach}, as far as timeouts can follow it. */
  public long reach() {
    return Math.min(distances.reach(), Math.min(MOST_SLOWER * base(), longest()) / PER_REACH);
  }

  /**
   * How long a peer may deliver nothing before what it lacks counts as lost, in microseconds. On
   * busy machines it is on its way, or waits to be read; sending it again makes them busier.
   *
   * @param leastMicros where rounds are fast
   */
  public long lossAfter(long leastMicros) {
    return Math.max(leastMicros, longestWay(ownDelay()));
  }

  /** The same for one peer, which may be farther away than most. */
  public long lossAfter(int peer, long leastMicros) {
    return Math.max(
        lossAfter(leastMicros), Math.min(ROUNDS_TO_LOSS * distances.roundTrip(peer), current()));
  }

  /**
   * How long a proposed request may be on its way from its client, in microseconds. The backlog
   * does not count, because such a request is read first (trace F127).
   */
  public long arrivalWithin() {
    return longestWay(Math.max(slowest.micros(), intake.micros()));
  }

  private long longestWay(long ownDelay) {
    return ROUNDS_TO_LOSS * Math.max(slowness(ownDelay), reach());
  }

  /** How late this replica has lately been with its timers or its clients, in microseconds. */
  public long ownDelay() {
    return Math.max(slowest.micros(), load());
  }

  private long slowness(long known) {
    long round = waited.micros();
    if (round <= known) {
      return known;
    }
    long explained = 2 * (known + roundTrip.micros() + disk.micros() + service.micros());
    return Math.max(known, Math.min(round, explained));
  }

  /** No more than timeouts can follow, or they would be over before anything counts as lost. */
  private long counted(long micros) {
    return Math.min(micros, Math.min(MOST_SLOWER * base(), longest()) / PER_ROUND);
  }

  /**
   * Something took so long that no faulty replica can stretch: an own timer was late by this, or a
   * round took it in crash mode.
   */
  public void onTook(long micros) {
    slowest.add(counted(micros));
  }

  /**
   * An instance took so long from its lock to its delivery. A leader can stretch that, so it counts
   * only up to twice the sum of the delays that no leader controls (trace F38).
   */
  public void onWaited(long micros) {
    waited.add(counted(micros));
  }

  /** Requests were so long on their way through this replica to the core. */
  public void onIntake(long micros) {
    intake.add(counted(micros));
  }

  /** A long request was left unread for so long. */
  public void onWaitedUnread(long micros) {
    backlog.add(counted(micros));
  }

  /** More work waits than the group can order: the timeout is as long as slowness can make it. */
  public void onOverload() {
    backlog.add(counted(Long.MAX_VALUE));
  }

  /** By how much its clients' load may delay a message here, in microseconds. */
  public long load() {
    return Math.max(intake.micros(), backlog.micros());
  }

  /** How long a member or a client may seem silent because of that load, in microseconds. */
  public long silenceUnderLoad() {
    return PER_ROUND * load();
  }

  /** A quorum took so long to answer a probe. */
  public void onRoundTrip(long micros) {
    roundTrip.add(counted(micros));
  }

  /** The record of a vote took so long to become durable. */
  public void onStored(long micros) {
    disk.add(counted(micros));
  }

  /** A decision waited so long for this replica's service. */
  public void onServiceBusy(long micros) {
    service.add(counted(micros));
  }

  /** Whether instances take long enough for the round trip to matter, given one that is so old. */
  public boolean needsRoundTrip(long lockedForMicros) {
    return Math.max(lockedForMicros, waited.micros()) > base() / NOTICEABLE;
  }

  /** The last round of an instance took so long, in which it did not wait for an earlier one. */
  public void onRound(long micros) {
    usual += (micros - usual) / USUAL_MEMORY;
  }

  /** What such rounds took of late, in microseconds: a client that is late does not change it. */
  public long usualRound() {
    return usual;
  }

  /** A leader has served a whole term. Else each turn of a dead member would double the timeout. */
  public void onTermEnded() {
    doublings = Math.max(0, doublings - 1);
  }

  /** Whether failed regencies have made the timeout longer. */
  public boolean isDoubled() {
    return doublings > 0;
  }

  /** Nothing has waited for a while: undoes one doubling, unless the round trips need it. */
  public void onIdle() {
    if (doublings > 0
        && PER_REACH * Math.max(distances.reach(), roundTrip.micros()) <= current() / 2) {
      doublings--;
    }
  }

  /**
   * The failed regencies may have lacked a member, so they say nothing about the network. Nor does
   * this one, nor how long instances took meanwhile.
   */
  public void endBackOff() {
    doublings = 0;
    slowest.clear();
    waited.clear();
    isExcused = true;
  }

  /** When a request was last executed, in microseconds. */
  public long progressAt() {
    return progressAt;
  }

  /** The next leader has its turn. */
  public void onRegencyInstalled() {
    if (!progressed && !isExcused && doublings < maxDoublings) {
      doublings++;
    }
    progressed = false;
    leaderLost = false;
    isExcused = false;
    progress = 0;
  }

  /** A batch with executed requests was delivered; empty batches are no progress. */
  public void onProgress() {
    progressed = true;
    progressAt = clock.now();
    if (++progress >= DECISIONS_PER_STEP && doublings > 0) {
      progress = 0;
      doublings--;
    }
  }
}
