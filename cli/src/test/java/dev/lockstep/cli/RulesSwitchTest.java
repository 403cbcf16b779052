package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.lockstep.cli.fixtures.GroupTest;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ManagerApprovals;
import dev.lockstep.protocol.view.RulesVersion;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Groups start under version 2 of the rules or switch to it, and older replicas stay out. */
@Tag("integration")
class RulesSwitchTest extends GroupTest {
  private int rules() throws IOException {
    return group.json("view @g show").path("rules").asInt();
  }

  @Test
  void aGroupSwitchesOnceAndARestoreKeepsThat() throws IOException {
    startOne("--rules 1");
    assertThat(group.ok("view @g show")).contains("rules version 1", "lockstep upgrade");
    assertThat(group.ok("status @g")).contains("lockstep upgrade");
    group.ok("backup @g/replica-0 @b");
    group.ok("view @g upgrade-rules --propose @p");
    assertThat(group.approve("@g", "@p"))
        .contains("- rules version 1", "+ rules version 2", "request-timeout set per replica")
        .doesNotContain("revoked", "ViewChange");
    group.ok("view @g submit @p");

    assertThat(group.json("view @g show").path("revoked").asInt()).isZero();
    assertThat(group.ok("status @g")).contains("rules version 2", "lockstep upgrade");
    loseData(0);
    assertThat(restore("@b", "")).doesNotContain("revocations:");
    assertThat(rules()).isEqualTo(2);
    // Programs written against earlier releases sign without a view.
    ClusterDirectory restored = ClusterDirectory.open(group.path("g"));
    byte[] statement = {1};
    byte[] approval =
        new ManagerApprovals(restored.cluster()).approve(statement, restored.managerKeys());
    assertThat(
            new ManagerApprovals(restored.cluster(), restored.view())
                .isApproved(statement, approval))
        .isTrue();
  }

  @Test
  void aCorrectionOfTheTimeNeedsTheFourthRulesAndIsShownToItsSigners() throws IOException {
    startOne("--rules 3");
    assertThat(group.refused("view @g correct-time")).contains("upgrade-rules DIR --to 4");
    group.ok("view @g upgrade-rules --to 4");
    group.ok("view @g correct-time");
    group.ok("view @g correct-time --propose @p");
    assertThat(group.approve("@g", "@p"))
        .contains("+ corrections of the group's time 2")
        .doesNotContain("ViewChange");
    group.ok("view @g submit @p");
  }

  @Test
  @Tag("slow")
  void anOlderClientUsesANewGroupAndAnOlderReplicaDoesNot() throws Exception {
    assumeTrue(Jvms.hasOlderRelease(), "needs -D" + Jvms.PROPERTY);
    try (Jvms older = Jvms.ofOlderRelease(group)) {
      group.init("--replicas 1 --ledger");
      assertThat(older.run("replica @g/replica-0 --service kv").out())
          .contains("use the newer release");
      group.ok("up @g --service kv");
      assertThat(rules()).isEqualTo(RulesVersion.NEWEST);
      older.ok("kv @g put a 1");
      older.ok("kv @g quota 2MiB");
      group.ok("view @g replace 0");
      assertThat(older.ok("kv @g get a")).endsWith("1\n");
      older.ok("ledger receipt @g 1 --out @receipt");
      group.ok("trust @g @trust");
      older.ok("ledger verify --trust @trust @receipt");

      older.ok("replica-keygen @o 5 --host 127.0.0.1 --base-port " + (group.basePort() + 50));
      assertThat(group.ok("init @j --join @o/replica-5/public.yaml")).contains("rules version 1");
      assertThat(group.refused("init @k --rules 2 --join @o/replica-5/public.yaml"))
          .contains("older release");
      group.ok("view @g add --public @o/replica-5/public.yaml");
      group.copy("g/cluster.yaml", "o/cluster.yaml");
      group.copy("g/views", "o/views");
      Path log = older.startReplica("o/replica-5", "replica --service kv");
      Await.until(
          "it is told to upgrade", () -> Files.readString(log).contains("upgrade this program"));
      assertThat(
              LocalReplica.in(group.path("o/replica-5"))
                  .ask()
                  .statusOrNull()
                  .path("lastDelivered")
                  .asLong())
          .isZero();
    }
  }

  @Test
  @Tag("slow")
  void theSwitchWaitsForTheLastUpgradeAndLeavesOlderReplicasOut() throws Exception {
    assumeTrue(Jvms.hasOlderRelease(), "needs -D" + Jvms.PROPERTY);
    try (Jvms older = Jvms.ofOlderRelease(group)) {
      older.ok("init @g --base-port " + group.basePort());
      group.edit("g/cluster.yaml", text -> text.replace("period: 10000", "period: 10"));
      group.moveToMachine(0, "m");
      older.startReplica("m/replica-0", "replica --service kv");
      group.ok("up @g --service kv");
      older.ok("kv @g put a 1");
      assertThat(group.refused("view @g upgrade-rules --timeout 5"))
          .contains("[0]", "older release");

      older.kill("m/replica-0");
      assertThat(group.refused("view @g upgrade-rules --timeout 3")).contains("[0]", "--force");
      group.ok("view @g upgrade-rules --force");
      IntStream.range(0, 20).forEach(key -> group.ok("kv @g put " + key + " 1"));
      older.ok("kv @g put a 2");
      older.startReplica("m/replica-0", "replica --service kv");
      Await.until("it is refused", () -> Files.readString(group.log()).contains("upgrade it"));
      assertThat(LocalReplica.in(group.path("m/replica-0")).ask().statusOrNull().path("connected"))
          .isEmpty();

      older.kill("m/replica-0");
      group.ok("up @m");
      assertThat(rules()).isEqualTo(2);
    }
  }
}
