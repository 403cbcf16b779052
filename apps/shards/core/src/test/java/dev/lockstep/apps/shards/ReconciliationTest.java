package dev.lockstep.apps.shards;

import static dev.lockstep.apps.shards.Fixtures.bytes;
import static dev.lockstep.apps.shards.Fixtures.range;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.MessageContext;
import dev.lockstep.apps.shards.DirectGroup.Parcel;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.testkit.TestContexts;
import java.time.Duration;
import java.util.List;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;

class ReconciliationTest {
  private final List<DirectGroup> groups = DirectGroup.store("a", "b", "c");
  private final DirectGroup a = groups.get(0);
  private final DirectGroup b = groups.get(1);
  private final DirectGroup c = groups.get(2);
  private final DirectStore store = new DirectStore(groups);
  private final DirectStore onlyA = new DirectStore(List.of(a));

  @Test
  void aRestoredGroupGivesUpWhatItHadGivenAway() {
    a.store().put(bytes("m"), bytes("old"));
    byte[] backup = a.snapshot();
    a.move(b, range("m", null));
    a.restore(backup);
    assertThat(store.reconcile())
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
    store.reconcile();
    assertThatThrownBy(() -> b.adopt(forgotten)).hasMessageContaining("another generation");
    assertThat(a.serves("m")).isTrue();
  }

  /** Backs up a and b, moves the key m to b, and restores b. Returns the backup of a. */
  private byte[] loseARange() {
    store.put("m", "old");
    byte[] ofA = a.snapshot();
    byte[] ofB = b.snapshot();
    a.move(b, range("m", null));
    b.restore(ofB);
    assertThat(store.reconcile())
        .last()
        .asString()
        .contains("[\"m\", end) is LOST", "later one of group b", "earlier one of group a");
    assertThat(store.get("m")).isEqualTo("not served");
    return ofA;
  }

  @Test
  void aLostRangeComesBackWithTheBackupOfItsFormerOwner() {
    a.restore(loseARange());
    assertThat(store.reconcile())
        .containsExactly(
            "Group a was restored, and serves again.",
            "Group a serves the lost range [\"m\", end) again, without any writes after its backup.");
    assertThat(store.get("m")).isEqualTo("old");
    assertThat(b.status().map().claims()).noneMatch(Claim::isLost);
  }

  @Test
  void theAdviceToRestoreAGroupSaysWhatThatCosts() {
    loseARange();
    assertThat(store.reconcile()).singleElement().asString().contains("back that group up first");
  }

  @Test
  void aRefusalSaysThatItsOptionReachesOtherRanges() {
    store.put("m", "old");
    byte[] ofA = a.snapshot();
    byte[] ofC = c.snapshot();
    a.move(b, range("m", "n"));
    b.move(a, range("m", "n"));
    a.restore(ofA);
    assertThatThrownBy(store::reconcile).hasMessageNotContaining("other ranges");
    store.reconcile("--give-up");
    ofA = a.snapshot();
    a.move(b, range("m", "n"));
    b.move(a, range("m", "n"));
    a.move(c, range("x", null));
    c.move(b, range("x", null));
    b.move(c, range("x", null));
    a.restore(ofA);
    c.restore(ofC);
    assertThatThrownBy(store::reconcile)
        .hasMessageContainingAll("[\"m\", \"n\")", "other ranges", "[\"x\", end)");
  }

  @Test
  void aRefusalNamesTheLostRangesThatItsOptionWouldServeEmpty() {
    loseARange();
    byte[] backup = a.snapshot();
    a.move(c, range("d", "e"));
    c.move(a, range("d", "e"));
    a.restore(backup);
    assertThatThrownBy(store::reconcile)
        .hasMessageContainingAll("[\"d\", \"e\")", "other ranges", "[\"m\", end)");
  }

  @Test
  void theFormerOwnerCanReturnToItsPresentStateAfterwards() {
    byte[] early = loseARange();
    store.put("a", "present");
    byte[] present = a.snapshot();
    a.restore(early);
    store.reconcile();
    a.move(b, range("m", null));
    a.restore(present);
    store.reconcile();
    assertThat(List.of(store.get("a"), store.get("m"))).containsExactly("present", "old");
  }

