package dev.lockstep.sql.server.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class FewThreadsTest {
  @Test
  void aTimerReportsWhatEndsItsTask() throws Exception {
    CompletableFuture<Throwable> reported = new CompletableFuture<>();
    ScheduledExecutorService timer =
        FewThreads.timer(FewThreads.daemons(() -> "timer", (thread, e) -> reported.complete(e)));
    Future<?> task = timer.scheduleWithFixedDelay(() -> List.of().get(0), 0, 1, TimeUnit.SECONDS);
    assertThat(reported.get()).isInstanceOf(IndexOutOfBoundsException.class);
    assertThat(task).isDone();
    timer.shutdown();
  }

  @Test
  void stepsThatWaitGetThreadsUpToTheLimitAndTheRestIsQueued() throws InterruptedException {
    AtomicInteger made = new AtomicInteger();
    ExecutorService threads =
        FewThreads.upTo(3, task -> new Thread(task, "step-" + made.incrementAndGet()));
    Semaphore begun = new Semaphore(0);
    Semaphore lock = new Semaphore(0);
    for (int i = 0; i < 5; i++) {
      threads.execute(() -> {
        begun.release();
        lock.acquireUninterruptibly();
      });
    }
    begun.acquire(3);
    lock.release(5);
    begun.acquire(2);
    threads.shutdown();
    assertThat(made).hasValue(3);
  }
}
