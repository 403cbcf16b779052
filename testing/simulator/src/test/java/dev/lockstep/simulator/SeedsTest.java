package dev.lockstep.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.simulator.machine.Variant;
import dev.lockstep.simulator.plan.Restrictions;
import dev.lockstep.simulator.plan.RunConfig;
import dev.lockstep.simulator.run.Simulation;
import dev.lockstep.simulator.run.SimulationRunner;
import dev.lockstep.simulator.run.Summary;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A fixed set of seeds, so that every build sees clusters under all faults and many attacks. */
class SeedsTest {
  @Test
  @Tag("integration")
  void fullRunsAreClean() {
    Summary summary = run(1, 4, Restrictions.free());
    assertThat(summary.failures()).isEmpty();
    assertThat(summary.runs()).isEqualTo(4);
  }

  @Test
  void smallRunsAreClean() {
    Summary summary = run(1, 40, Restrictions.smallRuns());
    assertThat(summary.failures()).isEmpty();
    assertThat(summary.runs()).isEqualTo(40);
    assertThat(summary.toMap())
        .extractingByKeys("decisions", "regency_changes", "bound", "noop")
        .allSatisfy(figure -> assertThat((Long) figure).isPositive());
  }

  @Test
  @Tag("integration")
  void soAreRunsWithBundles() {
    assertThat(run(1, 3, Restrictions.free().withBundles()).failures()).isEmpty();
    assertThat(run(1, 10, Restrictions.smallRuns().withBundles()).failures()).isEmpty();
  }

  @Test
  void soAreRunsWithLeases() {
    assertThat(run(1, 6, Restrictions.smallRuns().withLeases()).failures()).isEmpty();
  }

  @Test
  void soAreRunsWithContacts() {
    assertThat(run(1, 6, Restrictions.smallRuns().withContacts()).failures()).isEmpty();
  }

  @Test
  @Tag("integration")
  void soAreRunsWithOrganisations() {
    assertThat(run(1, 6, Restrictions.smallRuns().withAccess()).failures()).isEmpty();
  }

  /** Trace F116. */
  @Test
  void soIsOneThatReplaysAnOpenAfterACorrectionOfTheTime() {
    Summary summary = run(7_300_026, 7_300_026, Restrictions.smallRuns().withAccess());
    assertThat(summary.runs()).isEqualTo(1);
    assertThat(summary.failures()).isEmpty();
  }

  /** A replica that lags holds the requests of the organisations' clients too. */
  @Test
  void soIsOneInWhichManyEnrolledClientsWait() {
    Summary summary = run(2_180_586_533L, 2_180_586_533L, Restrictions.smallRuns().withAccess());
    assertThat(summary.runs()).isEqualTo(1);
    assertThat(summary.failures()).isEmpty();
  }

  /** It has links to f+1 replicas, and is answered once one of them has repaired its files. */
  @Test
  @Tag("integration")
  void soIsOneInWhichAClientWaitsForARepair() {
    Summary summary = run(2_892_703_328L, 2_892_703_328L, Restrictions.free().withStore());
    assertThat(summary.runs()).isEqualTo(1);
    assertThat(summary.failures()).isEmpty();
  }

  /** The fresh seeds of the slow suites take each option alone. */
  @Test
  @Tag("slow")
  void soAreRunsWithCombinedOptions() {
    assertThat(run(1, 5, Restrictions.smallRuns().withGeo().withChanges()).failures()).isEmpty();
    assertThat(run(1, 100, Restrictions.smallRuns().withLeases().withChanges()).failures())
        .isEmpty();
  }

  @Test
  @Tag("slow")
  void soAreMoreRunsWithClientsThatMisuseSessions() {
    for (String adversary : List.of("client-foreign", "client-open-replay")) {
      assertThat(run(5, 20, Restrictions.free().withAdversary(adversary)).failures()).isEmpty();
    }
  }

  /** Once failed: a client that used another's session made every leader's batch look malformed. */
  @Test
  @Tag("integration")
  void aForeignSessionInABatchBlamesNobody() {
    Restrictions hunt = Restrictions.free().withAdversary("client-foreign");
    assertThat(run(1, 4, hunt).failures()).isEmpty();
  }

  /**
   * Once failed: one client's flood of OPENs deposed correct leaders, its own fairness delaying it.
   */
  @Test
  @Tag("integration")
  void aFloodOfOpensDeposesNobodyForLong() {
    Restrictions hunt = Restrictions.free().withAdversary("client-open-replay");
    assertThat(run(1, 4, hunt).failures()).isEmpty();
  }

