package dev.lockstep.simulator.mutant;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.simulator.check.LinearizabilityChecker;
import dev.lockstep.simulator.machine.Variant;
import dev.lockstep.simulator.plan.RunConfig;
import dev.lockstep.simulator.run.RunResult;
import dev.lockstep.simulator.run.Simulation;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The quick part of {@code lockstep sim --mutants}: rules whose absence shows within a few seeds.
 */
class MutantHuntTest {
  private static final List<String> QUICK =
      List.of(
          "quorum-2f+1",
          "installed-too-early",
          "lock-at-zero",
          "leader-chooses-prefix",
          "range-too-short",
          "sync-not-checked",
          "prefix-by-one-certificate",
          "epoch-per-instance");

  @Test
  @Tag("integration")
  void brokenRulesAreNoticed() {
    for (String name : QUICK) {
      MutantHunt.Finding finding = MutantHunt.hunt(Mutants.named(name), 100);
      assertThat(finding.isCaught()).as(name).isTrue();
    }
  }

  @Test
  @Tag("slow")
  void readsWithoutTheBarrierAreNotLinearizableInBothModes() {
    for (String name : List.of("no-read-barrier", "no-read-barrier-cft")) {
      Mutant mutant = Mutants.named(name);
      assertThat(MutantHunt.hunt(mutant, 100).caughtBy()).as(name).isEqualTo("I19");
      assertThat(IntStream.rangeClosed(1, 2_000).anyMatch(seed -> clientsNotice(mutant, seed)))
          .as(name)
          .isTrue();
    }
  }

  /**
   * Runs without the other checkers, which would end the run before a client gets a stale reply.
   */
  private static boolean clientsNotice(Mutant mutant, long seed) {
    RunConfig config = RunConfig.draw(seed, mutant.hunt());
    RunResult result =
        new Simulation(config, mutant.variant(), List.of(new LinearizabilityChecker()), null).run();
    return result.isViolated() && result.violation().check().equals("LINEARIZABLE");
  }

  @Test
  void soundRulesAreNot() {
    Mutant sound =
        new Mutant(
            "sound", "nothing", false, Variant.standard(), Mutants.named("lock-at-zero").hunt());
    assertThat(MutantHunt.hunt(sound, 10).isCaught()).isFalse();
  }
}
