package dev.lockstep.storage.rolling;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The size of the probe's frames is the compiler's choice, so this measures it. */
@Tag("integration")
class StackRoomTest {
  private static final int STACK_BYTES = 256 << 10;

  private Runnable step;
  private int depth;
  private int refused;

  /** Goes to the end of the stack, and counts the frames from there in which the step throws. */
  private void descend() {
    depth++;
    try {
      descend();
    } catch (StackOverflowError deeper) {
      refused++;
      step.run();
    }
  }

  private void descendOn(int stackBytes) throws Exception {
    depth = 0;
    refused = 0;
    FutureTask<Boolean> task = new FutureTask<>(this::descend, true);
    new Thread(null, task, "probe", stackBytes).start();
    task.get();
  }

  private long probedBytes() throws Exception {
    descendOn(STACK_BYTES);
    int shallow = depth;
    descendOn(2 * STACK_BYTES);
    return (long) refused * STACK_BYTES / Math.max(1, depth - shallow);
  }

  private long medianBytes(Runnable next) throws Exception {
    step = next;
    for (int i = 0; i < 20_000; i++) {
      StackRoom.require();
    }
    long[] bytes = new long[3];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = probedBytes();
    }
    Arrays.sort(bytes);
    return bytes[bytes.length / 2];
  }

  @Test
  void theCompiledProbeClaimsItsRoom() throws Exception {
    assertThat(medianBytes(StackRoom::require)).isGreaterThan(5 << 10);
  }

  @Test
  void aWriteThatEndsASegmentClaimsRoomForLoadingClasses() throws Exception {
    TestStore target = new TestStore();
    byte[] key = TestStore.key(1);
    byte[] large = new byte[4 * TestStore.PIECE];
    target.store.put(key, large);
    assertThat(medianBytes(() -> target.store.put(key, large))).isGreaterThan(40 << 10);
    assertThat(target.failures).isEmpty();
  }
}
