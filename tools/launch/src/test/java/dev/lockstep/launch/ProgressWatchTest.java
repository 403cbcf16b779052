package dev.lockstep.launch;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.lockstep.network.wire.ProgressQuery;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProgressWatchTest {
  private static final int TIMEOUT = 10;
  private static final int FOR_EVER = 5_000;

  @TempDir private Path folder;
  private long seconds;
  private final ProgressWatch watch =
      new ProgressWatch(Duration.ofSeconds(TIMEOUT), () -> TimeUnit.SECONDS.toNanos(seconds));

  @Test
  void waitsUntilAStandstill() throws IOException {
    assertThat(lastAdvance(t -> step(Math.min(t, 500), 900))).isEqualTo(500);
  }

  @Test
  void aReplicaThatFallsEverFurtherBehindIsGivenUp() throws IOException {
    assertThat(lastAdvance(t -> step(t, 100 + 2 * t))).isEqualTo(100);
  }

  @Test
  void aLagThatOnlyWaversIsAStandstill() throws IOException {
    assertThat(lastAdvance(t -> step(10 * t, 10 * t + 5 + t % 2))).isEqualTo(2);
  }

  @Test
  void aReplicaThatGainsOnABusyGroupIsAwaited() throws IOException {
    assertThat(lastAdvance(t -> step(10 * t, 1000 + 9 * t))).isEqualTo(1000);
  }

  @Test
  void aTransferMayBeginAgainOnlyAFewTimes() throws IOException {
    assertThat(lastAdvance(t -> step(t % 50, 60)))
        .isEqualTo(50 * (ProgressWatch.MAX_RESTARTS + 1) - 1);
  }

  @Test
  void everNewStepsEndToo() throws IOException {
    assertThat(lastAdvance(t -> new Progress("step" + t, 0, 1, "")))
        .isEqualTo(ProgressWatch.MAX_STEPS - 1);
  }

  @Test
  void anotherMachineCannotCountForEver() throws IOException {
    for (; !watch.hasStalled() && seconds < FOR_EVER; seconds++) {
      watch.hear(log(), List.of(step(seconds, Long.MAX_VALUE)));
    }
    assertThat(seconds).isEqualTo(TIMEOUT * (ProgressWatch.MAX_HEARSAY_TIMEOUTS + 1) - 1);
  }

  @Test
  void onlyNewAndWholeLogLinesWithFiguresCount() throws IOException {
    assertThat(afterLogging("0 INFO  Base: an earlier start, 8 of 9\n")).isEmpty();
    assertThat(afterLogging("0 INFO  Loop: connected to replica 1\n0 WARN  Health: 1 of 3\n"))
        .isEmpty();
    assertThat(afterLogging("0 INFO  Base: replica 0: 1 of 9")).isEmpty();
    assertThat(watch.hasStalled()).isTrue();
    assertThat(afterLogging("0 commands\n")).contains("1 of 90 commands");
    assertThat(watch.hasStalled()).isFalse();
    assertThat(afterLogging("1 INFO  Base: replica 0: 1 of 90 commands\n")).isEmpty();
    Files.writeString(log(), "");
    assertThat(afterLogging("2 INFO  Base: replica 0: 2 of 90 commands\n"))
        .contains("2 of 90 commands");
  }

  @Test
  void aStatusAndADirectAnswerGiveTheSameFigures() throws IOException {
    String status =
        "{'lastDelivered':3,'lag':4,'transfer':{'phase':'content','piecesDone':1,'pieces':2}}";
    byte[] answer = new ProgressQuery(3, 4, "content", 1, 2).encode();
    assertThat(inStatus(status))
        .hasSize(2)
        .isEqualTo(Progress.of(ProgressQuery.decode(answer).orElseThrow()));
    assertThat(inStatus("{'lastDelivered':3,'lag':0,'transfer':null}")).isEmpty();
    assertThat(ProgressQuery.decode(new ProgressQuery(-1, 0, "\n", 0, 0).encode())).isEmpty();
  }

  private static List<Progress> inStatus(String json) throws IOException {
    return Progress.inStatus(new ObjectMapper().readTree(json.replace('\'', '"')));
  }

  private Optional<String> afterLogging(String text) throws IOException {
    Files.writeString(log(), text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    seconds += TIMEOUT;
    return watch.look(log(), List.of());
  }

  /** Reports each second until the watch gives up. */
  private long lastAdvance(LongFunction<Progress> at) throws IOException {
    for (; !watch.hasStalled() && seconds < FOR_EVER; seconds++) {
      watch.look(log(), List.of(at.apply(seconds)));
    }
    return seconds - TIMEOUT;
  }

  private static Progress step(long done, long total) {
    return new Progress("step", done, total, "");
  }

  private Path log() {
    return folder.resolve("log");
  }
}
