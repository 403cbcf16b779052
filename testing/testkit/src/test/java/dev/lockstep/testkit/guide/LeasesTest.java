package dev.lockstep.testkit.guide;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.testkit.LocalCluster;
import dev.lockstep.testkit.TestClock;
import dev.lockstep.testkit.TestContexts;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class LeasesTest {
  private final byte[] lock = "lock door 10".getBytes(UTF_8);
  private final UUID alice = new UUID(0, 1);
  private final UUID bob = new UUID(0, 2);

  @Test
  void aLeaseRunsOut() {
    TestClock clock = new TestClock();
    TestContexts contexts = new TestContexts(clock);
    Leases leases = new Leases();
    leases.executeOrdered(lock, contexts.ordered(alice));
    clock.advance(Duration.ofSeconds(11));
    assertThat(leases.executeOrdered(lock, contexts.ordered(bob))).asString().isEqualTo("ok");
  }

  @Test
  void theServicePassesAllChecks() {
    try (LocalCluster<Leases> cluster = LocalCluster.builder(4, 1, Leases::new).checked().start()) {
      cluster.client().invokeOrdered(lock);
      cluster.client().invokeUnordered("who door".getBytes(UTF_8));
    }
  }
}
