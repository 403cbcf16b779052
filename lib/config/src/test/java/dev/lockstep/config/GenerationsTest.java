package dev.lockstep.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.view.Domains;
import dev.lockstep.protocol.view.Extensions;
import dev.lockstep.protocol.view.RulesVersion;
import dev.lockstep.protocol.view.View;
import java.util.List;
import org.junit.jupiter.api.Test;

class GenerationsTest {
  private static final ClusterConfig CLUSTER = TrustTest.CLUSTER;
  private static final View FIRST = CLUSTER.view().withRulesVersion(RulesVersion.SECOND);
  private static final Domains FOUNDED = CLUSTER.domains();

  private static Domains restored(Domains before, long after, int carried) {
    return before.restoredAfter(after, Generations.newId(before, FIRST, carried, 1000));
  }

  @Test
  void carriedRequestsBelongToTheGenerationBefore() {
    Domains now = restored(FOUNDED, 10, 3);
    assertThat(Generations.restoresUnderSecondRules(now, FIRST)).containsExactly(13L);
    assertThat(Generations.nameOfRequests(now, 13)).isEqualTo(FOUNDED.now());
    assertThat(Generations.nameOfRequests(now, 14)).isEqualTo(now.now());
    assertThat(Generations.lastEnded(now, FOUNDED.now())).isTrue();
  }

  @Test
  void aRestoreThatCarriesNothingMeansWhatItDid() {
    Domains now = restored(restored(FOUNDED, 10, 0), 20, 0);
    assertThat(Generations.restoresUnderSecondRules(now, FIRST)).containsExactly(10L, 20L);
    assertThat(Generations.restoredVersions(now, FIRST)).containsExactly(1, 1);
    for (long instance = 1; instance < 30; instance++) {
      assertThat(Generations.nameOfRequests(now, instance)).isEqualTo(now.at(instance));
    }
  }

  @Test
  void aRestoreRemembersTheVersionOfOneThatItUndoes() {
    Digest id = Generations.newId(restored(FOUNDED, 20, 0), FIRST, 2, 1000);
    Domains now = FOUNDED.restoredAfter(10, id);
    View upgraded = FIRST.raisedTo(Extensions.ofService(3));
    assertThat(Generations.restoredVersions(now, upgraded)).containsExactly(1);
    assertThat(Generations.restoresUnderSecondRules(now, upgraded)).containsExactly(12L);
    assertThat(Generations.restoredVersions(restored(FOUNDED, 10, 2), upgraded)).containsExactly(3);
  }

  @Test
  void aLaterRestoreCutsThemShort() {
    Domains now = restored(restored(FOUNDED, 10, 3), 11, 0);
    assertThat(Generations.restoresUnderSecondRules(now, FIRST)).containsExactly(11L, 11L);
    assertThat(Generations.nameOfRequests(now, 11)).isEqualTo(FOUNDED.now());
    assertThat(Generations.nameOfRequests(now, 12)).isEqualTo(now.now());
  }

  @Test
  void aGenerationThatOnlyVotedKeepsItsRequests() {
    Domains second = restored(FOUNDED, 10, 0);
    assertThat(Generations.nameOfRequests(restored(second, 10, 1), 11)).isEqualTo(second.now());
  }

  @Test
  void theViewBeforeTheRestoreHasSignedForThem() {
    View next =
        new View(
            1,
            11,
            FIRST.mode(),
            FIRST.window(),
            FIRST.members(),
            FIRST.faults(),
            FIRST.leaderOrder(),
            0,
            FIRST.limits(),
            FIRST.learners(),
            FIRST.managers(),
            List.of());
    Domains now =
        new Domains(
            FOUNDED.founding(),
            List.of(new Domains.Restored(10, Generations.newId(FOUNDED, FIRST, 2, 1000), next)));
    assertThat(Generations.viewOfRequests(now, 10, FIRST, null)).isSameAs(FIRST);
    assertThat(Generations.viewOfRequests(now, 12, next, FIRST)).isSameAs(FIRST);
    assertThat(Generations.viewOfRequests(now, 13, next, FIRST)).isSameAs(next);
    assertThat(Generations.viewOfRequests(restored(FOUNDED, 20, 2), 21, next, FIRST))
        .isSameAs(next);
  }

  @Test
  void eachRestoreHasAHigherFloorWhichBeginsAfterItsCarriedInstances() {
    Domains once = FOUNDED.restoredAfter(10, Generations.newId(FOUNDED, FIRST, 2, 5_000));
    assertThat(Generations.numberFloor(once, 12)).isZero();
    assertThat(Generations.numberFloor(once, 13)).isEqualTo(5_000);
    // An older backup drops the entry of that restore, and this machine's clock is behind.
    Domains twice = FOUNDED.restoredAfter(4, Generations.newId(once, FIRST, 0, 3_000));
    assertThat(Generations.numberFloor(twice, 5)).isGreaterThan(1L << 40);
  }
}
