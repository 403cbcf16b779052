package dev.lockstep.simulator.check;

import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.view.LeasePolicy;
import dev.lockstep.protocol.view.Policy;
import dev.lockstep.protocol.view.View;
import dev.lockstep.simulator.Observer;
import dev.lockstep.simulator.Sighting;
import dev.lockstep.simulator.Violation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * V7: in a calm group, leaders stay and go as rules 36 and 43 say. A correct leader is not
 * suspected unless a client lies or it misses what the policy expects, a slow one goes if the
 * policy says so, terms last as long as they should, and the timeouts of an idle group fall back.
 * Times are in microseconds.
 */
@NullMarked
final class LeaderChecker implements Observer {
  /** Timeouts after a change of leader in which replicas may still act on what came before. */
  private static final int SETTLING = 4;

  /** Idle base timeouts that undo every doubling. */
  private static final int IDLE_TIMEOUTS = 32;

  /** Idle time in which the slowness that pauses have caused is forgotten. */
  private static final long IDLE_MICROS = 16_000_000;

  private final CheckContext context;
  private final Surroundings around;
  private final Groups groups;
  private final CalmClock clock = new CalmClock();
  private final SlowSeconds slow;
  private final LateDeliveries late;

  /** By replica: the highest regency that it has asked for. */
  private final Map<Integer, Long> asked = new HashMap<>();

  private long busyAt;

  /** When the regency's term began at the earliest: with its first request. */
  private long termSince;

  /** When the calm regency first delivered a command, or {@link Long#MAX_VALUE}. */
  private long commandAt = Long.MAX_VALUE;

  /** When its term was over, by the calm clock. */
  private double termOverSince = Double.MAX_VALUE;

  private boolean isSuspected;
  private long delivered;

  LeaderChecker(CheckContext context, Surroundings around) {
    this.context = context;
    this.around = around;
    groups = new Groups(context);
    slow = new SlowSeconds(around);
    late = new LateDeliveries(around);
  }

  @Override
  public void saw(long now, Sighting sighting) {
    groups.saw(sighting);
    late.saw(now, sighting);
    long regency = clock.regency();
    boolean wasSettled = clock.isCalm() && clock.since(0) > SETTLING;
    if (clock.saw(now, sighting)) {
      slow.restart();
      busyAt = now;
      commandAt = Long.MAX_VALUE;
      termOverSince = Double.MAX_VALUE;
    }
    if (clock.regency() > regency) {
      replaced(now, wasSettled);
    }
    slow.saw(now, sighting, clock.isCalm() && policy().deposesSlowLeader());
    if (sighting instanceof Sighting.Suspected seen) {
      suspected(seen, wasSettled);
    } else if (sighting instanceof Sighting.Sent seen
        && seen.message() instanceof Message.Stop stop) {
      asked.merge(seen.from(), stop.regency(), Math::max);
    } else if (sighting instanceof Sighting.Started
        || (sighting instanceof Sighting.Persisting seen
            && seen.record() instanceof Record.Decided decided
            && !decided.bodies().isEmpty())) {
      termSince = Math.min(termSince, now);
    } else if (sighting instanceof Sighting.Issued || sighting instanceof Sighting.ViewKnown) {
      busyAt = now;
    } else if (sighting instanceof Sighting.Delivered seen
        && seen.delivery().instance() > delivered) {
      delivered = seen.delivery().instance();
      busyAt = now;
      if (!seen.delivery().commands().isEmpty() && seen.delivery().regency() == clock.regency()) {
        commandAt = Math.min(commandAt, now);
      }
    } else if (sighting instanceof Sighting.Polled seen && seen.isCalm()) {
      checkTerm(now);
      checkTimeout(now, seen.timeout());
    }
  }

  private Policy policy() {
    return groups.newest().view().limits().policy();
  }

  /** How far a replica's clock may misjudge a term. Only runs with leases have drifting clocks. */
  private long drift() {
    return LeasePolicy.of(context.view()) > 0 ? policy().termMicros() / 20 : 0;
  }

  private void suspected(Sighting.Suspected seen, boolean isSettled) {
    isSuspected = true;
    boolean canBeSlowed =
        around.hasByzantineClients()
            || !hasPromptQuorum()
            || (policy().deposesSlowLeader()
                && late.hasSeenOne(seen.replica(), groups.newest().view()));
    // Whatever made the leader ask for its own replacement was judged when it happened.
    boolean followsLeader = asked.getOrDefault(seen.leader(), 0L) > seen.regency();
    if (isSettled
        && !canBeSlowed
        && !followsLeader
        && seen.regency() == clock.regency()
        && !around.faulty().contains(seen.leader())
        && !context.wrongClocks().contains(seen.replica())) {
      throw new Violation(
          "V7",
          "replica %d suspects the correct leader %d of regency %d"
              .formatted(seen.replica(), seen.leader(), seen.regency()));
    }
  }

  /**
   * A distant member that a client cannot reach is slow, and a liar may leave no quorum without it.
   */
  private boolean hasPromptQuorum() {
    Group group = groups.newest();
    long faulty = around.faulty().stream().mapToLong(group::bit).sum();
    return group.isVoteQuorum(~faulty);
  }

  /** Where nobody suspected the leader or lies, only the end of its term replaces it. */
  private void replaced(long now, boolean wasSettled) {
    if (wasSettled
        && !isSuspected
        && context.byzantine().isEmpty()
        && groups.newest().view().id() == 0) {
      if (policy().termMicros() == 0 || now - termSince < policy().termMicros() - drift()) {
        throw new Violation("V7", "regency " + clock.regency() + " begins before a term is over");
      }
      checkSuccessor(groups.newest().view());
    }
    termSince = Long.MAX_VALUE;
    isSuspected = false;
  }

  private void checkSuccessor(View view) {
    int lightest = view.members().stream().mapToInt(View.Member::weight).min().orElseThrow();
    List<Integer> heavy =
        view.members().stream()
            .filter(each -> each.weight() > lightest)
            .map(View.Member::replica)
            .toList();
    if (heavy.size() > Math.max(1, view.faults())
        && !heavy.contains(view.leader(clock.regency()))) {
      throw new Violation(
          "V7", "the term of regency " + clock.regency() + " goes to a light member");
    }
  }

  private void checkTerm(long now) {
    if (policy().termMicros() > 0 && now - commandAt > policy().termMicros() + drift()) {
      termOverSince = Math.min(termOverSince, clock.now());
      if (clock.since(termOverSince) > SETTLING) {
        throw new Violation("V7", "the term of regency " + clock.regency() + " does not end");
      }
    }
  }

  private void checkTimeout(long now, long timeout) {
    long base = groups.newest().view().limits().requestTimeoutOr(around.timeout());
    boolean isIdle = now - busyAt > Math.max(IDLE_TIMEOUTS * base, IDLE_MICROS);
    if (isIdle && timeout >= 2 * Math.max(base, 3 * around.roundTrip())) {
      throw new Violation("V7", "an idle group keeps a timeout of " + timeout + " us");
    }
  }
}
