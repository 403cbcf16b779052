package dev.lockstep.sql.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Snapshot;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.sql.message.Call;
import dev.lockstep.sql.message.Certificate;
import dev.lockstep.sql.message.Drawn;
import dev.lockstep.sql.message.DrawnId;
import dev.lockstep.sql.message.Isolation;
import dev.lockstep.sql.message.SessionMessage.Header;
import dev.lockstep.sql.message.SessionMessage.Position;
import dev.lockstep.sql.message.SessionMessage.Reply;
import dev.lockstep.sql.message.SessionMessage.Request;
import dev.lockstep.sql.message.SessionMessage.Run;
import dev.lockstep.sql.message.SessionMessage.Turn;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.message.SqlStatement;
import dev.lockstep.sql.message.SqlStep;
import dev.lockstep.sql.message.StepBytes;
import dev.lockstep.sql.message.StepResult;
import dev.lockstep.sql.reader.Release6Reader;
import dev.lockstep.sql.server.checkpoint.Storage;
import dev.lockstep.sql.server.checkpoint.Verification;
import dev.lockstep.sql.server.commit.Outcomes;
import dev.lockstep.sql.server.engine.DatabaseLocale;
import dev.lockstep.sql.server.engine.Engine;
import dev.lockstep.sql.server.engine.EngineTransaction;
import dev.lockstep.sql.server.engine.PostgresEngine;
import dev.lockstep.sql.server.engine.PostgresServer;
import dev.lockstep.sql.server.transaction.WorkspaceOwner;
import dev.lockstep.sql.server.transaction.WorkspaceTask;
import dev.lockstep.storage.rolling.RollingStore;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * One replica without a network migrates what earlier releases have stored. Those releases wrote
 * the checkpoints in the resources.
 */
@Tag("integration")
@Timeout(300)
class MigrationTest {
  private static final Map<Integer, byte[]> SIGNED =
      Map.of(0, new byte[1], 1, new byte[1], 2, new byte[1], 3, new byte[1]);
  private static final SqlReply DONE = new SqlReply.Done();

  @TempDir Path folder;
  private final List<String> stops = new ArrayList<>();
  private PostgresEngine engine;
  private SqlService service;
  private Migration migration;

  private long position;
  private long transactions;

  private void start(boolean wasH2) throws Exception {
    assumeTrue(PostgresServer.isInstalled(), "PostgreSQL is not installed");
    engine = PostgresServer.scratch().engine();
    Verification.Checker checker = (id, bytes, signature) -> true;
    SqlService.Observer observer =
        new SqlService.Observer() {
          @Override
          public void onBroken(String reason) {
            stops.add(reason);
          }

          @Override
          public void onDiverged(String reason) {
            stops.add(reason);
          }
        };
    service =
        new SqlService(
            0,
            4,
            engine,
            Storage.of(RollingStore.onHeap(), folder),
            SqlSettings.defaults(),
            new Verification(0, 1, new byte[0], bytes -> bytes, checker),
            observer,
            new Outcomes(null, Set.of()));
    migration =
        new Migration(
            service,
            wasH2 ? Release6Reader.ofH2() : Release6Reader.of(engine),
            new EarlierDatabase.Host(
                0,
                4,
                1,
                instance -> new byte[0],
                checker,
                Optional.empty(),
                folder,
                Set.of(),
                observer));
  }

  @AfterEach
  void stop() {
    if (migration != null) {
      migration.close();
      service.close();
      engine.close();
    }
    assertThat(stops).isEmpty();
  }

  private byte[] order(byte[] command) {
    position++;
    return migration.executeOrdered(
        command,
        new MessageContext(
            new MessageContext.BatchContext(
                position, 0, 0, 1_700_000_000_000_000L + position, position),
            new UUID(1, 2),
            1,
            position,
            0));
  }

