package dev.lockstep.simulator.mutant;

import dev.lockstep.protocol.rules.SelectionRule;
import dev.lockstep.protocol.rules.VotingRule;
import dev.lockstep.protocol.view.View;
import dev.lockstep.simulator.adversary.follower.SplitWrites;
import dev.lockstep.simulator.plan.Fault;
import dev.lockstep.simulator.plan.Restrictions;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Mutants of the fast path (RULES 66). */
@NullMarked
final class FastPathMutants {
  private static final Restrictions FOUR = Mutants.BFT.withReplicas(4, 1);
  private static final Restrictions LOST_WRITES = FOUR.withFault(Fault.LOST_WRITES.label());

  private FastPathMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutants.breaks("writes-bind-nothing", "a SYNC goes by the locks alone")
            .in(
                SelectionRule.class,
                new SelectionRule() {
                  @Override
                  public boolean outranks(long writtenRegency, long lockRegency) {
                    return false;
                  }
                })
            .huntedIn(LOST_WRITES),
        Mutants.breaks("any-lock-wins", "a lock outranks the WRITEs of a later regency")
            .in(
                SelectionRule.class,
                new SelectionRule() {
                  @Override
                  public boolean outranks(long writtenRegency, long lockRegency) {
                    return lockRegency < 0;
                  }
                })
            .huntedIn(LOST_WRITES.withAdversary(SplitWrites.NAME)),
        Mutants.breaks("tie-goes-to-writes", "WRITEs outrank a lock of their own regency")
            .in(
                SelectionRule.class,
                new SelectionRule() {
                  @Override
                  public boolean outranks(long writtenRegency, long lockRegency) {
                    return writtenRegency >= lockRegency;
                  }
                })
            .huntedIn(FOUR.withAdversary(SplitWrites.NAME)),
        Mutants.breaks("all-but-one-write", "the WRITEs of all members but one decide")
            .in(
                VotingRule.class,
                new VotingRule() {
                  @Override
                  public boolean isUnanimous(long writers, int members) {
                    return Long.bitCount(writers) >= members - 1;
                  }
                })
            .huntedIn(FOUR),
        Mutants.breaks("reads-pass-writes", "a read waits for locks, and not for WRITEs")
            .in(
                VotingRule.class,
                new VotingRule() {
                  @Override
                  public long decidingVote(View view, long wroteIn, long lockedIn) {
                    return lockedIn;
                  }
                })
            .huntedIn(LOST_WRITES));
  }
}
