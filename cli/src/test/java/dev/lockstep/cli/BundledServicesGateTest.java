package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.gate.Finding;
import dev.lockstep.gate.ServiceGate;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replicas do not apply the gate to Lockstep's own services. Here they serve as real code. */
@Tag("integration")
class BundledServicesGateTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "services.counter.CounterService",
        "services.kv.KeyValueService",
        "services.map.MapListService",
        "apps.secret.SecretService",
        "apps.shards.Shard"
      })
  void nothingReachesItsData(String name) throws Exception {
    List<Finding> findings = ServiceGate.check(Class.forName("dev.lockstep." + name));
    assertThat(findings)
        .noneMatch(each -> each.reachesData() || each.text().contains("not checked"));
  }

  @Test
  void theOrderingServicesRefusalsDoNotDependOnTheLocale() throws Exception {
    assertThat(ServiceGate.check(Class.forName("dev.lockstep.fabric.node.OrderingService")))
        .isNotEmpty()
        .noneMatch(each -> each.text().contains("locale") || each.text().contains("not checked"));
  }
}
