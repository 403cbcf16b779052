package dev.lockstep.cli.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.lockstep.cli.fixtures.GroupTest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ContractAndSecretRoutesTest extends GroupTest {
  private static final Path TOKEN = Path.of("../../contract/examples/token.wasm");
  private static final String[] JSON = {"Content-Type", "application/json"};

  private static JsonNode answer(HttpResponse<String> response) throws Exception {
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return new ObjectMapper().readTree(response.body());
  }

  @Test
  void aContractIsStoredMadeAndCalled() throws Exception {
    group.ok("contract init @g --replicas 1 --ledger --base-port " + group.basePort());
    group.ok("up @g");
    group.ok("contract deployers @g --add client");
    try (RunningGateway gateway = RunningGateway.of(group, "@g")) {
      JsonNode code =
          answer(
              RunningGateway.send(
                  gateway.request("/v1/code").POST(BodyPublishers.ofFile(TOKEN)),
                  HttpResponse.BodyHandlers.ofString()));
      String instances =
          "/v1/code/" + code.path("name").asText().toUpperCase(Locale.ROOT) + "/contracts";
      JsonNode made = answer(gateway.call("POST", instances, "{\"supply\":9}", JSON));
      String token = "/v1/contracts/" + made.path("name").asText();
      String pay = "{\"transfer\":{\"to\":\"c1-2\",\"amount\":5}}";

      JsonNode paid = answer(gateway.call("POST", token + "/execute?receipt=true", pay, JSON));
      Files.writeString(group.path("receipt"), paid.path("receipt").asText());
      group.ok("trust @g @trust.yaml");
      group.ok("ledger verify @receipt --trust @trust.yaml");
      assertThat(gateway.ask("POST", token + "/execute", pay))
          .startsWith("422")
          .contains("too low");
      assertThat(gateway.ask("POST", token + "/execute?gas=9000", pay)).contains("out-of-gas");
      assertThat(gateway.ask("POST", token + "/execute", "{to:1}")).startsWith("400");
      assertThat(gateway.ask("POST", "/v1/contracts/k0/query", "{}")).startsWith("404");
      assertThat(gateway.ask("POST", "/v1/code", "text")).contains("invalid-module");
      JsonNode total = answer(gateway.call("POST", token + "/query", "{\"total\":{}}"));
      assertThat(total.path("response").asText()).isEqualTo("{\"total\":9}");
    }
  }

  @Test
  void aSecretIsWrittenSharedAndDeleted() throws Exception {
    group.ok("secret init @g --base-port " + group.basePort());
    group.ok("up @g");
    try (RunningGateway gateway = RunningGateway.of(group, "@g")) {
      assertThat(gateway.ask("PUT", "/v1/secrets/db/root", "hunter2")).startsWith("200");
      assertThat(gateway.ask("GET", "/v1/secrets/db/root", null)).isEqualTo("200 hunter2");
      String tag =
          gateway
              .call("GET", "/v1/secrets/db/root", null)
              .headers()
              .firstValue("ETag")
              .orElseThrow();
      assertThat(gateway.ask("PUT", "/v1/secrets/db/root", "no", "If-None-Match", "*"))
          .startsWith("412");
      String[] once = {"If-Match", tag, "Idempotency-Key", "first"};
      String written = gateway.ask("PUT", "/v1/secrets/db/root", "hunter3", once);
      assertThat(written).startsWith("200");
      assertThat(gateway.ask("PUT", "/v1/secrets/db/root", "no", "If-Match", tag))
          .startsWith("412");
      assertThat(gateway.ask("DELETE", "/v1/secrets/db/root", null, "If-Match", tag))
          .startsWith("400");
      try (RunningGateway other = RunningGateway.of(group, "@g")) {
        assertThat(other.ask("PUT", "/v1/secrets/db/root", "hunter3", once)).isEqualTo(written);
      }
      assertThat(gateway.ask("GET", "/v1/secrets/db/root", null)).isEqualTo("200 hunter3");
      String grant = "{\"client\":\"c1-2\",\"right\":\"reader\"}";
      assertThat(gateway.ask("POST", "/v1/secret-access/db/root", grant, JSON)).startsWith("20");
      assertThat(gateway.ask("GET", "/v1/secret-history/db/root", null))
          .contains("read", "grant-reader");
      assertThat(gateway.ask("GET", "/v1/secrets", null))
          .contains("db/root")
          .doesNotContain("hunter2");
      assertThat(gateway.ask("PUT", "/v1/secrets/large", "x".repeat(70_000))).startsWith("413");
      assertThat(gateway.ask("DELETE", "/v1/secrets/db/root", null)).startsWith("20");
      assertThat(gateway.ask("GET", "/v1/secrets/db/root", null)).startsWith("404");
      assertThat(gateway.command.output()).doesNotContain("hunter2");
    }
  }
}
