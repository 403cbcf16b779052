package dev.lockstep.simulator.mutant;

import static dev.lockstep.simulator.mutant.Flaws.confirmingEarly;
import static dev.lockstep.simulator.mutant.Flaws.sending;
import static dev.lockstep.simulator.mutant.Mutants.ANY;
import static dev.lockstep.simulator.mutant.Mutants.BFT;
import static dev.lockstep.simulator.mutant.Mutants.FULL;
import static dev.lockstep.simulator.mutant.Mutants.FULL_BFT;
import static dev.lockstep.simulator.mutant.Mutants.breaks;
import static dev.lockstep.simulator.mutant.Mutants.stalls;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Statements;
import dev.lockstep.protocol.rules.VotingRule;
import dev.lockstep.protocol.view.QuorumRule;
import dev.lockstep.protocol.view.View;
import dev.lockstep.simulator.machine.Flaw;
import java.util.List;

/** Mutants of how one value is decided in one regency. */
final class VoteMutants {
  private VoteMutants() {}

  static List<Mutant> all() {
    return List.of(
        // Quorums.
        breaks("quorum-2f+1", "the vote quorum is 2f+1 although n is larger than 3f+1")
            .in(
                QuorumRule.class,
                new QuorumRule() {
                  @Override
                  public long vote(View view, long totalWeight, long heaviestWeight) {
                    return 2 * heaviestWeight + 1;
                  }
                })
            .huntedIn(BFT.withReplicas(6, 1)),
        stalls("waits-for-everybody", "a quorum is all replicas")
            .in(
                QuorumRule.class,
                new QuorumRule() {
                  @Override
                  public long vote(View view, long totalWeight, long heaviestWeight) {
                    return totalWeight;
                  }
                })
            .huntedIn(FULL.withFault("gone")),

        // Votes.
        breaks("laggard-votes-bound", "a laggard votes on a bound value above its window (F11)")
            .in(
                VotingRule.class,
                new VotingRule() {
                  @Override
                  public long horizon(long lastDelivered, int window) {
                    // What is fresh is not looked at above the window.
                    return lastDelivered + 2L * window;
                  }
                })
            .huntedIn(FULL_BFT.withAdversary("no-sync")),
        stalls(
                "epoch-per-instance",
                "votes are stamped with a count that starts anew with each instance")
            .at(
                sending((core, message) ->
                    message instanceof Message.Write write
                        ? new Message.Write(write.instance(), 0, write.digest())
                        : message instanceof Message.Accept accept
                            ? new Message.Accept(
                                accept.instance(), 0, accept.digest(), accept.signature())
                            : message))
            .huntedIn(ANY),
        breaks("accept-names-no-instance", "the signature of an ACCEPT does not cover its instance")
            .in(
                VotingRule.class,
                new VotingRule() {
                  @Override
                  public byte[] acceptStatement(
                      Digest cluster,
                      int view,
                      long instance,
                      long regency,
                      Digest digest,
                      int sender) {
                    return Statements.accept(cluster, view, 0, regency, digest, sender);
                  }
                })
            .huntedIn(BFT),
        breaks("mixed-digests", "votes for different digests are counted together")
            .in(
                VotingRule.class,
                new VotingRule() {
                  @Override
                  public boolean countsFor(Digest voted, Digest wanted) {
                    return true;
                  }
                })
            .huntedIn(BFT.withAdversary("equivocate")),
        breaks(
                "own-vote-before-durable",
                "a replica counts and sends its votes before their records are durable (F5)")
            .at(confirmingEarly(Flaws::isVote))
            .huntedIn(ANY),
        breaks("accepts-not-checked", "ACCEPTs count whatever their signatures are")
            .at(
                new Flaw() {
                  @Override
                  public boolean checksAccepts() {
                    return false;
                  }
                })
            .huntedIn(BFT.withAdversary("bad-signature")));
  }
}
