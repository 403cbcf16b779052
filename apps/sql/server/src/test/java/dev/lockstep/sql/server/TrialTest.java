package dev.lockstep.sql.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.MessageContext;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.message.ResultHash;
import dev.lockstep.sql.message.SessionMessage;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlFailure;
import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.message.SqlStep;
import dev.lockstep.sql.message.SqlVoucher;
import dev.lockstep.sql.message.StepResult;
import dev.lockstep.sql.message.WrittenRows;
import dev.lockstep.sql.server.engine.Engine;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What may take long is ordered in vain, unless a correct replica vouches that it has done it. */
@Timeout(60)
@Tag("integration")
class TrialTest {
  private static final UUID CLIENT = new UUID(1, 2);
  private static final byte[] CLUSTER = {7};
  private static final String HEAVY = "INSERT INTO t SELECT x FROM generate_series(1, 3) x";
  private static final SqlStep STEP = Scratch.step(HEAVY);

  private Engine engine;
  private Verification verification;
  private SqlService service;
  private long sequence;
  private Map<Integer, WrittenRows> written;

  /** Each replica signs by adding its number. */
  private static byte[] sign(int replica, byte[] statement) {
    byte[] signature = Arrays.copyOf(statement, statement.length + 1);
    signature[statement.length] = (byte) replica;
    return signature;
  }

  @BeforeEach
  void start() throws SQLException {
    engine = Scratch.engine();
    verification =
        new Verification(
            0,
            1,
            CLUSTER,
            statement -> sign(0, statement),
            (replica, statement, signature) -> Arrays.equals(signature, sign(replica, statement)));
    service = TestServices.on(engine, verification);
    order(now("CREATE TABLE t (id INT PRIMARY KEY)"));
  }

  @AfterEach
  void end() {
    service.close();
    engine.close();
  }

  private static SqlCommand now(String sql) {
    return new SqlCommand.ExecuteNow("", Scratch.step(sql));
  }

  private SqlReply order(SqlCommand command) {
    sequence++;
    try {
      return SqlReply.decode(
          service.executeOrdered(
              command.encode(),
              new MessageContext(
                  new MessageContext.BatchContext(sequence, 0, 0, sequence, 0),
                  CLIENT,
                  1,
                  sequence,
                  0)));
    } catch (RefusedException e) {
      throw new AssertionError(e);
    }
  }

  private boolean isRefused(SqlCommand command) {
    return order(command) instanceof SqlReply.Failed failed
        && failed.failure().equals(SqlFailure.untried());
  }

  /** Does the step of a transaction ahead of the order, and says what it came to. */
  private SqlCommand.Claim begin(long transaction) throws InterruptedException {
    order(new SqlCommand.Begin(transaction, ""));
    BlockingQueue<SessionMessage.Answer> answers = new LinkedBlockingQueue<>();
    service
        .speculation()
        .operation(
            CLIENT, new SessionMessage.Operation(transaction, 0, 0, true, STEP), 100, answers::add);
    StepResult.Wrote wrote = (StepResult.Wrote) answers.take().result();
    written = Map.of(0, new WrittenRows(ResultHash.withoutRows(wrote), wrote.rows()));
    return new SqlCommand.Claim(STEP, ResultHash.of(wrote));
  }

  @Test
  void aStatementAloneIsNotDoneWhereItIsOrdered() {
    assertThat(isRefused(new SqlCommand.ExecuteNow("", STEP))).isTrue();
    assertThat(isRefused(now("INSERT INTO t VALUES (1)"))).isFalse();
  }

  @Test
  void twoReplicasVouchForATransaction() throws InterruptedException {
    List<SqlCommand.Claim> claims = List.of(begin(5));
    assertThat(isRefused(new SqlCommand.Commit(5, claims, Map.of(), written))).isTrue();
    SpeculativeTransaction.Trial trial =
        service.speculation().trialOrNull(CLIENT, new SessionMessage.Vouch(5, 0, 1));
    assertThat(trial.digest()).isEqualTo(SqlVoucher.digest(5, claims));
    byte[] own = verification.vouch(CLIENT, trial);
    byte[] others =
        sign(2, SqlVoucher.statement(CLUSTER, CLIENT, trial.position(), trial.digest()));
    assertThat(isRefused(new SqlCommand.Commit(5, claims, Map.of(0, own), written))).isTrue();
    assertThat(isRefused(new SqlCommand.Commit(5, claims, Map.of(0, own, 1, others), written)))
        .isTrue();
    assertThat(order(new SqlCommand.Commit(5, claims, Map.of(0, own, 2, others), written)))
        .isInstanceOf(SqlReply.Committed.class);

    // The same name and the same steps, but on another snapshot.
    order(now("DELETE FROM t"));
    begin(5);
    assertThat(isRefused(new SqlCommand.Commit(5, claims, Map.of(0, own, 2, others), written)))
        .isTrue();
  }

  /** Otherwise the client would ask for vouchers until its timeout. */
  @Test
  void abstainsForATransactionThatASchemaChangeHasEnded() throws Exception {

    begin(5);
    order(now("CREATE TABLE u (id INT PRIMARY KEY)"));

    SpeculativeTransaction.Trial trial =
        service.speculation().trialOrNull(CLIENT, new SessionMessage.Vouch(5, 0, 1));

    assertThat(trial).isNotNull();
    assertThat(trial.digest()).isEqualTo(SqlVoucher.abstention());
  }
}
