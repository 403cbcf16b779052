package dev.lockstep.replica.assembly;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.replica.runtime.FailStop;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ClosingTest {
  private final FailStop failStop = new FailStop(0, () -> {});
  private final Closing closing = new Closing(failStop, Duration.ofMillis(10));
  private final CompletableFuture<Boolean> disk = new CompletableFuture<>();

  @Test
  void aFailedReplicaDoesNotWaitForItsDisk() {
    failStop.stop("the disk hangs");
    closing.run("close", disk::join);
    closing.run("close", () -> disk.complete(false));
    assertThat(disk.complete(true)).isTrue();
  }

  @Test
  void anOrderlyEndDoes() {
    closing.run("close", () -> disk.completeOnTimeout(true, 100, TimeUnit.MILLISECONDS).join());
    assertThat(disk).isDone();
  }
}
