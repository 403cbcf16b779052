package dev.lockstep.sql.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.sql.message.Certificate;
import dev.lockstep.sql.message.Endorsement;
import dev.lockstep.sql.message.SequenceMove;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlFailure;
import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.server.commit.Publication;
import dev.lockstep.sql.server.engine.PostgresServer;
import dev.lockstep.sql.server.engine.PostgresWorkspace;
import dev.lockstep.sql.server.engine.RowChanges;
import dev.lockstep.sql.server.state.Database;
import dev.lockstep.sql.server.state.Sequences;
import dev.lockstep.sql.server.statement.StatementEffect;
import dev.lockstep.sql.server.transaction.Workspace;
import dev.lockstep.sql.server.transaction.WorkspaceHost;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A certificate counts only while its members have kept their locks. */
@Timeout(60)
@Tag("integration")
@NullMarked
class TenureTest {
  private static final byte[] SIGNATURE = new byte[1];
  private static final SqlCommand MOVE =
      new SqlCommand.MoveSequences(
          List.of(
              new SequenceMove(
                  "\"public\".\"s\"",
                  new SequenceMove.Place(1, false),
                  new SequenceMove.Place(7, true))));
  @TempDir Path folder;
  private PostgresServer server;
  private LoneReplica replica;

  @BeforeEach
  void start() throws Exception {
    server = LoneReplica.startPostgres(folder);
    replica = LoneReplica.on(server);
  }

  @AfterEach
  void stop() {
    if (replica != null) {
      replica.close();
    }
  }

  private Database database() {
    return replica.service.workspaces().database();
  }

  /** The commit of a statement that ends now. */
  private SqlCommand commit(long tenure) {
    return commit(tenure, Set.of(), new RowChanges());
  }

  private SqlCommand commit(long tenure, Set<String> closed, RowChanges changes) {
    StatementEffect effect =
        new StatementEffect(
            database().state().version,
            true,
            false,
            Set.of(),
            Set.of(),
            closed,
            changes,
            List.of(),
            null);
    Endorsement endorsement = new Endorsement(tenure, SIGNATURE);
    return new SqlCommand.Publish(
        new Certificate(1, List.of(effect.encode()), Map.of(0, endorsement, 1, endorsement)),
        List.of(),
        false);
  }

  private boolean commitsAfter(SqlCommand between) throws Exception {
    SqlCommand commit = commit(1);
    replica.order(between);
    return replica.order(commit) instanceof SqlReply.Committed;
  }

  @Test
  void aForeignCommitEndsOtherTransactionsAlsoInAReplay() throws Exception {
    assertThat(commitsAfter(commit(3))).isFalse();
    assertThat(commitsAfter(commit(1))).isTrue();
    byte[] later = replica.checkpoint();
    replica.restore(later);
    assertThat(replica.checkpoint()).isEqualTo(later);
    assertThat(commitsAfter(commit(3))).isFalse();
    assertThat(replica.stops).isEmpty();
  }

  @Test
  void aSequenceIsMovedOnlyFromWhereItStands() throws Exception {
    replica.run("CREATE SEQUENCE s");
    assertThat(replica.order(MOVE)).isEqualTo(new SqlReply.Done());
    assertThat(replica.order(MOVE)).isEqualTo(new SqlReply.Failed(SqlFailure.conflict()));
  }

  /** As if a faulty master had let a transaction lock the table between the draw and the write. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "INSERT INTO t DEFAULT VALUES",
        "INSERT INTO t DEFAULT VALUES ON CONFLICT DO NOTHING",
        "INSERT INTO t SELECT FROM generate_series(1, 1)",
        "WITH i AS (INSERT INTO t DEFAULT VALUES ON CONFLICT DO NOTHING) SELECT 1",
        "SELECT add()"
      })
  void aValueIsNotWrittenToATableThatWasLockedSinceItWasDrawn(String insert) throws Exception {
    replica.define("CREATE TABLE t (id serial PRIMARY KEY)");
    replica.define(
        "CREATE FUNCTION add() RETURNS void LANGUAGE sql AS 'INSERT INTO t DEFAULT VALUES ON CONFLICT DO NOTHING'");
    replica.alter("INSERT INTO t VALUES (1)");
    AtomicBoolean isFirst = new AtomicBoolean(true);
    LoneCommittee overtaken =
        new LoneCommittee(
            replica.service,
            command -> {
              SqlReply reply = replica.order(command);
              if (isFirst.getAndSet(false)) {
                replica.order(commit(1, Set.of("\"public\".\"t\""), new RowChanges()));
              }
              return reply;
            });

    overtaken.run(insert);

    assertThat(replica.read("SELECT max(id) FROM t")).isEqualTo("[[2]]");
  }

  @Test
  void aChangedSequenceMustNotHaveGivenValuesSince() throws Exception {
    replica.run("CREATE SEQUENCE s");
    Sequences sequences = database().sequences();
    RowChanges drawn = new RowChanges();
    drawn.sequencesBefore().putAll(sequences.states());
    String source = sequences.source("\"public\".\"s\"");
    assertThat(replica.order(commit(1, Set.of(), drawn))).isInstanceOf(SqlReply.Committed.class);

    replica.order(new SqlCommand.Reserve(source, 1, 1));

    assertThat(replica.order(commit(1, Set.of(), drawn))).isEqualTo(Publication.PASSED);
  }

  private Workspace withEffect(WorkspaceHost host) throws SQLException {
    Workspace workspace = new Workspace(database(), host);
    workspace.begin("", true, List.of()).enter("", PostgresWorkspace.Context.waiting(0));
    workspace.add(new byte[0], 0, Set.of(), workspace.schema());
    return workspace;
  }

  private void endSessions(String condition) throws SQLException {
    try (Connection direct = DriverManager.getConnection(server.address())) {
      direct
          .createStatement()
          .execute(
              "SELECT pg_terminate_backend(pid, 9000) FROM pg_stat_activity WHERE " + condition);
    }
  }

  @Test
  void nobodyPreparesInTheTenureOfAPreparedTransactionThatHasLostItsSession() throws Exception {
    for (boolean isEndedByTheOrder : List.of(false, true)) {
      WorkspaceHost host = new WorkspaceHost(replica.engine);
      Workspace first = withEffect(host);
      assertThat(first.prepare()).isTrue();
      endSessions("pid = " + Objects.requireNonNull(first.engineOrNull()).process());
      Workspace second = withEffect(host);
      if (isEndedByTheOrder) {
        first.end();
      }
      assertThat(second.prepare()).isFalse();
      assertThat(withEffect(host).prepare()).isTrue();
    }
  }

  @Test
  void aServerThatHasEndedAllSessionsIsNotUsedAgain() throws Exception {
    endSessions("application_name = 'lockstep' AND pid <> pg_backend_pid()");
    for (int i = 0; i < 10; i++) {
      assertThatThrownBy(() -> replica.read("SELECT 1")).isInstanceOf(SQLException.class);
    }
  }
}
