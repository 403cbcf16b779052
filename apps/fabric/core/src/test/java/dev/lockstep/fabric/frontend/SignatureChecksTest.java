package dev.lockstep.fabric.frontend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

class SignatureChecksTest {
  private final List<Runnable> tasks = new ArrayList<>();
  private final List<String> results = new ArrayList<>();
  private final SignatureChecks checks = new SignatureChecks(tasks::add);

  private void check(int number, BooleanSupplier check) {
    checks.check(
        check, valid -> CompletableFuture.completedFuture(results.add(number + " " + valid)));
  }

  @Test
  void resultsKeepTheOrderOfTheCalls() {
    check(0, () -> true);
    check(1, () -> false);
    check(2, () -> true);
    tasks.get(2).run();
    tasks.get(1).run();
    assertThat(results).isEmpty();
    tasks.get(0).run();
    assertThat(results).containsExactly("0 true", "1 false", "2 true");
  }

  @Test
  void aCheckThatThrowsFailsAndHoldsUpNoOther() {
    check(
        0,
        () -> {
          throw new IllegalStateException();
        });
    check(1, () -> true);
    tasks.get(1).run();
    assertThatThrownBy(tasks.get(0)::run).isInstanceOf(IllegalStateException.class);
    assertThat(results).containsExactly("0 false", "1 true");
  }

  @Test
  void checksRunInParallel() throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(2);
    CountDownLatch both = new CountDownLatch(2);
    BooleanSupplier meets =
        () -> {
          both.countDown();
          try {
            return both.await(1, TimeUnit.MINUTES);
          } catch (InterruptedException e) {
            return false;
          }
        };
    try {
      SignatureChecks parallel = new SignatureChecks(threads);
      var first = parallel.check(meets, CompletableFuture::completedFuture);
      var second = parallel.check(meets, CompletableFuture::completedFuture);
      assertThat(first.get() && second.get()).isTrue();
    } finally {
      threads.shutdownNow();
    }
  }
}
