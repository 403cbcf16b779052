package dev.lockstep.sql.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Snapshot;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.server.checkpoint.Base;
import dev.lockstep.sql.server.checkpoint.Verification;
import dev.lockstep.sql.server.determinism.Plan;
import dev.lockstep.sql.server.engine.Engine;
import dev.lockstep.sql.server.state.Definition;
import dev.lockstep.sql.server.state.Footprint;
import dev.lockstep.sql.server.state.Members;
import dev.lockstep.sql.server.state.ReplicatedState;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Neither a client nor a replica gets SQL past the planner and into another's engine. */
@Tag("integration")
class BreakOutTest {
  private Engine engine;
  private SqlService service;
  private LoneCommittee committee;

  @BeforeEach
  void start() throws Exception {
    engine = Scratch.engine();
    service =
        TestServices.on(
            engine,
            new Verification(
                0, 1, new byte[1], bytes -> bytes, (replica, bytes, signature) -> true));
    committee = new LoneCommittee(service, this::order);
  }

  @AfterEach
  void end() {
    service.close();
    engine.close();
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
    committee.run(sql);
    assertThat(engine.schemas()).doesNotContain("hidden");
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
    Base base = new Base(forged.encode(), engine.begin("", Engine.Patience.SHORT), List.of());
    byte[] state = bytes(base.snapshot());
    base.retire();

    assertThatThrownBy(() -> service.restore(new ByteArrayInputStream(state)))
        .isInstanceOf(IOException.class);
    assertThat(engine.schemas()).doesNotContain("hidden");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "CREATE TABLE u AS SELECT v, NOW() n, REPEAT('a', 2) r FROM t ORDER BY v LIMIT 1",
        "CREATE VIEW u AS SELECT LPAD(v::text, 3) p FROM t",
        "TRUNCATE TABLE t"
      })
  void whatAClientHasDefinedIsTakenUp(String sql) throws Exception {
    committee.run("CREATE TABLE t (v INT PRIMARY KEY)");
    assertThat(committee.run(sql)).isInstanceOf(SqlReply.Result.class);
    byte[] state = bytes(service.snapshot());
    service.restore(new ByteArrayInputStream(state));
    assertThat(bytes(service.snapshot())).isEqualTo(state);
  }

  private static byte[] bytes(Snapshot snapshot) throws Exception {
    try (snapshot) {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      snapshot.writeTo(bytes);
      return bytes.toByteArray();
    }
  }

  private SqlReply order(SqlCommand command) throws RefusedException {

    MessageContext context =
        new MessageContext(new MessageContext.BatchContext(1, 0, 0, 1, 0), new UUID(1, 2), 1, 1, 0);
    return SqlReply.decode(service.executeOrdered(command.encode(), context));
  }
}
