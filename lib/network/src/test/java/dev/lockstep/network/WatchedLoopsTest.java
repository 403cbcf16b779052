package dev.lockstep.network;

import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class WatchedLoopsTest {
  private final BlockingQueue<Throwable> failures = new LinkedBlockingQueue<>();
  private final EventLoopGroup loops = Transports.loops(1, Thread::new, failures::add);
  private final Error error = new LinkageError("for the test");
  private final Runnable failing =
      () -> {
        throw error;
      };

  @AfterEach
  void shutsDownAfterAQuietPeriodWithNoOtherFailure() {
    assertThat(loops.shutdownGracefully(10, 60_000, MILLISECONDS).awaitUninterruptibly(20, SECONDS))
        .isTrue();
    assertThat(failures).isEmpty();
  }

  @Test
  void reportsATask() throws InterruptedException {
    loops.execute(failing);
    assertThat(failures.poll(20, SECONDS)).isSameAs(error);
  }

  @Test
  void reportsATimerButNotItsCancellation() throws InterruptedException {
    loops.schedule(failing, 1, HOURS).cancel(false);
    loops.schedule(failing, 1, MILLISECONDS);
    assertThat(failures.poll(20, SECONDS)).isSameAs(error);
    loops.execute(() -> loops.schedule(failing, 1, MILLISECONDS));
    assertThat(failures.poll(20, SECONDS)).isSameAs(error);
  }

  @Test
  void reportsOnlyErrorsOfConnections() throws InterruptedException {
    loops.execute(() -> WatchedLoops.reportError(new IOException()));
    loops.execute(() -> WatchedLoops.reportError(error));
    assertThat(failures.poll(20, SECONDS)).isSameAs(error);
  }
}
