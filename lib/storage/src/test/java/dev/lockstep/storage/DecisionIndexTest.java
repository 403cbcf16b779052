package dev.lockstep.storage;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DecisionIndexTest {
  private final DecisionIndex index = new DecisionIndex();

  private void addRun(long first, long last, long segment) {
    for (long instance = first; instance <= last; instance++) {
      index.add(instance, segment, instance);
    }
  }

  @Test
  void findsTheNewestCopyAmongRunsThatOverlap() {
    addRun(201, 220, 1);
    addRun(101, 150, 2);
    addRun(201, 205, 3);
    addRun(120, 202, 4);
    addRun(400, 410, 5);
    assertThat(index.find(110)).isEqualTo(new DecisionIndex.Position(2, 110));
    assertThat(index.find(202)).isEqualTo(new DecisionIndex.Position(4, 202));
    assertThat(index.find(203)).isEqualTo(new DecisionIndex.Position(3, 203));
    assertThat(index.find(220)).isEqualTo(new DecisionIndex.Position(1, 220));
    assertThat(index.find(221)).isNull();
    assertThat(index.lastAfter(100)).isEqualTo(220);
    assertThat(index.lastAfter(99)).isEqualTo(99);
    assertThat(index.firstUpTo(220)).isEqualTo(101);
    assertThat(index.firstUpTo(221)).isEqualTo(222);

    index.dropSegmentsBefore(3);
    assertThat(index.find(220)).isNull();
    assertThat(index.find(203)).isNotNull();
  }
}
