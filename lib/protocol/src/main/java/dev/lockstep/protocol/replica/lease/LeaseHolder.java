package dev.lockstep.protocol.replica.lease;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.message.LeaseMessage;
import dev.lockstep.protocol.replica.facts.DecisionLog;
import dev.lockstep.protocol.replica.facts.Regency;
import dev.lockstep.protocol.replica.facts.Voice;
import dev.lockstep.protocol.replica.kernel.Clock;
import dev.lockstep.protocol.replica.kernel.Leadership;
import dev.lockstep.protocol.replica.kernel.Outbox;
import dev.lockstep.protocol.replica.kernel.ReadLeases;
import dev.lockstep.protocol.replica.kernel.Timers;
import dev.lockstep.protocol.rules.LeaseRule;
import dev.lockstep.protocol.view.LeasePolicy;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewHistory;
import dev.lockstep.protocol.view.VoteSet;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The leader's side of a lease (RULES 47). Times are in microseconds. */
@NullMarked
public final class LeaseHolder implements ReadLeases {
  /** The leader asks so many times within the length of a lease. */
  private static final int ASKS_PER_LEASE = 4;

  private record Round(long wall, VoteSet grantors) {}

  /** An unbroken time in which this replica leads one view in one regency. */
  private static final class Tenure {
    final View view;
    final long regency;
    final long id;

    /** The requests whose grants could still extend the lease, by the time of asking. */
    final TreeMap<Long, Round> rounds = new TreeMap<>();

    long nextAsk;

    /** When the lease ends, by the monotonic clock and by the wall clock. */
    long until = Long.MIN_VALUE;

    long untilWall;

    Tenure(View view, long regency, long id) {
      this.view = view;
      this.regency = regency;
      this.id = id;
    }
  }

  private final ViewHistory views;
  private final Clock clock;
  private final Outbox out;
  private final DecisionLog log;
  private final Regency regency;
  private final Voice voice;
  private final Leadership leadership;
  private final LeaseRule rule;
  private final Digest entropy;

  private @Nullable Tenure tenure;
  private long tenures;

  /**
   * Creates the component.
   *
   * @param entropy secret bytes from which tenures get their names
   */
  public LeaseHolder(
      ViewHistory views,
      Clock clock,
      Outbox out,
      DecisionLog log,
      Regency regency,
      Voice voice,
      Leadership leadership,
      LeaseRule rule,
      Digest entropy) {
    this.views = views;
    this.clock = clock;
    this.out = out;
    this.log = log;
    this.regency = regency;
    this.voice = voice;
    this.leadership = leadership;
    this.rule = rule;
    this.entropy = entropy;
  }

  /** Begins or ends a tenure, and asks for grants when that is due. */
  public void review() {
    if (tenure != null && !isCurrent(tenure)) {
      out.broadcast(message(LeaseMessage.Step.RELEASE, tenure));
      tenure = null;
    }
    if (tenure == null) {
      View view = regency.viewAt(log.last() + 1);
      if (view.byzantine() || !leads(view) || LeasePolicy.of(view) == 0) {
        return;
      }
      Encoder name = new Encoder(128).label("LOCKSTEP-TENURE").digest(entropy);
      tenure =
          new Tenure(view, regency.installed(), name.i64(clock.now()).i64(tenures++).hash().a());
      tenure.nextAsk = clock.now();
    }
    if (clock.now() >= tenure.nextAsk) {
      ask(tenure);
    }
  }

  /** When {@link #review} must be called at the latest. */
  public long nextDeadline() {
    return tenure == null ? Timers.NEVER : tenure.nextAsk;
  }

  private boolean isCurrent(Tenure own) {
    return own.regency == regency.installed()
        && rule.covers(own.view, regency.viewAt(log.last() + 1))
        && leads(own.view);
  }

  /** Whether this replica knows of every instance that the installed regency can decide. */
  private boolean leads(View view) {
    return view.leader(regency.installed()) == regency.self()
        && !regency.isAsking()
        && !leadership.hasAbdicated()
        && voice.mayAnswerReads()
        && voice.mayVote(log.last() + 1, regency.installed());
  }

  private void ask(Tenure own) {
    long length = LeasePolicy.of(own.view);
    own.nextAsk = clock.now() + Math.max(1, length / ASKS_PER_LEASE);
    own.rounds.headMap(clock.now() - length).clear();
    own.rounds.put(
        clock.now(), new Round(clock.wall(), views.quorums(own.view.firstInstance()).none()));
    out.broadcast(message(LeaseMessage.Step.ASK, own));
    count(own, regency.self(), clock.now());
  }

  private LeaseMessage message(LeaseMessage.Step step, Tenure own) {
    return new LeaseMessage(step, own.view.id(), own.regency, own.id, clock.now());
  }

  /** A follower has granted a lease. */
  public void onGrant(int from, LeaseMessage grant) {
    if (tenure != null && grant.tenure() == tenure.id) {
      count(tenure, from, grant.askedMicros());
    }
  }

  private void count(Tenure own, int member, long askedAt) {
    Round round = own.rounds.get(askedAt);
    if (round == null) {
      return;
    }
    round.grantors().add(member);
    if (rule.isGranted(round.grantors())) {
      own.rounds.headMap(askedAt, true).clear();
      own.until = rule.begins(askedAt, clock.now()) + rule.usable(LeasePolicy.of(own.view));
      own.untilWall = round.wall() + (own.until - askedAt);
    }
  }

  /** The wall clock must agree, because a monotonic clock may stop while the machine sleeps. */
  @Override
  public @Nullable Leased leaseOrNull() {
    if (tenure == null
        || clock.now() >= tenure.until
        || clock.wall() >= tenure.untilWall
        || !isCurrent(tenure)) {
      return null;
    }
    long fixed = regency.selection().horizon();
    return new Leased(tenure.view, rule.barrier(log.last(), leadership.lastProposed(), fixed));
  }

  /** Whoever leads the next view may have proposed the instance after the barrier. */
  @Override
  public boolean isConfirmed(Leased read) {
    return rule.covers(read.view(), views.at(read.barrier() + 1));
  }
}
