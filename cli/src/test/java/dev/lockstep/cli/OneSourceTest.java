package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.cli.fixtures.TestGroup;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Facts that both cluster.yaml and the view hold follow one rule and one validation. */
@Timeout(300)
@Tag("integration")
class OneSourceTest {
  private TestGroup group;

  @BeforeEach
  void begin(@TempDir Path folder) throws IOException {
    group = new TestGroup(folder);
  }

  @AfterEach
  void end() {
    group.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"a:7000", "10.0.0.256", "10.0.0", "[::1]:7000", "a..b", "::1::2", "-a"})
  void aHostThatCannotWorkIsRefused(String host) {
    for (String command :
        List.of(
            "init @g --host-list=" + host + ",b,c,d",
            "sql init @g --host-list=" + host + ",b,c,d",
            "replica-keygen @g 0 --host=" + host,
            "view @g add --host=" + host,
            "view @g set-address 0 --base-port 7000 --host=" + host)) {
      assertThat(group.refused(command)).contains("'" + host + "'");
      assertThat(group.path("g")).doesNotExist();
    }
  }

  @Test
  @Tag("slow")
  void theHostOfASuccessorIsCheckedBeforeARestoreChangesAnything() {
    group.init("--replicas 1");
    group.ok("up @g --service kv");
    group.ok("kv @g put a 1");
    group.ok("down @g");
    group.ok("backup @g/replica-0 @b --no-require-recent");
    assertThat(group.refused("restore @b @g --replace 0=a:7000 --forget-later-decisions"))
        .contains("'a:7000'");
    assertThat(group.path("g/replica-1")).doesNotExist();
  }

  @Test
  void hostsAreTakenAsPeopleWriteThem() throws IOException {
    String hosts = "[2001:db8::1], b.example.,fe80::1%eth0 ,my_host";
    assertThat(Commands.run("init", group.path("g").toString(), "--host-list", hosts).err())
        .isEmpty();
    assertThat(ClusterDirectory.open(group.path("g")).group())
        .map(member -> member.host())
        .containsExactly("2001:db8::1", "b.example.", "fe80::1%eth0", "my_host");
  }

  @Test
  void aViewIsValidatedLikeTheFileAndAFailedChangeLeavesTheFileAlone() throws IOException {
    group.init("--replicas 1");
    group.ok("up @g --service kv");
    assertThat(group.refused("view @g set-limits --batch-bytes 1GiB")).contains("batch-bytes");
    assertThat(group.refused("view @g set-address 0 --base-port 0")).contains("--base-port");
    assertThat(group.refused("view @g add --base-port 65534")).contains("--base-port");
    String before = Files.readString(group.path("g/cluster.yaml"));
    Files.delete(group.path("g/manager/key.pem"));
    group.refused("view @g set-address 0 --base-port " + (group.basePort() + 50));
    group.refused("view @g add --service kv");
    assertThat(group.path("g/cluster.yaml")).hasContent(before);
    assertThat(group.path("g/replica-1")).doesNotExist();
  }

  @Test
  @Tag("slow")
  void aReplicaSaysWhenItsFileDisagreesWithTheView() throws Exception {
    group.init("--crash-only");
    group.moveToMachine(2, "other");
    group.ok("up @g --service kv");
    group.ok("up @other --service kv");
    int port = group.basePort() + 50;
    group.ok("view @g set-address 2 --base-port " + port);
    Await.until("it says so", () -> group.run("status @other").out().contains(":" + port));
  }

  @Test
  @Tag("slow")
  void aReplicaThatEveryQuorumNeedsMovesWhileItRuns() {
    group.init("--replicas 2");
    group.ok("up @g --service kv");
    String move = "view @g --timeout 5 set-address 0 --base-port " + (group.basePort() + 50);
    group.run(move); // the group may pause before the view is in force
    group.ok("down @g --replica 0");
    group.ok("up @g --timeout 30");
    group.ok(move);
    group.ok("kv @g put a 1");
  }

  @Test
  @Tag("slow")
  void aNewTlsKeyOfAReplicaThatJoinedEndsTheOldOne() throws Exception {
    group.init("--replicas 1");
    group.ok("up @g --service kv");
    group.ok("view @g add --learner --service kv");
    group.ok("down @g");
    Path old = Files.createDirectories(group.path("old/replica-1")).getParent();
    List<String> files =
        List.of("replica.yaml", "signing-key.pem", "tls-key.pem", "tls-certificate.pem");
    for (String file : files) {
      Path copy = old.resolve("replica-1").resolve(file);
      Files.copy(group.path("g/replica-1/" + file), copy, StandardCopyOption.COPY_ATTRIBUTES);
    }
    Files.copy(group.path("g/cluster.yaml"), old.resolve("cluster.yaml"));
    Files.copy(group.path("g/views"), old.resolve("views"));
    group.ok("replica-tls-key @g 1");
    group.moveToMachine(1, "new");
    group.ok("up @g --service kv");
    group.ok("up @old --service kv");
    Await.until(
        "the old key was tried",
        () -> isConnected() || Files.readString(group.log()).contains("handshake"));
    assertThat(isConnected()).isFalse();

    group.ok("down @old");
    Files.copy(group.path("g/views"), group.path("new/views"));
    group.ok("up @new");
    Await.until("the new key is accepted", this::isConnected);
  }

  private boolean isConnected() throws IOException {
    return !group.json("status @g").at("/replicas/0/connected").isEmpty();
  }

  @Test
  void anInterruptedChangeOfATlsKeyCanBeRepeated() throws IOException {
    group.init("--replicas 1");
    String before = Files.readString(group.path("g/cluster.yaml"));
    group.ok("replica-tls-key @g 0");
    Files.writeString(group.path("g/cluster.yaml"), before);
    group.ok("replica-tls-key @g 0");
    group.ok("replica @g/replica-0 --print-config");
  }

  @Test
  @Tag("slow")
  void aRenewedClientKeepsItsIdentityAlsoUnderANewAuthority() throws IOException {
    group.init("--replicas 1");
    group.ok("up @g --service kv");
    JsonNode made = group.json("client-cert @g alice --days 1 --role writer");
    group.ok("client-authority @g");
    group.ok("client-cert @g client --renew");
    group.ok("client-authority @g --only");
    assertThat(group.refused("kv @g/client-alice get a")).contains("--renew");
    assertThat(group.json("client-cert @g alice --renew").path("id")).isEqualTo(made.path("id"));
    group.ok("kv @g/client-alice put a 1");
    group.ok("kv @g get a");
    assertThat(group.refused("client-cert @g bob --renew")).contains("client-bob");
  }
}
