package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.cli.fixtures.TestGroup;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.crypto.ClientAuthority;
import dev.lockstep.crypto.ClientCertificate;
import dev.lockstep.fabric.folder.FabricFolder;
import dev.lockstep.sql.client.SqlClusterFile;
import dev.lockstep.sql.server.SqlReplica;
import dev.lockstep.sql.server.engine.H2Engine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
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
class ReleaseFixturesTest {
  private static final Pattern PORT =
      Pattern.compile("(?m)(port: |127\\.0\\.0\\.1:)25[67](\\d\\d)\\b");

  private static final String FABRIC =
      Path.of("../apps/fabric/core/src/test/resources/fabric").toAbsolutePath().toString();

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

  /** Changes only the ports, and client certificates that are not valid by this machine's clock. */
  private void unpack(String release, String name) throws IOException {
    List<Path> clients = new ArrayList<>();
    try (InputStream resource =
            getClass().getResourceAsStream("/releases/" + release + "/" + name + ".zip");
        ZipInputStream zip = new ZipInputStream(resource)) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path file = folder.resolve(entry.getName());
        if (entry.isDirectory()) {
          ClusterDirectory.createPrivate(file);
          continue;
        }
        Files.copy(zip, file);
        if (entry.getName().endsWith(".pem")
            && file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
          Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        }
        if (entry.getName().endsWith(".yaml")) {
          Files.writeString(
              file,
              PORT.matcher(Files.readString(file).replace("FABRIC_TEST_DATA", FABRIC))
                  .replaceAll(
                      port ->
                          port.group(1) + (group.basePort() + Integer.parseInt(port.group(2)))));
        }
        if (file.endsWith("client.yaml")) {
          clients.add(file.getParent());
        }
      }
    }
    for (Path client : clients) {
      ClientCertificate old = ClientCertificate.load(client);
      Date now = new Date();
      if (now.before(old.certificate().getNotBefore())
          || now.after(old.certificate().getNotAfter())) {
        ClientAuthority.load(folder.resolve(name + "/authority"))
            .certify(
                ClusterDirectory.open(folder.resolve(name)).cluster().clusterDigest(),
                "client",
                old.certificate().getPublicKey(),
                ClientAuthority.LONG)
            .replace(client);
      }
    }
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
    unpack(release, "kv");
    assertThat(group.json("log @kv/replica-1 verify").path("checkpoints")).isNotEmpty();
    assertThat(group.refused("up @kv")).contains("--service");
    group.ok("up @kv --service kv --timeout 150");
    assertKeys(40);
    group.ok("kv @kv put new 1 --timeout 120");
    group.ok("backup @kv/replica-1 @new-backup");
    group.ok("down @kv");
    group.ok("log @kv/replica-2 verify");

    moveDataAway(0, 1, 2, 3);
    group.ok("restore @backup @kv --forget-later-decisions");
    group.ok("up @kv --service kv --timeout 150");
    assertKeys(30);
    if (release.equals("1e4b0723")) {
      // The backup is older than all five changes of the group.
      assertThat(group.json("log @kv/replica-2 verify").path("view").asInt()).isEqualTo(1);
      assertThat(ClusterDirectory.open(group.path("kv")).view().revoked()).hasSize(1);
    }
  }

  /** Each replica converts a checkpoint of another instance; all must come to the same state. */
  @Test
  @Tag("slow")
  void aReplicaTakesItsStateFromConvertedCheckpoints() throws Exception {
    unpack("7ce7ce7", "kv");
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
  void aKeyThatTheOldestReleaseDidNotHaveIsNamed() throws Exception {
    unpack("7ce7ce7", "kv");
    assertThat(group.ok("replica @kv/replica-0 --print-config"))
        .contains("client-requests: ", "client-bytes: ");
    Path yaml = group.path("kv/cluster.yaml");
    Files.writeString(
        yaml, Files.readString(yaml).replace("limits:\n", "limits:\n  client-in-flight: 4096\n"));
    assertThat(group.refused("replica @kv/replica-0 --service kv"))
        .contains("release 0.1", "client-in-flight");
  }

  @Test
  void aDatabaseContinues() throws Exception {
    unpack("1e4b0723", "sql");
    for (int id = 0; id < 4; id++) {
      ReplicaDirectory replica = ReplicaDirectory.open(group.path("sql/replica-" + id));
      SqlClusterFile sql = SqlClusterFile.read(group.path("sql/sql.yaml"), replica.cluster());
      running.add(
          SqlReplica.builder(
                  replica.cluster(),
                  replica.settings(),
                  replica.credentials(),
                  H2Engine.inFile(replica.path().resolve("database/lockstep")))
              .sessionPort(sql.port(id))
              .start());
    }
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
    unpack("1e4b0723", "fabric");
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
    TestGroup.await("all blocks are back", () -> ledger.height() >= height);
    for (FabricFolder.RunningNode node : nodes) {
      TestGroup.await("the node is healthy", () -> node.node().replica().status().isHealthy());
    }
  }

  @Test
  void filesOfTheApplicationsHaveAVersion() throws Exception {
    unpack("1e4b0723", "sql");
    unpack("1e4b0723", "fabric");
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
