package dev.lockstep.simulator.mutant;

import static dev.lockstep.simulator.mutant.Flaws.confirmingEarly;
import static dev.lockstep.simulator.mutant.Flaws.forgetting;
import static dev.lockstep.simulator.mutant.Mutants.ANY;
import static dev.lockstep.simulator.mutant.Mutants.BFT;
import static dev.lockstep.simulator.mutant.Mutants.FULL;
import static dev.lockstep.simulator.mutant.Mutants.breaks;
import static dev.lockstep.simulator.mutant.Mutants.stalls;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.ledger.RepairRule;
import dev.lockstep.protocol.message.Certificate;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.rules.RestartRule;
import dev.lockstep.protocol.rules.TransferRule;
import dev.lockstep.protocol.view.View;
import dev.lockstep.simulator.machine.Flaw;
import dev.lockstep.simulator.plan.Restrictions;
import java.util.List;
import java.util.function.Predicate;

/** Mutants of what a replica must remember when it starts again. */
final class StorageMutants {
  private static final Restrictions CRASH_FAULTS = ANY.withFault("crash");

  private StorageMutants() {}

  static List<Mutant> all() {
    return List.of(
        breaks(
                "checkpoint-ahead-of-service",
                "a checkpoint is taken at once, although the service is behind")
            .in(
                TransferRule.class,
                new TransferRule() {
                  @Override
                  public boolean takesAtOnce(boolean isServiceAtLast) {
                    return true;
                  }
                })
            .onlyIn("StallCheckpointsTest", "none of 500 runs with decay did"),
        // Votes and promises.
        breaks("votes-forgotten", "a restarted replica does not remember its votes")
            .at(forgetting(Flaws::isVote))
            .huntedIn(CRASH_FAULTS),
        breaks("promise-forgotten", "a restarted replica votes in regencies that it had left (S4)")
            .at(forgetting(record -> record instanceof Record.Promised))
            .huntedIn(CRASH_FAULTS),
        breaks(
                "log-shorter-than-votes",
                "votes survive a restart, decisions do not, and the replica speaks at once (F1)")
            .in(
                RestartRule.class,
                new RestartRule() {
                  @Override
                  public long silentUntil(long highestVoted, int window) {
                    return 0;
                  }
                })
            .at(forgetting(record -> record instanceof Record.Decided))
            .huntedIn(CRASH_FAULTS),
        stalls(
                "covered-decisions-forgotten",
                "a restarted replica serves no decision that its checkpoint covers (F87)")
            .in(
                RestartRule.class,
                new RestartRule() {
                  @Override
                  public long firstServed(long firstCovered, long checkpoint, int window) {
                    return checkpoint + 1;
                  }
                })
            .onlyIn(
                "AheadOfAllOthersTest",
                "few runs restart all that are ahead and then lose one of them in a transfer"),
        breaks("votes-not-persisted", "a vote leaves although storage never wrote it")
            .at(
                new Flaw() {
                  @Override
                  public boolean writes(Record record) {
                    return !Flaws.isVote(record);
                  }
                })
            .huntedIn(ANY),
        breaks("write-before-record", "a WRITE leaves before its record is durable")
            .at(confirmingEarly(record -> record instanceof Record.Wrote))
            .huntedIn(BFT),
        breaks(
                "reply-before-durable",
                "in crash mode an own vote counts, and a reply leaves, before the record is durable"
                    + " (F5)")
            .at(confirmingEarly(record -> record instanceof Record.Wrote))
            .huntedIn(ANY.withMode(View.Mode.CRASH)),

        // Repairs.

        breaks("repair-without-certificate", "a peer's word replaces a damaged decision")
            .at(
                repairing(
                    new RepairRule() {
                      @Override
                      public boolean isDecision(
                          long instance, Record.Decided offered, Predicate<Certificate> isValid) {
                        return STANDARD.isDecision(instance, offered, any -> true);
                      }
                    }))
            .huntedIn(BFT.withFault("decay").withAdversary("false-effects")),
        breaks("repair-without-digest", "a peer's word replaces a damaged piece")
            .at(
                repairing(
                    new RepairRule() {
                      @Override
                      public boolean isPiece(Digest named, byte[] offered) {
                        return true;
                      }
                    }))
            .huntedIn(BFT.withStore().withFault("decay").withAdversary("false-effects")),
        // The log.
        breaks("confirmed-in-the-queue", "records count that the log's thread has not written yet")
            .at(confirmingEarly(record -> true))
            .huntedIn(ANY.withFault("crash")),
        breaks("log-cut-too-far", "decisions go that only the next checkpoint will make needless")
            .at(
                new Flaw() {
                  @Override
                  public long truncates(long below) {
                    return below + 100;
                  }
                })
            .huntedIn(FULL.withFault("blackout")));
  }

  private static Flaw repairing(RepairRule rule) {
    return new Flaw() {
      @Override
      public RepairRule repairs() {
        return rule;
      }
    };
  }
}
