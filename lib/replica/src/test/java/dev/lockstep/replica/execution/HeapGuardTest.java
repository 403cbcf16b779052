package dev.lockstep.replica.execution;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HeapGuardTest {
  private final List<Thread> paused = new ArrayList<>();
  private final List<Boolean> stoodStill = new ArrayList<>();
  private Object read = new Object();
  private long used = 100;
  private boolean isGarbage;
  private final HeapGuard guard =
      new HeapGuard(() -> read, List.of(this::run), this::used, () -> isGarbage ? 100 : used, 1000);

  private void run(Runnable task) {
    Thread thread = new Thread(task);
    paused.add(thread);
    thread.start();
  }

  /** The read ends during the pause. */
  private long used() {
    paused.forEach(thread -> stoodStill.add(thread.isAlive()));
    read = stoodStill.size() == 3 ? null : read;
    return used;
  }

  @Test
  void othersStandStillUntilAReadThatFillsTheHeapHasEnded() throws InterruptedException {
    used = 990;
    guard.look();
    used = 100;
    guard.look();
    used = 200;
    guard.look();
    assertThat(paused).isEmpty();

    used = 400;
    guard.look();
    paused.get(0).join(20_000);
    assertThat(stoodStill).containsExactly(true, true, true);
    assertThat(paused.get(0).isAlive()).isFalse();
  }

  @Test
  void growthUnderSeveralReadsOrNoneIsNoReasonToPause() {
    for (; used < 1000; used += 200) {
      guard.look();
      read = used < 500 ? new Object() : null;
    }
    assertThat(paused).isEmpty();
  }

  @Test
  void garbageIsNoReasonToPause() {
    isGarbage = true;
    for (; used < 1000; used += 200) {
      guard.look();
    }
    assertThat(paused).isEmpty();
  }
}
