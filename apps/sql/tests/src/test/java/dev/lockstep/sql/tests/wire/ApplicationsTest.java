package dev.lockstep.sql.tests.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.lockstep.cli.fixtures.OutsideProgram;
import dev.lockstep.sql.client.SqlVerification;
import dev.lockstep.sql.testkit.LocalSqlCluster;
import dev.lockstep.sql.tests.wire.Front.Server;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** Programs that were written for PostgreSQL do on the front what they do on a plain server. */
@Tag("slow")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@EnabledIf("dev.lockstep.sql.server.engine.PostgresServer#isInstalled")
class ApplicationsTest {
  private static final int REPLICAS = 4;
  private static final int JOBS = Integer.getInteger("queues.jobs", 1000);

  /** Gitea defines hundreds of tables and indexes, and a restart repeats all definitions. */
  private static final Duration PATIENCE = Duration.ofMinutes(10);

  /** The one that sees the distribution's packages, whichever is first on the PATH. */
  private static final String PYTHON = "/usr/bin/python3";

  private static final String MODULES = System.getProperty("pg.modules", "");

  /**
   * What each migration tool leaves: at first, after a failed migration, and once it is corrected.
   */
  private static final String[] MIGRATED = {
    "migrated: id,name,slug 1,Ada,ada",
    "error 23502",
    "failed: id,name,slug 1,Ada,ada",
    "corrected: id,name,slug,score 1,ADA,ada,0"
  };

  @TempDir static Path folder;
  private static Front group;

  private interface Scenario {
    String on(Server server) throws Exception;
  }

  private record Outcome(int exitCode, String output) {}

  @BeforeAll
  static void start() throws Exception {
    group =
        new Front(
            folder,
            LocalSqlCluster.builder()
                .size(REPLICAS, 1)
                .checkpointPeriod(400)
                .folder(Files.createDirectory(folder.resolve("group"))));
    // The plain server is set up as a replica's, but these programs expect PostgreSQL's default.
    try (Connection connection = group.plain().connect()) {
      connection
          .createStatement()
          .execute("ALTER ROLE CURRENT_USER SET default_transaction_isolation = 'read committed'");
    }
  }

  @AfterAll
  static void stop() {
    if (group != null) {
      group.close();
    }
  }

  @BeforeEach
  void emptyBothDatabases() throws Exception {
    for (Server server : List.of(group.plain(), group.front)) {
      try (Connection connection = server.connect()) {
        connection.createStatement().execute("DROP SCHEMA public CASCADE; CREATE SCHEMA public");
      }
    }
  }

  @Test
  void gitea() throws Exception {
    OutsideProgram.find("gitea");
    OutsideProgram.find("git");
    assertThat(python("with_gitea.py")).contains("numbers [1, 2, 3, 4]", "comments 4");
  }

  @Test
  void sqlAlchemy() throws Exception {
    assertThat(python("with_sqlalchemy.py", "sqlalchemy", "psycopg2"))
        .contains("duplicate 23505", "book_author_id_fkey");
  }

  @Test
  void psql() throws Exception {
    assertThat(
            sameAsPlain(server -> runSql(server, "shop.sql") + runSql(server, "shop-report.sql")))
        .contains("CREATE OR REPLACE FUNCTION public.spent", "Referenced by:", "Triggers:");
    // Sizes and settings are a server's own.
    assertThat(run(group.front, "psql", "-X", "-c", "\\dt+")).contains("Who buys");
    assertThat(run(group.front, "psql", "-X", "-c", "\\dconfig")).contains("TimeZone");
  }

  @Test
  void psycopg() throws Exception {
    assertThat(python("with_psycopg.py", "psycopg")).contains("timedelta(days=2", "IPv6Address");
  }

  @Test
  void django() throws Exception {
    assertThat(python("with_django.py", "django", "psycopg2"))
        .contains("groups ['editors']", "Installed 4 object(s)", "starts 2024-07-01 09:00:00");
  }