  @Test
  void aLostRangeStaysMarkedUntilItIsGivenUp() {
    loseARange();
    b.restart();
    assertThat(store.reconcile()).singleElement().asString().contains("--give-up");
    assertThat(b.status().map().claims()).anyMatch(Claim::isLost);
    assertThat(store.reconcile("--give-up"))
        .containsExactly("Group b takes [\"m\", end), whose data is LOST.");
    assertThat(store.get("m")).isEqualTo("absent");
    assertThat(store.reconcile()).isEmpty();
  }

  @Test
  void aCopyOfARangeThatWasGivenUpIsDeletedOnlyByChoice() {
    byte[] backup = loseARange();
    store.reconcile("--give-up");
    b.move(c, range("m", null));
    a.restore(backup);
    assertThatThrownBy(store::reconcile).hasMessageContainingAll("--keep a", "--keep c");
    assertThat(store.reconcile("--keep a")).anyMatch(line -> line.contains("Group c deletes"));
    assertThat(store.get("m")).isEqualTo("old");
  }

  @Test
  void aGroupThatReturnsAfterATakeOverKeepsItsCopyUntilTheOperatorChooses() {
    store.put("m", "old");
    a.move(b, range("m", null));
    onlyA.reconcile("--take-over");
    assertThatThrownBy(store::reconcile).hasMessageContainingAll("--keep a", "--keep b");
    store.reconcile("--keep b");
    assertThat(store.get("m")).isEqualTo("old");
  }

  @Test
  void anOlderCopyIsServedOnlyOnRequest() {
    store.put("m", "old");
    byte[] backup = a.snapshot();
    a.move(b, range("m", null));
    store.put("m", "newer");
    b.move(a, range("m", null));
    a.restore(backup);
    assertThatThrownBy(store::reconcile)
        .hasMessageContainingAll("older copy", "earlier one of group b", "--give-up");
    assertThat(store.reconcile("--give-up")).anyMatch(line -> line.contains("writes are LOST"));
    assertThat(store.get("m")).isEqualTo("old");
  }

  @Test
  void thePartOfASliceThatOnlyItsSourceStillHoldsReturnsToIt() {
    store.put("m", "sealed");
    store.put("n", "sealed");
    byte[] backup = b.snapshot();
    b.adopt(a.seal(a.plan(b, range("m", null))));
    b.move(c, range("n", null));
    b.restore(backup);
    store.reconcile();
    assertThat(List.of(store.get("m"), store.get("n"))).containsOnly("sealed");
  }

  @Test
  void aSliceThatItsSourceCannotTakeBackIsNotDroppedUnasked() {
    store.put("m", "sealed");
    byte[] backup = b.snapshot();
    b.adopt(a.seal(a.plan(b, range("m", null))));
    b.move(a, range("n", null));
    b.restore(backup);
    assertThatThrownBy(store::reconcile).hasMessageContainingAll("slice", "--give-up");
    store.reconcile("--give-up");
    assertThat(store.get("m")).isEqualTo("absent");
  }

  @Test
  void aReplayedSliceCannotEnterALostRange() {
    byte[] ofB = b.snapshot();
    byte[] ofC = c.snapshot();
    Move plan = a.plan(b, range("m", null));
    Parcel parcel = a.seal(plan);
    a.finish(plan, b);
    b.move(a, range("m", null));
    a.move(c, range("m", null));
    b.restore(ofB);
    c.restore(ofC);
    store.reconcile();
    b.expect(plan, 0);
    b.adopt(parcel);
    assertThat(store.get("m")).isEqualTo("not served");
  }

  @Test
  void keysOfAMissingGroupAreTakenOnlyOnRequestAndASealedSliceIsRecovered() {
    a.store().put(bytes("m"), bytes("sealed"));
    a.seal(a.plan(b, range("m", null)));
    a.restore(a.snapshot());
    assertThatThrownBy(() -> onlyA.reconcile()).hasMessageContaining("--take-over");
    onlyA.reconcile("--take-over");
    assertThat(a.store().get(bytes("m")).orElseThrow().value()).isEqualTo(bytes("sealed"));
    assertThat(a.status().outgoing()).isNull();
  }

