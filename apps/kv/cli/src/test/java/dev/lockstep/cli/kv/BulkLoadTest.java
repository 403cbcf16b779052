package dev.lockstep.cli.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.cli.CommandFailure;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class BulkLoadTest {
  @TempDir private Path folder;

  private final ExecutorService service = Executors.newSingleThreadExecutor();
  private final AtomicInteger underWay = new AtomicInteger();
  private final AtomicInteger mostUnderWay = new AtomicInteger();
  private final AtomicInteger calls = new AtomicInteger();

  @AfterEach
  void stop() {
    service.shutdownNow();
  }

  private BulkLoad.Result load(Path file, int failing, PrintWriter bar) throws Exception {
    try (RecordFile input = new RecordFile(file, new LoadOptions())) {
      return BulkLoad.run(
          input,
          input.check(RecordFormat.LINES, new MapRecords("t"), 1000),
          record -> List.of(() -> call(failing)),
          bar);
    }
  }

  private Path lines(int count) throws Exception {
    return Files.writeString(folder.resolve("file.lines"), "line\n".repeat(count));
  }

  /** A service that is slower than the file, and fails from a call on. */
  private CompletableFuture<?> call(int failing) {
    int number = calls.incrementAndGet();
    mostUnderWay.accumulateAndGet(underWay.incrementAndGet(), Math::max);
    return CompletableFuture.runAsync(
        () -> {
          Thread.onSpinWait();
          underWay.decrementAndGet();
          if (number >= failing) {
            throw new IllegalStateException("the service is full");
          }
        },
        service);
  }

  @Test
  void namesTheFirstFailedLineWhicheverFailsFirst() throws Exception {
    CompletableFuture<?> first = new CompletableFuture<>();
    BulkLoad.Target<MapRecords.Append> target =
        record ->
            calls.incrementAndGet() == 1
                ? List.of(() -> first)
                : List.of(
                    () -> CompletableFuture.failedFuture(new IllegalStateException("second")),
                    () -> {
                      first.completeExceptionally(new IllegalStateException("first"));
                      return first;
                    });
    try (RecordFile input = new RecordFile(lines(2), new LoadOptions())) {
      var checked = input.check(RecordFormat.LINES, new MapRecords("t"), 1000);
      assertThatThrownBy(() -> BulkLoad.run(input, checked, target, null))
          .hasMessageContaining("line 1: first");
    }
  }

  @Test
  void keepsManyCallsUnderWayButNotAll() throws Exception {
    StringWriter bar = new StringWriter();
    BulkLoad.Result result = load(lines(20_000), Integer.MAX_VALUE, new PrintWriter(bar));
    assertThat(result.loaded()).isEqualTo(20_000);
    assertThat(mostUnderWay.get()).isBetween(2, 4000);
    assertThat(bar.toString())
        .contains("[########################################] 100 %  20000 entries");
  }

  @Test
  void oneLongRecordKeepsFewCallsUnderWay() throws Exception {
    Path file = Files.writeString(lines(2000), "x".repeat(5000), StandardOpenOption.APPEND);
    BulkLoad.Target<MapRecords.Append> slow =
        record ->
            List.of(() -> {
              mostUnderWay.accumulateAndGet(underWay.incrementAndGet(), Math::max);
              return CompletableFuture.runAsync(
                  underWay::decrementAndGet,
                  CompletableFuture.delayedExecutor(30, TimeUnit.MILLISECONDS, service));
            });
    try (RecordFile input = new RecordFile(file, new LoadOptions())) {
      BulkLoad.run(input, input.check(RecordFormat.LINES, new MapRecords("t"), 10_000), slow, null);
    }
    assertThat(mostUnderWay.get()).isBetween(2, 256);
  }

  @Test
  void stopsAtTheFirstFailure() throws Exception {
    Path file = lines(20_000);
    assertThatThrownBy(() -> load(file, 1000, null))
        .isInstanceOf(CommandFailure.class)
        .hasMessage(
            file
                + ", line 1000: the service is full. The record was not written. Loading stopped; 999"
                + " entries were written, perhaps some of later lines too.");
    assertThat(calls.get()).isLessThan(1000 + 2 * 4000);
    assertThat(underWay.get()).isZero();
  }
}
