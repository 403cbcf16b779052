package dev.lockstep.simulator.mutant;

import static dev.lockstep.simulator.mutant.Flaws.believing;
import static dev.lockstep.simulator.mutant.Flaws.sending;
import static dev.lockstep.simulator.mutant.Mutants.ANY;
import static dev.lockstep.simulator.mutant.Mutants.BFT;
import static dev.lockstep.simulator.mutant.Mutants.FULL;
import static dev.lockstep.simulator.mutant.Mutants.FULL_BFT;
import static dev.lockstep.simulator.mutant.Mutants.breaks;
import static dev.lockstep.simulator.mutant.Mutants.stalls;

import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.replica.Replica;
import dev.lockstep.protocol.rules.ProgressRule;
import dev.lockstep.protocol.rules.TransferRule;
import dev.lockstep.protocol.view.VoteSet;
import dev.lockstep.simulator.machine.Flaw;
import java.util.List;

/**
 * Mutants of what laggards are given, and of what they believe: decisions, and the state of others.
 */
final class CatchUpMutants {
  private CatchUpMutants() {}

  static List<Mutant> all() {
    return List.of(
        // Decisions.
        stalls("no-decisions-handed-out", "who decided keeps it to itself (T8, T12)")
            .at(sending((core, message) -> message instanceof Message.Decision ? null : message))
            .huntedIn(ANY),
        stalls("one-source-only", "decisions are asked of one peer, whether it answers or not")
            .at(
                new Flaw() {
                  @Override
                  public Message.ReplicaMessage sends(
                      Replica core, int to, Message.ReplicaMessage message) {
                    return to > 1 && message instanceof Message.FetchDecisions ? null : message;
                  }
                })
            .huntedIn(FULL_BFT.withAdversary("silent-source")),
        stalls("bodies-kept-back", "nobody gives the requests of what is decided to who lacks them")
            .at(sending((core, message) -> withoutRequests(message)))
            .huntedIn(FULL_BFT.withAdversary("bodiless")),
        breaks(
                "log-tail-unverified",
                "decisions are delivered whatever the signatures of their certificates are (T2)")
            .at(believing("LOCKSTEP-ACCEPT"))
            .huntedIn(BFT.withAdversary("fake-decision")),

        // The state of others.
        breaks(
                "checkpoint-swapped-early",
                "a state of others replaces the older checkpoints and the log before it is durable")
            .at(
                new Flaw() {
                  @Override
                  public boolean waitsForPublishing() {
                    return false;
                  }
                })
            .huntedIn(FULL.withFault("transfer-crash")),
        stalls(
                "last-window-reported-gone",
                "a replica with a transferred state says that recent decisions are gone (F88)")
            .in(
                TransferRule.class,
                new TransferRule() {
                  @Override
                  public long firstReported(long firstGivable, long firstAhead, boolean byzantine) {
                    return firstGivable;
                  }

                  @Override
                  public boolean givesPassedDecisions() {
                    return false; // what it reports gone, it does not give
                  }
                })
            .onlyIn(
                "UnverifiedAheadTest",
                "few runs let a liar decide a window alone and then serve a state transfer"),
        stalls("passed-values-dropped", "a state transfer drops recent values of a voter (F92)")
            .in(
                TransferRule.class,
                new TransferRule() {
                  @Override
                  public boolean givesPassedDecisions() {
                    return false;
                  }
                })
            .onlyIn("PassedDecisionsTest", "it takes peers that restart as those of 0.4 do"),
        stalls(
                "no-checkpoint-in-a-stall",
                "a stalled group has nothing that confirms a state (F90)")
            .in(
                TransferRule.class,
                new TransferRule() {
                  @Override
                  public boolean checkpointsInStall(long stalledFor, long statusPeriod) {
                    return false;
                  }
                })
            .huntedIn(BFT.withChanges().withFault("unconfirmed")),
        stalls("trickle-is-progress", "single old decisions put off a state transfer (F91)")
            .in(
                ProgressRule.class,
                new ProgressRule() {
                  @Override
                  public boolean endsTrickle(long goneFor, long statusPeriod) {
                    return false;
                  }
                })
            .onlyIn("TrickledDecisionsTest", "the liars of random runs keep no old decisions"),
        breaks("one-hash-is-enough", "the state of others is believed on the word of one (T1)")
            .in(
                TransferRule.class,
                new TransferRule() {
                  @Override
                  public boolean isTrusted(VoteSet agreeing) {
                    return !agreeing.isEmpty();
                  }
                })
            .huntedIn(FULL_BFT.withAdversary("forged-state")),
        breaks(
                "slice-not-authoritative",
                "an entry of an old segment outlives the slice that covers its key")
            .at(
                new Flaw() {
                  @Override
                  public boolean slicesAreAuthoritative() {
                    return false;
                  }
                })
            .onlyIn(
                "ForgedSegmentsTest",
                "the victim must choose the forgery and verify it within one round of slices, which no run that was tried did"),
        breaks("unverified-state-attested", "notes are signed from a state that is not verified")
            .at(
                new Flaw() {
                  @Override
                  public boolean attests(boolean allowed) {
                    return true;
                  }
                })
            .huntedIn(FULL_BFT.withAdversary("forged-state")),
        stalls(
                "equal-targets-at-a-quorum",
                "a transfer begins only when a quorum offers the same checkpoint, which never"
                    + " happens")
            .in(
                TransferRule.class,
                new TransferRule() {
                  @Override
                  public boolean mayBegin(VoteSet offering) {
                    return offering.isVoteQuorum();
                  }
                })
            .huntedIn(FULL_BFT.withAdversary("bad-pieces")),
        stalls("log-dropped-during-install", "a source drops the log while a peer installs (F93)")
            .in(
                TransferRule.class,
                new TransferRule() {
                  @Override
                  public boolean keepsLogThroughTransfer() {
                    return false;
                  }
                })
            .onlyIn(
                "SlowInstallTest", "the load of a drawn run ends, and then a transfer succeeds"),
        stalls("no-grace-after-transfer", "each pause of the source costs a new transfer (F94)")
            .in(
                ProgressRule.class,
                new ProgressRule() {
                  @Override
                  public long graceAfterTransfer(long duration) {
                    return 0;
                  }
                })
            .onlyIn(
                "SlowInstallTest", "the pauses of a drawn run end, and then a transfer succeeds"),
        stalls("offers-of-all-awaited", "a dead member's offers are awaited each time (F86)")
            .in(
                TransferRule.class,
                new TransferRule() {
                  @Override
                  public boolean hasEnoughOffers(long silent, int faults, boolean lastWasGone) {
                    return silent == 0;
                  }
                })
            .onlyIn(
                "StateTransferTest",
                "few runs have a dead member beside an endless load that outruns the offers"),
        breaks(
                "install-overtakes",
                "the service takes up a state before it has done what was delivered before")
            .at(
                new Flaw() {
                  @Override
                  public boolean installsInTurn() {
                    return false;
                  }
                })
            .huntedIn(FULL.withFault("transfer-crash")),
        breaks(
                "failed-install-ignored",
                "a state counts as taken up although the service could not")
            .at(
                new Flaw() {
                  @Override
                  public boolean noticesFailedInstalls() {
                    return false;
                  }
                })
            .huntedIn(FULL.withFault("isolation")));
  }

  private static Message.ReplicaMessage withoutRequests(Message.ReplicaMessage message) {
    if (message instanceof Message.Decision decision) {
      return new Message.Decision(decision.batch(), decision.certificate(), List.of());
    }
    return message instanceof Message.RequestBodies ? null : message;
  }
}