  /** Orders each as release 0.6 did with auto-commit. */
  private void earlier(String... statements) throws Exception {
    for (String sql : statements) {
      byte[] head = new ByteWriter().u8(0x51).u8(3).text("").toByteArray();
      byte[] step = StepBytes.of(new SqlStep.Execute(SqlStatement.of(sql), List.of()));
      byte[] reply =
          order(ByteBuffer.allocate(head.length + step.length).put(head).put(step).array());
      // After the format come the kinds of the reply and of its result.
      assertThat(Arrays.copyOfRange(reply, 1, 3)).as("%s is done", sql).containsExactly(4, 0);
    }
  }

  private static void assertDone(String sql, SqlReply reply) {
    assertThat(reply)
        .as(sql)
        .isInstanceOfSatisfying(
            SqlReply.Result.class,
            done -> assertThat(done.result().failureOrNull()).as(sql).isNull());
  }

  private void startOnH2(String... statements) throws Exception {
    start(true);
    order(new dev.lockstep.sql.reader.release6.message.SqlCommand.Upgrade(SIGNED).encode());
    order(new dev.lockstep.sql.reader.release6.message.SqlCommand.UpgradeTo3(SIGNED).encode());
    earlier(statements);
  }

  private SqlReply migrate(Map<String, List<String>> replacements) throws Exception {
    return SqlReply.decode(
        order(
            new SqlCommand.Migrate(
                    new SqlCommand.RecordLocale(DatabaseLocale.C.bytes(), SIGNED), replacements)
                .encode()));
  }

  private String refusal(Map<String, List<String>> replacements) throws Exception {
    byte[] before = checkpoint();
    SqlReply reply = migrate(replacements);
    assertThat(checkpoint()).as("nothing changes").isEqualTo(before);
    assertThat(reply).isInstanceOf(SqlReply.Failed.class);
    return ((SqlReply.Failed) reply).failure().message();
  }

  /** Also loads the first checkpoint afterwards. */
  private void assertMigrates(Map<String, List<String>> replacements) throws Exception {
    assertThat(migrate(replacements)).isEqualTo(DONE);
    service.damageScan().scan();
    byte[] after = checkpoint();
    migration.onUnverified();
    migration.restore(new ByteArrayInputStream(after));
    migration.onVerified();
    service.damageScan().scan();
    assertThat(checkpoint()).isEqualTo(after);
    assertThat(
            ((SqlReply.PropertiesAre) SqlReply.decode(order(new SqlCommand.Properties().encode())))
                .values())
        .containsEntry(SqlReply.PropertiesAre.SESSION_ISOLATION, "SERIALIZABLE");
  }

