package dev.lockstep.storage.rolling;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

/** The size of the probe's frames is the compiler's choice, so this measures it. */
class StackRoomTest {
  private static final int STACK_BYTES = 512 << 10;

  private int depth;
  private int refused;

  /** Goes to the end of the stack, and counts the frames from there in which the probe throws. */
  private void descend() {
    depth++;
    try {
      descend();
    } catch (StackOverflowError deeper) {
      refused++;
      StackRoom.require();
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

  @Test
  void theCompiledProbeClaimsItsRoom() throws Exception {
    for (int i = 0; i < 200_000; i++) {
      StackRoom.require();
    }
    long[] bytes = new long[7];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = probedBytes();
    }
    Arrays.sort(bytes);
    assertThat(bytes[bytes.length / 2]).isGreaterThan(5 << 10);
  }
}
