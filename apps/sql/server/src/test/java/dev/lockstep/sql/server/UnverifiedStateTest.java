package dev.lockstep.sql.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.MessageContext;
import dev.lockstep.sql.message.SessionMessage;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.server.checkpoint.Verification;
import dev.lockstep.sql.server.state.Members;
import dev.lockstep.sql.server.state.TransactionKey;
import java.io.IOException;
import java.sql.SQLException;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A replica sends nothing from an unverified state over its session endpoint. */
@Timeout(120)
@Tag("integration")
class UnverifiedStateTest {
  private static final UUID CLIENT = new UUID(1, 2);
  private static final long TRANSACTION = 5;

  private final BlockingQueue<SessionMessage.Digest> digests = new LinkedBlockingQueue<>();
  private LoneReplica replica;
  private Verification verification;
  private SqlService service;
  private byte[] genuine;
  private byte[] forged;

  @BeforeEach
  void start() throws SQLException, IOException {
    replica = LoneReplica.start(null);
    service = replica.service;
    verification = replica.verification;
    verification.sendTo((client, digest) -> digests.add(digest));
    genuine = stateAfter("CREATE TABLE t (id INT PRIMARY KEY)");
    forged = stateAfter("DROP TABLE t", "CREATE TABLE invented (id INT PRIMARY KEY)");
    replica.install(forged);
  }

  @AfterEach
  void end() {
    if (replica != null) {
      replica.close();
      assertThat(replica.stops).isEmpty();
    }
  }

  private void order(SqlCommand command) {
    service.executeOrdered(
        command.encode(),
        new MessageContext(new MessageContext.BatchContext(1, 0, 0, 1, 0), CLIENT, 1, 1, 0));
  }

  private byte[] stateAfter(String... statements) throws IOException {
    for (String sql : statements) {
      order(LoneCommittee.definitions(service, sql));
    }
    return replica.checkpoint();
  }

  @Test
  void aCommitteeGetsNoResultBeforeVerification() throws Exception {
    replica.install(genuine);
    assertThat(query().state()).isEqualTo(SessionMessage.State.AGAIN);

    service.onVerified();
    assertThat(query().state()).isEqualTo(SessionMessage.State.DONE);
  }

  private SessionMessage.Reply query() throws Exception {
    return new LoneCommittee(service, command -> null).lead("SELECT id FROM t", 0);
  }

  /** Later commands may overwrite forged rows, so that the state is verified after all. */
  @Test
  void aReadSnapshotOfAnUnverifiedStateIsNeverUsed() throws Exception {
    replica.install(genuine);
    order(new SqlCommand.Pin(TRANSACTION, SqlCommand.Pin.SNAPSHOT));
    service.onVerified();

    assertThat(service.workspaces().seize(new TransactionKey(CLIENT, TRANSACTION))).isNull();
    order(new SqlCommand.Pin(TRANSACTION + 1, SqlCommand.Pin.SNAPSHOT));
    assertThat(service.workspaces().seize(new TransactionKey(CLIENT, TRANSACTION + 1))).isNotNull();
  }

  @Test
  void noDigestIsSigned() throws Exception {
    order(new SqlCommand.Verify());
    replica.install(genuine);
    service.onVerified();
    order(new SqlCommand.Verify());
    assertThat(digests.take().report()).contains("public.t").doesNotContain("invented");
  }

  /** A replica that has diverged deletes its log, and with it its votes. */
  @Test
  void aForgedDatabaseIsNotReportedAsDiverged() {
    order(new SqlCommand.Verify());
    SqlCommand.Repair repair =
        new SqlCommand.Repair(
            service.commandsDone(), "public.t\tdigest", Map.of(1, new byte[1], 2, new byte[1]));
    Verification.Judgement judgement = verification.judge(repair, Members.numbered(4, 1));
    assertThat(judgement.proved()).isTrue();
    assertThat(judgement.diverged()).isFalse();
  }
}
