package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.GroupTest;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.testsupport.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the commands tell an operator whose folder holds only a part of the group. */
@Tag("integration")
class SeparateMachinesAdviceTest extends GroupTest {

  @Test
  void aServiceMustBeNamedOnceIfOtherMachinesMayRunAnother() throws Exception {
    group.init("");
    group.moveToMachine(0, "m");

    assertThat(group.refused("up @m")).contains("other machines", "--service");
    group.ok("up @m --service map");
    group.ok("down @m");
    group.ok("up @m");
  }

  @Test
  void aWholeGroupGetsTheDefaultService() {
    group.init("--replicas 1");
    group.ok("up @g");
    assertThat(group.path("g/replica-0/data/service.yaml")).content().contains("map");
  }

  @Test
  void aReplicaWithoutAQuorumPointsToItsLog() throws Exception {
    group.init("");
    group.moveToMachine(0, "m");
    group.ok("up @m --service kv");
    Await.until("no quorum", () -> group.run("status @m").out().contains("no_quorum"));

    assertThat(group.run("status @m").out()).contains("log", "cluster.yaml");
  }

  @Test
  void aFolderOfTheWrongKindGetsItsOwnRemedy() throws Exception {
    group.init("--replicas 1");
    group.moveToMachine(0, "m");

    assertThat(group.refused("roll @g")).contains("--restart");
    assertThat(group.refused("log list @m")).contains("m/replica-N").doesNotContain("init");
    assertThat(group.refused("repair @m/replica-0"))
        .contains("a replica's folder")
        .doesNotContain("copy your group's");
    group.delete("m/cluster.yaml");
    assertThat(group.refused("up @m")).contains("copy your group's");
  }

  @Test
  void aRestoreNamesThePortsOfASuccessor() throws Exception {
    startOne("");
    group.ok("kv put @g a 1");
    group.ok("down @g");
    group.ok("backup @g/replica-0 @b --no-require-recent");
    group.delete("g/replica-0");

    String said = group.ok("restore @b @g --replace 0 --forget-later-decisions");

    ClusterConfig.Member successor = ClusterDirectory.open(group.path("g")).cluster().member(1);
    assertThat(said)
        .contains("ports %d and %d".formatted(successor.peerPort(), successor.clientPort()));
  }

  @Test
  void aReplicaWhoseVolumeIsNotMountedDoesNotGuessItsService() throws Exception {
    group.init("--replicas 1");
    Path data = group.path("g/replica-0/data");
    byte[] header = Files.readAllBytes(data.resolve("log.header"));
    group.ok("up @g --service kv");
    group.ok("down @g");
    Files.move(data, group.path("volume"));

    Files.createDirectory(data);
    assertThat(group.refused("up @g")).contains("--service");
    Files.write(data.resolve("log.header"), header); // what init left below the mount point
    assertThat(group.refused("up @g")).contains("the service kv", "--service");
  }

  @Test
  void aRestoredGroupIsNotNew() throws Exception {
    group.init("--replicas 1");
    Path data = group.path("g/replica-0/data");
    byte[] header = Files.readAllBytes(data.resolve("log.header"));
    group.ok("up @g --service kv");
    group.ok("kv put @g a 1");
    group.ok("down @g");
    group.ok("backup @g/replica-0 @b --no-require-recent");
    group.delete("g/replica-0/data");
    group.ok("restore @b @g --forget-later-decisions");

    group.delete("g/replica-0/data");
    group.delete("g/replica-0/service.yaml");
    Files.write(Files.createDirectory(data).resolve("log.header"), header);
    assertThat(group.refused("up @g")).contains("--service");
  }

  @Test
  void unusedCopiesOfOtherMachinesReplicasMakeNoWholeGroup() {
    group.init("--host-list 127.0.0.1,127.0.0.2");
    assertThat(group.refused("up @g")).contains("other machines");
  }
}
