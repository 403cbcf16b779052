package dev.lockstep.sql.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.server.determinism.Plan;
import dev.lockstep.sql.server.state.Definition;
import dev.lockstep.sql.server.state.Footprint;
import dev.lockstep.sql.server.state.Members;
import dev.lockstep.sql.server.state.ReplicatedState;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Neither a client nor a replica gets SQL past the planner and into another's engine. */
@Tag("integration")
class BreakOutTest {
  private LoneReplica replica;

  @BeforeEach
  void start() throws Exception {
    replica = LoneReplica.start(null);
  }

  @AfterEach
  void end() {
    if (replica != null) {
      replica.close();
      assertThat(replica.stops).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT 1 --\r; CREATE SCHEMA hidden; SELECT 1\n, 2",
        "SELECT 1 // '\n; CREATE SCHEMA hidden; -- '",
        "SELECT E'\\'; CREATE SCHEMA hidden; -- '",
        "SELECT 1a$$; CREATE SCHEMA hidden; -- $$",
        "SELECT 1 \uD840\uDC00$$; CREATE SCHEMA hidden; -- $$"
      })
  void aClientHidesNothingWhereTheEngineWouldFindIt(String sql) throws Exception {
    replica.run(sql);
    assertThat(replica.engine.schemas()).doesNotContain("hidden");
  }

  /** A state is taken up before others have vouched for it. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "CREATE TABLE t (v INT); CREATE SCHEMA hidden",
        "DO 'BEGIN CREATE SCHEMA hidden; END'"
      })
  void aStateDefinesNothingThatAClientCouldNot(String sql) throws Exception {
    ReplicatedState forged = new ReplicatedState(Members.numbered(4, 1));
    forged.define(
        new Definition("", sql, "", Map.of(), new Plan.Circumstances(0, 0)), Footprint.LASTING);
    byte[] state = replica.checkpointOf(forged.snapshot());

    assertThatThrownBy(() -> replica.restore(state)).isInstanceOf(IOException.class);
    assertThat(replica.engine.schemas()).doesNotContain("hidden");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "CREATE TABLE u AS SELECT v, NOW() n, REPEAT('a', 2) r FROM t ORDER BY v LIMIT 1",
        "CREATE VIEW u AS SELECT LPAD(v::text, 3) p FROM t",
        "TRUNCATE TABLE t"
      })
  void whatAClientHasDefinedIsTakenUp(String sql) throws Exception {
    replica.run("CREATE TABLE t (v INT PRIMARY KEY)");
    assertThat(replica.run(sql)).isInstanceOf(SqlReply.Result.class);
    byte[] state = replica.checkpoint();
    replica.restore(state);
    assertThat(replica.checkpoint()).isEqualTo(state);
  }
}