  private byte[] checkpoint() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (Snapshot snapshot = migration.snapshot()) {
      snapshot.writeTo(bytes);
    }
    return bytes.toByteArray();
  }

  /** Runs a change on the migrated database, and commits it as if two replicas had. */
  private SqlReply run(String sql) throws Exception {
    List<DrawnId> ids = new ArrayList<>();
    long transaction = ++transactions;
    Reply reply = lead(transaction, sql, ids);
    if (reply.result() instanceof StepResult.NeedsIds needs) {
      for (String source : needs.sources()) {
        ids.add(
            new DrawnId(
                source,
                ((SqlReply.Reserved)
                        SqlReply.decode(order(new SqlCommand.Reserve(source, 1, 1).encode())))
                    .first(),
                Long.MAX_VALUE,
                false));
      }
      reply = lead(transaction, sql, ids);
    }
    if (reply.result() instanceof StepResult.Wrote wrote) {
      Certificate certificate =
          new Certificate(
              transaction,
              List.of(wrote.rows()),
              Map.of(0, reply.endorsement(), 1, reply.endorsement()));
      assertThat(
              SqlReply.decode(
                  order(new SqlCommand.Publish(certificate, List.of(), false).encode())))
          .isInstanceOf(SqlReply.Committed.class);
    }
    return new SqlReply.Result(reply.result());
  }

  private Reply lead(long transaction, String sql, List<DrawnId> ids) {
    SqlStep step =
        new SqlStep.Checked(new SqlStep.Execute(SqlStatement.of(sql), ids), 1 << 20, List.of());
    Request request =
        new Request(
            new Header(
                transaction,
                Isolation.READ_COMMITTED,
                false,
                true,
                Header.NO_SNAPSHOT,
                1_700_000_000_000_000L,
                0,
                0),
            1 + ids.size(),
            Position.START,
            new Run(
                Turn.LEAD, 0, new byte[0], new Call("", step, 0, true, 0, Map.of(), Drawn.NONE)));
    WorkspaceOwner owner = new WorkspaceOwner();
    owner.heard();
    CompletableFuture<Reply> reply = new CompletableFuture<>();
    service
        .workspaces()
        .request(new UUID(1, 2), owner, new WorkspaceTask(request, 100, false, reply::complete));
    return reply.join();
  }

  /** Runs a statement beside the order, and undoes it. */
  private String rows(String sql) throws SQLException {
    EngineTransaction transaction = engine.begin("", Engine.Patience.SHORT);
    try {
      transaction.execute(
          "SET LOCAL lockstep.time = 'epoch'; SET LOCAL lockstep.seed = '0'",
          List.of(),
          0,
          SqlStatement.Keys.NONE);
      return Arrays.deepToString(
          transaction
              .execute(sql, List.of(), 0, SqlStatement.Keys.NONE)
              .rowsOrNull()
              .rows()
              .toArray());
    } finally {
      transaction.rollback();
    }
  }

  @Test
  void everyTypeWithAnEqualKeepsItsValues() throws Exception {
    List<String[]> cases =
        """
        BOOLEAN | TRUE | true
        TINYINT | -128 | -128
        SMALLINT | 5 | 5
        BIGINT | -9223372036854775808 | -9223372036854775808
        NUMERIC(30, 10) | 0.0000001 | 0.0000001000
        NUMERIC | 12 | 12
        DECFLOAT | 'NaN' | NaN
        DECFLOAT | 1.5E+20 | 150000000000000000000
        REAL | 0.1 | 0.1
        DOUBLE PRECISION | '-Infinity' | -Infinity
        DOUBLE PRECISION | 2E-300 | 2e-300
        CHAR(4) | 'a' | a
        VARCHAR(9) | 'ä\\''"' | ä\\'"
        VARCHAR | '' || CHAR(120) | x
        CLOB | 'text' | text
        BINARY(2) | X'00ff' | \\x00ff
        BLOB | X'00ff' | \\x00ff
        JAVA_OBJECT | X'00ff' | \\x00ff
        DATE | '-0043-03-15' | 0044-03-15 BC
        TIME(3) | '10:00:00.120' | 10:00:00.12
        TIME WITH TIME ZONE | '10:00:00+05:30' | 10:00:00+05:30
        TIMESTAMP(9) | '1500-01-01 10:00:00.123456' | 1500-01-01 10:00:00.123456
        TIMESTAMP WITH TIME ZONE | '2020-01-01 10:00:00+02' | 2020-01-01 08:00:00+00
        INTERVAL DAY TO SECOND | INTERVAL '-1 02:03:04.5' DAY TO SECOND | -1 days -02:03:04.5
        INTERVAL HOUR(3) | INTERVAL '100' HOUR | 100:00:00
        INTERVAL MONTH | INTERVAL '13' MONTH | 1 year 1 mon
        JSON | JSON '{"a":[1,"b"]}' | {"a":[1,"b"]}
        UUID | '123e4567-e89b-12d3-a456-426614174000' | 123e4567-e89b-12d3-a456-426614174000
        ENUM('z', 'a') | 'a' | a
        ROW(a INT, b VARCHAR(9)) | ROW(1, 'x, y') | (1,"x, y")
        VARCHAR(9) ARRAY | ARRAY['a b', NULL, 'NULL'] | {"a b",NULL,"NULL"}
        INT ARRAY ARRAY | ARRAY[ARRAY[1, NULL], ARRAY[2, 3]] | {{1,NULL},{2,3}}
        """
            .lines()
            .map(line -> line.split(" \\| "))
            .toList();
    List<Integer> numbers = IntStream.range(0, cases.size()).boxed().toList();
    startOnH2(
        numbers.stream()
            .map(i -> "c" + i + " " + cases.get(i)[0])
            .collect(Collectors.joining(", ", "create table t (id int, ", ")")),
        cases.stream()
            .map(each -> each[1])
            .collect(Collectors.joining(", ", "insert into t values (1, ", ")")),
        "insert into t (id) values (2)");
    assertMigrates(Map.of());
    for (int i : numbers) {
      assertThat(rows("select c" + i + "::text from t order by id"))
          .as(cases.get(i)[0])
          .isEqualTo("[[" + cases.get(i)[2] + "], [null]]");
    }
  }

  @Test
  void definitionsKeepTheirMeaning() throws Exception {
    startOnH2(
        "create schema shop",
        "create sequence shop.ticket start with 100 increment by 5",
        "create domain age as int default 18 check (value >= 0)",
        "create domain adult as age check (value >= 18)",
        "create table shop.person (id int generated always as identity primary key, name varchar(20) not null unique, \"Größe\" adult, ticket bigint default next value for shop.ticket, u uuid default random_uuid(),  twice int generated always as (\"Größe\" * 2), constraint short check (char_length(name) < 9 and name <> 'ä'))",
        "create table note (id int, v int, changed timestamp on update localtimestamp)",
        "insert into note (id, v) values (1, 1), (2, 2)",
        "create table pet (owner int references shop.person on delete cascade, name varchar(20), kind int, \"kind\" int)",
        "create unique index one_each on pet (name desc, owner)",
        "comment on table pet is 'it''s'",
        "create view owners as select p.name, count(*) pets from shop.person p join pet on pet.owner = p.id group by p.name",
        "create view first as select upper(name) from owners where pets > 0",
        "insert into shop.person (name) values ('ann'), ('bob')",
        "insert into pet values (1, 'cat', 5, 7), (1, 'dog', 6, 8)");
    assertMigrates(Map.of());
    assertThat(rows("select * from first")).isEqualTo("[[ANN]]");
    assertThat(rows("select obj_description('pet'::regclass), max(\"KIND\"), max(kind) from pet"))
        .isEqualTo("[[it's, 6, 8]]");
    assertDone("insert", run("insert into shop.person (name) values ('cy')"));
    assertThat(
            rows(
                "select id, ticket, \"Größe\", twice, u is null from shop.person order by id desc limit 1"))
        .isEqualTo("[[3, 110, 18, 36, false]]");
    assertThat(rows("update note set v = 2 returning id, changed is null"))
        .contains("[1, false]", "[2, true]");
    for (Map.Entry<String, String> each :
        Map.of(
                "insert into shop.person (name) values ('ä')",
                "short",
                "insert into shop.person (name) values ('ann')",
                "23505",
                "update shop.person set \"Größe\" = 3 where id = 1",
                "23514",
                "insert into pet values (9, 'x')",
                "23503",
                "insert into pet values (1, 'cat')",
                "one_each")
            .entrySet()) {
      assertThat(run(each.getKey()).toString()).contains(each.getValue());
    }
    assertDone("delete", run("delete from shop.person where id = 1"));
    assertThat(rows("select count(*) from pet")).isEqualTo("[[0]]");
  }

  @Test
  void whatHasNoEqualIsNamedAndReplaced() throws Exception {
    startOnH2(
        "create table place (id int primary key, at geometry)",
        "create table odd (at timestamp(9), half varchar(9), zero varchar(9))",
        "create view logs as select log(id, 2) l from place",
        "insert into place values (1, 'SRID=4326;POINT (1 2)')",
        "insert into odd values ('2020-01-01 10:00:00.123456789', char(55296), char(0))");
    assertThat(SqlReply.decode(order(new SqlCommand.Verify().encode())))
        .isEqualTo(Migration.PENDING);
    assertThat(refusal(Map.of("view public.typo", List.of())))
        .contains(
            "table public.place: ",
            "\"at\" geometry",
            "view public.logs: ",
            "LOG",
            "view public.typo: ")
        .doesNotContain("primary key");
    Map<String, List<String>> replacements =
        new HashMap<>(
            Map.of(
                "view public.logs",
                List.of(),
                "table public.place",
                List.of("create table place (id int)")));
    assertThat(refusal(replacements)).contains("lacks the column at");
    replacements.put("table public.place", List.of("create table place (at text, id int)"));
    assertThat(refusal(replacements)).contains("0x00", "odd");
    replacements.put("table public.odd", List.of());
    assertThat(refusal(replacements)).contains("no row is left behind");
    replacements.put(
        "table public.odd", List.of("create table odd (at timestamp, half text, zero bytea)"));
    assertThat(refusal(replacements))
        .contains("other values in at timestamp without time zone, half text;");
    earlier("insert into place values (2, null)");
    replacements.put(
        "table public.odd", List.of("create table odd (at text, half bytea, zero bytea)"));
    assertMigrates(replacements);
    assertThat(rows("select id, at from place order by id"))
        .isEqualTo("[[1, SRID=4326;POINT (1 2)], [2, null]]");
    assertThat(rows("select at, half::text, zero::text from odd"))
        .isEqualTo("[[2020-01-01 10:00:00.123456789, \\xeda080, \\x00]]");
    assertThat(migrate(Map.of())).as("a second time").isEqualTo(DONE);
  }

  /** Version 1 of the rules counted by itself, and gave an INSERT the values of its defaults. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void countersAndDefaultsOfTheFirstRulesGoOn(boolean wasH2) throws Exception {
    start(wasH2);
    earlier(
        "create table t (id int generated by default as identity primary key, v int, made timestamp default current_timestamp)",
        "create sequence s increment by 5",
        "insert into t (v) values (1), (2)",
        "select nextval('s')");
    assertMigrates(Map.of());
    assertDone("insert", run("insert into t (v) values (3)"));
    assertDone("insert", run("insert into t (v) values (nextval('s'))"));
    assertThat(rows("select id, v from t where made < timestamp '2024-01-01' order by id"))
        .isEqualTo("[[1, 1], [2, 2], [3, 3], [4, 6]]");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          c3efe50e/stale-locks | true | select s.id from seat s left join concert c on c.id = s.concert where c.id is null order by 1 | [[1], [2]]
          c3efe50e/default-time | false | select audited from account | [[[2020-01-01,2023-11-14)]]
          c3efe50e/enum-hash | false | select id from sale order by id | [[11], [12], [13], [14], [15], [16]]
          f31d5d4a/unreadable-xml | false | select id, strpos(body::text, chr(11)) > 0 from message order by id | [[1, true], [2, false]]
          """)
  void whatLaterRulesRefuseIsKept(String name, boolean wasH2, String query, String expected)
      throws Exception {
    start(wasH2);
    try (InputStream in = getClass().getResourceAsStream("/" + name + ".checkpoint")) {
      byte[] released = in.readAllBytes();
      migration.restore(new ByteArrayInputStream(released));
      // The hash of an enum follows its OIDs, so each load fills the partitions differently.
      if (!name.endsWith("enum-hash")) {
        assertThat(checkpoint()).isEqualTo(released);
      }
    }
    assertMigrates(Map.of());
    assertThat(rows(query)).isEqualTo(expected);
  }
}
