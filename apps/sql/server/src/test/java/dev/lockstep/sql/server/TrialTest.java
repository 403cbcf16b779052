package dev.lockstep.sql.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.sql.message.Certificate;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.server.commit.Publication;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What every replica executes at a commit, and on which state. */
@Timeout(60)
@Tag("integration")
class TrialTest {
  private static final String HEAVY = "INSERT INTO t SELECT x FROM generate_series(1, 300) x";

  /** Enough for a statement, but not for its rows. */
  private static final int BYTES = 1000;

  private LoneReplica replica;

  @BeforeEach
  void start() throws Exception {
    replica = LoneReplica.start(null);
    replica.define("CREATE TABLE t (id INT PRIMARY KEY)", "CREATE TABLE u (id INT)");
  }

  @AfterEach
  void end() {
    if (replica != null) {
      replica.close();
      assertThat(replica.stops).isEmpty();
    }
  }

  /** The commit of a statement whose locks are gone. */
  private SqlCommand.Publish commitOf(String sql) throws Exception {
    SqlCommand.Publish commit = LoneCommittee.commitOf(replica.committee.lead(sql, BYTES));
    replica.committee.end();
    return commit;
  }

  private String count() throws Exception {
    return replica.read("SELECT count(*) FROM t");
  }

  @Test
  void aStatementStandsForTooManyRowsDespiteCommitsOnOtherTables() throws Exception {
    SqlCommand commit = commitOf(HEAVY);
    replica.run("INSERT INTO u VALUES (1)");

    assertThat(replica.order(commit)).isInstanceOf(SqlReply.Committed.class);
    replica.restore(replica.checkpoint());
    assertThat(count()).isEqualTo("[[300]]");
  }

  @Test
  void aDirectChangeIsComparedByItsRowsToo() throws Exception {
    replica.run(HEAVY.replace(" t ", " u "));
    SqlCommand commit = commitOf("UPDATE u SET id = -id");
    replica.alter("UPDATE u SET id = 0 WHERE id = 1");
    assertThat(replica.order(commit)).isEqualTo(Publication.PASSED);

    assertThat(replica.order(commitOf("UPDATE u SET id = -id")))
        .isInstanceOf(SqlReply.Committed.class);
    assertThat(replica.read("SELECT min(id), max(id) FROM u")).isEqualTo("[[-300, 0]]");
  }

  @Test
  void oneThatDependsOnTheOrderOfRowsDoesNot() throws Exception {
    assertThat(
            replica
                .committee
                .lead(HEAVY + " ON CONFLICT DO NOTHING", BYTES)
                .result()
                .failureOrNull()
                .sqlState())
        .isEqualTo("54000");
  }

  @Test
  void itIsNotExecutedAfterACommitOnATableThatItHasReadOrAfterADefinition() throws Exception {
    for (String between : List.of("INSERT INTO u VALUES (-1)", "COMMENT ON TABLE u IS 'x'")) {
      SqlCommand commit = commitOf(HEAVY + " WHERE x NOT IN (SELECT id FROM u)");
      replica.run(between);
      replica.restore(replica.checkpoint());

      assertThat(replica.order(commit)).as(between).isEqualTo(Publication.PASSED);
      assertThat(count()).isEqualTo("[[0]]");
    }
  }

  @Test
  void itIsUndoneIfItWritesOtherRows() throws Exception {
    SqlCommand commit = commitOf(HEAVY + " WHERE x NOT IN (SELECT id FROM u)");
    replica.alter("INSERT INTO u VALUES (2)");

    assertThat(replica.order(commit)).isEqualTo(Publication.PASSED);
    assertThat(count()).isEqualTo("[[0]]");
  }

  @Test
  void aDefinitionNeedsTwoEndorsementsAndItsRight() throws Exception {
    Certificate whole = commitOf("DROP TABLE t").certificate();
    Certificate half =
        new Certificate(
            whole.transaction(), whole.effects(), Map.of(0, whole.endorsements().get(0)));

    byte[] bytes = new SqlCommand.Publish(whole, List.of(), true).encode();

    for (SqlCommand command :
        List.of(
            new SqlCommand.Publish(half, List.of(), true),
            new SqlCommand.Publish(whole, List.of(), false),
            new SqlCommand.Part(1, 0, bytes.length, bytes, false))) {
      assertThat(replica.order(command)).isInstanceOf(SqlReply.Failed.class);
    }
    assertThat(replica.order(new SqlCommand.Part(1, 0, bytes.length, bytes, true)))
        .isInstanceOf(SqlReply.Committed.class);
  }

  @Test
  void aDefinitionThatFailsUndoesThoseBeforeIt() throws Exception {
    List<String> before = replica.definitions();

    assertThat(replica.define("CREATE SEQUENCE s", "DROP TABLE t", "DROP TABLE missing"))
        .isInstanceOf(SqlReply.Failed.class);
    assertThat(replica.definitions()).isEqualTo(before);
    assertThat(replica.service.workspaces().database().sequences().states()).isEmpty();
    assertThat(replica.run("INSERT INTO t VALUES (1)")).isInstanceOf(SqlReply.Result.class);
  }

  /** The lock is that of a transaction under an earlier committee. */
  @Test
  void aLockInTheWayOfADefinitionIsFreed() throws Exception {
    replica.committee.lead("INSERT INTO t VALUES (1)", BYTES);

    assertThat(replica.define("CREATE SEQUENCE s", "ALTER TABLE t ADD n int"))
        .isInstanceOf(SqlReply.Committed.class);
    assertThat(replica.definitions()).hasSize(4);
  }
}
