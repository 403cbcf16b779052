package dev.lockstep.replica.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class LoopLagTest {
  private long now;

  @Test
  void aLoopIsReportedForAsLongAsItIsStuck() {
    Queue<Runnable> loop = new ArrayDeque<>();
    List<Long> reported = new ArrayList<>();
    LoopLag lag = new LoopLag(loop::add, () -> now, reported::add);

    for (now = 0; now <= 200; now += 100) {
      lag.look();
    }
    loop.remove().run();
    lag.look();

    assertThat(reported).containsExactly(100L, 200L);
    assertThat(loop).hasSize(1);
  }
}
