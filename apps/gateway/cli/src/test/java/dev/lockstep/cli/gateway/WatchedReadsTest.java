package dev.lockstep.cli.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.lockstep.cli.ClientFolders;
import dev.lockstep.cli.fixtures.GroupTest;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.Trust;
import dev.lockstep.network.wire.WatchQuery;
import dev.lockstep.typed.TypedClient;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What spares the clients of a real group repeated work. */
@Tag("integration")
class WatchedReadsTest extends GroupTest {
  private static final byte[] NEWS =
      ":events {\"log\":\"news\",\"after\":0,\"limit\":1}".getBytes(UTF_8);

  @Test
  void aReplicaHintsAtAnEventAndAViewIsProvedOnce() throws Exception {
    group.init("--replicas 1");
    group.ok("up @g --service " + Depot.Service.class.getName());
    try (ServiceProxy proxy =
        ClientFolders.connect(ClientFolders.open(group.path("g")), Duration.ofSeconds(30))) {
      Depot depot = TypedClient.of(Depot.class, proxy).service();
      depot.announce("first");
      long asked = System.nanoTime();
      CompletableFuture<Void> hint = proxy.nextChange(NEWS);
      depot.get(1);
      depot.drop(1);
      depot.get(1);
      boolean wasEarly = hint.isDone();
      depot.announce("second");
      depot.get(1);
      boolean hasCome = hint.isDone();
      assumeThat(Duration.ofNanos(System.nanoTime() - asked)).isLessThan(WatchQuery.LIFETIME);
      assertThat(wasEarly).isFalse();
      assertThat(hasCome).isTrue();

      Trust before = proxy.trust();
      assertThat(proxy.trust()).isSameAs(before);
      group.ok("keyring new-key @g");
      proxy.currentView();
      assertThat(proxy.trust().view().id()).isEqualTo(before.view().id() + 1);
    }
  }
}
