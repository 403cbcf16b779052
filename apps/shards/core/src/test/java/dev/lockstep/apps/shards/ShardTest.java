package dev.lockstep.apps.shards;

import static dev.lockstep.apps.shards.Fixtures.bytes;
import static dev.lockstep.apps.shards.Fixtures.range;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.Attesting;
import dev.lockstep.api.Snapshot;
import dev.lockstep.apps.shards.DirectGroup.Parcel;
import dev.lockstep.apps.shards.DirectGroup.Redirect;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.services.ServiceException;
import dev.lockstep.services.Services;
import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.kv.KeyValueService;
import dev.lockstep.services.kv.KeyValueStore;
import dev.lockstep.testkit.TestContexts;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The ownership rules, on services that are called directly. */
class ShardTest {
  private final List<DirectGroup> groups = DirectGroup.store("a", "b", "c");
  private final DirectGroup a = groups.get(0);
  private final DirectGroup b = groups.get(1);
  private final DirectGroup c = groups.get(2);

  private void fill(String keys) {
    keys.chars()
        .mapToObj(Character::toString)
        .forEach(key -> a.store().put(bytes(key), bytes(key.repeat(5))));
  }

  private static void assertRefused(DirectGroup group, Runnable step, String reason) {
    byte[] before = group.snapshot();
    assertThatThrownBy(step::run).isInstanceOf(ShardException.class).hasMessageContaining(reason);
    assertThat(group.snapshot()).isEqualTo(before);
  }

  @Test
  void onlyTheSealedSlicePausesAndSlicesJoinAgain() {
    fill("amnopqz");
    Move plan = a.plan(b, range("m", "z"));
    Parcel first = a.seal(plan);
    assertThat(first.slice().range()).isEqualTo(range("m", "o"));
    assertThat(List.of(a.serves("m"), b.serves("m"), a.serves("o")))
        .containsExactly(false, false, true);
    assertThatThrownBy(() -> a.store().count(Optional.empty(), Optional.empty()))
        .isInstanceOf(Redirect.class);
    a.store().put(bytes("q"), bytes("later"));
    a.finish(plan, b);
    assertThat(b.store().get(bytes("q")).orElseThrow().value()).isEqualTo(bytes("later"));
    assertThat(b.status().map().within(plan.range())).containsExactly(plan.claim());
    assertThat(a.status().outgoing()).isNull();
    assertThat(a.data.stateBytes()).isEqualTo(2 * 102);
    assertThat(b.data.stateBytes()).isEqualTo(5 * 102);
  }

  @Test
  void aVersionNeverReturns() {
    fill("abc");
    long deleted = a.store().put(bytes("k"), bytes("old"));
    a.store().delete(bytes("k"));
    a.move(b, range("b", null));
    assertThat(b.store().get(bytes("c")).orElseThrow().version()).isEqualTo(3);
    assertThat(b.store().put(bytes("k"), bytes("new"))).isGreaterThan(deleted);
  }

  @Test
  void anAdoptionWithoutAValidProofHasNoEffect() {
    fill("mn");
    Move plan = a.plan(b, range("m", null));
    Parcel good = a.seal(plan);
    Move slice = good.slice();
    byte[] changed = good.data().clone();
    changed[changed.length - 9] ^= 1;
    assertRefused(b, () -> b.adopt(new Parcel(slice, changed, good.note())), "other data");
    Move narrower = slice.on(range("m", "x"));
    assertRefused(
        b, () -> b.adopt(new Parcel(narrower, good.data(), good.note())), "another slice");
    for (int[] signers : new int[][] {{0}, {1, 1}}) {
      String note = a.attest(Operation.ATTEST_SEALED, slice, signers);
      assertRefused(b, () -> b.adopt(new Parcel(slice, good.data(), note)), "signatures of 2");
    }
    String padded = a.attest(Operation.ATTEST_SEALED, slice, 0, 1, 1, 1, 1);
    assertRefused(b, () -> b.adopt(new Parcel(slice, good.data(), padded)), "more signatures");
    String foreign = c.sign(sealed(slice, good.data()), 0, 1);
    assertRefused(b, () -> b.adopt(new Parcel(slice, good.data(), foreign)), "another group");

    Move diverted = new Move("a", "c", plan.epoch(), slice.range());
    c.expect(diverted, 0);
    assertRefused(c, () -> c.adopt(good), "no plan");
    assertRefused(
        c, () -> c.adopt(new Parcel(diverted, good.data(), good.note())), "another slice");
    b.adopt(good);
    assertThat(b.serves("m")).isTrue();
  }

