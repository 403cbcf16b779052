package dev.lockstep.replica.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.Test;

class MeterMirrorTest {
  private final SimpleMeterRegistry source = new SimpleMeterRegistry();
  private final SimpleMeterRegistry target = new SimpleMeterRegistry();

  private Meter register(String name) {
    return FunctionCounter.builder("lockstep." + name, this, any -> 1).register(source);
  }

  @Test
  void followsTheSourceUntilAllAreRemoved() {
    Meter early = register("early");
    MeterMirror mirror = new MeterMirror(target, "c", 0);
    mirror.addAll(source);
    register("late");
    source.remove(early);
    assertThat(target.getMeters())
        .extracting(each -> each.getId().getName())
        .containsOnly("lockstep.late");

    mirror.removeAll();
    register("after");
    assertThat(target.getMeters()).isEmpty();
  }
}
