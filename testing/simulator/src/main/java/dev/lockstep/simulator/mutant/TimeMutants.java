package dev.lockstep.simulator.mutant;

import dev.lockstep.protocol.rules.DeliveryRule;
import dev.lockstep.protocol.rules.ProgressRule;
import dev.lockstep.protocol.view.View;
import dev.lockstep.simulator.adversary.view.WithholdFirst;
import dev.lockstep.simulator.plan.Fault;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Broken rules of the group's time, deadlines, reads and keys (RULES 7, 56, 57). */
@NullMarked
final class TimeMutants {
  private static final String TEST = "ServiceTimeTest";

  private TimeMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutants.stalls("deadline-unwatched", "no follower times a deadline of the service")
            .in(
                ProgressRule.class,
                new ProgressRule() {
                  @Override
                  public boolean isDeadlineOverdue(long dueFor, long timeout) {
                    return false;
                  }
                })
            .huntedIn(Mutants.ANY.withAdversary("no-fillers")),
        Mutants.stalls(
                "slow-clock-excuses",
                "a leader gets any time for a deadline by saying that its clock is behind")
            .in(
                ProgressRule.class,
                new ProgressRule() {
                  @Override
                  public long allowanceForClock(long behind, long clockBound) {
                    return behind;
                  }
                })
            .onlyIn(TEST, "the leader must also withhold empty batches in an idle group"),
        Mutants.stalls("reads-see-old-time", "a read sees the time of the last batch, however old")
            .in(
                ProgressRule.class,
                new ProgressRule() {
                  @Override
                  public boolean isTimeStale(long age, long clockBound, long baseTimeout) {
                    return false;
                  }
                })
            .onlyIn(TEST, "the simulated results do not depend on the time"),
        Mutants.breaks(
                "time-at-half-speed", "a time that ran ahead is slow until the clocks catch up")
            .in(
                DeliveryRule.class,
                new DeliveryRule() {
                  @Override
                  public boolean keepsSpeed(View view) {
                    return false;
                  }
                })
            .huntedIn(Mutants.ANY.withFault(Fault.CLOCK_LEAP.label())),
        Mutants.breaks("noop-corrects-time", "a correction takes the time of a NOOP")
            .in(
                DeliveryRule.class,
                new DeliveryRule() {
                  @Override
                  public boolean skipsNoops(View view) {
                    return false;
                  }
                })
            .huntedIn(
                Mutants.BFT
                    .withChanges()
                    .withWindow(4)
                    .withFault("none")
                    .withAdversary(WithholdFirst.NAME)),
        Mutants.breaks("late-attempt-runs", "a keyed command is executed after its deadline")
            .in(
                DeliveryRule.class,
                new DeliveryRule() {
                  @Override
                  public boolean refusesLateAttempts() {
                    return false;
                  }
                })
            .huntedIn(Mutants.ANY.withFault(Fault.KEY_RETRY.label())),
        Mutants.breaks("keys-age-fast", "idempotency keys age faster than sessions")
            .in(
                DeliveryRule.class,
                new DeliveryRule() {
                  @Override
                  public boolean keysOutlastSessions(View view) {
                    return false;
                  }
                })
            .huntedIn(Mutants.ANY.withFault(Fault.KEY_RETRY.label())));
  }
}
