package dev.lockstep.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.simulator.machine.Variant;
import dev.lockstep.simulator.mutant.MutantHunt;
import dev.lockstep.simulator.mutant.Mutants;
import dev.lockstep.simulator.plan.Restrictions;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A crowd recovers on virtual time, and does not without the rules for it (F118, F119). */
@Tag("integration")
@NullMarked
class CrowdTest {
  @Test
  void aCrowdIsServedAgainWithoutALeaderChange() {
    Restrictions crowds = Mutants.named("sends-without-links").hunt();

    assertThat(SimulationRunner.runOne(1, crowds, Variant.standard(), null).violation()).isNull();
  }

  @ParameterizedTest
  @ValueSource(strings = {"handshakes-in-kernel-order", "sends-without-links"})
  void theSeedsFindItsOutages(String mutant) {
    assertThat(MutantHunt.hunt(Mutants.named(mutant), 10).caughtBy()).isEqualTo("V10");
  }
}