  @Test
  void aRestoredGroupCannotReuseAnEpochThatADrainedOneHasSeen() {
    byte[] backup = a.snapshot();
    a.move(b, range("m", null));
    b.move(a, range("m", null));
    a.restore(backup);
    onlyA.reconcile();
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

  @Test
  void aDiscardedVersionIsNotGivenOutAgainByAnyGroup() {
    store.put("m", "kept");
    byte[] backup = a.snapshot();
    long discarded = a.store().put(bytes("m"), bytes("discarded"));
    a.restore(backup);
    store.reconcile();
    a.move(b, range("m", null));
    assertThat(b.store().put(bytes("m"), bytes("new"))).isGreaterThan(discarded);
  }

  @Test
  void theGroupThatTakesARangeBackCountsAboveItsDiscardedVersions() {
    store.put("m", "kept");
    byte[] backup = b.snapshot();
    b.adopt(a.seal(a.plan(b, range("m", "n"))));
    long discarded = b.store().put(bytes("m"), bytes("discarded"));
    b.restore(backup);
    store.reconcile();
    assertThat(store.owner("m").store().put(bytes("m"), bytes("new"))).isGreaterThan(discarded);
  }

  @Test
  void handoversOutlastARestartAndEndAfterFifteenMinutes() {
    a.move(b, range("m", null));
    byte[] backup = a.snapshot();
    a.restore(backup);
    store.reconcile();
    a.restart();
    b.restart();
    assertThat(handovers(a, "m")).containsExactly("a 1");
    assertThat(handovers(b, "m")).contains("a 2");
    assertThat(handovers(b, "c")).isEmpty();
    DirectGroup.pass(Duration.ofMinutes(16));
    assertThat(handovers(a, "m")).isEmpty();
  }

  @Test
  void aRestoredGroupRemembersTheTenureThatTheReconciliationEnds() {
    byte[] backup = a.snapshot();
    a.move(b, range("m", null));
    a.restore(backup);
    store.reconcile();
    assertThat(handovers(a, "m")).containsExactly("a 1");
  }

  @Test
  void anOwnerExecutesNothingInATenureThatHasEnded() {
    a.move(b, range("m", null));
    b.move(a, range("m", null));
    byte[] put =
        new ByteWriter()
            .u8(KeyValueCommand.FORMAT)
            .u8(1)
            .bytes(bytes("m"))
            .bytes(bytes("v"))
            .toByteArray();
    LongFunction<byte[]> call =
        epoch ->
            a.shard.executeOrdered(
                Operation.CALL_IN_TENURE.with(out -> out.i64(epoch).bytes(put)),
                new TestContexts().ordered());
    assertThat(call.apply(1)).containsExactly(Wire.NOT_HERE);
    assertThat(a.data.size()).isZero();
    call.apply(a.status().map().claimOfStart(range("m", null)).epoch());
    assertThat(a.data.size()).isOne();
  }

  @Test
  void onlyASnapshotWithHandoversHasVersion2() {
    byte[] before = a.snapshot();
    assertThat(before).startsWith('S', 'H', 'D', 1);
    a.move(b, range("m", null));
    assertThat(a.snapshot()).startsWith('S', 'H', 'D', 2);
    a.restore(before);
    assertThat(a.snapshot()).isEqualTo(before);
  }

  @Test
  void earlierRulesKnowNoHandovers() {
    MessageContext.BatchContext batch = new MessageContext.BatchContext(1, 0, 0, 1L << 60, 0);
    MessageContext earlier =
        new MessageContext(batch.withRulesVersion(4), TestContexts.CLIENT, 1, 1, 0);
    a.shard.executeOrdered(Operation.SEAL.with(a.plan(b, range("m", null))::writeTo), earlier);
    assertThat(a.serves("m")).isFalse();
    assertThat(handovers(a, "m")).isEmpty();
    byte[] query = Operation.HANDOVERS.with(range("m", null)::writeTo);
    assertThat(a.shard.executeOrdered(query, earlier))
        .isEqualTo(a.data.executeOrdered(query, earlier));
  }

  private static List<String> handovers(DirectGroup group, String key) {
    return group
        .call(
            Operation.HANDOVERS,
            KeyRange.only(bytes(key))::writeTo,
            in -> Wire.list(in, Claim::read))
        .stream()
        .map(claim -> claim.group() + " " + claim.epoch())
        .toList();
  }
}
