package dev.lockstep.replica.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import org.junit.jupiter.api.Test;

class HostMetersTest {
  /**
   * An exception would depend on what this process has declared before, and replicas would differ.
   */
  @Test
  void noNameThrowsOrGrowsTheRegistryWithoutEnd() {
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    HostMeters meters = new HostMeters(0);
    meters.bindTo(registry);

    meters.counter("paid", "").accept(2);
    meters.gauge("paid", "").accept(5);
    meters.gauge("paid_total", "").accept(7);
    meters.gauge("a\nb{", "").accept(9);
    for (int i = 0; i < 2 * HostMeters.MOST; i++) {
      meters.counter("n" + i, "");
    }
    meters.counter("paid", "").accept(1);

    assertThat(registry.getMeters()).hasSize(HostMeters.MOST);
    assertThat(registry.scrape().lines().filter(line -> line.startsWith("lockstep_app_paid")))
        .containsExactly("lockstep_app_paid_total 3.0");
  }
}
