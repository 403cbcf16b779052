package dev.lockstep.sql.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.message.SessionMessage.End;
import dev.lockstep.sql.message.SessionMessage.Reply;
import dev.lockstep.sql.message.SessionMessage.State;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlReply;
import java.sql.SQLException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What clients send ahead of the order takes bounded memory, whatever they send. */
@Timeout(60)
@Tag("integration")
class SpeculationTest {
  /** A fifth of what one client may have waiting, rounded up. */
  private static final int BYTES = (int) (Runtime.getRuntime().maxMemory() / 8 / 5 + 1);

  private LoneReplica replica;

  @BeforeEach
  void start() throws SQLException {
    replica = LoneReplica.start(null);
  }

  @AfterEach
  void end() {
    if (replica != null) {
      replica.close();
      assertThat(replica.stops).isEmpty();
    }
  }

  private String state(String sql) throws RefusedException {
    return replica.run(sql) instanceof SqlReply.Failed failed ? failed.failure().sqlState() : "";
  }

  @Test
  void statementsThatWaitAreBounded() throws Exception {
    BlockingQueue<Reply> replies = new LinkedBlockingQueue<>();
    replica.service.workspaces().hold();
    for (int i = 0; i < 5; i++) {
      assertThat(replies).isEmpty();
      replica.committee.send(LoneCommittee.query("SELECT 1"), BYTES, replies::add);
    }
    assertThat(replies.take().result().failureOrNull().sqlState()).isEqualTo("54000");

    replica.order(new SqlCommand.Properties());
    for (int i = 0; i < 4; i++) {
      assertThat(replies.take().result().failureOrNull()).isNull();
    }
    replica.committee.send(LoneCommittee.query("SELECT 1"), BYTES, replies::add);
    assertThat(replies.take().result().failureOrNull()).isNull();
  }

  @Test
  void noStatementTakesThePlaceOfATransactionsEnd() throws Exception {
    BlockingQueue<Reply> replies = new LinkedBlockingQueue<>();
    replica.committee.lead("SELECT 1", 100);
    replica.service.workspaces().hold();
    replica.committee.submit(new End(false), 100, replies::add);
    replica.committee.submit(LoneCommittee.query("SELECT 2"), 100, replies::add);
    replica.order(new SqlCommand.Properties());

    assertThat(replies.take().state()).isEqualTo(State.GONE);
    assertThat(replies.take().state()).isEqualTo(State.DONE);
  }

  @Test
  void aStatementThatOverflowsTheStackFailsAlone() throws RefusedException {
    assertThat(state("SELECT " + "-(".repeat(90) + "1" + ")".repeat(90))).isEmpty();
    assertThat(state("SELECT " + "- ".repeat(50_000) + "1")).isEqualTo("54001");
  }
}
