package dev.lockstep.protocol.replica.requests;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.view.Views;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** The requests of all clients together have a bound, which they share (RULES 65, F119). */
@NullMarked
class RoomForAllTest {
  private static final RequestBudgets BUDGETS = new RequestBudgets(100, 100_000, 3, 10_000);

  private final PoolFixture fixture = new PoolFixture(Views.byzantine(4, 1, 2), BUDGETS);
  private final RequestPool pool = fixture.pool;

  private static Request large(ClientId client, long sequence) {
    return PoolFixture.request(client, 1 << 30, sequence, "x".repeat(9_000));
  }

  /** Returns the first request without room. */
  private Request fill() {
    for (int i = 0; ; i++) {
      Request request = large(new ClientId(7, i), 1);
      if (fixture.offer(request, 0) == Admitted.NO_ROOM) {
        return request;
      }
      assertThat(pool.pendingBytes()).isLessThanOrEqualTo(BUDGETS.totalBytes());
    }
  }

  @Test
  void whoIsRefusedForOthersIsNotGreylisted() {
    Request refused = fill();
    for (int i = 0; i < 2 * Greylist.REFUSALS; i++) {
      assertThat(fixture.offer(refused, 0)).isEqualTo(Admitted.NO_ROOM);
    }

    assertThat(pool.greylisting().isGreylisted(refused.client(), 0)).isFalse();
  }

  @Test
  void shortCallsAndFencesStillHaveRoom() {
    fill();

    for (int i = 0; i < 100; i++) {
      assertThat(fixture.offer(fixture.open(new ClientId(8, i), 1), 0)).isEqualTo(Admitted.TAKEN);
    }
    assertThat(fixture.offer(fixture.open(new ClientId(7, 0), 1), 0)).isEqualTo(Admitted.TAKEN);
    assertThat(fixture.offer(fixture.open(new ClientId(7, 0), 2), 0)).isEqualTo(Admitted.NO_ROOM);
  }

  @Test
  void clientsThatHoldMuchLeaveHalfToTheOthers() {
    for (int i = 0; i < 100; i++) {
      fixture.offer(large(new ClientId(9, i / 10), 1 + i % 10), 0);
    }

    assertThat(fixture.offer(large(new ClientId(9, 0), 11), 0)).isNotEqualTo(Admitted.TAKEN);
    assertThat(fixture.offer(large(PoolFixture.BOB, 1), 0)).isEqualTo(Admitted.TAKEN);
    assertThat(fixture.offer(large(PoolFixture.BOB, 2), 0)).isEqualTo(Admitted.TAKEN);
  }

  @Test
  void aRefusedRequestThatTheLeaderProposesNeedsOnlyItsBody() {
    Request refused = fill();
    Batch batch = fixture.batch(refused);

    pool.pin(batch);
    pool.supply(refused, false);

    assertThat(pool.lacking(batch, true)).isEmpty();
  }

  @Test
  void aProposedRequestAlwaysHasRoom() {
    Request refused = fill();
    pool.pin(fixture.batch(refused));

    assertThat(fixture.offer(refused, 0)).isEqualTo(Admitted.TAKEN);
  }

  @Test
  void whatAClientHasLeftBehindGoesUnlessOthersCountOnIt() {
    List<Request> left = IntStream.of(1, 2, 3).mapToObj(i -> large(PoolFixture.ALICE, i)).toList();
    left.forEach(request -> fixture.offer(request, 0));
    fixture.offer(large(PoolFixture.BOB, 1), 0);
    pool.pin(fixture.batch(left.get(0)));
    pool.vouch(2, left.get(1), 0);
    pool.setGone(PoolFixture.ALICE, true, 10);
    pool.setGone(PoolFixture.BOB, true, 10);
    pool.setGone(PoolFixture.BOB, false, 10);

    assertThat(pool.dropAbandoned(10, 20)).isZero();
    assertThat(pool.dropAbandoned(11, 20)).isEqualTo(1);
    assertThat(pool.pendingCount()).isEqualTo(3);
    assertThat(pool.isUnheld(left.get(2).digest())).isTrue();
  }
}
