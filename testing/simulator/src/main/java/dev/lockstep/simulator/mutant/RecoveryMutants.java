package dev.lockstep.simulator.mutant;

import dev.lockstep.protocol.rules.LeaseRule;
import dev.lockstep.protocol.rules.ProgressRule;
import dev.lockstep.protocol.view.View;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Mutants in which a fault costs more time than it must (traces F62, F63, F68 to F76 and F83). */
@NullMarked
final class RecoveryMutants {
  private static final String DURING_FAULTS =
      "random runs demand progress only after the network has healed";
  private static final String WITHIN_BOUND = "the delay stays within the bound of random runs";

  private RecoveryMutants() {}

  static List<Mutant> all() {
    return Stream.of(ofWeakMembers(), ofOutages(), ofReports(), ofRestarts())
        .flatMap(List::stream)
        .toList();
  }

  private static List<Mutant> ofWeakMembers() {
    return List.of(
        Mutants.stalls("lone-stop", "one follower deposes a leader in crash mode")
            .in(
                ProgressRule.class,
                new ProgressRule() {
                  @Override
                  public boolean needsPreVote(View view) {
                    return false;
                  }
                })
            .onlyIn("WeakMemberTest", DURING_FAULTS),
        Mutants.stalls("lag-forgotten", "a replica forgets its lag when STATUS is late")
            .in(
                ProgressRule.class,
                new ProgressRule() {
                  @Override
                  public boolean showsLag(boolean isFresh) {
                    return isFresh;
                  }
                })
            .onlyIn("WeakMemberTest", DURING_FAULTS),
        Mutants.stalls("fixed-patience", "a source of decisions gets the same time on any link")
            .in(
                ProgressRule.class,
                new ProgressRule() {
                  @Override
                  public long patienceWithSource(long usual, long quickestRange) {
                    return usual;
                  }
                })
            .onlyIn("WeakMemberTest", DURING_FAULTS),
        Mutants.stalls("no-relay", "each request that misses the leader waits for a timeout")
            .in(
                ProgressRule.class,
                new ProgressRule() {
                  @Override
                  public boolean asksForRelay() {
                    return false;
                  }
                })
            .onlyIn("WeakMemberTest", WITHIN_BOUND),
        Mutants.stalls("unable-leader-stays", "a leader that cannot vote waits to be replaced")
            .in(
                ProgressRule.class,
                new ProgressRule() {
                  @Override
                  public boolean makesWay(boolean othersAreQuorum) {
                    return false;
                  }
                })
            .onlyIn("WeakMemberTest", WITHIN_BOUND));
  }

  private static List<Mutant> ofOutages() {
    return List.of(
        Mutants.stalls("back-off-outlives-outage", "the timeout stays long when the quorum is back")
            .in(
                ProgressRule.class,
                new ProgressRule() {
                  @Override
                  public boolean endsBackOff(long absentFor, long leastAbsence, int times) {
                    return false;
                  }
                })
            .onlyIn("OutageTest", WITHIN_BOUND),
        Mutants.stalls("every-return-counts", "one member can keep the timeout short")
            .in(
                ProgressRule.class,
                new ProgressRule() {
                  @Override
                  public boolean endsBackOff(long absentFor, long leastAbsence, int times) {
                    return absentFor > leastAbsence;
                  }
                })
            .onlyIn("OutageTest", DURING_FAULTS),
        Mutants.stalls(
                "installed-unbelieved", "each replica must hear the STOPs itself in crash mode")
            .in(
                ProgressRule.class,
                new ProgressRule() {
                  @Override
                  public boolean believesInstalled(View view) {
                    return false;
                  }
                })
            .onlyIn("OutageTest", DURING_FAULTS),
        Mutants.stalls(
                "strict-clocks", "a follower in crash mode holds the leader to the clock bound")
            .in(
                ProgressRule.class,
                new ProgressRule() {
                  @Override
                  public boolean trustsLeadersClock(View view) {
                    return false;
                  }
                })
            .onlyIn("OutageTest", "it takes more than f faults"),
        Mutants.stalls("release-sent-once", "only RELEASE ends a lease early")
            .in(
                LeaseRule.class,
                new LeaseRule() {
                  @Override
                  public boolean isGivenUp(long leased, long asked) {
                    return false;
                  }
                })
            .onlyIn("OutageTest", WITHIN_BOUND));
  }

  private static List<Mutant> ofRestarts() {
    return List.of(
        Mutants.stalls("split-unnoticed", "an idle group stays split between two regencies")
            .in(
                ProgressRule.class,
                new ProgressRule() {
                  @Override
                  public boolean endsSplit(long splitFor, long timeout) {
                    return false;
                  }
                })
            .onlyIn("InterruptedLeaderChangeTest", "any request ends the split"));
  }

  private static List<Mutant> ofReports() {
    return List.of(
        Mutants.stalls(
                "missing-reported-late", "a regency ends before its missing requests are reported")
            .in(
                ProgressRule.class,
                new ProgressRule() {
                  @Override
                  public long reportsMissingWithin(long longestTimeout) {
                    return 1_000 * longestTimeout;
                  }
                })
            .onlyIn("ShortRegenciesTest", "it needs a client for each leader, and few doublings"),
        Mutants.stalls("backlog-untried", "a trial of the leader ignores the pending requests")
            .in(
                ProgressRule.class,
                new ProgressRule() {
                  @Override
                  public boolean triesBacklog() {
                    return false;
                  }
                })
            .onlyIn("UnsuspectedLeaderTest", "few runs have a backlog that outlasts a trial"));
  }
}
