package dev.lockstep.replica.execution;

import static dev.lockstep.replica.execution.ReadQueue.BUSY_AFTER_NANOS;
import static dev.lockstep.replica.execution.ReadQueue.CHECK_NANOS;
import static dev.lockstep.replica.execution.ReadQueue.MAX_KEPT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.replica.execution.ServiceWork.Query;
import dev.lockstep.replica.execution.ServiceWork.Throttled;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReadQueueTest {
  private static final ClientId HEAVY = new ClientId(0, 1);
  private static final ClientId LIGHT = new ClientId(0, 2);

  private final ReadAccounts accounts = new ReadAccounts();
  private final List<Throttled> throttled = new ArrayList<>();
  private final ReadQueue queue = new ReadQueue(accounts, throttled::add);
  private long now;

  private Query add(ClientId client, long sequence, int replier) {
    Request request =
        new Request(Request.Kind.UNORDERED, client, 0, sequence, Bytes.EMPTY, Bytes.EMPTY);
    Query query = new Query(client, request, replier);
    queue.add(query, now);
    return query;
  }

  private void putHeavyIntoDebt() {
    accounts.onRead(HEAVY, 1, 0, now, now + ReadAccounts.BURST_NANOS);
    now += ReadAccounts.BURST_NANOS;
  }

  /** The reads that may run after so much time, in which the light client has had work. */
  private List<Query> runnableAfter(long nanos) {
    now += nanos;
    accounts.onWork(LIGHT, now);
    List<Query> all = new ArrayList<>();
    for (Query next = queue.poll(now); next != null; next = queue.poll(now)) {
      all.add(next);
    }
    return all;
  }

  @Test
  void identitiesAreServedRoundRobin() {
    Query first = add(HEAVY, 1, 0);
    Query second = add(HEAVY, 2, 0);
    Query other = add(LIGHT, 1, 0);
    assertThat(queue.nanosUntilDue(now)).isZero();
    assertThat(runnableAfter(2 * BUSY_AFTER_NANOS)).containsExactly(first, other, second);
    assertThat(throttled).isEmpty();
    assertThat(queue.nanosUntilDue(now)).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void heldReadIsAnsweredBusyOnceAndStillRunsBeforeNewerOnes() {
    putHeavyIntoDebt();
    Query held = add(HEAVY, 1, 0);
    Query other = add(LIGHT, 1, 0);
    assertThat(runnableAfter(0)).containsExactly(other);
    assertThat(throttled).isEmpty();
    assertThat(queue.nanosUntilDue(now)).isEqualTo(CHECK_NANOS);
    assertThat(runnableAfter(BUSY_AFTER_NANOS)).isEmpty();
    assertThat(runnableAfter(BUSY_AFTER_NANOS)).isEmpty();
    assertThat(throttled).containsExactly(new Throttled(held, false));
    Query newer = add(HEAVY, 2, 0);
    assertThat(runnableAfter(ReadAccounts.MAX_WAIT_NANOS)).containsExactly(held, newer);
  }

  @Test
  void retryTakesThePlaceOfItsFirstCopy() {
    putHeavyIntoDebt();
    Query first = add(HEAVY, 1, 0);
    Query second = add(HEAVY, 2, 0);
    runnableAfter(BUSY_AFTER_NANOS);
    throttled.clear();
    Query retry = add(HEAVY, 1, 3);
    assertThat(throttled).containsExactly(new Throttled(first, true));
    assertThat(runnableAfter(ReadAccounts.MAX_WAIT_NANOS)).containsExactly(retry, second);
  }

  @Test
  void copiesAndReadsBeyondTheBoundAreDropped() {
    putHeavyIntoDebt();
    add(HEAVY, 0, 0);
    for (int i = 0; i < MAX_KEPT + 9; i++) {
      add(HEAVY, i, 0);
    }
    runnableAfter(BUSY_AFTER_NANOS);
    assertThat(throttled).hasSize(MAX_KEPT + 10).filteredOn(Throttled::dropped).hasSize(10);
    assertThat(runnableAfter(ReadAccounts.MAX_WAIT_NANOS)).hasSize(MAX_KEPT);
  }

  @Test
  void droppingAllReportsEachReadAsDropped() {
    putHeavyIntoDebt();
    Query kept = add(HEAVY, 1, 0);
    runnableAfter(BUSY_AFTER_NANOS);
    Query recent = add(LIGHT, 1, 0);
    throttled.clear();
    queue.dropAll();
    assertThat(throttled)
        .containsExactlyInAnyOrder(new Throttled(kept, true), new Throttled(recent, true));
    assertThat(runnableAfter(ReadAccounts.MAX_WAIT_NANOS)).isEmpty();
  }

  @Test
  void readOfAnIdentityThatFloodsCostsFiveTimesAsMuch() {
    putHeavyIntoDebt();
    for (int i = 0; i <= ReadQueue.FLOOD_READS; i++) {
      add(HEAVY, i, 0);
    }
    assertThat(runnableAfter(BUSY_AFTER_NANOS)).isEmpty();
    now += 2 * ReadAccounts.MAX_WAIT_NANOS;

    assertThat(delayAfterNextRead()).isPositive();
    now += 2 * ReadAccounts.MAX_WAIT_NANOS;
    assertThat(delayAfterNextRead()).isZero();
  }

  /** Serves a read of 50 ms, which is within the burst at the usual price. */
  private long delayAfterNextRead() {
    accounts.onWork(LIGHT, now);
    assertThat(queue.poll(now)).isNotNull();
    accounts.onRead(HEAVY, 1, 0, now, now + BUSY_AFTER_NANOS);
    now += BUSY_AFTER_NANOS;
    return accounts.delay(HEAVY, now);
  }
}