  private static Attesting.Statement sealed(Move slice, byte[] data) {
    return new Attesting.Statement(Move.SEALED, slice.lines(DirectGroup.STORE, Digest.hash(data)));
  }

  @Test
  void aReplayedAdoptionDoesNotBringARangeBack() {
    fill("m");
    Move plan = a.plan(b, range("m", null));
    Parcel parcel = a.seal(plan);
    a.deliver(parcel, b);
    b.store().put(bytes("m"), bytes("newer"));
    b.adopt(parcel);
    assertThat(b.store().get(bytes("m")).orElseThrow().value()).isEqualTo(bytes("newer"));
    b.move(c, range("m", null));
    byte[] before = b.snapshot();
    assertThat(b.status().incoming()).containsExactly(plan);
    b.adopt(parcel);
    assertThat(b.snapshot()).isEqualTo(before);
  }

  @Test
  void dataIsDroppedOnlyAfterItsAdoptionAndNeverOnceItHasReturned() {
    fill("m");
    Parcel parcel = a.seal(a.plan(b, range("m", null)));
    Move slice = parcel.slice();
    assertThat(b.attest(Operation.ATTEST_ADOPTED, slice, 0, 1)).isNull();
    assertThat(a.attest(Operation.ATTEST_ADOPTED, slice, 0, 1)).isNull();
    String forged =
        b.sign(new Attesting.Statement(Move.ADOPTED, slice.lines(DirectGroup.STORE)), 3);
    assertRefused(a, () -> a.drop(slice, forged), "signatures of 2");
    b.adopt(parcel);
    String otherTopic = b.attest(Operation.ATTEST_SEALED, slice, 0, 1);
    assertRefused(a, () -> a.drop(slice, otherTopic), "topic");
    b.move(a, range("m", null));
    a.drop(slice, b.attest(Operation.ATTEST_ADOPTED, slice, 0, 1));
    assertThat(a.attest(Operation.ATTEST_SEALED, slice, 0, 1)).contains(Move.GONE);
    assertThat(a.status().outgoing()).isNull();
    assertThat(a.store().get(bytes("m"))).isPresent();
  }

  @Test
  void aCompromisedGroupCannotPlantKeysOutsideAPlan() {
    fill("am");
    byte[] data = new KeyValuePartitions(a.data).exportRange(KeyRange.ALL, 1000).data().array();
    Move forged = new Move("c", "b", 99, range("m", null));
    Parcel parcel = new Parcel(forged, data, c.sign(sealed(forged, data), 0, 1));
    assertRefused(b, () -> b.adopt(parcel), "no plan");
    b.expect(forged.on(range("m", "n")), 0);
    assertRefused(b, () -> b.adopt(parcel), "no plan");
    b.expect(forged, 0);
    assertRefused(b, () -> b.adopt(parcel), "cannot import");
    Move owned = new Move("c", "a", 99, KeyRange.ALL);
    a.expect(owned, 0);
    assertRefused(
        a, () -> a.adopt(new Parcel(owned, data, c.sign(sealed(owned, data), 0, 1))), "owns keys");
  }

