package dev.lockstep.sql.tests.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.lockstep.cli.fixtures.OutsideProgram;
import dev.lockstep.sql.client.SqlSession;
import dev.lockstep.sql.message.SessionMessage.Answer;
import dev.lockstep.sql.message.SqlResult;
import dev.lockstep.sql.message.SqlStatement;
import dev.lockstep.sql.message.StepResult;
import dev.lockstep.testsupport.Await;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Array;
import java.sql.BatchUpdateException;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.sql.Timestamp;
import java.sql.Types;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TimeZone;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.geometric.PGpoint;

/** Unmodified clients on four replicas, compared with plain PostgreSQL. */
@Tag("slow")
@Timeout(600)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class WireClientsTest {
  private static final String BALANCES =
      """
      SELECT count(DISTINCT total) FROM (SELECT sum(abalance) AS total FROM pgbench_accounts
        UNION ALL SELECT sum(tbalance) FROM pgbench_tellers UNION ALL SELECT sum(bbalance) FROM pgbench_branches
        UNION ALL SELECT sum(delta) FROM pgbench_history) totals\
      """;

  @TempDir static Path folder;
  private static Front group;

  private interface Transcript {
    String of(Front.Server server) throws Exception;
  }

  @BeforeAll
  static void start() throws Exception {
    group = new Front(folder, 4);
  }

  @AfterAll
  static void stop() {
    if (group != null) {
      group.close();
    }
  }

  private static String sameAsPlain(String name, Transcript transcript) throws Exception {
    String expected = transcript.of(group.plain());
    String actual = transcript.of(group.front);
    Files.writeString(Path.of("target", name + "-expected.txt"), expected);
    Files.writeString(Path.of("target", name + "-actual.txt"), actual);
    assertThat(actual.equals(expected))
        .as("target/%s-actual.txt equals %1$s-expected.txt", name)
        .isTrue();
    return actual;
  }

  @Test
  @Order(1)
  void psqlPrintsTheSame() throws Exception {
    String script = group.file("session.sql");
    assertThat(sameAsPlain("psql", server -> group.run(server, "psql", "-X", "-f", script)))
        .contains("Referenced by:", "Triggers:", "COPY 4", "current transaction is aborted");
    try (SqlSession direct = group.cluster.client().openSession()) {
      assertThatThrownBy(() -> direct.execute(SqlStatement.of("SELECT 'author'::regclass::oid")))
          .as("the replicas' OIDs differ")
          .isInstanceOf(SQLException.class);
    }
  }

  @Test
  @Order(2)
  void controlCCancels() throws Exception {
    Path log = folder.resolve("cancel.txt");
    Process psql =
        OutsideProgram.start(
            log,
            group.front.environment(),
            "psql",
            "-X",
            "-c",
            "\\warn running",
            "-c",
            "SELECT count(*) FROM generate_series(1, 100000) a, generate_series(1, 100000) b");
    try {
      Await.until("psql's start", () -> Files.readString(log).contains("running"));
      Thread.sleep(1000);
      group.run(group.front, "sh", "-c", "kill -INT " + psql.pid());
      assertThat(psql.waitFor(20, TimeUnit.SECONDS)).isTrue();
      assertThat(Files.readString(log)).containsPattern("ERROR: .*cancel");
    } finally {
      psql.destroyForcibly();
    }
  }

  @Test
  @Order(3)
  void nodePostgresGetsTheSame() throws Exception {
    String modules = System.getProperty("pg.modules");
    assumeTrue(modules != null, "-Dpg.modules does not name a node_modules folder with pg");
    String script = group.file("client.cjs");
    assertThat(sameAsPlain("node", server -> group.run(server, "node", script, modules)))
        .contains("pet_name_key", "done");
  }

  @Test
  @Order(4)
  void pgjdbcOutsideUtcGetsTheSame() throws Exception {
    TimeZone before = TimeZone.getDefault();
    TimeZone.setDefault(TimeZone.getTimeZone("America/St_Johns"));
    try {
      sameAsPlain(
          "pgjdbc",
          server -> {
            try (Connection connection = server.connect()) {
              return types(connection) + batchesAndMetadata(connection);
            }
          });
    } finally {
      TimeZone.setDefault(before);
    }
  }

  /** From the sixth execution on, the driver uses binary formats. */
  private static String types(Connection connection) throws SQLException {
    LocalDateTime local = LocalDateTime.parse("2024-07-01T23:30:00.123456");
    Map<String, List<Object>> values = new TreeMap<>();
    values.put("bool", List.of(true, false));
    values.put("int2", List.of((short) -7));
    values.put("int4", List.of(Integer.MIN_VALUE, 7));
    values.put("int8", List.of(Long.MIN_VALUE));
    values.put("float4", List.of(1.1f, Float.NaN));
    values.put("float8", List.of(-1e300, 0.1, Double.NEGATIVE_INFINITY));
    values.put(
        "numeric",
        Stream.<Object>of(
                new BigDecimal("-12345.678900"),
                new BigDecimal("0.000012"),
                new BigDecimal("1E+20"),
                new BigDecimal("0.00"),
                new BigDecimal("10000"),
                Double.NaN)
            .toList());
    values.put("text", List.of("it's ? $1 \u00fc\ud83d\ude00", ""));
    values.put("bytea", List.of(new byte[] {0, -1, '\\'}));
    values.put("uuid", List.of(new UUID(1, -2)));
    values.put(
        "date",
        List.of(
            local.toLocalDate(),
            LocalDate.MAX,
            LocalDate.of(-43, 3, 15),
            java.sql.Date.valueOf("1999-12-31"),
            local.atOffset(ZoneOffset.ofHours(-11))));
    values.put("time", List.of(local.toLocalTime(), LocalTime.MAX));
    values.put("timetz", List.of(OffsetTime.parse("10:00+05:30")));
    List<Object> times =
        List.of(
            local,
            local.atOffset(ZoneOffset.ofHours(2)),
            Timestamp.valueOf(local),
            local.toLocalDate(),
            LocalDateTime.MAX,
            OffsetDateTime.MIN);
    values.put("timestamp", times);
    values.put("timestamptz", times);
    values.put("point", List.of(new PGpoint(1.5, -2)));
    values.put(
        "int4[]",
        List.of(
            new int[] {1, 2}, new Integer[] {null, 3}, new int[0], new int[][] {{1, 2}, {3, 4}}));
    values.put("int8[]", List.of(new long[] {1}));
    values.put("float8[]", List.of(new double[] {0.5}));
    values.put("bool[]", List.of(new boolean[] {true}));
    values.put("text[]", List.<Object>of((Object) new String[] {"a,\"b\"", null, "NULL", ""}));
    values.put("bytea[]", List.<Object>of((Object) new byte[][] {{1, 2}}));
    values.put("uuid[]", List.of(connection.createArrayOf("uuid", new UUID[] {new UUID(1, 2)})));
    values.put(
        "numeric[]",
        List.of(connection.createArrayOf("numeric", new BigDecimal[] {new BigDecimal("1.50")})));
    values.put(
        "timestamptz[]",
        List.of(
            connection.createArrayOf("timestamptz", new Timestamp[] {Timestamp.valueOf(local)})));
    List<String> types = List.copyOf(values.keySet());
    connection
        .createStatement()
        .execute(
            "CREATE TABLE typed ("
                + IntStream.range(0, types.size())
                    .mapToObj(i -> "c" + i + " " + types.get(i))
                    .collect(Collectors.joining(", "))
                + ")");
    StringBuilder out = new StringBuilder();
    try (PreparedStatement insert =
        connection.prepareStatement(
            "INSERT INTO typed VALUES (" + "?, ".repeat(types.size() - 1) + "?) RETURNING *")) {
      for (int round = 0; round < 60; round++) {
        for (int i = 0; i < types.size(); i++) {
          List<Object> each = values.get(types.get(i));
          insert.setObject(i + 1, each.get(round / 10 % each.size()));
        }
        print(insert.executeQuery(), out);
      }
    }
    return out.toString();
  }

  private static String batchesAndMetadata(Connection connection) throws SQLException {
    StringBuilder out = new StringBuilder();
    Statement plain = connection.createStatement();
    plain.execute(
        "CREATE TYPE size AS ENUM ('s', 'l'); CREATE TABLE item (id serial PRIMARY KEY, name varchar(20) UNIQUE, price numeric(6, 2), size size, sizes size[], data jsonb)");
    try (PreparedStatement insert =
        connection.prepareStatement(
            "INSERT INTO item (name, size, sizes, data) VALUES (?, ?, ?, '{\"a\": 1}')",
            new String[] {"id"})) {
      for (List<String> names :
          List.of(List.of("a", "b", "c", "d", "e", "f", "g"), List.of("h", "a"))) {
        for (String name : names) {
          insert.setString(1, name);
          insert.setObject(2, "s", Types.OTHER);
          insert.setArray(3, connection.createArrayOf("size", new String[] {"l"}));
          insert.addBatch();
        }
        try {
          out.append(Arrays.toString(insert.executeBatch()));
          print(insert.getGeneratedKeys(), out);
        } catch (BatchUpdateException e) {
          out.append(e.getSQLState());
        }
      }
    }
    connection.setAutoCommit(false);
    Savepoint savepoint = connection.setSavepoint();
    plain.executeUpdate("DELETE FROM item");
    connection.rollback(savepoint);
    plain.setFetchSize(2);
    print(plain.executeQuery("SELECT * FROM item WHERE data ?? 'a' ORDER BY id"), out);
    connection.commit();
    DatabaseMetaData metadata = connection.getMetaData();
    print(metadata.getSchemas(), out, "TABLE_SCHEM");
    print(metadata.getTables(null, "public", "item", null), out, "TABLE_NAME", "TABLE_TYPE");
    print(
        metadata.getColumns(null, "public", "item", null),
        out,
        "COLUMN_NAME",
        "DATA_TYPE",
        "TYPE_NAME",
        "COLUMN_SIZE",
        "COLUMN_DEF");
    print(metadata.getPrimaryKeys(null, "public", "item"), out, "COLUMN_NAME", "PK_NAME");
    print(
        metadata.getIndexInfo(null, "public", "item", false, true),
        out,
        "INDEX_NAME",
        "COLUMN_NAME");
    print(metadata.getImportedKeys(null, "public", "item"), out, "FK_NAME");
    connection.setAutoCommit(true);
    try (PreparedStatement all = connection.prepareStatement("SELECT * FROM item WHERE id = 1")) {
      for (int round = 0; round < 8; round++) {
        print(all.executeQuery(), out);
        if (round == 6) {
          plain.execute("ALTER TABLE item ALTER id TYPE bigint");
        }
      }
    }
    return out.toString();
  }

  private static void print(ResultSet rows, StringBuilder out, String... labels)
      throws SQLException {
    ResultSetMetaData columns = rows.getMetaData();
    while (rows.next()) {
      for (int i = 1; i <= columns.getColumnCount(); i++) {
        if (labels.length == 0
            || List.of(labels).contains(columns.getColumnLabel(i).toUpperCase(Locale.ROOT))) {
          Object value = rows.getObject(i);
          out.append(columns.getColumnLabel(i))
              .append(
                  labels.length == 0
                      ? " " + columns.getColumnType(i) + " " + columns.getScale(i)
                      : "");
          out.append(
                  Arrays.deepToString(
                      new Object[] {value instanceof Array array ? array.getArray() : value}))
              .append('\n');
        }
      }
    }
  }

  @Test
  @Order(5)
  void flywayMigrates() throws Exception {
    Flyway flyway =
        Flyway.configure()
            .dataSource(group.front.url(), null, null)
            .schemas("app")
            .locations("classpath:flyway")
            .load();
    assertThat(flyway.migrate().migrationsExecuted).isEqualTo(2);
    assertThat(flyway.migrate().migrationsExecuted).isZero();
    assertThat(group.value("SELECT note FROM app.account WHERE id = 1"))
        .isEqualTo("first customer");
  }

  @Test
  @Order(6)
  void aLyingReplicaChangesNoCommittedResult() throws Exception {
    int master = master();
    try (Connection connection = group.front.connect()) {
      connection
          .createStatement()
          .execute("CREATE TABLE tally (n int); INSERT INTO tally VALUES (1)");
      group.cluster.lie(master, answer -> withNumber(answer, 666));
      assertThat(Front.value(connection, "SELECT n FROM tally")).isEqualTo("1");
      connection.setAutoCommit(false);
      assertThat(Front.value(connection, "SELECT n FROM tally"))
          .as("at READ COMMITTED")
          .isEqualTo("1");
      connection.rollback();
      connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
      assertThat(
              Front.value(connection, "SELECT relnatts::int FROM pg_class WHERE relname = 'tally'"))
          .isEqualTo("1");
      String shown = Front.value(connection, "SELECT n FROM tally");
      assertThat(shown).as("with one snapshot").isEqualTo("1");
      connection.createStatement().execute("UPDATE tally SET n = " + shown + " + 1");
      connection.commit();
      assertThat(group.value("SELECT n FROM tally")).isEqualTo("2");
    } finally {
      group.cluster.lie(master, answer -> answer);
    }
  }

  private static Answer withNumber(Answer answer, int number) {
    if (answer.result().visible() instanceof StepResult.Done done && done.result().isQuery()) {
      SqlResult lie = SqlResult.ofValue(done.result().rowsOrNull().columns().get(0), number);
      return new Answer(
          answer.transaction(),
          answer.attempt(),
          answer.index(),
          answer.version(),
          new StepResult.Done(lie, done.ordering()));
    }
    return answer;
  }

  @Test
  @Order(7)
  void pgbenchKeepsItsBalancesAlthoughTheMasterIsKilled() throws Exception {
    group.run(group.front, "pgbench", "-i", "-I", "dtGvp");
    int transactions = 0;
    for (String mode : List.of("simple", "extended", "prepared")) {
      int master = master();
      FutureTask<String> run =
          new FutureTask<>(() ->
              group.run(
                  group.front,
                  "pgbench",
                  "-n",
                  "-c",
                  "4",
                  "-t",
                  "25",
                  "--max-tries",
                  "1000",
                  "-M",
                  mode));
      new Thread(run).start();
      if (mode.equals("extended")) {
        int before = transactions;
        Await.until(
            "some transactions",
            () ->
                Integer.parseInt(group.value("SELECT count(*) FROM pgbench_history"))
                    > before + 10);
        group.cluster.kill(master);
      }
      assertThat(run.get()).contains("processed: 100/100");
      transactions += 100;
      System.out.println(
          "[measured] pgbench "
              + mode
              + ": "
              + run.get()
                  .lines()
                  .filter(line -> line.matches("tps.*|total number of retries.*"))
                  .toList());
    }
    assertThat(group.value("SELECT count(*) FROM pgbench_history")).isEqualTo("" + transactions);
    assertThat(group.value(BALANCES)).isEqualTo("1");
  }

  /** It is the first to answer a statement of a transaction. */
  private static int master() throws SQLException {
    AtomicInteger first = new AtomicInteger(-1);
    try (Connection connection = group.front.connect()) {
      for (int id = 0; id < 4; id++) {
        int replica = id;
        group.cluster.lie(
            id,
            answer -> {
              if (answer.result() instanceof StepResult.Done done
                  && done.result().isQuery()
                  && done.result().rowsOrNull().columns().get(0).label().equals("who")) {
                first.compareAndSet(-1, replica);
              }
              return answer;
            });
      }
      connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
      connection.setAutoCommit(false);
      Front.value(connection, "SELECT 1 AS who");
      return first.get();
    } finally {
      IntStream.range(0, 4).forEach(id -> group.cluster.lie(id, answer -> answer));
    }
  }
}
