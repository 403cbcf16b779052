package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.cli.fixtures.TestGroup;
import dev.lockstep.client.GroupManager;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.crypto.ManagerKey;
import dev.lockstep.protocol.view.View;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A group that can order requests can be managed, and no command takes that away. */
@Timeout(300)
@Tag("integration")
class ManageableGroupTest {
  private TestGroup group;

  @BeforeEach
  void begin(@TempDir Path folder) throws IOException {
    group = new TestGroup(folder);
  }

  @AfterEach
  void end() {
    group.close();
  }

  @Test
  @Tag("slow")
  void aDeadMemberIsRemovedAfterFaultsWereSetToZero() {
    group.init("");
    group.ok("up @g --service kv");
    group.ok("down @g --replica 3");
    group.ok("view @g set-faults 0");
    assertThat(group.refused("view @g --timeout 2 set-weights 3=10")).contains("[3]", "quorum");
    assertThat(group.refused("leader @g move 3 --timeout 2")).contains("replica 3");
    assertThat(group.run("status @g").out()).contains("3 of 4 replicas healthy");
    assertThat(group.ok("view @g --timeout 20 remove 3")).contains("signing-key.pem");
    group.ok("view @g remove 3");
    group.ok("kv @g put a 1");
  }

  @Test
  @Tag("slow")
  void managementAndReadinessCountWeight() throws Exception {
    group.init("--replicas 5");
    group.ok("up @g --service kv");
    group.ok("view @g set-weights 0=2 1=2");
    group.ok("down @g --replica 3,4");
    group.ok("view @g --timeout 20 show");
    assertThat(group.json("status @g").path("healthy").asInt()).isEqualTo(3);
    group.ok("view @g replace 4");
    group.ok("up @g");
    group.ok("down @g --replica 0,1");
    Await.until("none is ready", () -> group.json("status @g").path("healthy").asInt() == 0);
  }

  @Test
  @Tag("slow")
  void rollAsksAboutReplicasOnOtherMachines() throws Exception {
    group.init("--crash-only");
    for (int id = 0; id < 3; id++) {
      group.moveToMachine(id, "m" + id);
    }
    group.ok("up @m0 --service kv");
    group.ok("up @m1 --service kv");
    group.ok("kv @g put a 1");
    Commands.Output roll = group.run("roll @m0 --service kv --timeout 2");
    assertThat(roll.out()).doesNotContain("started");
    assertThat(roll.err()).contains("replica 0", "[2]");
    group.ok("up @m2 --service kv");
    assertThat(group.ok("roll @m0")).contains("replica 0: started");
  }

  @Test
  @Tag("slow")
  void learnersWorkWithUpRollAndStatus() throws Exception {
    group.init("--crash-only");
    group.ok("up @g --service kv");
    group.ok("view @g add --learner --service kv");
    group.ok("up @g --service kv --timeout 20");
    group.ok("roll @g");
    assertThat(group.ok("status @g")).contains("4 of 4").containsPattern("\n3 .* learner");
    group.ok("view @g replace 3");
    assertThat(group.ok("view @g show")).contains("3 replicas").containsPattern("4 .* learner");
    group.ok("down @g --replica 4");
    assertThat(group.ok("roll @g")).contains("replica 4: does not run");
    group.ok("up @g");
    // A learner in reach is no substitute for a member.
    group.ok("down @g --replica 0,1");
    Await.until("none is ready", () -> group.json("status @g").path("healthy").asInt() == 0);
  }

  @Test
  void anInterruptedReplaceIsFinishedByRunningItAgain() throws Exception {
    group.init("--replicas 1");
    group.ok("up @g --service kv");
    try (ServerSocket taken =
        new ServerSocket(group.basePort() + 10, 1, InetAddress.getLoopbackAddress())) {
      assertThat(group.refused("view @g --timeout 5 replace 0 --service kv"))
          .contains("replica 1", "" + taken.getLocalPort());
    }
    assertThat(group.ok("view @g replace 0 --service kv")).contains("replicas [1], 0 may");
    assertThat(group.ok("view @g replace 0")).contains("already");
    assertThat(group.ok("view @g promote 1")).contains("already");
    assertThat(group.refused("view @g promote 7")).contains("no replica 7");
    assertThat(group.path("g/replica-2")).doesNotExist();
  }

  @Test
  @Tag("slow")
  void aGroupIsManagedWithoutItsFirstClient() {
    group.init("--replicas 1 --signed");
    group.ok("up @g --service kv");
    group.ok("view @g revoke client");
    group.ok("view @g --timeout 10 set-limits --request-timeout 1s");
    assertThat(group.refused("view @g revoke --authority @g/authority/certificate.pem"))
        .contains("nobody could connect");
  }

  @Test
  @Tag("slow")
  void aReplicaThatIsNotStartedYetCausesNoWarning() throws Exception {
    group.init("--replicas 1");
    group.ok("up @g --service kv");
    group.ok("view @g add --service kv");
    assertThat(Files.readAllLines(group.log())).noneMatch(line -> line.contains("WARN client"));
  }

  @Test
  void theAuthorityOfASignedGroupIsReplacedWithoutItsHolder() throws IOException {
    group.init("--signed");
    group.ok("up @g --service kv");
    group.ok("down @g --replica 3");
    group.ok("kv @g put before 1");
    group.copy("g/client", "founder/client");
    group.copy("g/cluster.yaml", "founder/cluster.yaml");
    group.delete("g/authority");
    group.ok("client-authority @g");
    group.ok("client-cert @g client --renew");
    group.ok("client-authority @g --only");
    group.ok("down @g");
    group.ok("up @g");
    // Now every quorum needs replica 3, which fetched a request of the dropped authority.
    group.ok("down @g --replica 2");
    group.ok("kv @g put after 2");
    assertThat(group.ok("kv @g count")).isEqualToIgnoringNewLines("2");
    group.refused("kv @founder/client get before --timeout 1");
  }

  @Test
  void aProgramCannotSetManagersWhoseKeysItLacks() throws Exception {
    group.init("--replicas 1");
    group.ok("up @g --service kv");
    ClusterDirectory folder = ClusterDirectory.open(group.path("g"));
    ManagerKey heir = ManagerKey.generate();
    View.Managers next = new View.Managers(List.of(heir.publicKey()), 1);
    try (ServiceProxy proxy =
        ClientFolders.connect(ClientFolders.open(folder.path()), Duration.ofSeconds(60))) {
      ManagerKey own = folder.managerKeys().get(0);
      GroupManager alone = new GroupManager(folder.cluster(), proxy, List.of(own));
      for (View.Managers unproven : List.of(next, View.Managers.NOBODY)) {
        assertThatThrownBy(() -> alone.setManagers(unproven, 60))
            .hasMessageContaining("could not approve");
      }
      GroupManager both = new GroupManager(folder.cluster(), proxy, List.of(own, heir));
      assertThat(both.setManagers(next, 60).managers()).isEqualTo(next);
    }
  }
}
