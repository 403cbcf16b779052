package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.cli.fixtures.TestGroup;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Backup, audit and restore of groups whose members change. */
@Timeout(value = 900, unit = TimeUnit.SECONDS)
class BackupAcrossViewsTest {
  private static final String UP = " --service kv --timeout 150";
  private static final String FORGET = " --forget-later-decisions";

  @TempDir private Path folder;
  private TestGroup group;
  private int moved;

  @BeforeEach
  void begin() throws IOException {
    group = new TestGroup(folder);
  }

  private Commands.Output run(String line) {
    return group.run(line);
  }

  private String ok(String line) {
    return group.ok(line);
  }

  private String refused(String line) throws IOException {
    String before = Files.readString(folder.resolve("g/cluster.yaml"));
    Commands.Output done = run(line);
    assertThat(done.code()).as(line).isEqualTo(Main.BAD_INPUT);
    assertThat(folder.resolve("g/cluster.yaml")).hasContent(before);
    return done.err();
  }

  private void start(String options, int period) throws IOException {
    group.init(options);
    Path yaml = folder.resolve("g/cluster.yaml");
    Files.writeString(yaml, Files.readString(yaml).replace("period: 10000", "period: " + period));
    ok("up @g" + UP);
  }

  private void put(String value, int times) {
    for (int i = 0; i < times; i++) {
      ok("kv @g put key " + value + " --timeout 90");
    }
  }

  private String get() {
    return ok("kv @g get key --timeout 90").strip();
  }

  private void moveAway(String... names) throws IOException {
    for (String name : names) {
      Files.move(folder.resolve(name), folder.resolve("moved-" + moved++));
    }
  }

  private void stopAndMoveData(int... replicas) throws IOException {
    ok("down @g");
    for (int replica : replicas) {
      moveAway("g/replica-" + replica + "/data");
    }
  }

  private String generation(String cluster) throws IOException {
    return ClusterDirectory.open(folder.resolve(cluster)).cluster().domains().now().toString();
  }

  @AfterEach
  void end() {
    group.close();
  }

  /** A backup holds what one replica has, so that one must have the last write. */
  private void backup(int replica, String name) throws Exception {
    awaitHealthy("g", replica);
    Await.until(
        "all replicas are level",
        () -> new HashSet<>(group.json("status @g").findValues("lastDelivered")).size() == 1);
    ok("backup @g/replica-" + replica + " @" + name);
  }

  private void awaitHealthy(String cluster, int replica) throws Exception {
    LocalReplica local =
        new LocalReplica(ReplicaDirectory.open(folder.resolve(cluster + "/replica-" + replica)));
    Await.until("replica " + replica + " is healthy", () -> local.ask().isHealthy());
  }

  @Test
  @Tag("slow")
  void backupsFromBeforeAndAfterAChangeGoIntoTheCurrentMembers() throws Exception {
    start("", 10);
    ok("client-cert @g bob --role writer");
    put("before", 8);
    backup(1, "before");
    ok("view @g --timeout 150 replace 0 --service kv");
    ok("view @g revoke bob");
    ok("leader @g move 2");
    put("after", 3);
    backup(4, "after");
    assertThat(ok("log @g/replica-1 verify --json")).contains("\"view\" : 4");
    stopAndMoveData(1, 2, 3, 4);
    moveAway("g/replica-0");

    Files.move(folder.resolve("g/views"), folder.resolve("views"));
    assertThat(refused("restore @before @g" + FORGET)).contains("[4] joined", "'views'");
    Files.move(folder.resolve("views"), folder.resolve("g/views"));
    assertThat(ok("restore @before @g" + FORGET))
        .contains("replicas [1, 2, 3, 4] (revocations: 1)");
    ok("up @g" + UP);
    assertThat(get()).isEqualTo("before");
    assertThat(run("kv @g/client-bob get key --timeout 2").code()).isNotZero();

    // The restored group can be changed, and a replica can take its state.
    ok("view @g --timeout 150 replace 1 --service kv");
    put("restored", 3);
    backup(5, "restored");
    ok("log @g/replica-2 verify");
    stopAndMoveData(2, 3, 4, 5);

    // This backup is of the history that the first restore discarded.
    assertThat(ok("restore @after @g" + FORGET)).contains("replicas [2, 3, 4, 5]");
    ok("up @g" + UP);
    assertThat(get()).isEqualTo("after");
    ok("log @g/replica-5 verify");
  }

  @Test
  @Tag("slow")
  void aGroupThatLostItsQuorumWithTheKeysComesBackOnTwoMachines() throws Exception {
    start("", 10_000);
    put("kept", 2);
    backup(0, "b");
    ok("grant @g role:reader none");
    byte[] earlier = Files.readAllBytes(folder.resolve("g/views"));
    ok("grant @g role:writer none");
    stopAndMoveData(0, 3);
    moveAway("g/replica-1", "g/replica-2");
    Files.createDirectory(folder.resolve("other"));
    Files.copy(folder.resolve("g/views"), folder.resolve("other/views"));
    Files.write(folder.resolve("g/views"), earlier);
    Files.move(folder.resolve("g/replica-3"), folder.resolve("other/replica-3"));

    assertThat(refused("restore @b @g --replace 7" + FORGET)).contains("no replica 7");
    refused("restore @b @g --replace 1,2");
    String begun = ok("restore @b @g --replace 1,2" + FORGET);
    String join = FORGET + RestoreSafetyTest.joinOption(begun);
    assertThat(begun)
        .contains("replicas [0, 3, 4, 5]", "Replica 4 is new", "Replicas [3] are elsewhere");
    Files.copy(folder.resolve("g/cluster.yaml"), folder.resolve("other/cluster.yaml"));
    assertThat(refused("restore @b @other --replace 0" + join)).contains("leave out the options");
    assertThat(refused("restore @b @other" + join)).contains("would undo the access policy");
    Files.write(folder.resolve("other/views"), earlier);
    assertThat(ok("restore @b @other" + join)).contains("joined the restore");
    assertThat(generation("other")).isEqualTo(generation("g"));
    ok("up @g" + UP);
    ok("up @other" + UP);
    awaitHealthy("other", 3);
    assertThat(get()).isEqualTo("kept");

    // Without a checkpoint, a replica that lost its disk follows the log across the restore.
    ok("down @other");
    moveAway("other/replica-3/data", "other/views");
    put("later", 1);
    ok("up @other" + UP);
    awaitHealthy("other", 3);
    ok("down @g --replica 0");
    put("with-3", 1);
    ok("log @other/replica-3 verify");
  }

  @Test
  @Tag("slow")
  void eachRestoreOfTheSameBackupIsAnotherGeneration() throws Exception {
    start("--replicas 1 --crash-only --founded-under 1", 10);
    put("kept", 1);
    backup(0, "b");
    stopAndMoveData(0);
    ok("restore @b @g" + FORGET);
    String first = generation("g");
    ok("up @g" + UP);
    put("forgotten", 1);
    stopAndMoveData(0);
    ok("restore @b @g" + FORGET);
    assertThat(generation("g")).isNotEqualTo(first);
    ok("up @g" + UP);
    ok("view @g --timeout 150 replace 0 --service kv");
    stopAndMoveData(1);
    ok("restore @b @g" + FORGET);
    ok("up @g" + UP);
    assertThat(get()).isEqualTo("kept");
    assertThat(folder.resolve("g/replica-1/data/service.yaml")).exists();

    Files.writeString(folder.resolve("b/backup.yaml"), "version: 3\n");
    assertThat(refused("restore @b @g" + FORGET)).contains("has format version 3");
  }
}
