package dev.lockstep.cli.sql;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.sql.server.engine.PostgresInstallation;
import dev.lockstep.sql.server.engine.PostgresServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** The commands on a plain engine, which they take by its URL. */
@Tag("integration")
@EnabledIf("dev.lockstep.sql.server.engine.PostgresServer#isInstalled")
class SqlCommandTest {
  @TempDir private Path directory;
  private PostgresServer plain;
  private String out;
  private String err;

  private int run(String... arguments) {
    Commands.Output output = Commands.run(arguments);
    out = output.out();
    err = output.err();
    return output.code();
  }

  private String url() {
    if (plain == null) {
      try {
        plain = PostgresServer.scratch();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return plain.address();
  }

  @AfterEach
  void dropDatabase() {
    if (plain != null) {
      plain.close();
    }
  }

  private int shell(String sql, String... more) {
    String[] arguments = new String[5 + more.length];
    System.arraycopy(new String[] {"sql", "shell", url(), "-e", sql}, 0, arguments, 0, 5);
    System.arraycopy(more, 0, arguments, 5, more.length);
    return run(arguments);
  }

  @Test
  void otherServicesLeaveItsFolderAlone() {
    String shop = directory.resolve("shop").toString();
    assertThat(run("sql", "init", shop)).isZero();
    assertThat(run("up", shop, "--service", "kv")).isNotZero();
    assertThat(err).contains("leave --service out");
    assertThat(run("replica", shop + "/replica-0", "--service", "kv")).isNotZero();
    assertThat(err).contains("leave --service out");
    assertThat(run("kv", shop, "put", "a", "b")).isNotZero();
    assertThat(err).contains("use 'lockstep sql shell DIR'");
    // What does not depend on the service works on any cluster.
    assertThat(run("down", shop)).isZero();
    assertThat(out).contains("replica 0: does not run");
  }

  @Test
  void initJoinsReplicasWhoseOwnersMadeTheirKeys() throws Exception {
    List<String> files = new ArrayList<>();
    for (int id = 0; id < 4; id++) {
      Path owner = directory.resolve("owner-" + id);
      assertThat(run("replica-keygen", owner.toString(), "" + id, "--host=db" + id)).isZero();
      files.add(owner.resolve("replica-" + id + "/public.yaml").toString());
    }
    Path shop = directory.resolve("shop");
    String join = "--join=" + String.join(",", files);
    assertThat(run("sql", "init", shop.toString(), join, "--database=jdbc:postgresql://x/y"))
        .isEqualTo(2);
    assertThat(err).contains("--database cannot be combined with --join");
    assertThat(run("sql", "init", shop.toString(), join, "--faults=2")).isEqualTo(2);
    assertThat(shop).doesNotExist();

    assertThat(run("sql", "init", shop.toString(), join)).isZero();
    assertThat(Files.readString(shop.resolve("sql.yaml"))).contains("db0", "db3", "7003");
    assertThat(shop.resolve("replica-0")).doesNotExist();
  }

  @Test
  void aGroupCanHaveOneReplica() {
    Path shop = directory.resolve("shop");

    assertThat(run("sql", "init", shop.toString(), "--faults=-1")).isEqualTo(2);
    assertThat(run("sql", "init", shop.toString(), "--faults=0")).isZero();
    assertThat(shop.resolve("replica-0")).exists();
    assertThat(shop.resolve("replica-1")).doesNotExist();
  }

  @Test
  void aGroupGetsALocale() throws Exception {
    Path shop = directory.resolve("shop");

    assertThat(run("sql", "init", shop.toString(), "--engine=postgres", "--locale=de; rm"))
        .isEqualTo(2);
    assertThat(run("sql", "init", shop.toString(), "--engine=postgres")).isZero();

    assertThat(shop.resolve("cluster.yaml")).content().contains("C.UTF-8");
  }

  @Test
  void aGroupKeepsItsVersionOfPostgres() throws Exception {
    Path shop = directory.resolve("shop");
    assertThat(run("sql", "init", shop.toString(), "--postgresql=19")).isEqualTo(2);
    assertThat(err).contains("15 to 18");

    assertThat(run("sql", "init", shop.toString())).isZero();

    assertThat(shop.resolve("sql.yaml"))
        .content()
        .contains("postgresql: " + PostgresInstallation.all().getLast().major());
  }

  @Test
  void theSizeOfATransactionIsASetting() throws Exception {
    Path shop = directory.resolve("shop");
    assertThat(run("sql", "init", shop.toString(), "--transaction-size=33MiB")).isEqualTo(2);
    assertThat(err).contains("1MiB to 32MiB");
    assertThat(run("sql", "init", shop.toString(), "--transaction-size=32MiB")).isZero();
    ReplicaDirectory replica = ReplicaDirectory.open(shop.resolve("replica-0"));
    assertThat(replica.cluster().limits().requestBytes()).isEqualTo(32 << 20);
  }

  @Test
  void theShellPrintsTables() {
    assertThat(
            shell(
                "create table t (id int primary key, name varchar(20));\n"
                    + "insert into t values (1, 'one'), (20, null);\n"
                    + "select * from t order by id;"))
        .isZero();
    assertThat(out)
        .contains(
            """
            +----+------+
            | id | name |
            +----+------+
            |  1 | one  |
            | 20 | NULL |
            +----+------+
            2 rows
            """)
        .contains("2 rows changed (");
    assertThat(shell("tables\ncolumns t\n")).isZero();
    assertThat(out).contains("public", "varchar").doesNotContain("information_schema");
  }

  @Test
  void theShellPrintsJson() throws Exception {
    assertThat(shell("select 1 as a, 'x' as b, null as c", "--json")).isZero();
    assertThat(out.strip())
        .isEqualTo("{\"columns\":[\"a\",\"b\",\"c\"],\"rows\":[[1,\"x\",null]]}");
  }

  @Test
  void transactionsBeginAndEnd() {
    assertThat(
            shell(
                "create table t (id int primary key); begin; insert into t values (1); rollback;"
                    + " begin; insert into t values (2); commit; select id from t"))
        .isZero();
    assertThat(out).contains("Rolled back.", "Committed.", "|  2 |").doesNotContain("|  1 |");
    assertThat(shell("commit;")).isEqualTo(1);
    assertThat(err).isEqualTo("lockstep: No transaction has begun. [SQLSTATE 25000]\n");
  }

  @Test
  void theFirstFailureEndsAScript() {
    assertThat(shell("select * from nowhere; select 5 as five;")).isEqualTo(1);
    assertThat(err)
        .startsWith("lockstep: ")
        .contains("nowhere", "[SQLSTATE 42P01")
        .doesNotContain("\tat");
    assertThat(out).doesNotContain("five");
  }

  @Test
  void aFolderThatIsNotThereIsASentence() {
    assertThat(run("sql", "shell", "/does/not/exist", "-e", "select 1")).isEqualTo(1);
    assertThat(err).startsWith("lockstep: There is no folder /does/not/exist").hasLineCount(1);
  }

  @Test
  void workloadsAreRunAndJudged() throws Exception {
    Path file = directory.resolve("history.json");
    assertThat(run("sql", "bench", "append", url(), "--transactions=200", "--history=" + file))
        .isZero();
    assertThat(out).contains("Snapshot isolation explains all of it.");
    assertThat(run("sql", "bench", "check", file.toString(), "--json")).isZero();
    JsonNode verdict = new ObjectMapper().readTree(out);
    assertThat(verdict.path("valid").asBoolean()).isTrue();
    assertThat(verdict.path("committed").asInt()).isPositive();
    assertThat(run("sql", "bench", "bank", url(), "--transactions=200")).isZero();
    Files.writeString(
        file,
        "[{\"process\":0,\"type\":\"invoke\",\"value\":[[\"r\",1,null]]},\n"
            + "{\"process\":0,\"type\":\"ok\",\"value\":[[\"r\",1,[7]]]}]");
    assertThat(run("sql", "bench", "check", file.toString())).isEqualTo(1);
    assertThat(out).contains("GARBAGE_READ: List 1 holds 7, which nobody appended.");
  }

  @Test
  void tpccIsLoadedRunAndDrawn() throws Exception {
    assertThat(
            run(
                "sql",
                "bench",
                "tpcc",
                url(),
                "--load",
                "--percent=1",
                "--terminals=2",
                "--warm-up=0",
                "--seconds=1",
                "--label=plain",
                "--json"))
        .isZero();
    assertThat(err).contains("1 of 1 warehouses are loaded");
    Path file = Files.writeString(directory.resolve("result.json"), out);
    assertThat(run("sql", "bench", "plot", file.toString(), file.toString(), "--to=" + directory))
        .isZero();
    assertThat(Files.readString(directory.resolve("throughput.svg"))).contains("plain");
    assertThat(directory.resolve("latency.svg")).exists();
  }

  @Test
  void badInputIsASentence() {
    assertThat(run("sql", "bench", "append", url(), "--isolation=chaos")).isEqualTo(2);
    assertThat(err).contains("--isolation is 'chaos' but must be");
    assertThat(run("sql", "bench", "append", url(), "--processes=0")).isEqualTo(2);
    assertThat(run("sql", "bench", "tpcc", url(), "--warehouses=0")).isEqualTo(2);
    assertThat(run("sql", "bench", "check", "/no/such/file")).isEqualTo(2);
    assertThat(err).hasLineCount(1);
    assertThat(run("sql")).isEqualTo(2);
  }
}
