package dev.lockstep.protocol.replica.requests;

import static dev.lockstep.protocol.replica.requests.PoolFixture.ALICE;
import static dev.lockstep.protocol.replica.requests.PoolFixture.request;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Bundle;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.replica.ReplicaConfig.Timing;
import dev.lockstep.protocol.view.Views;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * A correct client of 200 sessions with 20 calls under way in each, nearly all that the limits let
 * it have. It sends the next call when a quorum has answered an earlier one, and this replica may
 * not have delivered that yet.
 */
class RoomForClientsTest {
  private static final int SESSIONS = 200;
  private static final int EACH = 20;

  private final PoolFixture fixture =
      new PoolFixture(
          Views.byzantine(4, 1, 2),
          RequestBudgets.of(Views.byzantine(4, 1, 2).limits(), 4096, 8 << 20));
  private final RequestPool pool = fixture.pool;
  private final long[] ids = new long[SESSIONS];
  private final long[] sent = new long[SESSIONS];
  private final long[] answered = new long[SESSIONS];

  RoomForClientsTest() {
    for (int s = 0; s < SESSIONS; s++) {
      ids[s] = fixture.session(ALICE);
    }
    for (int i = 0; i < EACH; i++) {
      sendOneInEach();
    }
    assertThat(pool.pendingCount()).isEqualTo(SESSIONS * EACH);
  }

  private void sendOneInEach() {
    for (int s = 0; s < SESSIONS; s++) {
      send(s);
    }
  }

  private void send(int s) {
    if (pool.isHalfFull(ALICE)) {
      pool.onAnswered(ALICE, ids[s], answered[s], 0);
    }
    assertThat(fixture.offer(request(ALICE, ids[s], ++sent[s]), 0)).isEqualTo(Admitted.TAKEN);
  }

  /** RULES 13: only what a correct client cannot do is refused and punished. */
  @Test
  void aReplicaThatIsFarBehindRefusesNothing() {
    int most = 0;
    for (int round = 0; round < 500; round++) {
      for (int s = 0; s < SESSIONS; s++) {
        answered[s]++;
      }
      sendOneInEach();
      most = Math.max(most, pool.pendingCount());
    }
    assertThat(most).isLessThan(4 * Views.byzantine(4, 1, 2).limits().clientInFlight());
    assertThat(pool.greylisting().hasGreylisted()).isFalse();

    // The decisions of the others come, and this replica leads.
    for (int s = 0; s < SESSIONS; s++) {
      for (long sequence = 1; sequence <= answered[s]; sequence++) {
        fixture.deliver(0, request(ALICE, ids[s], sequence));
      }
    }
    assertThat(pool.pendingCount()).isEqualTo(SESSIONS * EACH);
    assertThat(pool.proposableCount()).isEqualTo(SESSIONS * EACH);
    assertThat(fixture.propose()).isNotEmpty();
  }

  /**
   * Bundles are answered at a million commands a second, and only the next STATUS tells a replica
   * that it lags: until then it forgets nothing.
   */
  @Test
  void aReplicaThatDoesNotKnowYetThatItLagsRefusesNothing() {
    long session = fixture.session(ALICE);
    long commands = 2 * Timing.defaults().statusPeriod();
    for (int sequence = 1; sequence <= commands / Bundle.MOST; sequence++) {
      assertThat(fixture.offer(PoolFixture.bundle(ALICE, session, sequence, Bundle.MOST), 0))
          .isEqualTo(Admitted.TAKEN);
    }
  }

  /** RULES 40: a bundle counts as one request here, so only its bytes stop a flood of them. */
  @Test
  void bundlesWithoutEndAreBoundedByTheirBytes() {
    RequestBudgets budgets = RequestBudgets.of(Views.byzantine(4, 1, 2).limits(), 0, 0);
    long session = fixture.session(ALICE);
    long held = 0;
    for (int sequence = 1; ; sequence++) {
      Request bundle = PoolFixture.bundle(ALICE, session, sequence, Bundle.MOST);
      if (pool.offerDirect(bundle, -1, 0) == Admitted.BUSY) {
        break;
      }
      held += bundle.weight();
      assertThat(held).isLessThanOrEqualTo(budgets.clientBytes());
    }
    assertThat(held).isGreaterThan(budgets.clientBytes() / 2);
  }

  /** A false complaint can have a correct client greylisted; it costs a round trip, not a flood. */
  @Test
  void whoIsGreylistedIsVouchedForInBulk() {
    Request one = request(ALICE, ids[0], 1);
    pool.greylisting().complain(one.reference(), 1);
    pool.greylisting().complain(one.reference(), 2);
    assertThat(fixture.propose()).isEmpty();
    int proposed = 0;
    for (int period = 0; period < 4; period++) {
      List<Digest> asked = pool.greylisting().lackingVouches(1000, 0, 0);
      assertThat(asked).doesNotHaveDuplicates().hasSize(1000);
      for (Digest digest : asked) {
        for (int member = 1; member < 4; member++) {
          pool.vouch(member, pool.bodyOrNull(digest), 0);
        }
      }
      for (List<Request> batch = fixture.propose(); !batch.isEmpty(); batch = fixture.propose()) {
        proposed += batch.size();
        fixture.deliver(0, batch.toArray(new Request[0]));
        for (Request each : batch) {
          int s = (int) ((each.session() - ids[0]) >> 16);
          answered[s] = each.sequence();
          send(s);
        }
      }
    }
    assertThat(proposed).as("of 4000 that were vouched for").isGreaterThan(3900);
  }
}
