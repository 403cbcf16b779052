package dev.lockstep.replica.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ProgressReportsTest {
  private static final long SECOND = 1_000_000_000;

  private final List<String> lines = new ArrayList<>();

  @Test
  void catchingUpIsReportedUntilItEnds() {
    CatchUpProgress progress = new CatchUpProgress(0, 0, lines::add);
    progress.look(0, 9000, true, 5 * SECOND);
    progress.look(1000, 8000, false, 10 * SECOND);
    progress.look(9000, 3, false, 15 * SECOND);
    progress.look(9500, 8, false, 20 * SECOND);
    assertThat(lines)
        .containsExactly(
            "catching up from the logs of others: instance 1000 of 9000, 200 instances/s",
            "caught up at instance 9000");
  }

  @Test
  void aStateThatGrowsWithoutAQuotaIsReportedOnce() {
    AtomicLong size = new AtomicLong();
    StateWatch watch = new StateWatch(size::get, 400 << 20, lines::add);
    watch.lookForQuota();
    assertThat(lines).isEmpty();
    size.set(1);
    watch.lookForQuota();
    watch.lookForQuota();
    assertThat(lines).singleElement().asString().contains("no quota", "100 MiB");
  }

  @Test
  void aStateThatOutgrowsTheHeapIsReportedOnceEachTime() {
    AtomicLong size = new AtomicLong();
    StateWatch watch = new StateWatch(size::get, 300 << 20, lines::add);
    for (long mebibytes : new long[] {100, 101, 150, 10, 120}) {
      size.set(mebibytes << 20);
      watch.look();
    }
    assertThat(lines).hasSize(2);
    assertThat(lines.get(0)).contains("101 MiB and no quota", "safely holds only 100 MiB");
  }
}
