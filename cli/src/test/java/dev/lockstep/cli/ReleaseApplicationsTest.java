package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.cli.fixtures.GroupTest;
import dev.lockstep.cli.fixtures.ServingCommand;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.crypto.ClientCredentials;
import dev.lockstep.fabric.folder.FabricFolder;
import dev.lockstep.fabric.frontend.Frontend;
import dev.lockstep.protocol.view.View;
import dev.lockstep.services.kv.KeyValueStore;
import dev.lockstep.sql.server.engine.PostgresServer;
import dev.lockstep.storage.CheckpointReader;
import dev.lockstep.storage.CheckpointStore;
import dev.lockstep.testsupport.Await;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;

/**
 * Starts each application from the folders of release 0.3 and later, reads all that {@code
 * releases/make-fixtures.sh} stored, and writes more.
 */
@Tag("integration")
class ReleaseApplicationsTest extends GroupTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  /** These fixtures of the last release are part of the default tests. */
  private static final Set<String> QUICK =
      Set.of("map", "kv-disk", "ledger", "notary", "contract", "call", "in-code", "diversity");

  /** These had only version 1 of contracts, secrets and etcd, and earlier SQL rules. */
  private static final Set<String> BEFORE_05 = Set.of("c3efe50e", "f31d5d4a");

  private static final String RELEASE_06 = "6af78204";

  /** Replicas of SQL and Fabric, whose commands stop only with their JVM. */
  private final List<AutoCloseable> running = new ArrayList<>();

  /** {@link ReleasePostgresTest} and {@link ReleaseOrderingTest} open these. */
  private static final Set<String> ELSEWHERE = Set.of("sql-postgres", "sql-lease", "ordering");

  /** Whether release 0.5 or a later one founded the group. */
  private boolean isSince05;

  /** The release that last ran the group. */
  private String lastRelease;

  private boolean isHistory;

  /** Only the commands that run a replica set this level. The group resets it. */
  @BeforeEach
  void logRestoredCheckpoints() {
    ((Logger) LoggerFactory.getLogger("dev.lockstep")).setLevel(Level.INFO);
  }

  @AfterEach
  void stopEmbeddedReplicas() throws Exception {
    while (!running.isEmpty()) {
      running.remove(0).close();
    }
  }

  static List<Arguments> quick() throws IOException {
    return fixtures(true);
  }

  static List<Arguments> slow() throws IOException {
    return fixtures(false);
  }

  private static List<Arguments> fixtures(boolean quick) throws IOException {
    List<String> releases = ReleaseFolders.releases();
    List<Arguments> fixtures = new ArrayList<>();
    for (String release : releases) {
      for (String name : ReleaseFolders.names(release)) {
        if (!ELSEWHERE.contains(name)
            && quick == (release.equals(releases.get(0)) && QUICK.contains(name))) {
          fixtures.add(Arguments.of(release, name));
        }
      }
    }
    return fixtures;
  }

  @ParameterizedTest
  @MethodSource("quick")
  void aFolderContinues(String release, String name) throws Exception {
    ReleaseFolders.unpack(group, release, name);
    isSince05 = !BEFORE_05.contains(release);
    lastRelease = release;
    check(name);
  }

  static List<Arguments> histories() throws IOException {
    List<Arguments> histories = new ArrayList<>();
    for (String name : ReleaseFolders.names(ReleaseFolders.HISTORIES)) {
      if (!ELSEWHERE.contains(name)) {
        ReleaseFolders.starts(name).forEach(start -> histories.add(Arguments.of(name, start)));
      }
    }
    return histories;
  }

  @ParameterizedTest
  @MethodSource("histories")
  @Tag("slow")
  void aHistoryContinues(String name, String start) throws Exception {
    ReleaseFolders.unpackHistory(group, name, start);
    isHistory = true;
    lastRelease = RELEASE_06;
    check(name);
    assertThat(group.ok("status @g")).contains("rules version 4");
  }

  @Test
  void aLedgerIsReplayedAndAuditedAcrossEveryVersionOfTheRules() throws Exception {
    aHistoryContinues("ledger", ReleaseFolders.WHOLE_LOG);
    assertThat(group.ok("kv @g quota")).contains("Quota: 16.0 MiB");
  }

  private void check(String name) throws Exception {
    switch (name) {
      case "kv" -> kv();
      case "in-code" -> builtInCode();
      case "kv-disk" -> kvOnDisk();
      case "map" -> map();
      case "ledger", "ledger-disk" -> ledger();
      case "notary", "notary-disk" -> notary();
      case "etcd", "etcd-disk" -> etcd();
      case "shards", "shards-disk" -> shards();
      case "contract", "contract-disk" -> contract();
      case "secret", "secret-disk" -> secret();
      case "call", "call-disk" -> typedService();
      case "sql" -> sql();
      case "fabric" -> fabric();
      case "diversity" -> diversity();
      default -> throw new AssertionError("no test opens the fixture " + name);
    }
  }

  @ParameterizedTest
  @MethodSource("slow")
  @Tag("slow")
  void everyOtherFolderContinues(String release, String name) throws Exception {
    aFolderContinues(release, name);
  }

  private void kv() throws IOException {
    var revoked = ClusterDirectory.open(group.path("kv")).view().revokedIdentities();
    assertThat(revoked).isNotEmpty();
    up("kv", 0, 1, 2, 3);
    assertKeysAndPut("kv", numbered("key", 40));
    restoreBackup("kv", 4);
    assertKeysAndPut("kv", numbered("key", 30));
    assertThat(ClusterDirectory.open(group.path("kv")).view().revokedIdentities())
        .isEqualTo(revoked);
  }

  private void builtInCode() throws IOException {
    ClusterConfig cluster = ClusterDirectory.open(group.path("g")).cluster();
    assertThat(cluster.isOpen()).isTrue();
    assertThat(cluster.view().rulesVersion()).isEqualTo(2);
    assertThat(cluster.managers()).isEqualTo(View.Managers.NOBODY);
    up("g", 0, 1, 2, 3);
    assertKeysAndPut("g", numbered("key", count()));
    try (ServiceProxy stranger =
        ServiceProxy.builder(cluster, ClientCredentials.selfSigned("stranger")).build()) {
      assertThat(new KeyValueStore(stranger).count(Optional.empty(), Optional.empty()))
          .isEqualTo(count() + 1);
    }
  }

  private void kvOnDisk() throws IOException {
    Map<String, String> stored = numbered("key", count());
    for (int i = 1; i < 500; i++) {
      stored.put("large" + i, "%010000d".formatted(i));
    }
    up("g", 0);
    assertKeysAndPut("g", stored);
    restoreBackup("g", 1);
    assertKeysAndPut("g", stored);
  }

  private void map() throws IOException {
    up("g", 0);
    group.ok("map @g add list new");
    List<String> entries = new ArrayList<>(List.of("first"));
    entries.addAll(numbered("", count()).values());
    entries.add("new");
    assertThat(group.ok("map @g tables").lines()).containsExactly("list", "other");
    assertThat(group.ok("map @g entries list").lines()).containsExactlyElementsOf(entries);
    assertThat(group.ok("map @g entries other").lines()).containsExactly("a", "c");
  }

  private void ledger() throws IOException {
    group.ok("ledger verify @deed.tlog-proof --trust @trust.yaml --file @deed");
    up("g", 0);
    assertKeysAndPut("g", numbered("key", count()));
    audit("--service kv");
  }

  private void notary() throws IOException {
    up("g", 0);
    for (int i = 1; i <= count(); i++) {
      group.ok("notary verify @%d.tlog-proof --trust @trust.yaml %s".formatted(i, spend(i, i)));
      Commands.Output again = group.run("notary commit @g " + spend(100 + i, i));
      assertThat(again.code()).isOne();
      assertThat(again.out() + again.err()).contains("consumed");
      // Only the transaction that consumed a state may repeat that.
      group.ok("notary commit @g " + spend(i, i));
    }
    group.ok("notary commit @g --receipt @new " + spend(99, 99));
    group.ok("notary verify @new --trust @trust.yaml " + spend(99, 99));
  }

  private static String spend(int transaction, int state) {
    return "--tx %064d --input %064d:%d".formatted(transaction, 0, state);
  }

  private void etcd() throws Exception {
    up("g", 0);
    assertServiceVersion(3);
    List<String> command = group.arguments("etcd gateway @g/client --listen " + etcdAddress());
    try (ServingCommand gateway = ServingCommand.onThread(group.path(""), command)) {
      gateway.await("(" + etcdAddress() + ")");
      assertThat(etcdAt(2)).isEqualTo(Map.of("deleted", "once"));
      assertThat(etcdAt(3)).isEmpty();
      for (int i = 1; i <= count(); i++) {
        assertThat(etcdAt(4 + i)).isEqualTo(Map.of("leased", "long", "key", "värde" + i));
      }
      callEtcd("kv/put", Map.of("key", utf8("key"), "value", utf8("new")));
      callEtcd("lease/revoke", callEtcd("lease/leases", Map.of()).path("leases").path(0));
      assertThat(etcdAt(6 + count())).isEqualTo(Map.of("key", "new"));
    }
  }

  private Map<String, String> etcdAt(int revision) throws Exception {
    Map<String, String> keys = new LinkedHashMap<>();
    Map<String, Object> all =
        Map.of("key", utf8("\0"), "range_end", utf8("\0"), "revision", revision);
    for (JsonNode pair : callEtcd("kv/range", all).path("kvs")) {
      keys.put(decoded(pair.path("key")), decoded(pair.path("value")));
    }
    return keys;
  }

  private JsonNode callEtcd(String call, Object body) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + etcdAddress() + "/v3/" + call))
            .version(HttpClient.Version.HTTP_1_1)
            .POST(HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(body)))
            .build();
    HttpResponse<String> response = HTTP.send(request, HttpResponse.BodyHandlers.ofString());
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return JSON.readTree(response.body());
  }

  private String etcdAddress() {
    return "127.0.0.1:" + (group.basePort() + 90);
  }

  private void shards() throws IOException {
    up("g", 0);
    group.ok("up @h");
    Map<String, String> stored = numbered("key", count());
    stored.putAll(numbered("next", count()));
    stored.put("moved", "along");
    assertKeysAndPut("store", stored);
    group.ok("shards drain @store h");
    group.ok("down @h");
    stored.put("new", "value");
    assertThat(export("store")).isEqualTo(stored);
  }

  private void contract() throws IOException {
    up("g", 0);
    assertServiceVersion(3);
    if (isSince05) {
      assertThat(group.ok("contract limits @g")).containsPattern("4,?321,?000");
      assertThat(group.ok("contract info @g " + text("managed"))).contains("managed");
      // Only its admin may do this.
      group.ok("contract clear-admin @g " + text("managed"));
    }
    group.ok(
        "contract execute @g %s {\"transfer\":{\"to\":\"c12ab-34cd\",\"amount\":100}}"
            .formatted(text("token")));
    assertThat(
            group.ok(
                "contract query @g %s {\"balance\":{\"address\":\"c12ab-34cd\"}}"
                    .formatted(text("token"))))
        .containsPattern("\\b" + (100 + 7 * count()) + "\\b");
    assertThat(group.ok("contract instantiate @g %s {\"supply\":1}".formatted(text("code"))))
        .doesNotContain(text("token"));
    // Only a deployer may store code.
    group.ok("contract store @g ../apps/contract/examples/hostile.wasm");
    audit("");
  }

  private void secret() throws IOException {
    up("g", 0, 1, 2, 3);
    assertThat(group.ok("secret history @g key1")).containsIgnoringCase("revoke");
    group.refused("secret get @g/client-bob key1");
    for (int i = 1; i <= count(); i++) {
      group.ok(
          "secret get %s key%d --out @value%d".formatted(i == 1 ? "@g" : "@g/client-bob", i, i));
      assertThat(text("value" + i)).isEqualTo("värde" + i);
    }
    group.ok("secret put @g key1 @value2");
    group.ok("secret get @g key1 --out @new");
    assertThat(text("new")).isEqualTo("värde2");
    assertServiceVersion(2);
    if (isSince05) {
      // The prefix is reserved for bob, whom the managers have also made an owner of key2.
      group.refused("secret put @g bob/own @value2");
      group.ok("secret put @g/client-bob bob/own @value2");
      group.ok("secret delete @g/client-bob key2");
    }
  }

  private void assertServiceVersion(int of06) throws IOException {
    int expected = lastRelease.equals(RELEASE_06) ? of06 : isSince05 ? 2 : 1;
    assertThat(JSON.readTree(group.run("status @g --json").out()).findValues("serviceVersion"))
        .isNotEmpty()
        .allMatch(version -> version.asInt() == expected);
  }

  private void typedService() throws IOException {
    up("g", 0);
    // The stored keys may have expired by now. Without them, the replay would have added 7 more.
    for (int i = 0; i < 2; i++) {
      assertThat(group.ok("call @g add 1 --idempotency-key new").strip())
          .isEqualTo(Integer.toString(7 * count() + 1));
    }
    for (String name : List.of("past", "soon", "distant")) {
      String due = JSON.readTree(text(name)).asText();
      JsonNode alarm = JSON.readTree(group.ok("call @g alarm \"" + name + "\""));
      boolean isPending = Instant.parse(alarm.path("now").asText()).isBefore(Instant.parse(due));
      assertThat(alarm.required("rings").asInt()).as(name).isEqualTo(isPending ? 0 : 1);
      assertThat(alarm.path("due").textValue()).as(name).isEqualTo(isPending ? due : null);
    }
  }

  private void sql() throws Exception {
    assumeTrue(PostgresServer.isInstalled(), "PostgreSQL is not installed");
    if (isSince05) {
      try (CheckpointReader newest =
          CheckpointStore.readNewest(
              group.path("sql/replica-0/data"),
              ClusterDirectory.open(group.path("sql")).cluster().clusterDigest())) {
        assertThat(new DataInputStream(newest.content()).readInt())
            .as("the snapshot format of version 4 or 5 of the SQL rules")
            .isEqualTo(lastRelease.equals(RELEASE_06) ? 6 : 5);
      }
    }
    List<String> restores = expectedRestores("sql", 0, 1, 2, 3);
    for (int id = 0; id < 4; id++) {
      running.add(ReleaseFolders.startSqlReplica(group.path("sql/replica-" + id)));
    }
    ReleaseFolders.migrate(group.path("sql"));
    awaitInLog(restores);
    Commands.Output shown =
        Commands.run(
            "sql",
            "shell",
            group.path("sql").toString(),
            "-e",
            "insert into item values (21, 'värde21'); select id || '=' || name || '.' from item;");
    assertThat(shown.code()).as(shown.err()).isZero();
    numbered("", 21).forEach((id, name) -> assertThat(shown.out()).contains(id + "=" + name + "."));
    group.ok("sql verify @sql");
  }

  private void fabric() throws Exception {
    String blocks = "@fabric/frontend-0/blocks/raftsig10";
    group.ok("fabric block verify " + blocks);
    JsonNode last = group.json("fabric block show " + blocks);
    long number = last.path("number").asLong();
    assertThat(number).isPositive();
    List<String> restores = expectedRestores("fabric", 0, 1, 2, 3);
    List<FabricFolder.RunningNode> nodes = new ArrayList<>();
    for (int id = 0; id < 4; id++) {
      nodes.add(FabricFolder.startNode(group.path("fabric/replica-" + id)));
      running.add(nodes.get(id));
    }
    awaitInLog(restores);
    for (FabricFolder.RunningNode node : nodes) {
      Await.until("the node is healthy", () -> node.node().replica().status().isHealthy());
    }
    Frontend frontend = nodes.get(0).frontend().orElseThrow();
    frontend.whenCaughtUp().get();
    frontend.serve();
    Files.createSymbolicLink(
        group.path("user"),
        Path.of(
            ReleaseFolders.FABRIC,
            "crypto/peerOrganizations/org1.example.com/users/User1@org1.example.com"));
    group.ok(
        "fabric bench @fabric --channel raftsig10 --user @user/msp --streams 1 --window 20"
            + " --envelope 10 --warm-up 0 --seconds 5");
    Await.until(
        "a new block",
        () -> group.json("fabric block show " + blocks).path("number").asLong() > number);
    stopEmbeddedReplicas();
    group.ok("fabric block verify " + blocks);
    assertThat(group.json("fabric block show " + blocks + " " + number)).isEqualTo(last);
  }

  private void diversity() throws IOException {
    String inputs = " --pool @pool.yaml --feeds @feeds --max-feed-age 36500";
    JsonNode before = JSON.readTree(text("pool.journal"));
    assertThat(before.path("done")).hasSize(1);
    assertThat(group.run("diversity plan" + inputs).out())
        .containsIgnoringCase("replica 4")
        .contains("image5");
    up("g", 1, 2, 3);
    assertKeysAndPut("g", numbered("key", 20));
    group.ok("diversity rotate @g --cancel --apply" + inputs);
    for (String file : List.of("pool.journal", "pool.log")) {
      assertThat(Files.getPosixFilePermissions(group.path(file)))
          .doesNotContain(PosixFilePermission.OTHERS_READ);
    }
    assertThat(text("stopped").lines()).containsExactly("0", "5");
    JsonNode after = JSON.readTree(text("pool.journal"));
    assertThat(after.hasNonNull("pending")).isFalse();
    assertThat(after.path("done")).isEqualTo(before.path("done"));
    assertThat(after.path("next_id").asInt()).isEqualTo(6);
  }

  /** Each replica must restore its newest checkpoint, and at least one has decisions after it. */
  private List<String> expectedRestores(String folder, int... replicas) throws IOException {
    List<String> restores = new ArrayList<>();
    long replayed = 0;
    for (int id : replicas) {
      String log = "log @%s/replica-%d ".formatted(folder, id);
      JsonNode verified = group.json(log + "verify");
      assertThat(verified.required("problems")).isEmpty();
      long checkpoint =
          group.json(log + "list").findValues("instance").stream()
              .mapToLong(JsonNode::asLong)
              .max()
              .orElseThrow();
      replayed += verified.path("lastDecision").asLong() - checkpoint;
      restores.add("replica %d instance %d: restored a checkpoint".formatted(id, checkpoint));
    }
    assertThat(replayed).as("decisions after the checkpoints").isPositive();
    return restores;
  }

  private void up(String folder, int... replicas) throws IOException {
    List<String> restores = isHistory ? List.of() : expectedRestores(folder, replicas);
    group.ok("up @" + folder + " --timeout 150");
    assertThat(restores).allMatch(Files.readString(group.log())::contains);
  }

  private void awaitInLog(List<String> lines) throws Exception {
    for (String line : lines) {
      Await.until(line, () -> Files.readString(group.log()).contains(line));
    }
  }

  private void restoreBackup(String folder, int replicas) throws IOException {
    group.ok("down @" + folder);
    for (int id = 0; id < replicas; id++) {
      group.delete("%s/replica-%d/data".formatted(folder, id));
    }
    group.ok("restore @backup @" + folder + " --accept-unvouched --forget-later-decisions");
    group.ok("up @" + folder + " --timeout 150");
  }

  /** Executes the whole ledger again, and compares each result with the recorded one. */
  private void audit(String options) {
    group.ok("ledger mirror @g @mirror --commands");
    group.ok("ledger audit @mirror --trust @trust.yaml " + options);
  }

  private void assertKeysAndPut(String folder, Map<String, String> stored) throws IOException {
    assertThat(export(folder)).isEqualTo(stored);
    group.ok("kv @" + folder + " put new value --timeout 120");
    assertThat(group.ok("kv @" + folder + " get new --timeout 120")).contains("value");
  }

  private Map<String, String> export(String folder) throws IOException {
    group.ok("kv @" + folder + " export @all.jsonl --force --timeout 120");
    Map<String, String> keys = new LinkedHashMap<>();
    for (String line : Files.readAllLines(group.path("all.jsonl"))) {
      JsonNode pair = JSON.readTree(line);
      keys.put(pair.path("key").asText(), pair.path("value").asText());
    }
    return keys;
  }

  private static Map<String, String> numbered(String prefix, int count) {
    Map<String, String> keys = new LinkedHashMap<>();
    for (int i = 1; i <= count; i++) {
      keys.put(prefix + i, "värde" + i);
    }
    return keys;
  }

  /** The number of writes that took the fixture past a checkpoint. */
  private int count() throws IOException {
    return Integer.parseInt(text("count"));
  }

  private String text(String file) throws IOException {
    return Files.readString(group.path(file)).strip();
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static String decoded(JsonNode base64) throws IOException {
    return new String(base64.binaryValue(), StandardCharsets.UTF_8);
  }
}
