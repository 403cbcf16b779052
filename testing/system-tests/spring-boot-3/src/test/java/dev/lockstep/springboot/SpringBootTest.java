package dev.lockstep.springboot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ClusterKeys;
import dev.lockstep.config.Durability;
import dev.lockstep.replica.DiskVoteFiles;
import dev.lockstep.replica.ServiceReplica;
import dev.lockstep.services.counter.Counter;
import dev.lockstep.testkit.process.FreePorts;
import io.micrometer.core.instrument.MeterRegistry;
import io.netty.util.Version;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

@Tag("slow")
@Timeout(300)
class SpringBootTest {
  @Test
  void springBootChoseTheVersionOfNetty() {
    assertThat(Version.identify().get("netty-handler").artifactVersion())
        .startsWith(System.getProperty("expected.netty"));
  }

  @Test
  void fourApplicationsFormAGroupAndOutliveTheirLeader(@TempDir Path folder) throws Exception {
    ClusterKeys keys = ClusterKeys.generate(4);
    ClusterConfig config =
        ClusterConfig.builder("spring")
            .hosts(keys, Collections.nCopies(4, "127.0.0.1"), FreePorts.findConsecutive(33))
            .build();
    ClusterDirectory cluster =
        ClusterDirectory.create(folder, config, keys, Durability.DURABLE, new DiskVoteFiles());
    List<ConfigurableApplicationContext> contexts = new ArrayList<>();
    try {
      for (int id = 0; id < 4; id++) {
        contexts.add(
            SpringApplication.run(
                CounterApplication.class,
                "--spring.main.banner-mode=off",
                "--logging.level.root=error",
                "--lockstep.replica=" + cluster.replica(id),
                "--lockstep.client=" + cluster.issueClient("app" + id).path()));
      }
      ConfigurableApplicationContext last = contexts.get(3);
      Counter counter = new Counter(last.getBean(ServiceProxy.class));
      assertThat(counter.addAndGet(2)).isEqualTo(2);

      ServiceReplica leader = contexts.get(0).getBean(ServiceReplica.class);
      contexts.get(0).close();
      assertThat(leader.whenStopped().get()).isEqualTo("closed");
      assertThat(counter.addAndGet(3)).isEqualTo(5);

      MeterRegistry meters = last.getBean(MeterRegistry.class);
      assertThat(
              meters
                  .get("lockstep.delivered.requests")
                  .tag("replica", "3")
                  .functionCounter()
                  .count())
          .isPositive();
      assertThat(meters.get("lockstep.proxy.calls").timer().count()).isPositive();
      assertThat(adminPage(last, "/status")).contains("\"replica\":3");
      assertThat(adminPage(last, "/metrics")).contains("lockstep_delivered_requests_total");
    } finally {
      contexts.forEach(ConfigurableApplicationContext::close);
    }
  }

  private static String adminPage(ConfigurableApplicationContext context, String path)
      throws Exception {
    int port = context.getBean(ServiceReplica.class).adminAddress().getPort();
    try (InputStream page = URI.create("http://127.0.0.1:" + port + path).toURL().openStream()) {
      return new String(page.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