  @Test
  void alembic() throws Exception {
    assertThat(python("with_alembic.py", "alembic", "psycopg2")).containsSubsequence(MIGRATED);
  }

  @Test
  void typeOrm() throws Exception {
    assertThat(node("typeorm")).containsSubsequence(MIGRATED);
  }

  @Test
  void knex() throws Exception {
    assertThat(node("knex")).containsSubsequence(MIGRATED);
  }

  @Test
  void kysely() throws Exception {
    assertThat(node("kysely")).containsSubsequence(MIGRATED);
  }

  @Test
  void nodePgMigrate() throws Exception {
    assertThat(node("node-pg-migrate")).containsSubsequence(MIGRATED);
  }

  @Test
  void pgBoss() throws Exception {
    assertThat(node("pg-boss")).contains("once " + JOBS, "try 1").doesNotContain("error");
  }

  @Test
  void graphileWorker() throws Exception {
    assertThat(node("graphile-worker").strip()).isEqualTo("once " + JOBS);
  }

  @Test
  @Timeout(900)
  void jobRunr() throws Exception {
    assertThat(JavaQueues.jobRunr(group.front, JOBS)).isEqualTo("once " + JOBS);
  }

  @Test
  @Timeout(900)
  void quartz() throws Exception {
    assertThat(JavaQueues.quartz(group.front, JOBS)).isEqualTo("once " + JOBS);
  }

  @Test
  @Timeout(900)
  void springBatch() throws Exception {
    assertThat(JavaQueues.springBatch(group.front, JOBS)).isEqualTo("COMPLETED once " + JOBS);
  }

  @Test
  void flyway() throws Exception {
    assertThat(sameAsPlain(server -> JavaPrograms.flyway(server, newFolder())))
        .containsSubsequence(MIGRATED);
  }

  @Test
  void liquibase() throws Exception {
    assertThat(sameAsPlain(server -> JavaPrograms.liquibase(server, newFolder())))
        .containsSubsequence(MIGRATED);
  }

  @Test
  void activeRecord() throws Exception {
    assumeSucceeds("ruby", "-e", "gem 'activerecord'; gem 'pg'");
    assertThat(script("ruby", "with_active_record.rb")).contains("P14DT2H", "add_foreign_key");
  }

  @Test
  void sequelize() throws Exception {
    assertThat(node("sequelize"))
        .contains("SequelizeUniqueConstraintError", "Grace true", "left 1");
  }

  @Test
  void asyncpg() throws Exception {
    assertThat(python("with_asyncpg.py", "asyncpg")).contains("past=['new', 'open']", "count 7");
  }

  @Test
  void hibernate() throws Exception {
    assertThat(sameAsPlain(JavaPrograms::hibernate)).contains("Notes by Ada, version 3");
  }

  @Test
  void pgRestore() throws Exception {
    String dump = folder.resolve("shop.dump").toString();
    runSql(group.plain(), "shop.sql");
    // The plain server has a replica's privileges on built-in functions.
    run(
        group.plain(),
        "pg_dump",
        "--format=custom",
        "--no-privileges",
        "--exclude-schema=pgboss|graphile_worker",
        "--file",
        dump);
    emptyBothDatabases();
    assertThat(
            sameAsPlain(server ->
                run(server, "pg_restore", "--no-owner", "--dbname", server.database(), dump)
                    + runSql(server, "shop-report.sql")))
        .contains("Grace", "Triggers:");
  }

  @Test
  void pgDump() throws Exception {
    sameAsPlain(server -> runSql(server, "shop.sql"));
    assertThat(run(group.plain(), "pg_dump")).contains("CREATE TABLE public.customer");
    Outcome refused = attempt(group.front, "pg_dump");
    assertThat(refused.exitCode()).as("%s", refused.output()).isNotZero();
    assertThat(refused.output()).contains("sql export");
  }

