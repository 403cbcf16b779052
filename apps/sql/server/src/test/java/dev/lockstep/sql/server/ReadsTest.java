package dev.lockstep.sql.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.MessageContext;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.message.SessionMessage;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.message.SqlStep;
import dev.lockstep.sql.server.engine.Engine;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Transactions that only read, whose beginning is asked for and then ordered after all. */
@Timeout(60)
@Tag("integration")
class ReadsTest {
  private static final UUID CLIENT = new UUID(1, 2);
  private static final long READ = 5;

  private final BlockingQueue<SessionMessage.Answer> answers = new LinkedBlockingQueue<>();
  private Engine engine;
  private SqlService service;
  private LoneCommittee committee;
  private long sequence;

  @BeforeEach
  void start() throws Exception {
    engine = Scratch.engine();
    service =
        TestServices.on(
            engine,
            new Verification(0, 1, new byte[0], bytes -> bytes, (id, bytes, signature) -> true));
    committee =
        new LoneCommittee(
            service,
            command -> SqlReply.decode(service.executeOrdered(command.encode(), context())));
    change("CREATE TABLE t (id INT PRIMARY KEY)");
  }

  @AfterEach
  void end() {
    service.close();
    engine.close();
  }

  private MessageContext context() {
    sequence++;
    return new MessageContext(
        new MessageContext.BatchContext(sequence, 0, 0, sequence, 0), CLIENT, 1, sequence, 0);
  }

  private void change(String sql) throws RefusedException {
    committee.run(sql);
  }

  private long begin(boolean ordered) throws RefusedException {
    return begin(READ, ordered);
  }

  private long begin(long number, boolean ordered) throws RefusedException {
    byte[] begin = new SqlCommand.BeginRead(number, "").encode();
    byte[] reply =
        ordered
            ? service.executeOrdered(begin, context())
            : service.executeUnordered(begin, context());
    return ((SqlReply.ReadBegun) SqlReply.decode(reply)).version();
  }

  /** What a step finds, and as of which version; null if the replica says nothing. */
  private SessionMessage.Answer count(int index) throws InterruptedException {
    return count(READ, index);
  }

  private SessionMessage.Answer count(long number, int index) throws InterruptedException {
    SqlStep step = Scratch.step("SELECT COUNT(*) FROM t");
    service
        .speculation()
        .operation(CLIENT, new SessionMessage.Operation(number, 0, index, step), 100, answers::add);
    return answers.poll(index == 0 ? 20_000 : 2_000, TimeUnit.MILLISECONDS);
  }

  /** Else no step after the first would ever be answered. */
  @Test
  void oneThatBeginsTwiceOnTheSameSnapshotGoesOn() throws Exception {
    long version = begin(false);
    assertThat(count(0).version()).isEqualTo(version);
    assertThat(begin(true)).isEqualTo(version);
    assertThat(count(1)).isNotNull();
  }

  @Test
  void whatWasCommittedMeanwhileIsSeen() throws Exception {
    long version = begin(false);
    count(0);
    change("INSERT INTO t VALUES (1)");
    assertThat(begin(true)).isEqualTo(version + 1);
    assertThat(count(0).version()).isEqualTo(version + 1);
  }

  /** A snapshot that nobody ends keeps the engine from forgetting old rows. */
  @Test
  void oneThatIsOverDoesNotBeginAgain() throws Exception {
    long version = begin(false);
    service.speculation().end(CLIENT, READ);
    begin(true);
    assertThat(service.speculation().reads(new TransactionKey(CLIENT, READ), version)).isFalse();
  }

  /** How many are open differs between replicas, and a call whose replies differ may never end. */
  @Test
  void aReplicaWithoutRoomBeginsItLikeTheOthersAndRefusesItsSteps() throws Exception {
    long version = fillUp();
    for (long number = 100; number < 100 + Speculation.READS_PER_CLIENT_MAX; number++) {
      count(number, 0);
    }

    assertThat(begin(true)).isEqualTo(version);

    SessionMessage.Answer refusal = count(0);
    assertThat(refusal.version()).isEqualTo(version);
    assertThat(refusal.result().failureOrNull().sqlState()).isEqualTo("53300");
  }

  /** A replica that catches up begins many whose sessions are long gone. */
  @Test
  void thoseWithoutAStepGiveWay() throws Exception {
    fillUp();

    begin(true);

    assertThat(count(0).result().failureOrNull()).isNull();
  }

  private long fillUp() throws RefusedException {
    long version = 0;
    for (long number = 100; number < 100 + Speculation.READS_PER_CLIENT_MAX; number++) {
      version = begin(number, true);
    }
    return version;
  }

  @Test
  void oneOfWhichNoStepComesEndsSooner() throws Exception {
    TransactionKey key = new TransactionKey(CLIENT, READ);
    long version = begin(true);
    service.speculation().sweep(System.nanoTime() + TimeUnit.MINUTES.toNanos(1));
    assertThat(service.speculation().reads(key, version)).isFalse();

    begin(true);
    count(0);
    service.speculation().sweep(System.nanoTime() + TimeUnit.MINUTES.toNanos(1));
    assertThat(service.speculation().reads(key, version)).isTrue();
    service.speculation().sweep(System.nanoTime() + TimeUnit.MINUTES.toNanos(6));
    assertThat(service.speculation().reads(key, version)).isFalse();
  }
}
