package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.ManualPage;
import dev.lockstep.cli.fixtures.TestGroup;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.testsupport.Await;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** docs/reference/metrics.md lists exactly what a running replica and a client publish. */
@Timeout(120)
@Tag("integration")
class MetricsReferenceTest {
  @TempDir private Path folder;

  @Test
  void thePageListsEveryMetricAndEvent() throws Exception {
    ManualPage page = ManualPage.read("reference/metrics.md");
    try (TestGroup group = new TestGroup(folder)) {
      group.init("--replicas 1");
      group.ok("up @g --service kv");
      String published = scrape(group.basePort() + 2);
      assertThat(page.chapter("Replica").names())
          .hasSameElementsAs(find("# TYPE (\\w+)", published));
      assertThat(page.chapter("Protocol events").names())
          .hasSameElementsAs(events("protocol", published));
      assertThat(page.chapter("Network events").names())
          .hasSameElementsAs(events("network", published));
      assertThat(ManualPage.code(page.chapter("Replica").text()))
          .containsAll(events("admin", published));
      assertThat(page.chapter("Client").names())
          .hasSameElementsAs(clientMeters(group.path("g/client")));
    }
  }

  private static String scrape(int port) throws IOException {
    try (InputStream in =
        URI.create("http://127.0.0.1:" + port + "/metrics").toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private static List<String> events(String kind, String published) {
    return find("lockstep_" + kind + "_events_total\\{event=\"(\\w+)", published);
  }

  private static List<String> find(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(found -> found.group(1)).toList();
  }

  private static List<String> clientMeters(Path client) throws Exception {
    MeterRegistry registry = new SimpleMeterRegistry();
    try (ServiceProxy proxy =
        ServiceProxy.builder(ClientDirectory.open(client)).meterRegistry(registry).build()) {
      proxy.invokeOrdered(new byte[0]);
      Await.until("the call is timed", () -> registry.find("lockstep.proxy.calls").timer() != null);
      return registry.getMeters().stream().map(meter -> meter.getId().getName()).toList();
    }
  }
}
