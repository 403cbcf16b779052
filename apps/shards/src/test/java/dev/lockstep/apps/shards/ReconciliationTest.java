package dev.lockstep.apps.shards;

import static dev.lockstep.apps.shards.Fixtures.bytes;
import static dev.lockstep.apps.shards.Fixtures.range;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.apps.shards.DirectGroup.Parcel;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ReconciliationTest {
  private final List<DirectGroup> groups = DirectGroup.store("a", "b");
  private final DirectGroup a = groups.get(0);
  private final DirectGroup b = groups.get(1);

  private List<String> reconcile(List<DirectGroup> present, boolean takeOver) {
    DirectGroup.introduce(present);
    Reconciliation plan =
        new Reconciliation(
            present.stream().map(DirectGroup::status).toList(), Set.of("a"), takeOver);
    assertThat(plan.rewrites()).containsOnlyKeys("a");
    a.approved(
        Operation.REWRITE, out -> plan.rewrites().get("a").writeTo(out.text(a.generation())));
    return plan.changes();
  }

  @Test
  void aRestoredGroupGivesUpWhatItHadGivenAway() {
    a.store().put(bytes("m"), bytes("old"));
    byte[] backup = a.snapshot();
    a.move(b, range("m", null));
    a.restore(backup);
    assertThat(reconcile(groups, false))
        .anyMatch(line -> line.contains("deletes its outdated copy of [\"m\", end)"));
    assertThat(a.serves("m")).isFalse();
    assertThat(a.data.size()).isZero();
  }

  @Test
  void notesOfAnotherGenerationAreRefusedBeforeAndAfter() {
    byte[] backup = a.snapshot();
    Parcel forgotten = a.seal(a.plan(b, range("m", null)));
    a.restore(backup);
    Parcel early = a.seal(a.plan(b, range("m", null)));
    assertThatThrownBy(() -> b.adopt(early)).hasMessageContaining("another generation");
    a.install(backup);
    reconcile(groups, false);
    assertThatThrownBy(() -> b.adopt(forgotten)).hasMessageContaining("another generation");
    assertThat(a.serves("m")).isTrue();
  }

  @Test
  void aRangeThatArrivedAfterTheBackupIsReportedAsLost() {
    a.move(b, range("m", null));
    byte[] backup = a.snapshot();
    b.move(a, range("m", "p"));
    a.restore(backup);
    assertThat(reconcile(groups, false))
        .contains("Group a takes [\"m\", \"p\"), whose data is LOST.");
    assertThat(List.of(a.serves("m"), a.serves("p"))).containsExactly(true, false);
  }

  @Test
  void keysOfAMissingGroupAreTakenOnlyOnRequestAndASealedSliceIsRecovered() {
    a.store().put(bytes("m"), bytes("sealed"));
    a.seal(a.plan(b, range("m", null)));
    a.restore(a.snapshot());
    assertThatThrownBy(() -> reconcile(List.of(a), false)).hasMessageContaining("--take-over");
    reconcile(List.of(a), true);
    assertThat(a.store().get(bytes("m")).orElseThrow().value()).isEqualTo(bytes("sealed"));
    assertThat(a.status().outgoing()).isNull();
  }

  @Test
  void aRestoredGroupCannotReuseAnEpochThatADrainedOneHasSeen() {
    byte[] backup = a.snapshot();
    a.move(b, range("m", null));
    b.move(a, range("m", null));
    a.restore(backup);
    reconcile(List.of(a), false);
    Move reused = new Move("a", "b", 2, range("m", null));
    assertThat(b.attest(Operation.ATTEST_ADOPTED, reused, 0, 1)).isNotNull();
    assertThatThrownBy(() -> a.call(Operation.PLAN, reused::writeTo))
        .hasMessageContaining("outdated");
  }

  @Test
  void aRewriteIsRefusedIfTheMapHasChanged() {
    Rewrite stale = new Rewrite(a.status().map().digest(), a.status().map(), List.of());
    a.move(b, range("m", null));
    assertThatThrownBy(() -> a.approved(Operation.REWRITE, out -> stale.writeTo(out.text(""))))
        .hasMessageContaining("has changed");
  }
}
