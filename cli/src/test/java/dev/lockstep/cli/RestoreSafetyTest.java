package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.cli.fixtures.GroupTest;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ManagerFiles;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.view.RulesVersion;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A backup proves that it is complete, and a restore undoes nothing silently. */
@Tag("integration")
class RestoreSafetyTest extends GroupTest {
  @Test
  void aBackupThatLostAnyPartIsRefused() throws IOException {
    startOne("");
    group.ok("kv @g put a 1");
    long instance = group.json("backup @g/replica-0 @b").path("lastDecision").asLong();
    assertThat(group.ok("log @b verify")).contains("complete", "instance " + instance);
    loseData(0);

    try (Stream<Path> files = Files.walk(group.path("b"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        byte[] whole = Files.readAllBytes(file);
        if (whole.length > 0) {
          Files.write(file, Arrays.copyOf(whole, whole.length - 2));
          group.refused("log @b verify");
          Files.delete(file);
          group.refused("restore @b @g --forget-later-decisions");
          Files.write(file, whole);
        }
      }
    }
    assertThat(group.run("restore @b @g").out()).contains("instance " + instance, "cannot know");
  }

  @Test
  @Tag("slow")
  void aRestoreOnAReplicasMachineKeepsARevocation() throws Exception {
    group.init("--replicas 1");
    group.ok("client-cert @g stolen --role writer");
    group.moveToMachine(0, "m");
    group.ok("up @m --service kv");
    group.ok("kv @g put a 1");
    group.ok("backup @m/replica-0 @b");
    group.ok("view @g revoke stolen");
    group.ok("down @m");
    group.delete("m/replica-0/data");

    assertThat(group.ok("restore @b @m --forget-later-decisions")).contains("revocations: 1");
    group.copy("m/cluster.yaml", "g/cluster.yaml");
    group.ok("up @m");
    group.ok("kv @g get a");
    group.refused("kv @g/client-stolen put a 2 --timeout 2");
  }

  @Test
  @Tag("slow")
  void aSecondRestoreNeverReusesAGeneration() throws IOException {
    startOne("");
    group.copy("g/replica-0", "kept");
    group.ok("backup @g/replica-0 @b");
    loseData(0);
    restore("@b", "");
    Digest first = ClusterDirectory.open(group.path("g")).cluster().domains().now();
    group.ok("down @g");
    group.delete("g/replica-0", "kept/data");
    group.copy("kept", "g/replica-0");

    restore("@b", "");
    assertThat(ClusterDirectory.open(group.path("g")).cluster().domains().now())
        .isNotEqualTo(first);
  }

  @Test
  @Tag("slow")
  void anotherMachineJoinsOnlyWithTheCodeAndLosesNoRevocation() throws IOException {
    group.init("--replicas 2");
    group.moveToMachine(1, "m");
    group.run("up @m --service kv --timeout 1");
    group.ok("up @g --service kv");
    group.ok("kv @g put a 1");
    group.ok("backup @g/replica-0 @b");
    group.ok("view @g revoke c1-2");
    group.ok("down @m");
    loseData(0);
    group.delete("m/replica-1/data", "g/views");
    String restore = "restore @b @g --forget-later-decisions";
    String join = "restore @b @m --forget-later-decisions";

    String code = joinOption(group.ok(restore));
    group.copy("g/cluster.yaml", "m/cluster.yaml");
    assertThat(group.refused(join)).contains("--join", "--new-generation");
    assertThat(group.refused(join + " --join 0123456789ab")).contains("code");
    assertThat(group.refused(join + code)).contains("--revoke c1-2");

    group.delete("g/replica-0/data");
    code = joinOption(group.ok(restore + " --revoke c1-2"));
    group.copy("g/cluster.yaml", "m/cluster.yaml");
    group.ok(join + code);
    group.run("up @m --timeout 1");
    group.ok("up @g");
    assertThat(group.json("view @g show").path("revoked").asInt()).isOne();
  }

  static String joinOption(String said) {
    return said.replaceFirst("(?s).*( --join \\p{XDigit}+).*", "$1");
  }

  @Test
  @Tag("slow")
  void aRestoreNamesNewManagersWhenTheKeyIsLost() throws IOException {
    startOne("");
    group.ok("backup @g/replica-0 @b");
    loseData(0);
    group.delete("g/manager");
    group.ok("manager-keygen @g next");

    restore("@b", "--managers @g/manager-next/public.yaml");
    group.ok("kv @g quota 2MiB");
    group.ok("view @g revoke c1-2");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  @Tag("slow")
  void aGroupWithoutManagersGetsSomeAndCanThenChange(int rules) throws IOException {
    group.init("--founded-under " + rules);
    group.edit(
        "g/cluster.yaml",
        text ->
            text.replaceFirst("(?s)\nmanagers:.*", "\n").replace("period: 10000", "period: 10"));
    group.delete("g/manager");
    group.ok("up @g --service kv");
    IntStream.range(0, 10).forEach(key -> group.ok("kv @g put " + key + " 1"));
    group.ok("backup @g/replica-0 @b");
    loseData(0, 1, 2, 3);
    group.ok("manager-keygen @g first");

    restore("@b", "--managers @g/manager-first/public.yaml --replace 3");
    ClientDirectory client = ClientDirectory.open(group.path("g/client"));
    try (ServiceProxy knowsNoViews =
        ServiceProxy.builder(client.cluster(), client.credentials()).build()) {
      knowsNoViews.invokeUnordered(new byte[1]);
      assertThat(knowsNoViews.view().id()).isEqualTo(1);
    }
    assertThat(group.json("view show @g").path("rules").asInt()).isEqualTo(RulesVersion.NEWEST);
    group.ok("view @g replace 0");
    group.ok("kv @g quota 2MiB");
    group.ok("kv @g get 5");
  }

  @Test
  @Tag("slow")
  void aGroupThatGotManagersByARestoreRemembersItsViews() throws IOException {
    group.init("--replicas 1");
    group.edit(
        "g/cluster.yaml",
        text ->
            text.replaceFirst("(?s)\nmanagers:.*", "\n").replace("period: 10000", "period: 10"));
    group.delete("g/manager");
    group.ok("up @g --service kv");
    group.ok("manager-keygen @g first");
    String options = "--managers @g/manager-first/public.yaml";
    for (int round = 0; round < 2; round++) {
      IntStream.range(0, 12).forEach(key -> group.ok("kv @g put " + key + " 1"));
      group.ok("backup @g/replica-0 @b" + round);
      loseData(0);
      restore("@b" + round, options);
      group.ok("view @g revoke c1-" + round);
      group.ok("view @g revoke c2-" + round);
      IntStream.range(0, 25).forEach(key -> group.ok("kv @g put " + key + " 2"));
      group.ok("down @g");
      group.ok("up @g");
      group.ok("view @g revoke c3-" + round);
      group.ok("log @g/replica-0 verify");
    }
  }

  @Test
  @Tag("slow")
  void successorsBringTheirOwnManagerKeys() throws IOException {
    startOwned(4);
    group.ok("kv @g put a 1");
    group.ok("backup @g/replica-0 @b");
    loseData(0, 3);
    List<Bytes> founders = ClusterDirectory.open(group.path("g")).view().managers().keys();
    group.delete("g/replica-1", "g/manager-1", "g/replica-2", "g/manager-2");

    String successors = "--replace 1 --successor 2=" + keygen("g", 7);
    assertThat(group.run("restore @b @g " + successors).out())
        .contains("of member 0", "successor of member 1", "successor of member 2")
        .contains(hex(ManagerFiles.publicKey(group.path("g/replica-7/public.yaml").toString())))
        .doesNotContain(hex(founders.get(1)), hex(founders.get(2)));
    restore("@b", successors);
    assertThat(ClusterDirectory.open(group.path("g")).view().managers().keys())
        .hasSize(4)
        .doesNotContain(founders.get(1), founders.get(2));
    group.ok("leader @g move 7");
  }

  private static String hex(Bytes key) {
    return HexFormat.of().formatHex(key.array());
  }

  @Test
  @Tag("slow")
  void aReplicaThatMissedTheRestoreIsToldToRestore() throws IOException {
    startOne("");
    group.ok("backup @g/replica-0 @b");
    group.ok("down @g");
    Files.move(group.path("g/replica-0/data"), group.path("before"));
    group.ok("restore @b @g --forget-later-decisions");
    group.delete("g/replica-0/data");
    Files.move(group.path("before"), group.path("g/replica-0/data"));

    assertThat(group.run("up @g").out()).contains("restore the backup here too");
  }

  @Test
  @Tag("slow")
  void nobodyDialsARemovedReplicaAfterTheNextChangeOrARestore() throws Exception {
    startOne("");
    group.ok("backup @g/replica-0 @b");
    group.ok("view @g replace 0");
    group.ok("view @g set-limits --request-timeout 2s");
    assertNobodyDials(group.basePort());

    loseData(1);
    restore("@b", "");
    assertNobodyDials(group.basePort());
  }

  private static void assertNobodyDials(int port) throws Exception {
    ServerSocket[] free = {null};
    Await.until(
        "the removed replica has stopped",
        () -> {
          try {
            free[0] = new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
            return true;
          } catch (IOException inUse) {
            return false;
          }
        });
    try (ServerSocket socket = free[0]) {
      socket.setSoTimeout(12_000);
      assertThatThrownBy(() -> socket.accept().close()).isInstanceOf(SocketTimeoutException.class);
    }
  }
}
