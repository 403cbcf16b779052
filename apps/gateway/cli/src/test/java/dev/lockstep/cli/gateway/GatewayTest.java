package dev.lockstep.cli.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Replier;
import dev.lockstep.api.Service;
import dev.lockstep.api.Snapshot;
import dev.lockstep.cli.fixtures.GroupTest;
import dev.lockstep.cli.fixtures.ManualPage;
import dev.lockstep.cli.fixtures.OutsideProgram;
import dev.lockstep.cli.fixtures.ServingCommand;
import dev.lockstep.testsupport.Await;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.net.URLConnection;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class GatewayTest extends GroupTest {
  /** Pushes each command back to its client, and throws for an empty one. */
  public static final class Pushing implements Service, Replier {
    @Override
    public byte[] executeOrdered(byte[] command, MessageContext context) {
      return new byte[] {command[0]};
    }

    @Override
    public byte[] executeUnordered(byte[] query, MessageContext context) {
      return query;
    }

    @Override
    public byte[] reply(
        MessageContext context, byte[] command, byte[] result, Replier.Outbox outbox) {
      outbox.push(context.client(), command);
      return result;
    }

    @Override
    public Snapshot snapshot() {
      return out -> {};
    }

    @Override
    public void restore(InputStream in) {}
  }

  private void runExample(RunningGateway gateway, String language, String program, String file)
      throws Exception {
    String page = ManualPage.read("program/other-languages.md").text();
    String code = page.split("```" + language + "\n")[1].split("```")[0];
    Files.writeString(
        group.path(file),
        code.replace(":8080", ":" + gateway.address.getPort()).replace("c/client", "g/client"));
    List<String> expected =
        Pattern.compile("(?:#|//) => (.*)")
            .matcher(code)
            .results()
            .map(found -> found.group(1))
            .toList();
    assertThat(OutsideProgram.run(group.path(""), Map.of(), program, file))
        .containsSubsequence(expected);
  }

  @Test
  void keysVersionsAndPagesWorkAndSoDoesTheManualsCurl() throws Exception {
    group.init("--replicas 1");
    try (RunningGateway gateway = RunningGateway.of(group, "@g --start --service kv")) {
      for (String key : List.of("", "a/b", "a%25", "%00%ff", "a+b%20c")) {
        assertThat(gateway.ask("PUT", "/v1/kv/" + key, "of " + key)).startsWith("200");
        assertThat(gateway.ask("GET", "/v1/kv/" + key, null)).isEqualTo(("200 of " + key).strip());
      }
      assertThat(gateway.ask("GET", "/v1/kv/a%2Fb", null)).isEqualTo("200 of a/b");
      assertThat(gateway.ask("GET", "/v1/kv/AP8?encoding=base64url", null))
          .isEqualTo("200 of %00%ff");
      assertThat(group.ok("kv @g get a%")).contains("of a%25");
      JsonNode page = gateway.json("/v1/kv?prefix=a&limit=2");
      assertThat(page.findValuesAsText("key")).containsExactly("YSU=", "YStiIGM=");
      page = gateway.json("/v1/kv?prefix=a&cursor=" + page.get("next").asText());
      assertThat(page.findValuesAsText("key")).containsExactly("YS9i");
      assertThat(page.has("next")).isFalse();

      assertThat(gateway.ask("PUT", "/v1/kv/v", "0", "If-Match", "*")).startsWith("412");
      String tag =
          gateway
              .call("PUT", "/v1/kv/v", "1", "If-None-Match", "*")
              .headers()
              .firstValue("ETag")
              .orElseThrow();
      assertThat(gateway.ask("GET", "/v1/kv/v", null, "If-None-Match", tag)).startsWith("304");
      assertThat(gateway.ask("PUT", "/v1/kv/v", "2", "If-Match", "*")).startsWith("200");
      assertThat(gateway.ask("DELETE", "/v1/kv/v", null, "If-Match", tag)).startsWith("412");
      assertThat(gateway.ask("PUT", "/v1/kv/v", "3", "If-Match", "7")).startsWith("400");
      assertThat(gateway.ask("DELETE", "/v1/kv/v", null)).isEqualTo("200 {\"deleted\":true}");
      assertThat(gateway.ask("GET", "/v1/kv/v", null)).contains("404", "no-such-key");
      assertThat(gateway.ask("PUT", "/v1/kv/v", "a".repeat(600_000))).startsWith("413");

      String longest = "%ff".repeat(8192);
      gateway.ask("PUT", "/v1/kv/" + longest, "long");
      String cursor =
          Base64.getUrlEncoder()
              .encodeToString(Arrays.copyOf("\u00ff".repeat(8192).getBytes(ISO_8859_1), 8193));
      assertThat(gateway.ask("GET", "/v1/kv?cursor=" + cursor, null))
          .isEqualTo("200 {\"entries\":[]}");

      assertThat(gateway.json("/openapi.json").get("paths").toString())
          .contains("/v1/kv/{key}")
          .doesNotContain("ledger");
      assertThat(gateway.ask("GET", "/metrics", null))
          .contains("route=\"putValue\",status=\"412\"");
      assertThat(Files.getPosixFilePermissions(group.path("g/client/gateway.token"))).hasSize(2);
      OutsideProgram.find("curl");
      runExample(gateway, "sh", "sh", "example.sh");
    }
  }

  @Test
  void badOptionsAreRefused() throws Exception {
    group.init("--replicas 1");
    assertThat(group.refused("gateway @g --listen 0.0.0.0:0")).contains("needs TLS");
    assertThat(group.refused("gateway @g --listen nonsense")).contains("HOST:PORT");
    assertThat(group.refused("gateway @g --tls-key k")).contains("go together");
    assertThat(group.refused("gateway @g --service kw")).contains("--service");
    Files.setPosixFilePermissions(
        Files.writeString(group.path("g/client/gateway.token"), "a".repeat(20)),
        PosixFilePermissions.fromString("rw-r--r--"));
    assertThat(group.refused("gateway @g")).contains("open to other users");
  }

  @Test
  @Tag("slow")
  void theManualsPythonAndNodeExamplesRun() throws Exception {
    startOne("--ledger");
    try (RunningGateway gateway = RunningGateway.of(group, "@g/client")) {
      runExample(gateway, "python", "python3", "example.py");
      runExample(gateway, "js", "node", "example.mjs");
    }
  }

  @Test
  @Tag("slow")
  void anyServiceHasCommandsQueriesAndPushes() throws Exception {
    group.init("--replicas 1");
    assertThat(group.refused("gateway @g --start")).contains("--service kv");
    try (RunningGateway gateway =
            RunningGateway.of(
                group, "@g --start --timeout 2 --service " + Pushing.class.getName());
        Stream<String> events =
            RunningGateway.send(gateway.request("/v1/pushes"), HttpResponse.BodyHandlers.ofLines())
                .body()) {
      assertThat(gateway.ask("POST", "/v1/queries", "ask")).isEqualTo("200 ask");
      assertThat(gateway.ask("POST", "/v1/commands", "hi")).isEqualTo("200 h");
      assertThat(events.filter(line -> line.contains("message")).findFirst().orElseThrow())
          .contains("\"aGk=\"");
      assertThat(gateway.ask("POST", "/v1/commands", ""))
          .contains("500", "service-threw", "\"executed\"");
      for (int attempt = 0; attempt < 2; attempt++) {
        assertThat(gateway.ask("POST", "/v1/commands", "", "Idempotency-Key", "k"))
            .contains("500", "service-threw", "\"executed\"", "\"retrySafe\":false");
      }
      assertThat(gateway.ask("GET", "/v1/kv/a", null)).contains("unknown-route");
      assertThat(gateway.ask("GET", "/v1/group", null))
          .contains("\"leader\":0", "\"healthy\":true");
      assertThat(group.refused("gateway @g --start --service kv")).contains("leave --service out");
      group.ok("down @g");
      Await.until("no health", () -> gateway.ask("GET", "/health", null).startsWith("503"));
      assertThat(gateway.ask("POST", "/v1/queries", "ask"))
          .contains("503", "not_executed")
          .doesNotContain("may still");
    }
  }

  @Test
  @Tag("slow")
  void aShardedStoreHasTheKvRoutes() throws Exception {
    group.ok("shards init-group @a --replicas 1 --base-port " + group.basePort());
    group.ok("shards init-group @b --replicas 1 --base-port " + (group.basePort() + 50));
    group.ok("up @a");
    group.ok("up @b");
    group.ok("shards init @s --group a=@a --group b=@b");
    try (RunningGateway gateway = RunningGateway.of(group, "@s")) {
      gateway.ask("PUT", "/v1/kv/apple", "red");
      gateway.ask("PUT", "/v1/kv/pear", "green");
      group.ok("shards move @s --from m --group b");
      assertThat(gateway.ask("GET", "/v1/kv/pear", null)).isEqualTo("200 green");
      assertThat(gateway.ask("GET", "/v1/kv?to=b", null)).contains("cmVk");
      assertThat(gateway.ask("GET", "/health", null)).startsWith("200");
    }
  }

  @Test
  @Tag("slow")
  void itServesHttps() throws Exception {
    startOne("");
    OutsideProgram.run(
        group.path(""),
        Map.of(),
        "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=gateway.test -keyout key.pem -out cert.pem"
            .split(" "));
    assertThat(group.refused("gateway @g --listen 0 --tls-cert @key.pem --tls-key @key.pem"))
        .contains("TLS");
    try (RunningGateway gateway =
        RunningGateway.of(
            group, "@g --tls-cert @cert.pem --tls-key @key.pem --host-name gateway.test")) {
      String curl =
          "curl -s --noproxy * --cacert cert.pem --resolve gateway.test:PORT:127.0.0.1 -H @g/client/gateway.header https://gateway.test:PORT/v1/kv";
      assertThat(
              OutsideProgram.run(
                  group.path(""),
                  Map.of(),
                  curl.replace("PORT", "" + gateway.address.getPort()).split(" ")))
          .contains("{\"entries\":[]}");
      String foreign = curl + " -H Host:other.test";
      assertThat(
              OutsideProgram.run(
                  group.path(""),
                  Map.of(),
                  foreign.replace("PORT", "" + gateway.address.getPort()).split(" ")))
          .contains("foreign-host", "--host-name");
    }
  }

  @Test
  @Tag("release")
  void aGeneratedClientPassesTheWalkThroughs() throws Exception {
    String generator = System.getProperty("openapi.generator");
    assumeTrue(generator != null, "-Dopenapi.generator does not name the jar of OpenAPI Generator");
    startOne("--ledger");
    group.ok("notary init @n --replicas 1 --base-port " + (group.basePort() + 50));
    group.ok("up @n");
    try (InputStream script = getClass().getResourceAsStream("walk_through.py")) {
      Files.copy(script, group.path("walk_through.py"));
    }
    for (String name : List.of("g", "n")) {
      try (RunningGateway gateway = RunningGateway.of(group, "@" + name)) {
        Files.writeString(
            group.path("api.json"), gateway.call("GET", "/openapi.json", null).body());
        OutsideProgram.run(
            group.path(""),
            Map.of(),
            "java",
            "-XX:TieredStopAtLevel=1",
            "-jar",
            generator,
            "generate",
            "-g",
            "python",
            "-i",
            "api.json",
            "-o",
            "client-" + name);
        assertThat(
                OutsideProgram.run(
                    group.path(""),
                    Map.of("PYTHONPATH", "client-" + name, "TOKEN", gateway.token),
                    "python3",
                    "walk_through.py",
                    gateway.address.toString(),
                    name.equals("g") ? "store" : "notary"))
            .contains("passed");
      }
    }
    group.ok("trust @n @trust.yaml");
    assertThat(
            group.ok(
                "notary verify --trust @trust.yaml --tx %s --input %s:0 @bob.tlog-proof"
                    .formatted("b".repeat(64), "c".repeat(64))))
        .contains("Valid");
  }

  @Test
  @Tag("slow")
  void itServesThroughALeaderChangeAReplacementAndARoll() throws Exception {
    group.init("");
    try (RunningGateway gateway = RunningGateway.of(group, "@g --start --service kv")) {
      AtomicInteger written = new AtomicInteger();
      AtomicBoolean stop = new AtomicBoolean();
      FutureTask<Void> writer =
          new FutureTask<>(() -> {
            while (!stop.get()) {
              assertThat(gateway.ask("PUT", "/v1/kv/n", "" + written.get())).startsWith("200");
              assertThat(gateway.ask("GET", "/v1/kv/n", null))
                  .isEqualTo("200 " + written.getAndIncrement());
              Thread.sleep(20);
            }
            return null;
          });
      new Thread(writer).start();
      for (String change : List.of("leader @g move 2", "view @g replace 0", "roll @g")) {
        group.ok(change);
        int before = written.get();
        Await.until("calls after " + change, () -> writer.isDone() || written.get() > before + 5);
      }
      stop.set(true);
      writer.get();
      JsonNode now = gateway.json("/v1/group");
      assertThat(now.findValuesAsText("id")).containsExactly("1", "2", "3", "4");
      assertThat(now.get("leader").asInt())
          .isEqualTo(group.json("status @g").at("/replicas/0/leader").asInt());
    }
  }

  @Test
  @Tag("release")
  void aSmallHeapHoldsIdleConnectionsAndRefusesWhatIsTooMuch() throws Exception {
    startOne("--ledger");
    List<Socket> idle = new ArrayList<>();
    ExecutorService callers = Executors.newFixedThreadPool(100);
    try (RunningGateway gateway =
        RunningGateway.inJvm(
            group.path("g"),
            List.of("-Xmx128m", "-XX:+ExitOnOutOfMemoryError", "-XX:TieredStopAtLevel=1"))) {
      byte[] request =
          ("GET /v1/kv?limit=0 HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer "
                  + gateway.token
                  + "\r\n\r\n")
              .getBytes(UTF_8);
      for (int i = 0; i < 1000; i++) {
        idle.add(new Socket("127.0.0.1", gateway.address.getPort()));
        idle.get(i).getOutputStream().write(request);
      }
      String[] json = {"Content-Type", "application/json"};
      assertThat(gateway.ask("POST", "/v1/ledger/entries", "{", json))
          .contains("400", "malformed-json");
      assertThat(
              gateway.ask("POST", "/v1/ledger/entries", "[" + "{},".repeat(300_000) + "{}]", json))
          .contains("400", "too many values");
      assertThat(gateway.ask("POST", "/v1/ledger/entries", "{}"))
          .contains("415", "wrong-content-type");
      assertThat(gateway.ask("GET", "/v2", null)).contains("404", "unknown-route");
      assertThat(
              RunningGateway.send(
                      HttpRequest.newBuilder(gateway.address.resolve("/v1/kv")),
                      HttpResponse.BodyHandlers.ofString())
                  .body())
          .contains("missing-token");
      assertThat(gateway.ask("POST", "/v1/commands", "a".repeat(20 << 20)))
          .contains("413", "too-large");
      String large = "a".repeat(99_000);
      AtomicInteger keys = new AtomicInteger();
      for (Future<String> answer :
          callers.invokeAll(
              Collections.<Callable<String>>nCopies(
                  100, () -> gateway.ask("PUT", "/v1/kv/" + keys.incrementAndGet(), large)))) {
        assertThat(answer.get()).matches("(200|429) .*");
      }
      for (Future<String> answer :
          callers.invokeAll(
              Collections.<Callable<String>>nCopies(
                  300, () -> gateway.ask("GET", "/v1/kv", null).substring(0, 3)))) {
        assertThat(answer.get()).isIn("200", "429");
      }
      for (Socket socket : idle) {
        socket.getOutputStream().write(request);
        Scanner responses = new Scanner(socket.getInputStream(), UTF_8);
        assertThat(
                List.of(
                    responses.findWithinHorizon("whole number", 0),
                    responses.findWithinHorizon("whole number", 0)))
            .hasSize(2);
      }
      assertThat(gateway.command.output()).doesNotContain("\tat ", "OutOfMemory");
    } finally {
      callers.shutdownNow();
      for (Socket socket : idle) {
        socket.close();
      }
    }
  }

  @Test
  @Tag("slow")
  void otherCommandsLoadNoVertx() throws Exception {
    group.init("--replicas 1");
    for (String line : List.of("--help", "status @g")) {
      try (ServingCommand command =
          ServingCommand.inJvm(group.path(""), List.of("-verbose:class"), group.arguments(line))) {
        command.await("(Usage: lockstep|rules version)");
        assertThat(command.output()).contains("GatewayApplication").doesNotContain("] io.vertx.");
      }
    }
  }

  @Test
  @Tag("integration")
  void aGivenTokenLeavesTheClientsFolderAlone() throws Exception {
    group.init("--replicas 1");
    Path token = Files.writeString(group.path("token"), "\uFEFF" + "a".repeat(20) + "\r\n");
    Files.setPosixFilePermissions(token, PosixFilePermissions.fromString("r--r--r--"));
    assertThat(group.refused("gateway @g --token-file @token")).contains("0440");
    Files.setPosixFilePermissions(token, PosixFilePermissions.fromString("r--r-----"));
    try (ServingCommand gateway =
        ServingCommand.onThread(
            group.path(""),
            group.arguments("gateway @g --listen 127.0.0.1:0 --token-file @token"))) {
      URLConnection call =
          URI.create(gateway.await("listens on (\\S+)\\. ") + "/openapi.json")
              .toURL()
              .openConnection();
      call.setRequestProperty("Authorization", "Bearer " + "a".repeat(20));
      assertThat(call.getHeaderField(0)).contains("200");
    }
    assertThat(group.path("g/client")).isDirectoryNotContaining("glob:**/gateway.*");
  }
}
