package dev.lockstep.cli.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.cli.fixtures.GroupTest;
import dev.lockstep.testsupport.Await;
import java.net.http.HttpResponse;
import java.util.Iterator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The event log, the forms of arguments and the quota of a typed service in a real group. */
@Tag("integration")
class ShopTest extends GroupTest {
  private static final String ADDED = "/v1/events/added";

  private void start(String options) {
    group.init("--replicas 1 " + options);
    group.ok("up @g --service " + Shop.Service.class.getName());
  }

  private static String call(RunningGateway gateway, String method, String json, String... headers)
      throws Exception {
    return gateway.ask("POST", "/v1/service/" + method, json, headers);
  }

  private static String item(String name) {
    return "{\"name\":\"" + name + "\",\"price\":1,\"size\":\"SMALL\"}";
  }

  /** The next event's lines, without comments. */
  private static String next(Iterator<String> lines) {
    StringBuilder event = new StringBuilder();
    for (String line = lines.next(); !line.isEmpty() || event.isEmpty(); line = lines.next()) {
      event.append(line.isEmpty() || line.startsWith(":") ? "" : line + "\n");
    }
    return event.toString();
  }

  @Test
  void eventsComeAsPagesAndAsAStreamThatResumes() throws Exception {
    start("");
    try (RunningGateway gateway = RunningGateway.of(group, "@g")) {
      for (String name : new String[] {"a", "b", "c", "d\\n\\nid: 9"}) {
        call(gateway, "add", item(name));
      }
      assertThat(gateway.ask("GET", ADDED + "?limit=1", null))
          .isEqualTo("200 {\"events\":[{\"position\":2,\"value\":" + item("b") + "}]}");
      assertThat(gateway.ask("GET", ADDED + "?after=4", null)).isEqualTo("200 {\"events\":[]}");
      for (String path : new String[] {ADDED, ADDED + "/stream"}) {
        assertThat(gateway.ask("GET", path + "?after=0", null))
            .startsWith("410")
            .contains("events-trimmed", "position 2");
        assertThat(gateway.ask("GET", path + "?after=-1", null)).startsWith("400");
      }
      assertThat(gateway.ask("GET", ADDED + "?limit=1001", null)).startsWith("400");
      assertThat(gateway.ask("GET", ADDED + "/stream", null, "Last-Event-ID", "x"))
          .startsWith("400");
      assertThat(gateway.ask("GET", "/v1/events/other", null)).startsWith("404");
      assertThat(gateway.json("/openapi.json").get("paths").fieldNames())
          .toIterable()
          .contains(ADDED, ADDED + "/stream");

      try (Stream<String> body =
          RunningGateway.send(
                  gateway.request(ADDED + "/stream?after=0").header("Last-Event-ID", "2"),
                  HttpResponse.BodyHandlers.ofLines())
              .body()) {
        Iterator<String> lines = body.iterator();
        assertThat(next(lines)).isEqualTo("id: 3\ndata: " + item("c") + "\n");
        assertThat(next(lines)).isEqualTo("id: 4\ndata: " + item("d\\n\\nid: 9") + "\n");
        group.ok("down @g");
        group.ok("up @g");
        Await.until("a call", () -> call(gateway, "twice", "1").equals("200 2"));
        call(gateway, "add", item("e"));
        assertThat(next(lines)).startsWith("id: 5\n");
        call(gateway, "hide", null);
        assertThat(next(lines)).startsWith("event: problem\n").contains("forbidden");
        assertThat(lines).isExhausted();
      }
      assertThat(gateway.ask("GET", ADDED + "/stream", null)).startsWith("403");
    }
  }

  @Test
  void argumentsComeInEitherFormAlsoAfterAnUpgrade() throws Exception {
    start("--founded-under 3");
    try (RunningGateway gateway = RunningGateway.of(group, "@g")) {
      assertThat(call(gateway, "shout", "\"a\"")).isEqualTo("200 \"a!\"");
      assertThat(call(gateway, "shout", "{\"value\":\"a\"}")).isEqualTo("200 \"a!\"");
      assertThat(call(gateway, "sum", "{\"value\":[5e-05,\"12.50\"]}")).isEqualTo("200 12.50005");
      assertThat(call(gateway, "sum", "[1e999]")).startsWith("400").contains("invalid-argument");
      String added = call(gateway, "add", item("a"), "Idempotency-Key", "k");
      assertThat(call(gateway, "add", item("a").replace("1", "\"1\""), "Idempotency-Key", "k"))
          .startsWith("200")
          .isEqualTo(added);
      JsonNode schemas = gateway.json("/openapi.json").at("/components/schemas");
      assertThat(schemas.at("/ShoutArgument/properties/value/type").asText()).isEqualTo("string");

      group.ok("view upgrade-service @g");
      String later = "{\"name\":\"a\",\"rate\":1e-1}";
      Await.until("the new field", () -> call(gateway, "rate", later).equals("200 0.1"));
    }
  }

  @Test
  void newGroupHasItsFirstQuotaAndTheManagersChangeIt() throws Exception {
    start("--heap 128MiB");
    assertThat(group.ok("quota @g --json")).contains("\"quota_bytes\" : " + (32 << 20));
    group.ok("quota @g 1KiB");
    group.ok("down @g");
    group.ok("up @g");
    try (RunningGateway gateway = RunningGateway.of(group, "@g")) {
      assertThat(call(gateway, "add", item("a")))
          .startsWith("507")
          .contains("state-quota-exceeded", "not_executed");
      assertThat(group.ok("quota @g none")).contains("Quota: none");
      assertThat(call(gateway, "add", item("a"))).startsWith("200");
    }
  }

  @Test
  void upFitsTheQuotaOfAGroupThatNamesNoHeap() throws Exception {
    start("");
    assertThat(group.json("quota @g").path("quota_bytes").asLong())
        .isBetween(17L << 20, Runtime.getRuntime().maxMemory() / 4);
  }

  @Test
  void olderGroupGetsNoQuotaFromItsSwitchOfRules() throws Exception {
    start("--founded-under 3");
    assertThat(group.refused("quota @g")).contains("lockstep upgrade");
    group.ok("upgrade @g --yes");
    assertThat(group.ok("quota @g")).contains("Quota: none");
    group.ok("down @g");
    group.ok("up @g");
    assertThat(group.ok("quota @g")).contains("Quota: none");
    assertThat(group.ok("quota @g 2MiB")).contains("Quota: 2.0 MiB");
  }

  @Test
  void anotherServiceGetsNoQuotaCommand() {
    group.init("--replicas 1");
    group.ok("up @g --service echo");
    assertThat(group.refused("quota @g")).contains("no quota that this command can set");
  }
}
