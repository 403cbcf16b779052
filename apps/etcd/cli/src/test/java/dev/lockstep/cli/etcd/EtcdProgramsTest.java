package dev.lockstep.cli.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.lockstep.cli.Main;
import dev.lockstep.cli.fixtures.ManualPage;
import dev.lockstep.cli.fixtures.TestGroup;
import dev.lockstep.launch.JavaCommand;
import dev.lockstep.testsupport.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Unmodified clients, through a gateway process that has a heap of 64 MiB. */
@Tag("release")
@Timeout(600)
class EtcdProgramsTest {
  private static TestGroup group;
  private static EtcdShell shell;
  private static Process gateway;
  private static int port;

  @BeforeAll
  static void begin(@TempDir Path folder) throws Exception {
    EtcdShell.assumeInstalled("etcdctl");
    group = new TestGroup(folder);
    port = group.basePort() + 190;
    shell = new EtcdShell(folder, port);
    group.ok("etcd init @g --base-port " + group.basePort());
    group.ok("up @g");
    List<String> command =
        JavaCommand.of(
            List.of("-Xmx64m", "-XX:+ExitOnOutOfMemoryError", "-XX:TieredStopAtLevel=1"),
            System.getProperty("java.class.path"),
            Main.class);
    command.addAll(List.of("etcd", "gateway", "g", "--listen", "127.0.0.1:" + port));
    gateway = shell.start("gateway", command);
    Await.until("the gateway", () -> shell.log("gateway").contains("ready at"));
  }

  @AfterAll
  static void end() {
    if (group != null) {
      shell.close();
      group.close();
    }
  }

  @Test
  void theRecipesOfTheManualWork() throws Exception {
    String page = ManualPage.read("applications/etcd.md").text();
    List<String> recipes =
        Pattern.compile("(?s)```sh\n(.*?)```")
            .matcher(page.substring(page.indexOf("## Recipes"), page.indexOf("## How it works")))
            .results()
            .map(block -> block.group(1))
            .toList();
    assertThat(recipes).hasSize(3);
    for (String recipe : recipes) {
      shell.run(recipe);
    }
    shell.run(
        Files.readString(ManualPage.DOCS.resolveSibling("apps/etcd/examples/tuple-space.sh")));
  }

  @Test
  void etcdctlWorks() throws Exception {
    String output =
        shell.run(
            """
            etcdctl put ctl/a 1; etcdctl put ctl/b 2; etcdctl del ctl/b
            printf 'value("ctl/a") = "1"\\n\\nput ctl/a 3\\n\\n\\n' | etcdctl txn
            lease=$(etcdctl lease grant 60 | cut -d ' ' -f 2)
            etcdctl put ctl/session up --lease $lease
            etcdctl lease keep-alive --once $lease; etcdctl lease timetolive --keys $lease
            etcdctl lease revoke $lease
            etcdctl get ctl/ --prefix; echo end
            etcdctl compaction --physical $(etcdctl get x -w fields | awk '/"Revision"/ { print $3 }')
            etcdctl get ctl/a --rev 2 || true
            etcdctl watch ctl/a --rev 2 || true
            etcdctl endpoint status --cluster; etcdctl endpoint health; etcdctl endpoint hashkv
            etcdctl member list; etcdctl alarm list; etcdctl defrag
            etcdctl --user root:secret put ctl/password 1
            etcdctl snapshot save s.db || true
            etcdctl user list || true
            """);
    assertThat(output)
        .contains(
            "SUCCESS",
            "keepalived with TTL(60)",
            "attached keys([ctl/session])",
            "revoked\nctl/a\n3\nend\n",
            "Error: etcdserver: mvcc: required revision has been compacted",
            "watch was canceled (etcdserver: mvcc: required revision has been compacted)",
            ", 3.6.0, ",
            "is healthy",
            "lockstep-gateway",
            "Finished defragmenting",
            "lockstep backup",
            "Unimplemented");
  }

  @Test
  void nodeEtcd3Works() throws Exception {
    String modules = System.getProperty("etcd3.modules");
    assumeTrue(modules != null, "-Detcd3.modules must name a node_modules folder with etcd3");
    Path script = Path.of("src/test/resources/etcd/scenario.js").toAbsolutePath();
    shell.with("NODE_PATH", modules).with("SCRIPT", script).run("node \"$SCRIPT\" $ENDPOINT");
  }

  /** 100 MB go past a stopped watcher, which is more than the gateway's heap. */
  @Test
  void aStoppedWatcherAndOversizedRequestsDoNotExhaustTheGateway() throws Exception {
    String output =
        shell.run(
            """
            etcdctl watch big/ --prefix > stopped.out & stopped=$!
            etcdctl watch big/ --prefix > reading.out & reading=$!
            trap 'kill -9 $stopped $reading' EXIT
            until [ -s stopped.out -a -s reading.out ]; do etcdctl put big/start ''; done
            kill -STOP $stopped
            value() { head -c $1 /dev/zero | tr '\\0' v; }
            for i in $(seq 100); do value 1000000 | etcdctl put big/$i; done
            until grep -qx big/100 reading.out; do sleep 0.1; done
            etcdctl get big/ --prefix || true
            value 1600000 | etcdctl put big/over || true
            kill -CONT $stopped
            until grep -qx big/100 stopped.out; do sleep 0.1; done
            diff <(grep -x 'big/[0-9]*' stopped.out) <(seq -f big/%g 100)
            etcdctl del big/ --prefix
            """);
    assertThat(output.lines().filter("Error: etcdserver: request is too large"::equals)).hasSize(2);
    assertThat(gateway.isAlive()).as(shell.log("gateway")).isTrue();
  }
}
