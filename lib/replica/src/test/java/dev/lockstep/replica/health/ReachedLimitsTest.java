package dev.lockstep.replica.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class ReachedLimitsTest {
  private long sessions;
  private final ReachedLimits limits =
      new ReachedLimits(limit -> limit == ReachedLimits.Limit.SESSIONS ? sessions : 0);

  @Test
  void aLimitIsNamedForHalfAMinute() {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    limits.bindTo(registry);
    limits.look();
    assertThat(limits.condition()).isEmpty();

    sessions++;
    for (int i = 0; i < ReachedLimits.LOOKS; i++) {
      limits.look();
    }
    assertThat(limits.condition().orElseThrow().message()).endsWith("its limit on sessions");
    assertThat(registry.get("lockstep.limit.reached").tag("limit", "sessions").gauge().value())
        .isEqualTo(1);

    limits.look();
    assertThat(limits.condition()).isEmpty();
  }
}
