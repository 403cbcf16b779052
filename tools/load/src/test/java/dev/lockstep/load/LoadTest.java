package dev.lockstep.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LoadTest {
  @Test
  void percentilesAreOfWhatWasRecordedSinceTheLastTime() {
    Latencies latencies = new Latencies();
    LongStream.rangeClosed(1, 100).forEach(millis -> latencies.record(millis * 1_000_000));
    assertThat(Latencies.millis(latencies.take(), 95)).isCloseTo(95, withinPercentage(0.1));
    assertThat(Latencies.millis(latencies.take(), 95)).isNaN();
  }

  @Test
  void aFullWindowDropsOffersAndOneFailureVoidsTheRun() throws InterruptedException {
    CallWindow window = new CallWindow(1, IllegalStateException::new);
    CompletableFuture<Void> first = new CompletableFuture<>();
    window.call(() -> first);
    window.offer(() -> CompletableFuture.completedFuture(null));
    first.complete(null);
    window.drain();
    assertThat(window.completed()).isEqualTo(1);

    window.call(() -> CompletableFuture.failedFuture(new RuntimeException("no quorum")));
    assertThatThrownBy(window::drain).hasMessage("A call failed: no quorum");
  }
}
