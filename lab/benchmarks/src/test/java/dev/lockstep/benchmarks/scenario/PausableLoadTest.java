package dev.lockstep.benchmarks.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.Invoker;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class PausableLoadTest {
  private static final byte[] EMPTY = {};

  private final AtomicInteger calls = new AtomicInteger();
  private final AtomicInteger pauses = new AtomicInteger();
  private final List<Thread> callers = new ArrayList<>();
  private final PausableLoad load = new PausableLoad();
  private final Invoker client = load.wrap(countingClient());

  @Test
  void aReplicaThatNeedsAnIdleMachineComesBack() throws Exception {
    assertThat(load.await(limit -> callsThatPass() == 0, pauses::incrementAndGet)).isTrue();
    assertThat(pauses).hasValue(1);
    for (Thread caller : callers) {
      caller.join();
    }
    assertThat(calls).as("four calls before the pause, and four after it").hasValue(8);
  }

  @Test
  void aQuickReplicaCausesNoPause() throws Exception {
    assertThat(load.await(limit -> true, pauses::incrementAndGet)).isTrue();
    assertThat(pauses).hasValue(0);
  }

  @Test
  void clientsResumeAfterAFailedWait() throws Exception {
    assertThat(load.await(limit -> false, pauses::incrementAndGet)).isFalse();
    assertThat(callsThatPass()).isEqualTo(4);
    Runnable failing =
        () -> {
          throw new ScenarioException("failed");
        };
    assertThatThrownBy(() -> load.await(limit -> false, failing)).hasMessage("failed");
    assertThat(callsThatPass()).isEqualTo(4);
  }

  /** Makes one call of each kind. */
  private int callsThatPass() throws InterruptedException {
    int before = calls.get();
    for (Runnable call :
        List.<Runnable>of(
            () -> client.invokeOrdered(EMPTY),
            () -> client.invokeUnordered(EMPTY),
            () -> client.invokeOrderedAsync(EMPTY).join(),
            () -> client.invokeUnorderedAsync(EMPTY).join())) {
      Thread caller = new Thread(call);
      caller.setDaemon(true);
      callers.add(caller);
      caller.start();
      while (caller.isAlive() && caller.getState() != Thread.State.WAITING) {
        caller.join(1);
      }
    }
    return calls.get() - before;
  }

  private Invoker countingClient() {
    return (Invoker)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {Invoker.class},
            (proxy, method, arguments) -> {
              calls.incrementAndGet();
              return method.getReturnType() == byte[].class
                  ? EMPTY
                  : CompletableFuture.completedFuture(EMPTY);
            });
  }
}
