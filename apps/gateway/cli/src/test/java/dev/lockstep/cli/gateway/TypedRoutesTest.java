package dev.lockstep.cli.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.ClientIdentity;
import dev.lockstep.cli.fixtures.GroupTest;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.testsupport.Await;
import dev.lockstep.typed.TypedClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class TypedRoutesTest extends GroupTest {
  private static final String KEY = "Idempotency-Key";
  private static final String SERVICE = " --service " + Bank.Service.class.getName();
  private static final String TEN = "{\"amount\":10}";

  private static String call(RunningGateway gateway, String method, String json, String... headers)
      throws Exception {
    return gateway.ask("POST", "/v1/service/" + method, json, headers);
  }

  @Test
  void serviceInALedgerIsCalledUpgradedAndAudited() throws Exception {
    group.init("--replicas 1 --ledger --parameter ledger.auditors=all");
    group.ok("up @g" + SERVICE);
    String bob =
        ClientIdentity.parse(group.json("client-cert @g bob --role writer").get("uuid").asText())
            .toString();
    try (RunningGateway one = RunningGateway.of(group, "@g --client @g/client-bob");
        RunningGateway other = RunningGateway.of(group, "@g")) {
      assertThat(call(one, "pay", TEN, KEY, "k")).isEqualTo("200 10");
      HttpResponse<String> again = other.call("POST", "/v1/service/pay", TEN, KEY, "k");
      assertThat(again.body()).isEqualTo("10\n");
      assertThat(again.headers().firstValue("Idempotent-Replayed")).contains("true");
      assertThat(call(other, "pay", "{\"amount\":11}", KEY, "k"))
          .startsWith("422")
          .contains("key-reused");
      assertThat(call(one, "pay", "{\"amount\":-1}"))
          .startsWith("422")
          .contains("not-positive", "not_executed");
      assertThat(call(one, "pay", "{\"amount\":" + Long.MAX_VALUE + "}"))
          .startsWith("500")
          .contains("service-threw")
          .doesNotContain("overflow");
      assertThat(call(one, "pay", "{}")).startsWith("400").contains("'amount' is missing");
      assertThat(call(one, "reset", null)).startsWith("404").contains("version 1");
      assertThat(one.json("/openapi.json").at("/components/schemas/Payment").toString())
          .contains("\"required\":[\"amount\"]");
      String token = Files.readString(group.path("g/client-bob/gateway.token")).strip();
      assertThat(
              RunningGateway.send(
                      one.request("/v1/service/me")
                          .setHeader("Authorization", "Bearer " + token)
                          .POST(HttpRequest.BodyPublishers.noBody()),
                      HttpResponse.BodyHandlers.ofString())
                  .body())
          .contains(bob);
      assertThat(call(one, "me", null)).startsWith("200").doesNotContain(bob);
      assertThat(call(one, "schedule", "\"PT0.1S\"")).isEqualTo("204 ");
      Await.until("the timer", () -> call(one, "total", null).equals("200 110"));
      Instant idle = Instant.now();
      Thread.sleep(1500);
      assertThat(Instant.parse(call(one, "time", null).split("\"")[1])).isAfter(idle);
      assertThat(group.ok("call @g pay " + TEN)).isEqualToIgnoringNewLines("120");
      assertThat(group.refused("call @g pay {}")).contains("invalid-argument");
      group.ok("view upgrade-service @g");
      Await.until("the new route", () -> call(one, "reset", null).equals("204 "));
    }
    group.ok("ledger mirror @g @mirror --commands");
    group.ok("trust @g @trust");
    group.ok("ledger audit @mirror --trust @trust" + SERVICE);
  }

  @Test
  void olderGroupKeepsKeysAfterItsSwitchAndThroughARestore() throws Exception {
    startOne("--founded-under 2");
    assertThat(group.refused("call @g")).contains("no typed service");
    try (RunningGateway gateway = RunningGateway.of(group, "@g")) {
      assertThat(gateway.command.await("(Only this process.*)")).contains("lockstep upgrade");
      assertThat(group.ok("upgrade @g --yes")).contains("complete");
      assertThat(gateway.ask("PUT", "/v1/kv/a", "1")).startsWith("200");
      assertThat(gateway.ask("DELETE", "/v1/kv/a", null, "If-Match", "*", KEY, "k"))
          .startsWith("200");
    }
    group.ok("backup @g/replica-0 @backup");
    loseData(0);
    restore("@backup", "");
    try (RunningGateway gateway = RunningGateway.of(group, "@g")) {
      assertThat(gateway.ask("DELETE", "/v1/kv/a", null, "If-Match", "*", KEY, "k"))
          .startsWith("200");
      assertThat(gateway.ask("DELETE", "/v1/kv/a", null, "If-Match", "*")).startsWith("412");
    }
  }

  @Test
  void keyedCallIsTheSameInAnySpellingAndFromAnyClient() throws Exception {
    group.init("--replicas 1");
    group.ok("up @g" + SERVICE);
    try (RunningGateway gateway = RunningGateway.of(group, "@g");
        ServiceProxy proxy =
            ServiceProxy.builder(ClientDirectory.open(group.path("g/client"))).build()) {
      assertThat(call(gateway, "pay", "{ \"\\u0061mount\": 10 }\r\n", KEY, "k"))
          .isEqualTo("200 10");
      assertThat(call(gateway, "pay", TEN, KEY, "k")).isEqualTo("200 10");
      assertThat(group.ok("call @g pay {\"amoun\\u0074\":10} --idempotency-key k"))
          .isEqualToIgnoringNewLines("10");
      TypedClient<Bank> bank = TypedClient.of(Bank.class, proxy).withIdempotencyKey("k");
      assertThat(bank.service().pay(new Bank.Payment(10))).isEqualTo(10);
      assertThat(bank.callAsync(each -> each.pay(new Bank.Payment(10))).join()).isEqualTo(10);
      assertThatThrownBy(() -> bank.service().pay(new Bank.Payment(11)))
          .hasMessageContaining("another command");

      assertThat(call(gateway, "pay", TEN, KEY, "\"k\"")).isEqualTo("200 10");
      assertThatThrownBy(() -> proxy.withIdempotencyKey("k\r")).hasMessageContaining("control");

      byte[] raw = "pay {\"amount\": 1}".getBytes(UTF_8);
      assertThat(proxy.withIdempotencyKey("raw").invokeOrdered(raw)).asString().isEqualTo("ok 11");
      assertThat(gateway.ask("POST", "/v1/commands", new String(raw, UTF_8), KEY, "raw"))
          .isEqualTo("200 ok 11");
      assertThat(bank.service().total()).isEqualTo(11);
    }
  }

  @Test
  void trialOfCodeShowsNoExceptionOfThePast() throws Exception {
    group.init("--replicas 1");
    group.ok("up @g" + SERVICE);
    group.ok("call @g pay " + TEN);
    for (int attempt = 0; attempt < 2; attempt++) {
      assertThat(
              group.refused("call @g pay {\"amount\":" + Long.MAX_VALUE + "} --idempotency-key k"))
          .contains("service-threw");
    }
    group.ok("down @g");
    long logged = Files.size(group.log());
    assertThat(group.ok("replay @g")).contains("keep their effects");
    assertThat(Files.readString(group.log()).substring((int) logged))
        .doesNotContain("ArithmeticException");
  }

  @Test
  void callFindsTheMethodsAfterTheFounderHasLeft() throws Exception {
    group.init("--replicas 1");
    group.ok("up @g" + SERVICE);
    group.ok("call @g pay " + TEN + " --idempotency-key k");
    group.ok("view replace @g 0");
    assertThat(group.ok("call @g/client pay " + TEN + " --idempotency-key k --timeout 10"))
        .isEqualToIgnoringNewLines("10");
  }
}
