package dev.lockstep.simulator.mutant;

import static dev.lockstep.simulator.mutant.Mutants.BFT;

import dev.lockstep.protocol.rules.ProgressRule;
import dev.lockstep.protocol.rules.RequestRule;
import dev.lockstep.protocol.rules.TransferRule;
import dev.lockstep.protocol.rules.VotingRule;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.VoteSet;
import dev.lockstep.simulator.adversary.catalogue.Obstructers;
import dev.lockstep.simulator.plan.Fault;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Mutants in which one member can delay the others without breaking a rule (traces F51 to F61). */
@NullMarked
final class ProgressMutants {
  /** Longer than any run. */
  private static final long ENDLESS_MICROS = 86_400_000_000L;

  static final ProgressRule ENDLESS_EXTENSIONS =
      new ProgressRule() {
        @Override
        public long extension(long timeout, long earned) {
          return ENDLESS_MICROS;
        }
      };

  private ProgressMutants() {}

  static List<Mutant> all() {
    return Stream.concat(ofWaits().stream(), ofEstimates().stream()).toList();
  }

  /** Mutants in which a wait has no deadline, or somebody can use up what others wait for. */
  private static List<Mutant> ofWaits() {
    return List.of(
        Mutants.stalls(
                "junk-displaces-changes",
                "junk uses up the checks that an instance has for view changes")
            .in(
                ProgressRule.class,
                new ProgressRule() {
                  @Override
                  public boolean rationsChanges(View view) {
                    return true;
                  }

                  @Override
                  public boolean hasPriority(boolean wouldBeAccepted) {
                    return false;
                  }
                })
            .huntedIn(BFT.withChanges().withAdversary(Obstructers.JUNK)),
        Mutants.stalls(
                "open-instance-unwatched",
                "an instance that was voted on may stay open for any time")
            .in(
                ProgressRule.class,
                new ProgressRule() {
                  @Override
                  public boolean isOverdue(long openFor, long timeout) {
                    return false;
                  }
                })
            .huntedIn(BFT.withAdversary(Obstructers.OPEN)),
        Mutants.stalls(
                "failed-checkpoint-forgotten",
                "a checkpoint whose installation failed is not tried again while another is offered")
            .in(
                TransferRule.class,
                new TransferRule() {
                  @Override
                  public boolean triesAgain(boolean hasUntried) {
                    return !hasUntried;
                  }

                  /** These checkpoints would end the stall later, and so hide the mistake. */
                  @Override
                  public boolean checkpointsInStall(long stalledFor, long statusPeriod) {
                    return false;
                  }
                })
            .huntedIn(BFT.withFault(Fault.STRANDED.label())),
        Mutants.stalls(
                "endless-restarts",
                "each request of a client restarts the wait of its other sessions")
            .in(
                ProgressRule.class,
                new ProgressRule() {
                  @Override
                  public boolean restartsWait(boolean isPortion, int restarts) {
                    return true;
                  }
                })
            .huntedIn(BFT.withAdversary(Obstructers.STARVING)),
        Mutants.stalls(
                "late-requests-counted",
                "a slow leader is judged by the number of late requests, not by their time")
            .in(
                ProgressRule.class,
                new ProgressRule() {
                  @Override
                  public long weight(long waited) {
                    return 1;
                  }
                })
            .huntedIn(BFT.withAdversary(Obstructers.PAUSING)),
        Mutants.stalls(
                "pushes-dropped-after-restart",
                "a replica drops pushes until clients have filled a window after its replay")
            .in(
                ProgressRule.class,
                new ProgressRule() {
                  @Override
                  public long awaitedConfirmation(long confirming, long lastDelivered) {
                    return 0;
                  }

                  @Override
                  public boolean holdsPush(boolean isStateVerified) {
                    return false;
                  }
                })
            .huntedIn(BFT.withChanges().withFault(Fault.ROLLING_RESTART.label())));
  }

  /** Mutants in which a deadline, an estimate or a detector can be misled. */
  private static List<Mutant> ofEstimates() {
    return List.of(
        Mutants.stalls(
                "freed-lock-holds-reads", "a lock holds reads back although a SYNC has freed it")
            .in(
                VotingRule.class,
                new VotingRule() {
                  @Override
                  public boolean isFreed(
                      long lockRegency, long installed, long instance, long horizon) {
                    return false;
                  }
                })
            .onlyIn(
                "OpenEmptyInstanceTest",
                "one read is ordered after its timeout, which is within the bound on delay"),
        Mutants.stalls(
                "token-work-extends",
                "each delivery of an older request extends a deadline by a timeout")
            .in(ProgressRule.class, ENDLESS_EXTENSIONS)
            .huntedIn(BFT.withAdversary(Obstructers.TRICKLE)),
        Mutants.stalls("idle-clears-score", "an idle second clears the score of a slow leader")
            .in(
                ProgressRule.class,
                new ProgressRule() {
                  @Override
                  public int scoreAfterIdle(int score) {
                    return 0;
                  }
                })
            .huntedIn(BFT.withAdversary(Obstructers.PAUSING)),
        Mutants.stalls("idle-keeps-back-off", "only traffic undoes the doubling of timeouts")
            .in(
                ProgressRule.class,
                new ProgressRule() {
                  @Override
                  public boolean undoesDoubling(long idleFor, long baseTimeout) {
                    return false;
                  }
                })
            .huntedIn(BFT),
        Mutants.stalls(
                "status-resets-filler-timer",
                "any STATUS restarts the wait for the empty batches of a pending view")
            .in(
                ProgressRule.class,
                new ProgressRule() {
                  @Override
                  public boolean isAwaitingInstances(boolean somebodyAsks, boolean viewIsPending) {
                    return somebodyAsks;
                  }
                })
            .huntedIn(BFT.withChanges().withAdversary(Obstructers.NO_FILLERS)),
        Mutants.stalls("read-timeout-trained", "a client takes any delay of its reads for distance")
            .in(
                ProgressRule.class,
                new ProgressRule() {
                  @Override
                  public long longestReadTimeout(long orderedTime) {
                    return ENDLESS_MICROS;
                  }
                })
            .onlyIn(
                "DistantReadTest",
                "an open instance has a deadline, so no leader holds reads for long enough"),
        Mutants.stalls("missed-pushes-untold", "a client never says that it may have missed pushes")
            .in(
                ProgressRule.class,
                new ProgressRule() {
                  @Override
                  public boolean mayHaveMissedPushes(View view, int interrupted) {
                    return false;
                  }
                })
            .huntedIn(BFT.withFault(Fault.LOSS.label())),
        Mutants.stalls(
                "leader-lost-to-few",
                "f+1 reports of a closed link shorten the wait for the leader")
            .in(
                RequestRule.class,
                new RequestRule() {
                  @Override
                  public boolean isLeaderLost(VoteSet withoutLink) {
                    return withoutLink.hasOneCorrect();
                  }
                })
            .onlyIn(
                "ClosedLinkTest",
                "it needs a flapping link, and a network with faults may cost any leader its office"));
  }
}
