package dev.lockstep.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.gate.Finding;
import dev.lockstep.gate.ServiceGate;
import java.io.InputStream;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replicas do not apply the gate to Lockstep's own services, so each finding is judged here. */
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
    assertThat(ServiceGate.check(Class.forName("dev.lockstep." + name)))
        .noneMatch(Finding::reachesData);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "apps.etcd.store.EtcdService",
        "apps.ledger.Ledger",
        "apps.ledger.notary.NotaryService",
        "fabric.node.OrderingService"
      })
  void itsFindingsAreThoseThatWereJudged(String name) throws Exception {
    Class<?> service = Class.forName("dev.lockstep." + name);
    List<String> judged;
    try (InputStream in =
        getClass().getResourceAsStream("/gate/" + service.getSimpleName() + ".txt")) {
      judged =
          new String(in.readAllBytes(), UTF_8)
              .lines()
              .filter(line -> line.matches("[^#].*"))
              .toList();
    }
    assertThat(ServiceGate.check(service).stream().map(BundledServicesGateTest::withoutItsLine))
        .containsExactlyInAnyOrderElementsOf(judged);
  }

  private static String withoutItsLine(Finding finding) {
    return (finding.reachesData() ? "data " : "warning ")
        + finding.text().replaceFirst("^[^:]*/(\\w+)\\.java:\\d+", "$1").replaceFirst(";.*", "");
  }
}
