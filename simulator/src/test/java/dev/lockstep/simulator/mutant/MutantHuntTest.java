package dev.lockstep.simulator.mutant;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.simulator.machine.Variant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The quick part of {@code lockstep sim --mutants}: rules whose absence shows within a few seeds.
 */
class MutantHuntTest {
  private static final int IN_EVERY_BUILD = 8;
  private static final List<String> QUICK =
      List.of(
          "quorum-2f+1",
          "installed-too-early",
          "lock-at-zero",
          "leader-chooses-prefix",
          "range-too-short",
          "sync-not-checked",
          "prefix-by-one-certificate",
          "epoch-per-instance",
          "accept-names-no-instance",
          "mixed-digests",
          "own-vote-before-durable",
          "accepts-not-checked",
          "valid-at-decide",
          "clock-not-compared",
          "fetched-body-vouches",
          "no-decisions-handed-out",
          "votes-forgotten",
          "promise-forgotten",
          "log-shorter-than-votes",
          "votes-not-persisted",
          "write-before-record",
          "reply-before-durable",
          "unverified-pushes",
          "pushes-by-position",
          "log-tail-unverified",
          "endless-restarts",
          "late-requests-counted",
          "status-resets-filler-timer",
          "pushes-dropped-after-restart",
          "tentative-read-answered",
          "read-survives-rollback",
          "tentative-of-any-regency");

  @Test
  void brokenRulesAreNoticed() {
    hunt(QUICK.subList(0, IN_EVERY_BUILD));
  }

  @Test
  @Tag("slow")
  void soAreTheOthers() {
    hunt(QUICK.subList(IN_EVERY_BUILD, QUICK.size()));
  }

  @Test
  @Tag("slow")
  void everyConditionOfLeasesIsNeeded() {
    List<String> names =
        Mutants.all().stream().map(Mutant::name).filter(name -> name.startsWith("lease-")).toList();
    assertThat(names).isNotEmpty();
    hunt(names);
  }

  private static void hunt(List<String> names) {
    for (String name : names) {
      MutantHunt.Finding finding = MutantHunt.hunt(Mutants.named(name), 100);
      assertThat(finding.isCaught()).as(name).isTrue();
    }
  }

  @Test
  @Tag("slow")
  void readsWithoutTheBarrierAreNotLinearizableInBothModes() {
    for (String name : List.of("no-read-barrier", "no-read-barrier-cft")) {
      MutantHunt.Finding finding = MutantHunt.hunt(Mutants.named(name), 2_000);
      assertThat(finding.caughtBy()).as(name).isEqualTo("LINEARIZABLE");
    }
  }

  @Test
  void soundRulesAreNot() {
    Mutant sound =
        new Mutant(
            "sound", "nothing", false, Variant.standard(), Mutants.named("lock-at-zero").hunt());
    assertThat(MutantHunt.hunt(sound, 10).isCaught()).isFalse();
  }
}
