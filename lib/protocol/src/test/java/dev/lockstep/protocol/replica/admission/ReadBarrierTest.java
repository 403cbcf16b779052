package dev.lockstep.protocol.replica.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Outcome;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.message.ServiceResult;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.replica.PartFixture;
import dev.lockstep.protocol.replica.facts.Slot;
import dev.lockstep.protocol.replica.requests.RequestBudgets;
import dev.lockstep.protocol.rules.TentativeRule;
import dev.lockstep.protocol.state.Effects;
import dev.lockstep.protocol.state.ReplyCache;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReadBarrierTest {
  private static final int BUDGET = 2;

  private final PartFixture facts = new PartFixture(1);
  private final ReplyCache executed = new ReplyCache(facts.view.limits());
  private final ReadBarrier barrier =
      new ReadBarrier(
          facts.clock,
          facts.out,
          facts.window,
          facts.voice,
          facts.timeouts,
          executed,
          new Replies(1, facts.views, facts.log, facts.voice, executed, facts),
          new StaleReads(facts.clocks, facts.peers),
          new RequestBudgets(BUDGET, 1 << 20, 1, 1),
          TentativeRule.STANDARD,
          facts);
  private long sequence;

  @Test
  void readGoesToTheServiceAtOnceWhenNothingIsLocked() {
    facts.window.open(1);
    Request read = read();

    assertThat(facts.reads).containsExactly(read);
  }

  @Test
  void readWaitsForWhatWasLockedWhenItCameAndNoLonger() {
    lock(2);
    final Request read = read();
    lock(3);
    deliverAndExecute();
    assertThat(facts.reads).isEmpty();

    deliverAndExecute();

    assertThat(facts.reads).containsExactly(read);
  }

  @Test
  void readWaitsForTheExecutionOfWhatIsDelivered() {
    facts.append();
    read();

    assertThat(facts.reads).isEmpty();
  }

  @Test
  void readsBeyondTheBudgetAreBusyAndRefusedOnceTheInstanceIsOverdue() {
    lock(1);
    for (int i = 0; i <= BUDGET; i++) {
      read();
    }
    facts.advance(PartFixture.TIMEOUT + 1);
    read();

    assertThat(facts.replies)
        .extracting(reply -> ((Message.Reply) reply).outcome())
        .containsExactly(Outcome.BUSY, Outcome.REFUSED);
    assertThat(facts.counted).filteredOn(Event.READ_DROPPED::equals).hasSize(2);
  }

  @Test
  void transferredStateEndsWaitingReadsAndFreesTheirBudget() {
    lock(1);
    read();
    read();
    barrier.onAdopted(0);
    deliverAndExecute();
    Request later = read();

    assertThat(facts.reads).containsExactly(later);
  }

  private void lock(long instance) {
    ((PartFixture.Stub) facts.window.open(instance).consensus).locked = true;
  }

  private void deliverAndExecute() {
    long instance = facts.log.last() + 1;
    Slot slot = facts.window.open(instance);
    Effects effects = facts.sessions.deliver(facts.emptyBatch(instance, 0), List.of());
    facts.append();
    facts.window.pass(slot, false);
    executed.executed(0, effects, List.of());
    barrier.release();
  }

  private Request read() {
    Request read =
        new Request(
            Request.Kind.UNORDERED, new ClientId(0, 1), 0, ++sequence, Bytes.EMPTY, Bytes.EMPTY);
    barrier.onRead(read, -1);
    return read;
  }

  @Test
  void readOfATentativeStateIsAnsweredWhenThatIsDelivered() {
    lock(1);
    Request read = read();
    barrier.onSentAhead(2);
    barrier.onRanAhead(2);
    barrier.onDone(read, -1, ServiceResult.EMPTY);

    deliverAndExecute();
    assertThat(facts.replies).isEmpty();
    deliverAndExecute();

    assertThat(facts.reads).containsExactly(read);
    assertThat(facts.replies).hasSize(1);
  }

  @Test
  void readsAreExecutedAgainAfterARollback() {
    lock(1);
    Request held = read();
    Request overtaken = read();
    barrier.onSentAhead(1);
    barrier.onRanAhead(1);
    barrier.onDone(held, -1, ServiceResult.EMPTY);

    barrier.onSentAhead(0);
    barrier.onRolledBack(1);
    barrier.onDone(overtaken, -1, ServiceResult.EMPTY);
    assertThat(facts.reads).hasSize(2);
    deliverAndExecute();

    assertThat(facts.replies).isEmpty();
    assertThat(facts.reads).containsExactlyInAnyOrder(held, held, overtaken, overtaken);
  }

  @Test
  void readsBehindOverdueHeldOnesAreRefusedSoThatTheyAreOrdered() {
    barrier.onSentAhead(1);
    barrier.onRanAhead(1);
    for (int i = 0; i < BUDGET; i++) {
      barrier.onDone(read(), -1, ServiceResult.EMPTY);
    }
    facts.advance(PartFixture.TIMEOUT + 1);

    read();

    assertThat(facts.replies)
        .extracting(reply -> ((Message.Reply) reply).outcome())
        .containsExactly(Outcome.REFUSED);
  }
}