  @Test
  void onlyTheMoverPlansAndOnlyTheManagersConfigure() {
    Move plan = a.nextPlan(b, KeyRange.ALL);
    for (Operation operation : Operation.values()) {
      if (operation.access() == Operation.Access.MOVER) {
        assertRefused(
            a,
            () -> a.callAs(DirectGroup.STRANGER, operation.with(plan::writeTo), in -> 0),
            "may not move");
      } else if (operation.access() == Operation.Access.MANAGERS) {
        assertRefused(
            a,
            () -> a.call(operation, out -> out.bytes(new byte[0]).bytes(new byte[8])),
            "approval");
      }
    }
    byte[] appoint = a.approvedCommand(Operation.APPOINT, out -> {});
    assertRefused(a, () -> a.callAs(DirectGroup.STRANGER, appoint, in -> 0), "approval");
    a.callAs(TestContexts.CLIENT, appoint, in -> 0);
    assertRefused(a, () -> a.callAs(TestContexts.CLIENT, appoint, in -> 0), "approval");
    assertRefused(
        b,
        () -> b.approved(Operation.JOIN, out -> out.i64(1).text("b").text("").flag(true)),
        "already");
    assertRefused(
        a, () -> a.call(Operation.VIEWS, out -> out.text("b").bytes(c.trust())), "another group");
    byte[] unordered =
        a.shard.executeUnordered(
            Operation.PLAN.with(plan::writeTo), new TestContexts().unordered());
    assertThat(new String(unordered, UTF_8)).contains("must be ordered");
  }

  @Test
  void plansAreBoundedAndCanBeCancelledBetweenSlices() {
    fill("abcdefghijklmnopqrstuvwxyz");
    assertRefused(
        b, () -> b.call(Operation.PLAN, b.nextPlan(a, KeyRange.ALL)::writeTo), "does not own");
    for (long epoch : new long[] {1, Long.MAX_VALUE, Long.MIN_VALUE}) {
      assertRefused(
          a,
          () -> a.call(Operation.PLAN, new Move("a", "b", epoch, KeyRange.ALL)::writeTo),
          "outdated");
    }
    assertRefused(
        a,
        () -> a.call(Operation.PLAN, new Move("a", "x", 2, KeyRange.ALL)::writeTo),
        "does not know");
    Move plan = a.plan(b, KeyRange.ALL);
    assertRefused(
        a, () -> a.call(Operation.PLAN, a.nextPlan(c, range("y", null))::writeTo), "unfinished");
    for (int i = 0; i < Ownership.MAX_SEALED; i++) {
      a.seal(plan);
    }
    assertRefused(a, () -> a.seal(plan), "too many slices");
    assertThat(a.conditions()).isEmpty();
    a.nanos += TimeUnit.SECONDS.toNanos(11);
    assertThat(a.conditions()).singleElement().asString().contains("DEGRADED", "8 sealed slices");
    assertThat(a.call(Operation.CANCEL, plan::writeTo, ByteReader::flag)).isTrue();
    assertThat(a.serves("a")).isFalse();
    a.finish(plan, b);
    assertThat(b.status().owned(KeyRange.ALL)).containsExactly(range("", "q"));
    assertThat(a.status().owned(KeyRange.ALL)).containsExactly(range("q", null));
    assertThat(a.conditions()).isEmpty();
  }

  @Test
  void theTargetReservesRoomAndNeverRefusesASealedSlice() {
    fill("mnop");
    a.move(b, range("", "b"));
    b.setQuota(400);
    assertRefused(b, () -> a.plan(b, range("m", null)), "needs 408 bytes");
    b.setQuota(500);
    Move plan = a.plan(b, range("m", null));
    b.restart();
    assertThatThrownBy(() -> b.store().put(bytes("a"), bytes("x")))
        .isInstanceOf(ServiceException.class)
        .hasMessageContaining("quota");
    a.store().put(bytes("p"), new byte[200]);
    assertThat(b.adopt(a.seal(plan))).isFalse();
    assertThat(b.adopt(a.seal(plan))).isFalse();
    assertThat(b.adopt(a.seal(plan))).isTrue();
    a.finish(plan, b);
    b.store().delete(bytes("p"));
    b.store().put(bytes("a"), new byte[97]);
    assertThat(b.data.stateBytes()).isEqualTo(500);
  }