  /**
   * Once failed: a replica that had forgotten deliveries in a crash, or everything, answered reads
   * from its old state, and an acknowledged write was not seen.
   */
  @Test
  void aRestartedReplicaAnswersNoReadBeforeItKnowsWhatItKnew() {
    assertThat(run(67641, 67641, Restrictions.smallRuns()).failures()).isEmpty();
  }

  /** Once failed: what one client flooded was forwarded in place of what another one waited for. */
  @Test
  @Tag("integration")
  void nobodyIsLeftOutBesideAFlood() {
    assertThat(run(771067, 771067, Restrictions.free()).failures()).isEmpty();
  }

  /** Once failed: vouches were asked for the first greylisted clients only. */
  @Test
  void noGreylistedClientIsLeftOut() {
    assertThat(run(32000382, 32000382, Restrictions.free()).failures()).isEmpty();
  }

  /**
   * Once failed: of a leader that died within the step of its SYNC the checkers saw the votes that
   * followed, and not the SYNC.
   */
  @Test
  void nothingIsSeenOfWhoIsDead() {
    assertThat(run(60405, 60405, Restrictions.free()).failures()).isEmpty();
  }

  /**
   * Once failed: a liar said that it had the decisions which would prove a state, and the others'
   * checkpoints went by meanwhile, so that nothing else could be taken any more.
   */
  @Test
  void aStateThatNobodyProvesIsGivenUpForANewerOne() {
    assertThat(run(31000473, 31000473, Restrictions.free()).failures()).isEmpty();
  }

  /**
   * Once failed: a client that reached six of ten replicas never learned that its session ended.
   */
  @Test
  @Tag("integration")
  void theEndOfASessionIsToldByThoseWhomTheClientCannotReach() {
    assertThat(run(33004243, 33004243, Restrictions.free()).failures()).isEmpty();
  }

  /**
   * Once failed: what memory had went first, and nothing was left of a small budget for the older
   * decisions without which a laggard could use none of it.
   */
  @Test
  void theOldestDecisionsComeInASmallBudgetToo() {
    assertThat(run(32001859, 32001859, Restrictions.free()).failures()).isEmpty();
  }

  /** Once failed: reads that had to be ordered took each place in the window that became free. */
  @Test
  @Tag("integration")
  void orderedCallsAreNotOvertakenByReadsForEver() {
    assertThat(run(54000069, 54000069, Restrictions.free().withBundles()).failures()).isEmpty();
  }

  /**
   * Once failed: timeouts could not grow, and were over before anybody asked for what he lacked.
   */
  @Test
  void whatIsLackingIsAskedForWithinTheLongestTimeout() {
    assertThat(run(59001616, 59001616, Restrictions.free().withBundles()).failures()).isEmpty();
  }

  /** Once failed: after a further restart it repeated what was left of the votes that it lost. */
  @Test
  void whoLostVotesRepeatsNoneOfThem() {
    assertThat(run(32000482, 32000482, Restrictions.free()).failures()).isEmpty();
  }

  /**
   * Once failed: when all members had joined later and the power failed, the proofs of their views
   * were of no use any more, and clients waited for ever.
   */
  @Test
  @Tag("integration")
  void newcomersAloneOutliveAPowerFailure() {
    Restrictions changing = Restrictions.free().withChanges();
    assertThat(run(12000369, 12000369, changing).failures()).isEmpty();
    assertThat(run(12000776, 12000776, changing).failures()).isEmpty();
  }

  /** Once failed: a leader took the word of a learner into its SYNC, which all others refused. */
  @Test
  @Tag("integration")
  void aLearnerHasNoSayInARegency() {
    assertThat(run(15000388, 15000388, Restrictions.free().withChanges()).failures()).isEmpty();
  }

  /** The same seed gives the same run, event by event. */
  @Test
  @Tag("integration")
  void aRunReplaysExactly() {
    for (long seed = 7; seed <= 9; seed++) {
      assertThat(trace(seed)).isEqualTo(trace(seed)).hasSizeGreaterThan(100);
    }
  }

  private static List<String> trace(long seed) {
    List<String> lines = new ArrayList<>();
    RunConfig config = RunConfig.draw(seed, Restrictions.smallRuns());
    Simulation.checked(config, Variant.standard(), lines::add).run();
    return lines;
  }

  private static Summary run(long first, long last, Restrictions restrictions) {
    return new SimulationRunner(SimulationRunner.Options.of(first, last, restrictions, null)).run();
  }

  @Test
  @Tag("integration")
  void soAreRunsWithChanges() {
    assertThat(run(1, 6, Restrictions.free().withChanges()).failures()).isEmpty();
  }
}
