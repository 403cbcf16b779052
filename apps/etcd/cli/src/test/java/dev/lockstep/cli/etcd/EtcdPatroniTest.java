package dev.lockstep.cli.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.lockstep.apps.etcd.store.EtcdService;
import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.cli.fixtures.RunningGroup;
import dev.lockstep.launch.JavaCommand;
import dev.lockstep.testkit.process.FreePorts;
import dev.lockstep.testkit.process.ReplicaProcess;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two unmodified Patroni nodes with PostgreSQL, which use the gateway's HTTP interface. */
@Tag("release")
@Timeout(600)
class EtcdPatroniTest {
  private static final Path POSTGRES = Path.of("/usr/lib/postgresql");

  /** PostgreSQL does not run as root, and another Unix user needs a login at the gateway. */
  private static final String NODE =
      """
      cat > $name.yml <<END
      scope: demo
      name: $name
      restapi: {listen: "127.0.0.1:$port", connect_address: "127.0.0.1:$port"}
      etcd3: {host: "$ENDPOINT", username: client, password: "$(cat g/client/etcd.password)"}
      bootstrap:
        dcs: {ttl: 20, loop_wait: 2, retry_timeout: 8}
        initdb: [no-sync]
        pg_hba: [host all all 127.0.0.1/32 trust, host replication all 127.0.0.1/32 trust]
      postgresql:
        listen: 127.0.0.1:$((port + 1))
        connect_address: 127.0.0.1:$((port + 1))
        data_dir: $PWD/nodes/$name
        pgpass: $PWD/nodes/$name.pgpass
        bin_dir: $(ls -d /usr/lib/postgresql/*/bin | tail -n 1)
        parameters: {unix_socket_directories: "", shared_buffers: 16MB}
        authentication: {superuser: {username: postgres}, replication: {username: copier}}
      watchdog: {mode: "off"}
      END
      [ $(id -u) != 0 ] || exec setpriv --reuid postgres --regid postgres --clear-groups patroni $name.yml
      exec patroni $name.yml
      """;

  @TempDir private Path folder;
  private EtcdShell shell;
  private String store;
  private int base;

  @BeforeEach
  void begin() throws IOException {
    EtcdShell.assumeInstalled("patroni", "psql", "etcdctl");
    assumeTrue(Files.isDirectory(POSTGRES), "Debian's postgresql is not installed");
    base = FreePorts.findConsecutive(60);
    store = folder.resolve("g").toString();
    shell = new EtcdShell(folder, base + 55);
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  @AfterEach
  void end() throws Exception {
    if (shell != null) {
      shell.close();
      stopPostgres("a");
      stopPostgres("b");
      Commands.run("etcd", "down", store);
    }
  }

  /** Patroni detaches the server from its own process. */
  private void stopPostgres(String node) throws Exception {
    shell.run(
        "file=nodes/%s/postmaster.pid; [ ! -f $file ] || kill -QUIT $(head -n 1 $file) || true"
            .formatted(node));
  }

  private String sql(int port, String statement) throws Exception {
    return shell
        .run("psql -h 127.0.0.1 -U postgres -p %d -At -c '%s' || true".formatted(port, statement))
        .strip();
  }

  private void awaitSql(int port, String query, String result) throws Exception {
    for (int i = 0; i < 120 && !sql(port, query).equals(result); i++) {
      Thread.sleep(1000);
    }
    assertThat(sql(port, query)).as(shell.log(port == base + 51 ? "a" : "b")).isEqualTo(result);
  }

  @Test
  void patroniElectsAndFailsOverWhileTheLeaderIsKilledAndAReplicaLies() throws Exception {
    assertThat(Commands.run("etcd", "init", store, "--base-port", "" + base).code()).isZero();
    assertThat(
            Commands.run("etcd", "up", store, "--listen=127.0.0.1:" + (base + 55), "--timeout=300")
                .code())
        .isZero();
    shell.run("mkdir -m 777 nodes");
    Process first = shell.start("a", "name=a port=" + (base + 50) + "\n" + NODE);
    awaitSql(base + 51, "select pg_is_in_recovery()", "f");
    sql(base + 51, "create table t as select 7 as v");
    shell.start("b", "name=b port=" + (base + 52) + "\n" + NODE);
    awaitSql(base + 53, "select v, pg_is_in_recovery() from t", "7|t");

    RunningGroup group = new RunningGroup(Path.of(store));
    int leader = group.leaderSeenBy(0);
    group.kill(leader);
    shell.run("etcdctl put after the-leader");
    List<String> command =
        JavaCommand.of(
            List.of("-XX:TieredStopAtLevel=1"),
            System.getProperty("java.class.path"),
            ReplicaProcess.class);
    command.addAll(
        List.of(store + "/replica-" + leader, EtcdService.class.getName(), "false-replies"));
    Process liar = shell.start("liar", command);
    Await.until("the lying replica is healthy", () -> Commands.run("status", store).code() == 0);
    assertThat(shell.log("a")).as("the primary has kept its lock").doesNotContain("demot");
    assertThat(shell.run("etcdctl get /service/demo/leader --print-value-only")).isEqualTo("a\n");

    first.destroyForcibly().waitFor();
    stopPostgres("a");
    awaitSql(base + 53, "select v, pg_is_in_recovery() from t", "7|f");
    assertThat(sql(base + 53, "insert into t values (8)")).isEqualTo("INSERT 0 1");
    assertThat(shell.run("etcdctl get /service/demo/leader --print-value-only")).isEqualTo("b\n");
    assertThat(liar.isAlive()).as(shell.log("liar")).isTrue();
    assertThat(shell.log("b")).doesNotContain("watchprefix failed", "Traceback");
  }
}
