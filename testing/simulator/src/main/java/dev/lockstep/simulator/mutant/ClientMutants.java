package dev.lockstep.simulator.mutant;

import static dev.lockstep.simulator.mutant.Mutants.ANY;
import static dev.lockstep.simulator.mutant.Mutants.BFT;
import static dev.lockstep.simulator.mutant.Mutants.breaks;

import dev.lockstep.protocol.rules.DeliveryRule;
import dev.lockstep.protocol.rules.RestartRule;
import dev.lockstep.protocol.rules.VotingRule;
import dev.lockstep.protocol.view.QuorumRule;
import dev.lockstep.protocol.view.QuorumSystem;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.VoteSet;
import dev.lockstep.simulator.machine.Flaw;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Mutants of what clients are told outside the order: pushes, unordered reads and the end of a
 * session.
 */
@NullMarked
final class ClientMutants {
  private static final VotingRule NO_READ_BARRIER =
      new VotingRule() {
        @Override
        public long readBarrier(long lastDelivered, long highestLocked) {
          return 0;
        }
      };

  private ClientMutants() {}

  static List<Mutant> all() {
    return List.of(
        breaks("no-read-barrier", "a read does not wait for the instances that are locked")
            .in(VotingRule.class, NO_READ_BARRIER)
            .huntedIn(BFT.withAdversary("stale-reads")),
        breaks("no-read-barrier-cft", "in crash mode, a read does not wait for accepted instances")
            .in(VotingRule.class, NO_READ_BARRIER)
            .huntedIn(ANY.withMode(View.Mode.CRASH)),
        breaks("one-early-reply", "one reply completes a write in Byzantine mode")
            .in(
                QuorumRule.class,
                new QuorumRule() {
                  @Override
                  public boolean isEarlyAnswer(QuorumSystem quorums, long members) {
                    return true;
                  }
                })
            .huntedIn(BFT.withGeo().withAdversary("false-replies")),
        breaks("unverified-pushes", "a replica pushes from a state that is not verified")
            .at(
                new Flaw() {
                  @Override
                  public boolean pushesThroughCore() {
                    return false;
                  }
                })
            .huntedIn(BFT.withAdversary("forged-pushes")),
        breaks("pushes-by-position", "a vote for a push passes to the next member at its position")
            .in(
                QuorumRule.class,
                new QuorumRule() {
                  @Override
                  public int voterIn(View next, View before, int replica) {
                    int position = before.indexOf(replica);
                    return position < 0 || position >= next.size()
                        ? -1
                        : next.members().get(position).replica();
                  }
                })
            .huntedIn(BFT.withChanges().withAdversary("false-pushes")),
        breaks("older-lock-holds-no-read", "a new regency frees reads from the locks of older ones")
            .in(
                VotingRule.class,
                new VotingRule() {
                  @Override
                  public boolean holdsReads(long lockRegency, long installed) {
                    return lockRegency == installed;
                  }
                })
            .huntedIn(BFT),
        breaks(
                "reads-at-once-after-start",
                "a replica answers reads before it has caught up with the votes of a quorum")
            .in(
                RestartRule.class,
                new RestartRule() {
                  @Override
                  public long readsFrom(long highestVoted) {
                    return 0;
                  }

                  @Override
                  public boolean mayRead(VoteSet passed) {
                    return true;
                  }
                })
            .onlyIn(
                "ReadAfterRestartTest",
                "the read barrier waits for the same locks in all runs that were tried"),
        breaks(
                "outage-ends-sessions",
                "the time for which the group was down counts against its sessions")
            .in(
                DeliveryRule.class,
                new DeliveryRule() {
                  @Override
                  public long sessionTimeStep(long previousTime, long time) {
                    return time - previousTime;
                  }
                })
            .huntedIn(ANY.withFault("key-retry")));
  }
}
