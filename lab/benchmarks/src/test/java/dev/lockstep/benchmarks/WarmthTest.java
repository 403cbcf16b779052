package dev.lockstep.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.report.ProcessUsage;
import org.junit.jupiter.api.Test;

class WarmthTest {
  private final Warmth warmth = new Warmth();

  @Test
  void isThereWhenTheCompilersAreDone() {
    for (int second = 0; second < 20; second++) {
      assertThat(warmth.look(1_000L * second, 2_000L * second)).isFalse();
    }
    int looks = 1;
    while (!warmth.look(19_000, 38_000 + 1_500L * looks)) {
      looks++;
    }
    assertThat(looks).isEqualTo(5);
  }

  @Test
  void compilersAreSeenInTheirProcess() {
    ProcessHandle self = ProcessHandle.current();
    long compilers = ProcessUsage.compilerNanos(self);
    assertThat(compilers).isBetween(0L, ProcessUsage.cpuNanos(self));
    if (System.getProperty("os.name").equals("Linux")) {
      assertThat(compilers).isPositive();
    }
  }
}
