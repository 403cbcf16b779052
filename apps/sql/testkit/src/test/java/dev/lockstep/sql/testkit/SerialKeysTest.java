package dev.lockstep.sql.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.sql.client.SqlClient;
import dev.lockstep.sql.client.SqlClientSettings;
import dev.lockstep.sql.client.SqlSession;
import dev.lockstep.sql.message.SqlStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A client reserves values ahead, and yet they rise as they do in PostgreSQL. */
@Tag("integration")
@EnabledIf("dev.lockstep.sql.server.engine.PostgresServer#isInstalled")
class SerialKeysTest extends SharedDatabase {
  /** After so many, the client has some values to spare. */
  private static final int RUN = 600;

  private SqlClient second;

  @BeforeEach
  void drawMany() throws SQLException {
    second = cluster.newClient(SqlClientSettings.defaults());
    run("drop table if exists t", "create table t (id serial primary key)");
    session.executeBatch(
        Collections.nCopies(RUN, SqlStatement.of("insert into t values (default)")));
    assertThat(insert(session)).isEqualTo(RUN + 1);
  }

  @AfterEach
  void closeSecond() {
    second.close();
  }

  private static int insert(SqlSession in) throws SQLException {
    return (Integer) SessionTest.value(in, "insert into t values (default) returning id");
  }

  private String position() throws SQLException {
    return rows("select last_value from t_id_seq");
  }

  @Test
  void aLoneClientOrdersNothingForMostValues() throws SQLException {
    String reserved = position();

    for (int id = RUN + 2; id < RUN + 10; id++) {
      assertThat(insert(other)).isEqualTo(id);
    }

    assertThat(position()).isEqualTo(reserved);
  }

  @Test
  void aDefaultMayDrawThroughAFunction() throws SQLException {
    run(
        "create function code() returns bigint language plpgsql as $$ begin return nextval('t_id_seq'); end $$",
        "create table coded (n int, code bigint default code())",
        "insert into coded (n) values (1)",
        "insert into coded (n) values (2)");

    assertThat(rows("select count(distinct code) from coded where code > ?", RUN + 1))
        .isEqualTo("2");
    assertThat(rows("select max(code) < ? from coded", insert(session))).isEqualTo("true");
  }

  @Test
  void aTriggerMayDrawForAChangeWithinAQuery() throws SQLException {
    run(
        "create table stamped (n int, code bigint)",
        "create function stamp() returns trigger language plpgsql as $$ begin new.code = nextval('t_id_seq'); return new; end $$",
        "create trigger stamp before insert on stamped for each row execute function stamp()",
        "with made as (insert into stamped (n) values (1) returning n) select n from made");

    assertThat(rows("select code < ? from stamped", insert(session))).isEqualTo("true");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          lock table t in exclusive mode           | insert into t values (default) returning id
          alter table t add note text              | select setval('t_id_seq', 900)::int
          truncate t restart identity              | insert into t values (default) returning id
          alter sequence t_id_seq restart with 800 | insert into t values (default) returning id
          """)
  void anInsertDrawsOnlyOnceItHasItsLocks(String locking, String meanwhile) throws Exception {
    session.setAutoCommit(false);
    run(locking);
    FutureTask<Integer> waiting = new FutureTask<>(() -> insert(second.openSession()));
    Thread.ofVirtual().start(waiting);
    assertThatThrownBy(() -> waiting.get(1, TimeUnit.SECONDS)).isInstanceOf(TimeoutException.class);

    int drawn = (Integer) SessionTest.value(session, meanwhile);
    session.commit();

    assertThat(waiting.get()).isGreaterThan(drawn);
  }

  @ParameterizedTest
  @ValueSource(strings = {"lock table t in share mode", "truncate t"})
  void valuesThatWereReservedBeforeATableLockAreNotUsedAfterIt(String locking) throws SQLException {
    int reserved = Integer.parseInt(position());
    SqlSession foreign = second.openSession();
    foreign.setAutoCommit(false);
    SessionTest.run(foreign, locking);
    foreign.commit();

    assertThat(insert(session)).isGreaterThan(reserved);
  }

  @Test
  void valuesRiseAcrossClients() throws SQLException {
    SqlSession foreign = second.openSession();
    List<Integer> ids = new ArrayList<>();

    for (int i = 0; i < 4; i++) {
      ids.add(insert(foreign));
      ids.add(insert(session));
    }

    assertThat(ids).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void anotherClientsSetvalCountsAtOnce() throws SQLException {
    for (boolean autoCommit : List.of(true, false)) {
      int value = autoCommit ? 5_000 : 9_000;
      SqlSession foreign = second.openSession();
      foreign.setAutoCommit(autoCommit);

      SessionTest.run(foreign, "select setval('t_id_seq', ?)", value);

      assertThat(insert(session)).isEqualTo(value + 1);
      foreign.close();
      session.executeBatch(
          Collections.nCopies(RUN, SqlStatement.of("insert into t values (default)")));
      insert(session);
    }
  }
}
