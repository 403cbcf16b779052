package dev.lockstep.cli.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.lockstep.cli.fixtures.GroupTest;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class ReceiptRoutesTest extends GroupTest {
  private static final String SERVICE = " --service " + Records.Service.class.getName();
  private static final String ENTRY =
      "{\"id\":\"a\",\"secret\":{\"subject\":\"s\",\"value\":\"hidden\"}}";
  private static final String PUT = "/v1/service/put/receipt";
  private static final ObjectMapper JSON = new ObjectMapper();

  private String verified(JsonNode receipt) throws IOException {
    Files.writeString(group.path("given"), receipt.asText());
    return group.run("ledger verify --trust @trust @given").out();
  }

  @Test
  void callsAndEventsGetReceiptsOverHttpAndFromTheShell() throws Exception {
    group.init("--replicas 1 --ledger");
    group.ok("up @g" + SERVICE);
    assertThat(group.refused("call @g put " + ENTRY)).contains("keyring new-key");
    group.ok("keyring new-key @g");
    group.ok("trust @g @trust");
    try (RunningGateway gateway = RunningGateway.of(group, "@g")) {
      JsonNode done =
          JSON.readTree(gateway.call("POST", PUT, ENTRY, "Idempotency-Key", "k").body());
      assertThat(done.get("result").asInt()).isEqualTo(1);
      String words = verified(done.get("receipt"));
      assertThat(words).startsWith("Executed: put").doesNotContain("hidden");
      group.ok("call @g --idempotency-key k --receipt @again put " + ENTRY);
      assertThat(group.ok("ledger verify --trust @trust @again")).isEqualTo(words);
      HttpResponse<String> refused = gateway.call("POST", PUT, ENTRY);
      assertThat(refused.statusCode()).isEqualTo(409);
      JsonNode receipt = JSON.readTree(refused.body()).at("/data/receipt");
      assertThat(verified(receipt)).startsWith("REFUSED: conflict");
      assertThat(
              gateway.ask(
                  "POST",
                  "/v1/ledger/verifications",
                  "{\"receipt\":" + receipt + "}",
                  "Content-Type",
                  "application/json"))
          .contains("\"refused\":true");
      assertThat(
              verified(
                  JSON.readTree(gateway.call("POST", "/v1/events/log/1/receipt", null).body())
                      .get("receipt")))
          .startsWith("Event: ");
      assertThat(gateway.ask("POST", "/v1/events/log/2/receipt", null)).startsWith("404");
      assertThat(gateway.json("/v1/events/log?times=true").at("/events/0/time").asText())
          .endsWith("Z");
      assertThat(gateway.json("/v1/events/log").at("/events/0").has("time")).isFalse();
      assertThat(gateway.json("/openapi.json").get("paths").has(PUT)).isTrue();
    }
    assertThat(group.refused("call @g --receipt @refusal put " + ENTRY)).contains("conflict");
    assertThat(group.run("ledger verify --trust @trust @refusal").code()).isEqualTo(3);
    assertThat(group.refused("call @g --receipt @refusal put " + ENTRY))
        .contains("never overwritten");
    group.ok("ledger receipt @g 1 --event log --out @event");
    assertThat(group.refused("ledger receipt @g 1 --event none --out @none"))
        .contains("lacks the event log");
    group.ok("ledger receipt @g 1 --renew @again --out @renewed");
    group.ok("ledger verify --trust @trust @renewed");
    group.ok("ledger mirror @g @mirror --commands");
    group.ok("ledger audit @mirror --trust @trust" + SERVICE);
  }

  @Test
  void aMethodThatThrowsHasChangedNothing() throws Exception {
    group.init("--replicas 1 --ledger");
    group.ok("up @g --service " + Bank.Service.class.getName());
    group.ok("call @g pay {\"amount\":" + Long.MAX_VALUE + "}");
    try (RunningGateway gateway = RunningGateway.of(group, "@g")) {
      assertThat(gateway.ask("POST", "/v1/service/pay/receipt", "{\"amount\":1}"))
          .contains("service-threw", "not_executed");
    }
  }

  @Test
  void anOlderGroupHasEventsWithoutTimesAndNoSuchReceipts() throws Exception {
    group.init("--replicas 1 --ledger --founded-under 4");
    group.ok("up @g" + SERVICE);
    assertThat(group.refused("call @g --receipt @r get \"a\"")).contains("lockstep upgrade");
    try (RunningGateway gateway = RunningGateway.of(group, "@g")) {
      assertThat(gateway.ask("GET", "/v1/events/log?times=true", null))
          .isEqualTo("200 {\"events\":[]}");
    }
  }
}
