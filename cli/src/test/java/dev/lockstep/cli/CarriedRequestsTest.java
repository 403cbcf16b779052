package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.lockstep.apps.etcd.gateway.StoreClient;
import dev.lockstep.apps.etcd.proto.Command;
import dev.lockstep.apps.etcd.proto.KeyValue;
import dev.lockstep.apps.etcd.proto.PutRequest;
import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.cli.fixtures.GroupTest;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ReleaseMark;
import dev.lockstep.launch.JvmLauncher;
import dev.lockstep.protocol.view.RulesVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * An acknowledged request that the survivors of a lost quorum hold only as votes has its first
 * result again, whatever its application does after a restore.
 */
@Tag("slow")
class CarriedRequestsTest extends GroupTest {
  /** Each write is at least so long, and each later call of its command is shorter. */
  private static final Map<String, Integer> WRITE_BYTES =
      Map.of("notary", 60, "secret", 500, "fabric", 500, "sql", 60);

  @AfterEach
  void stop() {
    group.run("down @g");
  }

  @ParameterizedTest
  @MethodSource("dev.lockstep.cli.ConformanceTest#applications")
  void eachApplicationKeepsItsLastWrite(Usage usage) throws Exception {
    usage.group = group;
    usage.found();
    launchNodes();
    group.ok("up @g --timeout 180" + usage.options());
    usage.prepare();
    usage.write("g/client", 0);
    usage.write("g/client", 1);
    loseLastCall(WRITE_BYTES.getOrDefault(usage.name, 0), 1, 2, 3);
    for (int id = 0; id < Usage.OWNERS; id++) {
      for (String blocks : List.of("g/replica-" + id + "/blocks", "g/frontend-" + id + "/blocks")) {
        if (Files.exists(group.path(blocks))) {
          group.delete(blocks);
        }
      }
    }
    restoreSurvivors("@b1 --survivors @b2,@b3");
    // The others resume from a mirror or a peer, which would bring a lost write back.
    if (Set.of("secret", "shards").contains(usage.name)) {
      usage.resume();
    }
    Object state = usage.state(2);
    usage.expected(2).ifPresent(expected -> assertThat(state).isEqualTo(expected));
  }

  @Test
  void theNotaryHoldsOnlyAfterThemAndItsLedgerPassesTheAudit() throws IOException {
    group.ok("notary init @g --faults 0 --base-port " + group.basePort());
    group.ok("up @g");
    group.ok("notary commit @g" + NotaryYearsTest.spend(1, 1));
    group.ok("notary commit @g" + NotaryYearsTest.spend(2, 2));
    loseLastCall(WRITE_BYTES.get("notary"), 0);
    restoreSurvivors("@b0");
    assertThat(group.refused("notary commit @g" + NotaryYearsTest.spend(3, 3))).contains("resume");
    group.ok("notary resume @g --accept-loss");
    assertThat(group.refused("notary commit @g" + NotaryYearsTest.spend(3, 2)))
        .contains("is consumed");
    audit("");
  }

  @Test
  void etcdJumpsOnlyAfterThem() throws IOException {
    group.ok("etcd init @g --faults 0 --base-port " + group.basePort());
    group.ok("up @g");
    put();
    KeyValue acknowledged = put();
    loseLastCall(0, 0);
    restoreSurvivors("@b0");
    assertThat(put().getModRevision())
        .as("the revision of the carried put")
        .isEqualTo(acknowledged.getModRevision() + 1);
    assertThat(put().getModRevision()).isGreaterThan(1_000_000);
  }

  /** Returns what it has replaced. */
  private KeyValue put() {
    PutRequest.Builder put =
        PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).setPrevKv(true);
    return Workload.withProxy(
            group,
            proxy ->
                StoreClient.await(new StoreClient(proxy).write(Command.newBuilder().setPut(put))))
        .getPut()
        .getPrevKv();
  }

  @Test
  void anApprovalOfManagersWhoAreGoneCounts() throws IOException {
    String owners =
        IntStream.range(0, 4).mapToObj(id -> keygen("g", id)).collect(Collectors.joining(","));
    group.ok("init @g --ledger --managers members --join " + owners);
    group.ok("up @g --service kv");
    group.ok("ledger quota @g 77MiB");
    String quota = group.ok("ledger quota @g");
    assertThat(quota).contains("77");
    loseLastCall(3 * 64, 1, 2);
    group.delete("g/replica-0", "g/replica-3");
    restoreSurvivors("@b1 --survivors @b2 --replace 0,3");
    assertThat(group.ok("ledger quota @g")).contains("77");
    for (int id : List.of(1, 2, 4, 5)) {
      assertThat(ReleaseMark.version(group.path("g/replica-" + id + "/replica.yaml")))
          .isEqualTo(RulesVersion.NEWEST);
    }
    audit(" --service kv");
  }

  @Test
  void rowsThatLostReplicasVouchedForAreCommitted() throws IOException {
    group.ok("sql init @g --base-port " + group.basePort());
    launchNodes();
    group.ok("up @g --timeout 180");
    Workload.SQL.prepare(group);
    Commands.Output done =
        Commands.run(
            "sql",
            "shell",
            group.path("g").toString(),
            "-e",
            "insert into t select count(*) + 7 from t");
    assertThat(done.code()).as(done.err()).isZero();
    loseLastCall(2 * 64, 2, 3);
    group.delete("g/replica-0", "g/replica-1");
    restoreSurvivors("@b2 --survivors @b3 --replace 0,1");
    assertThat(Workload.SQL.stored(group, 8)).containsExactly(7);
  }

  private void launchNodes() throws IOException {
    if (Applications.extensionOf(ClusterDirectory.open(group.path("g"))).nodes().isPresent()) {
      BackgroundProcesses.launcher = new JvmLauncher(Main.class);
    }
  }

  private void loseLastCall(int bytes, int... survivors) throws IOException {
    group.ok("down @g");
    for (int id : survivors) {
      LostDecision.ofLastCall(group, id, bytes);
      group.ok("backup @g/replica-" + id + " @b" + id + " --no-require-recent");
    }
  }

  private void restoreSurvivors(String backups) {
    assertThat(
            group.ok(
                "restore "
                    + backups
                    + " @g --set-aside --accept-unvouched --forget-later-decisions"))
        .contains("have voted up to");
    group.ok("up @g --timeout 180");
  }

  private void audit(String options) {
    group.ok("trust @g @trust");
    group.ok("ledger mirror @g @mirror --commands");
    assertThat(group.ok("ledger audit @mirror --trust @trust" + options))
        .contains("are reproduced");
  }
}
