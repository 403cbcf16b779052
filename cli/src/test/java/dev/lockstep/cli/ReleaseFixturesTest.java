package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.cli.fixtures.TestGroup;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.fabric.folder.FabricFolder;
import dev.lockstep.sql.server.engine.PostgresServer;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Opens folders that releases wrote; see {@code releases/make-fixtures.sh} in the resources. */
@Timeout(value = 600, unit = TimeUnit.SECONDS)
@Tag("integration")
class ReleaseFixturesTest {
  @TempDir private Path folder;
  private TestGroup group;
  private final List<AutoCloseable> running = new ArrayList<>();

  @BeforeEach
  void begin() throws IOException {
    group = new TestGroup(folder);
  }

  @AfterEach
  void end() throws Exception {
    for (AutoCloseable each : running) {
      each.close();
    }
    group.close();
  }

  private void assertKeys(int count) {
    String all = group.ok("kv @kv range --limit 1000 --timeout 120");
    for (int i = 1; i <= 40; i++) {
      assertThat(Pattern.compile("(?m)^key" + i + "\\s+värde" + i + "\\b").matcher(all).find())
          .as("key %d in%n%s", i, all)
          .isEqualTo(i <= count);
    }
  }

  private void moveDataAway(int... replicas) throws IOException {
    for (int id : replicas) {
      Files.move(group.path("kv/replica-" + id + "/data"), group.path("data-" + id));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"7ce7ce7", "1e4b0723"})
  void aGroupContinuesAndItsBackupIsRestored(String release) throws Exception {
    ReleaseFolders.unpack(group, release, "kv");
    assertThat(group.json("log @kv/replica-1 verify").path("checkpoints")).isNotEmpty();
    assertThat(group.refused("up @kv")).contains("--service");
    group.ok("up @kv --service kv --timeout 150");
    assertKeys(40);
    group.ok("kv @kv put new 1 --timeout 120");
    group.ok("backup @kv/replica-1 @new-backup");
    group.ok("down @kv");
    group.ok("log @kv/replica-2 verify");

    moveDataAway(0, 1, 2, 3);
    group.ok("restore @backup @kv --forget-later-decisions --accept-unvouched");
    group.ok("up @kv --service kv --timeout 150");
    assertKeys(30);
    if (release.equals("1e4b0723")) {
      // The backup is older than all five changes of the group.
      assertThat(group.json("log @kv/replica-2 verify").path("view").asInt()).isEqualTo(1);
      assertThat(ClusterDirectory.open(group.path("kv")).view().revokedIdentities()).hasSize(1);
    }
  }

  /** Each replica converts a checkpoint of another instance; all must come to the same state. */
  @Test
  @Tag("slow")
  void aReplicaTakesItsStateFromConvertedCheckpoints() throws Exception {
    ReleaseFolders.unpack(group, "7ce7ce7", "kv");
    moveDataAway(3);
    group.ok("up @kv --service kv --timeout 150");
    assertThat(Files.readString(group.log()))
        .contains("replica 3")
        .containsPattern("replica 3 .*state");
    assertThat(group.json("log @kv/replica-3 list").path("checkpoints")).isNotEmpty();
    group.ok("down @kv --replica 0");
    assertKeys(40);
  }

  @Test
  void aCertificateOfTheLastReleaseKeepsItsRightsAndGetsItsOrganisation() throws Exception {
    ReleaseFolders.unpack(group, "6af78204", "kv");
    group.ok("up @kv --service kv --timeout 150");
    group.ok("upgrade @kv --yes");
    group.ok("kv @kv put new 1");

    group.ok("grant @kv client read,write --prefix {organisation}/");
    group.ok("grant @kv everybody none");

    group.ok("kv @kv put lockstep/a 1");
    group.ok("kv @kv get lockstep/a");
    assertThat(group.refused("kv @kv get new")).contains("lacks the right read");
  }

  @Test
  void aKeyThatTheOldestReleaseDidNotHaveIsNamed() throws Exception {
    ReleaseFolders.unpack(group, "7ce7ce7", "kv");
    assertThat(group.path("kv/replica-0/replica.yaml")).content().contains("client-requests: ");
    assertThat(group.ok("replica @kv/replica-0 --print-config"))
        .contains("peer-requests: ")
        .doesNotContain("client-requests", "client-bytes");
    Path yaml = group.path("kv/cluster.yaml");
    Files.writeString(
        yaml, Files.readString(yaml).replace("limits:\n", "limits:\n  client-in-flight: 4096\n"));
    assertThat(group.refused("replica @kv/replica-0 --service kv"))
        .contains("release 0.1", "client-in-flight");
  }

  @Test
  void aDatabaseContinues() throws Exception {
    assumeTrue(PostgresServer.isInstalled());
    ReleaseFolders.unpack(group, "1e4b0723", "sql");
    for (int id = 0; id < 4; id++) {
      running.add(ReleaseFolders.startSqlReplica(group.path("sql/replica-" + id)));
    }
    ReleaseFolders.migrate(group.path("sql"));
    Commands.Output shown =
        Commands.run(
            "sql",
            "shell",
            group.path("sql").toString(),
            "-e",
            "insert into item values (21, 'new'); select sum(id), max(name) from item;");
    assertThat(shown.out()).as(shown.err()).contains("231", "värde9");
  }

  @Test
  void anOrderingServiceKeepsItsChain() throws Exception {
    ReleaseFolders.unpack(group, "1e4b0723", "fabric");
    String blocks = "@fabric/frontend-0/blocks/raftsig10";
    group.ok("fabric block verify " + blocks);
    long height = group.json("fabric block show " + blocks).path("number").asLong() + 1;
    assertThat(height).isGreaterThan(1);
    // Frontend 0 must get its blocks again, from what the nodes stored.
    Files.move(group.path("fabric/frontend-0/blocks"), group.path("blocks"));
    List<FabricFolder.RunningNode> nodes = new ArrayList<>();
    for (int id = 0; id < 4; id++) {
      nodes.add(FabricFolder.startNode(group.path("fabric/replica-" + id)));
      running.add(nodes.get(id));
    }
    var ledger = nodes.get(0).frontend().orElseThrow().ledgerOrNull("raftsig10");
    Await.until("all blocks are back", () -> ledger.height() >= height);
    for (FabricFolder.RunningNode node : nodes) {
      Await.until("the node is healthy", () -> node.node().replica().status().isHealthy());
    }
  }

  @Test
  void filesOfTheApplicationsHaveAVersion() throws Exception {
    ReleaseFolders.unpack(group, "1e4b0723", "sql");
    ReleaseFolders.unpack(group, "1e4b0723", "fabric");
    Files.writeString(group.path("fabric/frontend-0/blocks/raftsig10/format.yaml"), "version: 2\n");
    assertThat(group.refused("fabric block verify @fabric/frontend-0/blocks/raftsig10"))
        .contains("format.yaml has format version 2");
    for (String name : List.of("sql/sql.yaml", "fabric/fabric.yaml")) {
      Files.writeString(group.path(name), Files.readString(group.path(name)) + "\nversion: 2\n");
    }
    assertThat(group.refused("sql replica @sql/replica-0")).contains("has format version 2");
    assertThat(group.refused("fabric status @fabric")).contains("has format version 2");
  }
}
