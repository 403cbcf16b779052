package dev.lockstep.protocol.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A line does what a linked hash set does. */
class LineTest {
  private final Line<Integer> line = new Line<>();
  private final List<Line.Place<Integer>> places =
      IntStream.range(0, 8).mapToObj(i -> new Line.Place<>(i)).toList();

  @Test
  void isLikeLinkedSet() {
    LinkedHashSet<Integer> model = new LinkedHashSet<>();
    Random random = new Random(1);
    for (int step = 0; step < 5_000; step++) {
      int i = random.nextInt(places.size());
      switch (random.nextInt(6)) {
        case 0, 1 -> assertThat(line.add(places.get(i))).isEqualTo(model.add(i));
        case 2 -> assertThat(line.remove(places.get(i))).isEqualTo(model.remove(i));
        case 3 -> {
          line.moveToEnd(places.get(i));
          model.remove(i);
          model.add(i);
        }
        case 4 -> {
          removeOdd(line.iterator());
          removeOdd(model.iterator());
        }
        default -> {
          if (random.nextInt(10) == 0) {
            line.clear();
            model.clear();
          }
        }
      }
      assertThat(line).containsExactlyElementsOf(model);
      assertThat(line.size()).isEqualTo(model.size());
      assertThat(line.isEmpty()).isEqualTo(model.isEmpty());
      assertThat(line.contains(places.get(i))).isEqualTo(model.contains(i));
      assertThat(line.firstOrNull()).isEqualTo(model.isEmpty() ? null : model.iterator().next());
    }
  }

  private static void removeOdd(Iterator<Integer> all) {
    while (all.hasNext()) {
      if (all.next() % 2 == 1) {
        all.remove();
      }
    }
  }

  @Test
  void nothingStandsInTwoLines() {
    Line<Integer> other = new Line<>();
    other.add(places.get(0));
    assertThatThrownBy(() -> line.add(places.get(0))).isInstanceOf(IllegalStateException.class);
    assertThat(line.remove(places.get(0))).isFalse();
    assertThat(other).containsExactly(0);
    List<Integer> none = new ArrayList<>();
    line.forEach(none::add);
    assertThat(none).isEmpty();
    assertThatThrownBy(() -> line.iterator().next()).isInstanceOf(NoSuchElementException.class);
  }
}
