package dev.lockstep.protocol.replica;

import dev.lockstep.protocol.replica.kernel.Timer;
import dev.lockstep.protocol.replica.kernel.Timers;

/** All that a replica does because time passes: which part each {@link Timer} is. */
final class Schedule {
  /** Request timeouts for which requests of a session are held that is not open yet. */
  private static final int EARLY_TIMEOUTS = 4;

  /** Longest request timeouts for which requests are held that too few have vouched for. */
  private static final int VOUCHED_TIMEOUTS = 4;

  private final Assembly parts;

  Schedule(Assembly parts) {
    this.parts = parts;
  }

  /** Sets all timers, for good. */
  void set() {
    Timers timers = parts.timers;
    timers.on(Timer.LINK, parts.leaderLink::nextDeadline, parts.leaderLink::onTime);
    timers.on(Timer.LEASE, parts.leaseHolder::nextDeadline, parts.leaseHolder::review);
    timers.on(Timer.TESTIMONY, parts.testimony::nextDeadline, parts.testimony::maybeMake);
    timers.on(Timer.SYNC, parts.stops::nextDeadline, parts.stops::onTime);
    timers.on(
        Timer.STATUS,
        () -> Math.min(parts.status.nextDeadline(), parts.fetcher.nextDeadline()),
        this::onStatusTime);
    timers.on(
        Timer.RECOVER,
        () -> Math.min(parts.recovery.nextDeadline(), parts.reads.nextDeadline()),
        this::onRecoverTime);
    timers.on(
        Timer.CHECKPOINT_PIECES,
        parts.checkpointServer::nextDeadline,
        parts.checkpointServer::onTime);
    timers.on(Timer.TRANSFER, parts.transfer::nextDeadline, parts.transfer::onTime);
    timers.on(Timer.REQUEST, parts.admission::nextDeadline, parts.admission::onTime);

    timers.on(Timer.VALUE, parts.valueFetcher::nextDeadline, parts.valueFetcher::onTime);
    timers.on(Timer.LATE, parts.lateBodies::nextDeadline, parts.lateBodies::onTime);
    timers.on(Timer.VOUCHES, parts.proposer::vouchesDue, parts.proposer::askForVouches);
    // What is due is sent or proposed at the end of the bundle, as always.
    timers.on(Timer.ACCEPT, parts.deferred::nextDeadline, () -> {});
    timers.on(Timer.BATCH, parts.proposer::batchDue, () -> {});
    timers.on(Timer.FILLER, parts.proposer::fillerDue, () -> {});
  }

  private void onRecoverTime() {
    parts.recovery.onTime();
    parts.reads.onTime();
  }

  private void reviewSignals() {
    long record = parts.durable.awaited();
    parts.ability.review(
        parts.voice.mayTestify() && parts.clocks.agree(),
        record == 0 && parts.executing.isFull() ? -parts.log.last() : record);
    parts.returns.onHeard(parts.self);
    if (parts.ability.isInTheWay()) {
      parts.stops.suspect("it is this replica, which cannot vote");
    }
    parts.splitWatch.review(parts.log.last());
    parts.stops.countPreVotes();
  }

  private void onStatusTime() {
    reviewSignals();
    parts.status.onTime();
    parts.roundTrips.onTime();
    parts.fetcher.onTime();
    if (parts.transfer.isOutOfReach()) {
      parts.transfer.onOutOfReach();
    }
    parts.pool.forgetOld(
        parts.clock.now(),
        EARLY_TIMEOUTS * parts.timeouts.base(),
        VOUCHED_TIMEOUTS * parts.timeouts.longest(),
        parts.lost);
    parts.backlog.dropAbandoned();
    parts.proposer.watchFillers();
    parts.instanceWatch.onTime();
    parts.deadlineWatch.onTime();
    parts.leaderWatch.onTime();
    parts.admission.forwardBacklog();
    parts.retirement.onTime();
    parts.effects.onTime();
  }
}
