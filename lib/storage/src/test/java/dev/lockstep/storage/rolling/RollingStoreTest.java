package dev.lockstep.storage.rolling;

import static dev.lockstep.storage.rolling.TestStore.PIECE;
import static dev.lockstep.storage.rolling.TestStore.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.SortedStore;
import dev.lockstep.protocol.bytes.Digest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RollingStoreTest {
  private final TestStore first = new TestStore();
  private final TestStore second = new TestStore();

  private static void write(TestStore target, long seed, int count, int keys) {
    Random random = new Random(seed);
    for (int i = 0; i < count; i++) {
      byte[] value = new byte[random.nextInt(40)];
      random.nextBytes(value);
      if (random.nextInt(5) == 0) {
        target.store.delete(key(random.nextInt(keys)));
      } else {
        target.store.put(key(random.nextInt(keys)), value);
      }
    }
  }

  @Test
  void theBytesDoNotDependOnWhenCheckpointsWereTakenOrRestored() throws IOException {
    for (int round = 0; round < 60; round++) {
      write(first, round, 17, 200);
      write(second, round, 17, 200);
      if (round % 7 == 0) {
        second.restore(second.checkpoint());
      }
    }
    assertThat(second.checkpoint()).isEqualTo(first.checkpoint());
  }

  /** Counts the steps that removals shift towards its start. */
  @NullMarked
  private static final class ShiftedSteps extends ArrayList<RollingStore.Undo> {
    private static final long serialVersionUID = 1L;

    private long shifted;

    @Override
    protected void removeRange(int from, int to) {
      shifted += size() - to;
      super.removeRange(from, to);
    }
  }

  /** As in a migration, which would otherwise take quadratic time. */
  @Test
  void aWriteUnderAMarkDoesNotShiftTheEarlierOnes() {
    int writes = 1000;
    ShiftedSteps steps = new ShiftedSteps();
    RollingStore store = new RollingStore(PIECE, steps);
    store.attach(first.queue, Runnable::run, first.failures::add);

    store.atomically(() -> {
      for (int i = 0; i < writes; i++) {
        store.put(key(i), key(i));
      }
      assertThat(steps).hasSizeGreaterThanOrEqualTo(writes);
      return store;
    });

    assertThat(steps).isEmpty();
    assertThat(steps.shifted).isLessThanOrEqualTo(writes);
  }

  @Test
  void theFormatDoesNotChange() throws IOException {
    write(first, 1, 1000, 200);
    assertThat(Digest.hash(first.checkpoint()).a()).isEqualTo(-7018811427456432871L);
  }

  @ParameterizedTest
  @ValueSource(strings = {"uniform", "hot", "append", "queue", "shrink"})
  @Tag("integration")
  void costsFollowTheChangesAndNotTheState(String workload) throws IOException {
    for (int size : List.of(1_000, 10_000)) {
      TestStore target = new TestStore();
      byte[] value = new byte[30];
      for (int i = 0; i < size; i++) {
        target.store.put(key(i), value);
      }
      long before = target.queue.writtenBytes();
      Random random = new Random(size);
      for (int i = 0; i < size; i++) {
        switch (workload) {
          case "uniform" -> target.store.put(key(random.nextInt(size)), value);
          case "hot" ->
              target.store.put(key((int) (size * Math.pow(random.nextDouble(), 6))), value);
          case "shrink" -> target.store.delete(key(random.nextInt(size)));
          default -> target.store.put(key(size + i), value);
        }
        if (workload.equals("queue")) {
          target.store.delete(key(i));
        }
      }
      long changed = 40L * size * (workload.equals("queue") ? 2 : 1);
      assertThat(target.queue.writtenBytes() - before).isLessThan((long) (3.7 * changed));
      assertThat((long) target.checkpoint().length)
          .isLessThan((long) (2.2 * 40 * target.store.size()));
      second.restore(target.checkpoint());
      assertThat(second.entries()).isEqualTo(target.entries());
    }
  }

  @Test
  void aRestoreAppliesOnlyTheSegmentsThatTheIndexLacks() throws IOException {
    write(first, 1, 10_000, 5_000);
    second.restore(first.checkpoint());
    long all = second.applied;
    write(first, 2, 40, 5_000);
    second.restore(first.checkpoint());
    assertThat(second.applied).isPositive().isLessThan(all / 20);
    assertThat(second.entries()).isEqualTo(first.entries());
  }

  @Test
  void anActionThatThrowsLeavesNoTraceEvenAcrossSegments() throws IOException {
    write(first, 1, 300, 100);
    byte[] before = first.checkpoint();
    assertThatThrownBy(() ->
            first.store.atomically(() -> {
              write(first, 2, 300, 100);
              throw new ArithmeticException();
            }))
        .isInstanceOf(ArithmeticException.class);
    assertThat(first.checkpoint()).isEqualTo(before);
    write(second, 1, 300, 100);
    assertThat(first.entries()).isEqualTo(second.entries());
  }

  @Test
  void aCheckpointOfAMarkLeavesOutWhatRanAheadOfIt() throws IOException {
    for (int ahead : List.of(1, 3, 200)) {
      write(first, ahead, 300, 100);
      byte[] delivered = first.checkpoint();
      try (RollingStore.Mark mark = first.store.mark()) {
        write(first, -ahead, ahead, 100);
        assertThat(first.content(mark.capture())).isEqualTo(delivered);
      }
    }
  }

  @Test
  void aMarkThatClosesByItselfChangesNoBytes() throws IOException {
    try (RollingStore.Mark mark = first.store.mark()) {
      mark.closeAfter(3 * Changes.fullWeight(PIECE));
      write(first, 1, 2, 100);
      assertThat(mark.isOpen()).isTrue();
      write(first, 2, 2000, 100);
      assertThat(mark.isOpen()).isFalse();
      write(second, 1, 2, 100);
      write(second, 2, 2000, 100);
      assertThat(first.checkpoint()).isEqualTo(second.checkpoint());
    }
  }

  @Test
  void writesOfAConstructorReachTheSegments() throws IOException {
    RollingStore early = new RollingStore(PIECE);
    for (int i = 0; i < 100; i++) {
      early.put(key(i), key(i));
    }
    SegmentQueue queue =
        new SegmentQueue(new HeapIndex(), new HeapPieces(), PIECE, (done, total) -> {});
    early.attach(queue, Runnable::run, failure -> {});
    assertThat(queue.pieces()).isNotEmpty();
    assertThat(early.get(key(0))).isEqualTo(key(0));
  }

  @Test
  void misuseIsRefusedAndArraysAreCopied() {
    SortedStore store = first.store;
    byte[] value = {1};
    store.put(key(1), value);
    value[0] = 2;
    store.get(key(1))[0] = 3;
    assertThat(store.get(key(1))).containsExactly(1);
    assertThatThrownBy(() -> store.put(new byte[SortedStore.MAX_KEY_BYTES + 1], value))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> store.put(value, new byte[SortedStore.MAX_VALUE_BYTES + 1]))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> store.scan(null, null, (key, any) -> store.delete(key)))
        .isInstanceOf(IllegalStateException.class);
    assertThat(store.size()).isOne();
  }

  @Test
  void aFullDiskIsFatalAndNoCheckpointFollows() {
    Index full =
        new HeapIndex() {
          @Override
          public void write(Collection<Change> changes) {
            throw new UncheckedIOException(new IOException("No space left on device"));
          }
        };
    TestStore failing = new TestStore(full, Runnable::run);
    RollingStore.Capture early;
    try (RollingStore.Mark now = failing.store.mark()) {
      early = now.capture();
    }
    assertThatThrownBy(() -> write(failing, 1, 100, 100)).isInstanceOf(InternalError.class);
    assertThat(failing.failures).hasSize(1);
    assertThatThrownBy(() -> failing.content(early)).isInstanceOf(InternalError.class);
  }

  @Test
  void aWatchEndsAfterAWriteToAKeyThatItsReadGot() {
    KeyWatches watches = first.store.watches();
    CompletableFuture<Void> watch = watches.watch(() -> first.store.get(key(1)));
    first.store.get(key(2));
    first.store.put(key(2), new byte[1]);
    watches.completeDue();
    first.store.put(key(1), new byte[1]);
    assertThat(watch).isNotDone();
    watches.completeDue();
    assertThat(watch).isDone();
  }
}
