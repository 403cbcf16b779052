package dev.lockstep.testkit;

import static dev.lockstep.testkit.Scripted.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.ServiceHost;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class ClockAndDiskTest {
  private final TestClock clock = new TestClock();

  @Test
  void contextsFollowOneAnotherAsInAGroup() {
    TestContexts contexts = new TestContexts(clock);
    MessageContext first = contexts.ordered();
    MessageContext second = contexts.ordered();
    clock.advance(Duration.ofSeconds(5));
    MessageContext read = contexts.unordered();
    MessageContext third = contexts.ordered();
    assertThat(List.of(second, read, third))
        .extracting(each -> each.timestampMicros() - first.timestampMicros())
        .containsExactly(1L, 1L, 5_000_000L);
    assertThat(List.of(first, second, read, third))
        .extracting(MessageContext::instance)
        .containsExactly(1L, 2L, 2L, 3L);
    assertThat(read.isOrdered()).isFalse();
    assertThat(first.random().nextLong())
        .isNotEqualTo(second.random().nextLong())
        .isEqualTo(new TestContexts().ordered().random().nextLong());
  }

  @Test
  void theGroupsTimeFollowsTheClock() {
    try (LocalCluster<Scripted> cluster =
        LocalCluster.builder(4, 1, Scripted::new).withoutTls().clock(clock).start()) {
      for (Duration step :
          List.of(
              Duration.ZERO, Duration.ofSeconds(1), Duration.ofDays(30), Duration.ofDays(3650))) {
        clock.advance(step);
        byte[] now = bytes(clock.instant().getEpochSecond());
        assertThat(cluster.client().invokeOrdered(bytes("time")))
            .asString()
            .isEqualTo(new String(now));
        assertThat(cluster.newClient().invokeOrdered(bytes("time"))).isEqualTo(now);
      }
    }
  }

  @Test
  void aClusterOnDiskSurvivesTheLossOfAllReplicas(@TempDir Path folder) throws IOException {
    Map<Integer, ServiceHost> hosts = new HashMap<>();
    LocalCluster.Builder<Scripted> builder =
        LocalCluster.hosting(
                3,
                1,
                host -> {
                  hosts.put(host.replica(), host);
                  return new Scripted();
                })
            .crashOnly()
            .withoutTls()
            .parameter("fee", "3")
            .onDisk(folder);
    try (LocalCluster<Scripted> cluster = builder.start()) {
      cluster.client().invokeOrdered(bytes("add"));
      assertThat(hosts.get(2).parameters()).isEqualTo(Map.of("fee", "3"));
      assertThat(hosts.get(2).cluster()).hasSize(32).isEqualTo(hosts.get(0).cluster());
      Files.writeString(hosts.get(2).directory().resolve("cache"), "kept");
      List.of(0, 1, 2).forEach(cluster::kill);
      List.of(0, 1, 2).forEach(cluster::restart);
      assertThat(cluster.client().invokeOrdered(bytes("add"))).asString().isEqualTo("2");
      assertThat(hosts.get(2).directory().resolve("cache")).hasContent("kept");
      cluster.wipe(2);
      cluster.restart(2);
      assertThat(hosts.get(2).directory()).isEmptyDirectory();
      assertThat(cluster.client().invokeOrdered(bytes("add"))).asString().isEqualTo("3");
    }
    assertThatThrownBy(builder::start).hasCauseInstanceOf(FileAlreadyExistsException.class);
  }
}
