package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.cli.fixtures.GroupTest;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ClusterKeys;
import dev.lockstep.config.Durability;
import dev.lockstep.fabric.sample.SampleNetwork;
import dev.lockstep.launch.JvmLauncher;
import dev.lockstep.protocol.view.RulesVersion;
import dev.lockstep.protocol.view.View;
import dev.lockstep.storage.ReplicaLog;
import dev.lockstep.testsupport.Await;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("integration")
class UpgradeCommandTest extends GroupTest {
  @ParameterizedTest
  @ValueSource(strings = {"etcd init @g --founded-under 1", "contract init @g --founded-under 2"})
  void itSwitchesTheRulesAndTheApplicationOnceItIsConfirmed(String init) throws Exception {
    group.ok(init + " --replicas 1 --base-port " + group.basePort());
    group.ok("up @g");
    Commands.Output plan = group.run("upgrade @g --dry-run");
    assertThat(plan.code()).isOne();
    assertThat(plan.out())
        .contains(
            "switch the group's rules to version " + RulesVersion.NEWEST, "switch the service");
    assertThat(group.refused("upgrade @g")).contains("cannot be undone", "--yes");
    assertThat(group.json("status @g").path("rules").asInt()).isLessThan(RulesVersion.NEWEST);

    assertThat(group.ok("upgrade @g --yes")).contains("complete");
    JsonNode status = group.json("status @g").at("/replicas/0");
    assertThat(status.path("rules").asInt()).isEqualTo(RulesVersion.NEWEST);
    assertThat(status.at("/code/versionInForce")).isEqualTo(status.at("/code/version"));
    assertThat(group.ok("upgrade @g")).contains("complete").doesNotContain("remains");
  }

  @AfterEach
  void stopProcesses() {
    group.run("down @g");
    group.run("down @sql");
  }

  @Test
  void aGroupWithoutManagersIsNotFinishedUntilARestore() throws Exception {
    ClusterKeys keys = ClusterKeys.generate(1);
    ClusterConfig cluster =
        ClusterConfig.builder("g")
            .hosts(keys, List.of("127.0.0.1"), group.basePort())
            .managers(View.Managers.NOBODY)
            .quota(0)
            .build();
    ClusterDirectory.create(group.path("g"), cluster, keys, Durability.DURABLE, ReplicaLog::create);
    group.backdate("g", 3);
    group.ok("up @g");
    for (String option : List.of("--dry-run", "--yes")) {
      Commands.Output done = group.run("upgrade @g " + option);
      assertThat(done.code()).isOne();
      assertThat(done.out()).doesNotContain("complete");
      assertThat(done.err()).contains("not finished", "lockstep restore");
    }

    group.ok("backup @g/replica-0 @backup");
    group.ok("down @g");
    group.ok("restore @backup @g --forget-later-decisions --set-aside");
    group.ok("up @g");
    assertThat(group.ok("upgrade @g")).contains("complete");
  }

  @Test
  @Tag("slow")
  void aDatabaseIsNotMigratedUntilThatIsConfirmed() throws Exception {
    BackgroundProcesses.launcher = new JvmLauncher(Main.class);
    ReleaseFolders.unpack(group, "6af78204", "sql");
    group.ok("up @sql");
    for (int i = 0; i < 2; i++) {
      Commands.Output unconfirmed = group.run("upgrade @sql");
      assertThat(unconfirmed.out()).contains("migrate the database");
      assertThat(unconfirmed.code()).isOne();
    }
    assertThat(group.ok("upgrade @sql --yes")).contains("is migrated", "complete");
    assertThat(group.ok("upgrade @sql")).doesNotContain("remains");
  }

  @Test
  @Tag("slow")
  void aNewOrderingServiceNeedsNoSwitch() throws Exception {
    BackgroundProcesses.launcher = new JvmLauncher(Main.class);
    SampleNetwork network = SampleNetwork.write(group.path("network"), 4, List.of(1));
    group.ok(
        "fabric init @g --msp-id OrdererMSP --genesis %s --orderer %s --base-port %d"
            .formatted(
                network.genesis().get(0),
                network.orderers().stream().map(Path::toString).collect(Collectors.joining(",")),
                group.basePort()));
    group.ok("up @g");
    assertThat(group.ok("upgrade @g")).contains("complete");
  }

  @Test
  void severalManagersApproveOneProposal() throws Exception {
    String files =
        IntStream.range(0, 4).mapToObj(id -> keygen("o" + id, id)).collect(Collectors.joining(","));
    group.ok("contract init @g --founded-under 3 --managers members --join " + files);
    for (int id = 0; id < 4; id++) {
      group.copy("g/cluster.yaml", "o" + id + "/cluster.yaml");
      group.ok("up @o" + id);
    }
    Await.until("all are healthy", () -> group.run("status @g").code() == 0);
    String unknown = group.refused("upgrade @g --yes");
    assertThat(unknown).contains("--organisation");
    List<String> authorities =
        Pattern.compile("c[0-9a-f]+-[0-9a-f]+")
            .matcher(unknown)
            .results()
            .map(MatchResult::group)
            .distinct()
            .toList();
    String owners = " --organisation acme=0,1,2,3," + String.join(",", authorities);
    assertThat(group.refused("upgrade @g --yes" + owners)).contains("--propose");
    group.ok("upgrade @g --propose @p" + owners);
    for (int id = 0; id < 3; id++) {
      group.approve("@o" + id, "@p");
    }
    group.ok("view @g submit @p");
    Await.until("it is complete", () -> group.run("upgrade @g").code() == 0);
    assertThat(group.ok("upgrade @g"))
        .contains("rules version " + RulesVersion.NEWEST)
        .doesNotContain("remains");
  }

  @Test
  void theVersionOfYourOwnServiceIsLeftAlone() throws Exception {
    group.init("--replicas 1 --founded-under 3 --parameter lockstep.service-version=1");
    Shop.build(group, "v2", Shop.ANY_STEP, 1, 2, "");
    group.ok("up @g --service shop.Shop --classpath @v2");
    assertThat(group.ok("upgrade @g --yes")).contains("view upgrade-service", "complete");
    assertThat(group.json("status @g").at("/replicas/0/serviceVersion").asInt()).isOne();
  }
}