  @Test
  void epochsBoundsAndTheMapAreLimited() {
    assertRefused(
        b, () -> b.expect(new Move("a", "b", Long.MAX_VALUE, KeyRange.ALL), 0), "too high");
    Move tooLong = a.nextPlan(b, range("k".repeat(9000), null));
    assertRefused(a, () -> a.call(Operation.PLAN, tooLong::writeTo), "at most 8193");
    String prefix = "k".repeat(8000);
    assertThatThrownBy(() ->
            IntStream.range(10, 30).forEach(i -> a.move(b, range(prefix + i, prefix + i + "x"))))
        .hasMessageContaining("map is full");
    b.move(a, range(prefix + 10, prefix + "10x"));
    a.move(b, range("", prefix + 11));
  }

  @Test
  void theLargestEntryIsASliceOfItsOwn() {
    KeyValuePartitions store = new KeyValuePartitions(a.data);
    for (int i = 1; i <= 2; i++) {
      byte[] key = new byte[KeyValueService.KEY_BYTES_MAX];
      Arrays.fill(key, (byte) -i);
      a.store().put(key, new byte[KeyValueService.VALUE_BYTES_MAX]);
    }
    assertThat(store.exportRange(KeyRange.ALL, Ownership.SLICE_BYTES).range().to()).isNotNull();
    a.move(b, KeyRange.ALL);
    assertThat(b.store().count(Optional.empty(), Optional.empty())).isEqualTo(2);
  }

  @Test
  void aSnapshotIsNotChangedByLaterSteps() {
    fill("mnop");
    Move plan = a.plan(b, range("m", null));
    a.seal(plan);
    byte[] expected = a.snapshot();
    Snapshot early = a.shard.snapshot();
    a.finish(plan, b);
    assertThat(DirectGroup.written(early)).isEqualTo(expected);
  }

  @Test
  void plainClientsReachNoKeyAndAGroupOutsideAStoreServesNone() {
    KeyValueStore plain =
        new KeyValueStore(
            new RoutedInvoker(
                (command, ordered, blocking) ->
                    CompletableFuture.completedFuture(
                        a.shard.executeOrdered(command, new TestContexts().ordered())),
                () -> false));
    assertThatThrownBy(() -> plain.put(bytes("k"), bytes("v"))).hasMessageContaining("is a shard");
    assertThat(new DirectGroup("d").serves("k")).isFalse();
    assertThatThrownBy(() -> Shard.around(Services.create("map")))
        .hasMessageContaining("Partitionable");
  }

  /**
   * A new operation of kv would pass the ownership check unless {@link KeyValueCommand} knew it.
   */
  @Test
  void routingKnowsEveryOperationOfTheStore() {
    byte[] next = {KeyValueCommand.FORMAT, KeyValueCommand.COUNT + 1};
    assertThat(new String(a.data.executeOrdered(next, new TestContexts().ordered()), UTF_8))
        .contains("no operation");
  }

  @Test
  void damagedCommandsNeitherThrowNorChangeAnything() {
    fill("m");
    Parcel parcel = a.seal(a.plan(b, range("m", null)));
    byte[] adopt =
        Operation.ADOPT.with(out -> {
          parcel.slice().writeTo(out);
          out.bytes(parcel.data()).text(parcel.note());
        });
    byte[] before = b.snapshot();
    TestContexts contexts = new TestContexts();
    Random random = new Random(1);
    for (int i = 0; i < adopt.length; i++) {
      byte[] flipped = adopt.clone();
      flipped[i] ^= (byte) (1 << random.nextInt(8));
      byte[] other =
          Operation.values()[i % Operation.values().length].with(
              Arrays.copyOfRange(adopt, 7, Math.max(7, i / 8)));
      for (byte[] damaged : List.of(flipped, Arrays.copyOf(adopt, i), other)) {
        b.shard.executeOrdered(damaged, contexts.ordered(DirectGroup.STRANGER));
        b.shard.answer(damaged, contexts.unordered());
        b.shard.attest(damaged, contexts.unordered());
      }
    }
    assertThat(b.snapshot()).isEqualTo(before);
  }
}
