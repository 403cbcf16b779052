package dev.lockstep.storage.rolling;

import static dev.lockstep.storage.rolling.TestStore.key;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EmptyRangesTest {
  private static final byte[] VALUE = {1};

  private long indexReads;
  private final RollingStore store = new RollingStore(1 << 16);

  EmptyRangesTest() {
    Index counting =
        new HeapIndex() {
          @Override
          public Cursor scan(byte[] from, byte[] to, boolean backward) {
            Cursor entries = super.scan(from, to, backward);
            return () -> {
              indexReads++;
              return entries.next();
            };
          }
        };
    store.attach(
        new SegmentQueue(counting, new HeapPieces(), 1 << 16, (done, total) -> {}),
        Runnable::run,
        failure -> {});
  }

  private static List<Integer> scan(
      RollingStore of, byte[] from, byte[] to, boolean backward, int limit) {
    List<Integer> found = new ArrayList<>();
    RollingStore.Visitor visitor =
        (key, value) -> found.add(ByteBuffer.wrap(key).getInt()) && found.size() < limit;
    if (backward) {
      of.scanBackward(from, to, visitor);
    } else {
      of.scan(from, to, visitor);
    }
    return found;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void takingFromAQueueDoesNotPassWhatWasTakenBefore(boolean backward) {
    int jobs = 8_000;
    for (int i = 0; i < jobs; i++) {
      store.put(key(i), VALUE);
    }
    indexReads = 0;
    for (int i = 0; i < jobs - 1; i++) {
      // The first entry stays, so the deleted keys lie in the middle of the scan.
      store.delete(key(scan(store, null, null, backward, 2).get(1)));
    }
    assertThat(scan(store, null, null, false, 2)).containsExactly(backward ? jobs - 1 : 0);
    assertThat(indexReads).isLessThan(6L * jobs);
  }

  @Test
  void scansFindWhatASortedSetFindsThroughRevertsAndSegments() {
    for (int seed = 0; seed < 30; seed++) {
      Random random = new Random(seed);
      RollingStore target = seed % 2 == 0 ? new TestStore().store : RollingStore.onHeap();
      TreeSet<Integer> model = new TreeSet<>();
      for (int round = 0; round < 20; round++) {
        TreeSet<Integer> before = new TreeSet<>(model);
        try (RollingStore.Mark mark = target.mark()) {
          for (int step = 0; step < 6; step++) {
            change(target, model, random);
            compare(target, model, random);
          }
          if (random.nextInt(3) == 0) {
            mark.revert();
            model = before;
          }
        }
        compare(target, model, random);
      }
    }
  }

  private static void change(RollingStore target, TreeSet<Integer> model, Random random) {
    boolean puts = random.nextBoolean();
    int from = random.nextInt(200);
    for (int i = from + (random.nextBoolean() ? 0 : random.nextInt(70)); i >= from; i--) {
      if (puts) {
        target.put(key(i), VALUE);
        model.add(i);
      } else {
        assertThat(target.delete(key(i))).isEqualTo(model.remove(i));
      }
    }
  }

  private static void compare(RollingStore target, TreeSet<Integer> model, Random random) {
    int from = random.nextBoolean() ? 0 : random.nextInt(200);
    int to = random.nextBoolean() ? 300 : from + random.nextInt(100);
    boolean backward = random.nextBoolean();
    int limit = random.nextBoolean() ? 1 : 300;
    NavigableSet<Integer> within = model.subSet(from, true, to, false);
    assertThat(
            scan(target, from == 0 ? null : key(from), to == 300 ? null : key(to), backward, limit))
        .isEqualTo((backward ? within.descendingSet() : within).stream().limit(limit).toList());
  }

  @Test
  void aScanThatOverlapsAWriteRemembersNothing() throws IOException {
    EmptyRanges ranges = new EmptyRanges();
    Change written = new Change(key(500), VALUE);
    int[] next = {0};
    Cursor overlapping =
        ranges.scan(
            (from, to, backward) -> () -> next[0] < 100 ? new Change(key(next[0]++), null) : null,
            null,
            null,
            false);
    ranges.onWritten(List.of(written));
    assertThat(overlapping.next()).isNull();

    assertThat(ranges.scan((from, to, backward) -> () -> written, null, null, false).next())
        .isSameAs(written);
  }
}
