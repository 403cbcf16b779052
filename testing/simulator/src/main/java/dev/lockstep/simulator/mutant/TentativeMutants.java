package dev.lockstep.simulator.mutant;

import dev.lockstep.protocol.rules.TentativeRule;
import dev.lockstep.protocol.view.QuorumRule;
import dev.lockstep.protocol.view.QuorumSystem;
import dev.lockstep.simulator.machine.Flaw;
import dev.lockstep.simulator.plan.Fault;
import dev.lockstep.simulator.plan.Restrictions;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Mutants of tentative execution (RULES 42). */
@NullMarked
final class TentativeMutants {
  private static final Restrictions GEO = Mutants.BFT.withGeo();
  private static final Restrictions LOST_LOCKS = GEO.withFault(Fault.LOST_LOCK.label());

  private TentativeMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutants.breaks(
                "tentative-before-durable",
                "a tentative reply does not wait for the record of its lock")
            .in(
                TentativeRule.class,
                new TentativeRule() {
                  @Override
                  public boolean mayReply(boolean isLockDurable) {
                    return true;
                  }
                })
            .huntedIn(GEO),
        Mutants.breaks(
                "tentative-on-stale-lock", "tentative replies rest on locks of an older regency")
            .in(
                TentativeRule.class,
                new TentativeRule() {
                  @Override
                  public boolean isCurrent(long lockRegency, long installed) {
                    return true;
                  }
                })
            .huntedIn(GEO),
        Mutants.breaks("tentative-from-few", "f+1 tentative replies complete a write")
            .in(
                QuorumRule.class,
                new QuorumRule() {
                  @Override
                  public boolean isTentativeAnswer(QuorumSystem quorums, long members) {
                    return quorums.hasOneCorrect(members);
                  }
                })
            .huntedIn(GEO.withFault(Restrictions.NONE)),
        Mutants.breaks(
                "tentative-by-count",
                "any 2f+1 tentative replies complete a write, whatever their weight")
            .in(
                QuorumRule.class,
                new QuorumRule() {
                  @Override
                  public boolean isTentativeAnswer(QuorumSystem quorums, long members) {
                    return quorums.isInstall(members);
                  }
                })
            .huntedIn(GEO.withFault(Restrictions.NONE)),
        Mutants.breaks("tentative-checkpoint", "a checkpoint holds batches that are not delivered")
            .at(
                new Flaw() {
                  @Override
                  public boolean checkpointsDeliveredState() {
                    return false;
                  }
                })
            .huntedIn(GEO.withFault("crash")),
        Mutants.breaks(
                "tentative-read-answered",
                "a read of a tentative state is answered before that state is delivered")
            .in(
                TentativeRule.class,
                new TentativeRule() {
                  @Override
                  public boolean holdsRead(long seen, long delivered) {
                    return false;
                  }
                })
            .huntedIn(LOST_LOCKS),
        Mutants.breaks(
                "read-survives-rollback",
                "a read keeps its result although what it saw was rolled back")
            .in(
                TentativeRule.class,
                new TentativeRule() {
                  @Override
                  public boolean repeatsRead(long seen, long rolledBack) {
                    return false;
                  }
                })
            .huntedIn(LOST_LOCKS),
        Mutants.breaks(
                "tentative-of-any-regency",
                "tentative replies of different regencies count together")
            .in(
                QuorumRule.class,
                new QuorumRule() {
                  @Override
                  public boolean isSameRound(long regency, long other) {
                    return true;
                  }
                })
            .huntedIn(LOST_LOCKS));
  }
}
