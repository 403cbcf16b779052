package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.cli.fixtures.GroupTest;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.crypto.ClientCertificate;
import dev.lockstep.services.kv.KeyValueStore;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The end of a client's certificate is announced and enforced. */
@Tag("integration")
class CertificateEndTest extends GroupTest {
  @Test
  @Tag("slow")
  void aConnectedClientIsWarnedAndThenCutOff() throws Exception {
    startOne("");
    ClientDirectory client =
        ClusterDirectory.open(group.path("g")).issueClient("brief", Duration.ofSeconds(12));
    Instant end = client.credentials().certificate().getNotAfter().toInstant();
    try (ServiceProxy proxy = ClientFolders.connect(client, Duration.ofSeconds(3))) {
      KeyValueStore store = new KeyValueStore(proxy);
      store.put(new byte[1], new byte[1]);
      assertThat(group.ok("status @g")).containsPattern("certificate of client .* expires");
      Await.until("the end", () -> Instant.now().isAfter(end.plusSeconds(7)));

      assertThatThrownBy(() -> store.put(new byte[1], new byte[1]))
          .hasMessageContaining("expired")
          .hasMessageContaining("--renew");
    }
    assertThat(group.path("all.log")).content().contains("expires at " + end, "expired at " + end);
    assertThat(group.refused("kv @g/client-brief count")).contains("expired at " + end);
    group.ok("client-cert @g brief --renew");
    group.ok("kv @g/client-brief count");
  }

  @Test
  void aRenewalKeepsTheLifetimeAndNamesTheEnd() throws IOException {
    group.init("--replicas 1");
    group.ok("client-cert @g temp --days 30");
    String said = group.ok("client-cert @g temp --renew");

    Instant end =
        ClientCertificate.load(group.path("g/client-temp")).certificate().getNotAfter().toInstant();
    assertThat(Duration.between(Instant.now(), end).toHours()).isBetween(30 * 24 - 1L, 30 * 24L);
    assertThat(said).contains(end.toString());
  }
}
