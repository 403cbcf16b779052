package dev.lockstep.protocol.replica.requests;

import static dev.lockstep.protocol.replica.requests.PoolFixture.ALICE;
import static dev.lockstep.protocol.replica.requests.PoolFixture.BOB;
import static dev.lockstep.protocol.replica.requests.PoolFixture.CAROL;
import static dev.lockstep.protocol.replica.requests.PoolFixture.TIMEOUT;
import static dev.lockstep.protocol.replica.requests.PoolFixture.request;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.view.Views;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A leader earns time by work only (RULES 36). A batch holds 1,024 requests, so a portion is 64.
 */
class ExtensionsTest {
  private static final int PORTION = 64;
  private static final long NEVER = Long.MAX_VALUE;

  private final PoolFixture fixture =
      new PoolFixture(Views.crash(3, 1, 1), new RequestBudgets(4096, 1 << 24, 10, 1 << 20));
  private long now;

  private List<Request> session(ClientId client, int requests) {
    long session = fixture.session(client);
    return LongStream.rangeClosed(1, requests).mapToObj(i -> request(client, session, i)).toList();
  }

  private List<Request> offered(List<Request> requests) {
    requests.forEach(request -> fixture.offer(request, now));
    return requests;
  }

  private List<Request> oneOfEach(int clients) {
    List<Request> queue = new ArrayList<>();
    for (int client = 0; client < clients; client++) {
      queue.addAll(session(new ClientId(1, client), 1));
    }
    return offered(queue);
  }

  /** Delivers a batch just before each timeout. Returns when the leader is first suspected. */
  private long suspectedAt(int batches, IntFunction<List<Request>> batch) {
    for (int i = 0; i < batches; i++) {
      for (int tick = 0; tick < TIMEOUT - 1; tick++) {
        if (fixture.pool.onDeadline(++now, TIMEOUT).suspect()) {
          return now;
        }
      }
      fixture.deliver(now, batch.apply(i).toArray(Request[]::new));
    }
    return NEVER;
  }

  private static List<Request> part(List<Request> requests, int index, int size) {
    return requests.subList(index * size, (index + 1) * size);
  }

  @Test
  void servingOneClientPerTimeoutIsSuspected() {
    List<Request> queue = oneOfEach(20);

    assertThat(suspectedAt(20, i -> part(queue, i, 1))).isBetween(4 * TIMEOUT, 5 * TIMEOUT);
  }

  @Test
  void servingOnePortionPerTimeoutIsNot() {
    List<Request> queue = oneOfEach(12 * PORTION);

    assertThat(suspectedAt(12, i -> part(queue, i, PORTION))).isEqualTo(NEVER);
  }

  @Test
  void orderWithinAPortionDoesNotMatter() {
    List<Request> queue = oneOfEach(12 * PORTION);

    assertThat(
            suspectedAt(
                12,
                i ->
                    IntStream.range(0, PORTION)
                        .mapToObj(j -> part(queue, i, PORTION).get(PORTION - 1 - j))
                        .toList()))
        .isEqualTo(NEVER);
  }

  @Test
  void workOfALaterClientEarnsNothing() {
    List<Request> accomplice = session(BOB, 20 * PORTION);
    List<Request> queue = oneOfEach(20);
    offered(accomplice);

    long suspected =
        suspectedAt(
            20,
            i -> {
              List<Request> batch = new ArrayList<>(part(accomplice, i, PORTION));
              batch.add(queue.get(i));
              return batch;
            });

    assertThat(suspected).isLessThan(5 * TIMEOUT);
  }

  @Test
  void servingAPipelineOneByOneIsSuspected() {
    List<Request> pipeline = offered(session(ALICE, 20));

    assertThat(suspectedAt(20, i -> part(pipeline, i, 1))).isLessThan(5 * TIMEOUT);
  }

  @Test
  void requestsThatArriveOneByOneHaveTheirOwnDeadlines() {
    List<Request> calls = session(ALICE, 21);
    fixture.offer(calls.get(0), 0);

    long suspected =
        suspectedAt(
            20,
            i -> {
              fixture.offer(calls.get(i + 1), now - 1);
              return part(calls, i, 1);
            });

    assertThat(suspected).isEqualTo(NEVER);
  }

  @Test
  void anotherSessionOfTheClientRestartsTheWaitOnlyAFewTimes() {
    List<Request> busy = session(ALICE, 20 * PORTION);
    offered(session(ALICE, 1));
    offered(busy);

    assertThat(suspectedAt(20, i -> part(busy, i, PORTION))).isBetween(7 * TIMEOUT, 8 * TIMEOUT);
  }

  @Test
  void timeInWhichTheOwnServiceIsBusyIsExcused() {
    List<Request> queue = oneOfEach(20);

    long suspected =
        suspectedAt(
            20,
            i -> {
              fixture.pool.excuse(TIMEOUT - 1);
              return part(queue, i, 1);
            });

    assertThat(suspected).isEqualTo(NEVER);
  }

  @Test
  void leaderProposesAnOverdueRequestBeforeTheClientsOthers() {
    List<Request> buried = session(ALICE, 1);
    offered(session(ALICE, 4000));
    offered(buried);
    assertThat(fixture.propose()).doesNotContainAnyElementsOf(buried);

    fixture.pool.urge(1, buried.get(0).digest());

    assertThat(fixture.propose()).startsWith(buried.get(0));
  }

  @Test
  void restOfABatchIsNoTurn() {
    List<Request> last = session(CAROL, 600);
    List<Request> next = session(new ClientId(1, 1), 600);
    List<Request> second = session(BOB, 510);
    offered(session(ALICE, 512));
    offered(second);
    offered(last);
    offered(next);
    assertThat(fixture.propose()).endsWith(last.get(0), last.get(1));

    assertThat(fixture.propose()).startsWith(last.get(2));
  }

  @Test
  void aNewLeaderServesTheLongestWaitFirst() {
    List<Request> first = offered(session(new ClientId(1, 1), PORTION + 1));
    List<Request> second = offered(session(new ClientId(1, 2), 1));
    fixture.deliver(++now, part(first, 0, PORTION).toArray(Request[]::new));
    fixture.pool.restartTimers(now);
    assertThat(fixture.propose(now)).containsExactly(second.get(0), first.get(PORTION));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNewLeaderThatServesGetsBothTimeouts(boolean serves) {
    List<Request> queue = oneOfEach(2);
    assertThat(fixture.pool.onDeadline(TIMEOUT, TIMEOUT).suspect()).isFalse();
    fixture.pool.restartTimers(2 * TIMEOUT);
    if (serves) {
      fixture.deliver(2 * TIMEOUT + 1, queue.get(1));
    }
    assertThat(fixture.pool.onDeadline(3 * TIMEOUT, TIMEOUT).suspect()).isEqualTo(!serves);
    assertThat(fixture.pool.onDeadline(4 * TIMEOUT, TIMEOUT).suspect()).isTrue();
  }
}