  @Test
  void pgbench() throws Exception {
    String totals =
        """
        SELECT count(*), sum(delta), (SELECT count(*) FROM pgbench_accounts),
          (SELECT sum(abalance) FROM pgbench_accounts), (SELECT sum(tbalance) FROM pgbench_tellers),
          (SELECT sum(bbalance) FROM pgbench_branches)
        FROM pgbench_history\
        """;
    sameAsPlain(server -> {
      run(server, "pgbench", "-i");
      assertThat(run(server, "pgbench", "-c", "4", "-t", "10", "--random-seed=1"))
          .contains("processed: 40/40");
      return run(server, "psql", "-X", "-c", totals);
    });
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void replicasAgreeAfterACheckpointAndARestart() throws Exception {
    LocalSqlCluster cluster = group.cluster;
    sameAsPlain(server -> runSql(server, "shop.sql"));
    cluster.checkpoint();
    IntStream.range(0, REPLICAS).forEach(cluster::stop);
    IntStream.range(0, REPLICAS).forEach(cluster::restart);
    long since = System.nanoTime();
    for (int id = 0; id < REPLICAS; id++) {
      while (!cluster.replica(id).replica().status().isHealthy()) {
        assertThat(cluster.endings()).isEmpty();
        assertThat(Duration.ofNanos(System.nanoTime() - since))
            .as("the restart")
            .isLessThan(PATIENCE);
        Thread.sleep(50);
      }
    }
    SqlVerification found = LocalSqlCluster.compareAll(cluster.client());
    assertThat(found.isEqual()).as("%s", found).isTrue();
    assertThat(cluster.endings()).isEmpty();
    sameAsPlain(server -> runSql(server, "shop-report.sql"));
  }

  private static String sameAsPlain(Scenario scenario) throws Exception {
    String expected = scenario.on(group.plain());
    assertThat(scenario.on(group.front)).isEqualTo(expected);
    return expected;
  }

  private static String python(String name, String... modules) throws Exception {
    assumeTrue(Files.isExecutable(Path.of(PYTHON)), "Python is not installed");
    for (String module : modules) {
      assumeSucceeds(PYTHON, "-c", "import " + module);
    }
    return script(PYTHON, name);
  }

  private static String node(String module) throws Exception {
    assumeTrue(
        Files.isDirectory(Path.of(MODULES, module)),
        "-Dpg.modules does not name a node_modules folder with " + module);
    return script("node", "with_" + module + ".cjs");
  }

  private static String script(String interpreter, String name) throws Exception {
    return sameAsPlain(server -> run(server, interpreter, resource(name)));
  }

  private static String runSql(Server server, String name) throws Exception {
    return run(server, "psql", "-X", "-v", "ON_ERROR_STOP=1", "-f", resource(name));
  }

  private static String resource(String name) throws Exception {
    return folder.resolve(group.file(name)).toString();
  }

  private static Path newFolder() throws Exception {
    return Files.createTempDirectory(folder, "run");
  }

  private static void assumeSucceeds(String... command) throws Exception {
    Outcome outcome = attempt(group.plain(), command);
    assumeTrue(outcome.exitCode() == 0, outcome.output());
  }

  private static String run(Server server, String... command) throws Exception {
    Outcome outcome = attempt(server, command);
    String where = server.equals(group.front) ? "the front" : "the plain server";
    assertThat(outcome.exitCode())
        .as("%s on %s%n%s", List.of(command), where, outcome.output())
        .isZero();
    return outcome.output();
  }

  /** Runs a program in an empty folder. */
  private static Outcome attempt(Server server, String... command) throws Exception {
    Map<String, String> environment = new HashMap<>(server.environment());
    environment.putAll(
        Map.of(
            "NODE_PATH",
            MODULES,
            "NODE_NO_WARNINGS",
            "1",
            "JOBS",
            "" + JOBS,
            "PYTHONUNBUFFERED",
            "1",
            "PYTHONUTF8",
            "1"));
    Path log = newFolder().resolve("output.txt");
    Process process = OutsideProgram.start(log, environment, command);
    try {
      assertThat(process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS))
          .as("%s ends%n%s", List.of(command), Files.readString(log))
          .isTrue();
      return new Outcome(process.exitValue(), Files.readString(log));
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }
}
