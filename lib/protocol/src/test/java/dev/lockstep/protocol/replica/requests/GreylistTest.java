package dev.lockstep.protocol.replica.requests;

import static dev.lockstep.protocol.replica.requests.PoolFixture.ALICE;
import static dev.lockstep.protocol.replica.requests.PoolFixture.BOB;
import static dev.lockstep.protocol.replica.requests.PoolFixture.BUDGETS;
import static dev.lockstep.protocol.replica.requests.PoolFixture.request;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.view.Views;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Who floods or is complained of waits for vouches (RULES 13). */
class GreylistTest {
  private PoolFixture fixture = PoolFixture.vouched();
  private RequestPool pool = fixture.pool;

  private void use(PoolFixture other) {
    fixture = other;
    pool = other.pool;
  }

  /** RULES 13. */
  @Test
  void complaintsOfEnoughReplicasGreylistTheClient() {
    Request one = request(ALICE, fixture.session(ALICE), 1);
    Request bob = request(BOB, fixture.session(BOB), 1);
    fixture.offer(one, 0);
    fixture.offer(bob, 0);
    assertThat(pool.greylisting().complain(one.reference(), 1)).isFalse();
    assertThat(pool.greylisting().complain(one.reference(), 1)).isFalse();
    assertThat(pool.greylisting().lackingVouches(10, 0, 0)).isEmpty();
    assertThat(pool.greylisting().complain(one.reference(), 2)).isTrue();

    assertThat(fixture.propose()).containsExactly(bob);
    assertThat(pool.greylisting().lackingVouches(10, 0, 0)).containsExactly(one.digest());
    assertThat(pool.greylisting().lackingVouches(0, 0, 0)).isEmpty();
    pool.vouch(1, one, 0);
    pool.vouch(2, one, 0);
    assertThat(pool.greylisting().lackingVouches(10, 0, 0)).isEmpty();
    assertThat(fixture.propose()).containsExactly(one);
  }

  @Test
  void theGreylistForgetsAfterSomeDeliveredRequests() {
    long s = fixture.session(BOB);
    Request one = request(ALICE, fixture.session(ALICE), 1);
    fixture.offer(one, 0);
    pool.greylisting().complain(one.reference(), 1);
    pool.greylisting().complain(one.reference(), 2);
    long sequence = 0;
    while (sequence < Greylist.REQUESTS - 1) {
      fixture.deliver(0, request(BOB, s, ++sequence));
    }
    assertThat(fixture.propose()).isEmpty();
    fixture.deliver(0, request(BOB, s, ++sequence));
    assertThat(fixture.propose()).containsExactly(one);

    // The second time it takes longer: a client must not cost a regency change every second.
    pool.restartTimers(0);
    pool.greylisting().complain(one.reference(), 1);
    pool.greylisting().complain(one.reference(), 2);
    long end = sequence + Greylist.GROWTH * Greylist.REQUESTS;
    while (sequence < end - 1) {
      fixture.deliver(0, request(BOB, s, ++sequence));
    }
    assertThat(fixture.propose()).isEmpty();
    fixture.deliver(0, request(BOB, s, ++sequence));
    assertThat(fixture.propose()).containsExactly(one);
  }

  /** Else its requests, of which each replica holds others, would stop the group. */
  @Test
  void whoGoesOnAlthoughItIsBusyIsGreylisted() {
    long s = fixture.session(ALICE);
    for (int sequence = 1; sequence <= BUDGETS.clientRequests(); sequence++) {
      assertThat(fixture.offer(request(ALICE, s, sequence), 0)).isEqualTo(Admitted.TAKEN);
    }
    Request more = request(ALICE, s, BUDGETS.clientRequests() + 1);
    for (int i = 1; i < Greylist.REFUSALS; i++) {
      assertThat(fixture.offer(more, 0)).isEqualTo(Admitted.BUSY);
    }
    assertThat(fixture.propose()).hasSize(BUDGETS.clientRequests());
    pool.restartTimers(0);

    assertThat(fixture.offer(more, 0)).isEqualTo(Admitted.BUSY);
    assertThat(fixture.propose()).isEmpty();
    Request first = request(ALICE, s, 1);
    pool.vouch(1, first, 0);
    pool.vouch(2, first, 0);
    assertThat(fixture.propose()).containsExactly(first);

    // It is forgiven in time, whether others are served or not.
    assertThat(fixture.propose(Greylist.FORGOTTEN_MICROS)).hasSize(BUDGETS.clientRequests() - 1);
  }

  /** It keeps a share, but has not what is left of the group. */
  @Test
  void whoFloodsIsVouchedForSlowly() {
    int most = 10 * Greylisting.FLOODER_VOUCHES;
    use(new PoolFixture(fixture.view, new RequestBudgets(most, Long.MAX_VALUE, 3, 10_000)));
    for (int nonce = 0; nonce < most; nonce++) {
      fixture.offer(fixture.open(ALICE, nonce), 0);
    }
    Request more = fixture.open(ALICE, most);
    for (int i = 0; i < Greylist.REFUSALS; i++) {
      assertThat(fixture.offer(more, 0)).isEqualTo(Admitted.BUSY);
    }
    assertThat(pool.greylisting().lackingVouches(most, 0, 0)).hasSize(Greylisting.FLOODER_VOUCHES);
    assertThat(pool.greylisting().lackingVouches(10, 0, 0)).hasSize(10);
  }

  /** Each of its requests may have lost a race; that is no flood. */
  @Test
  void whoIsRefusedNowAndThenIsNot() {
    Greylist greylist = new Greylist(Views.quorums(Views.byzantine(4, 1, 2)));
    long now = 0;
    for (int i = 0; i < 100 * Greylist.REFUSALS; i++) {
      now += Greylist.FORGOTTEN_MICROS;
      greylist.refused(ALICE, now);
    }
    assertThat(greylist.contains(ALICE, now)).isFalse();
  }

  @Test
  void whoIsRefusedSessionAfterSessionIsGreylisted() {
    Request waiting = fixture.open(ALICE, 0);
    fixture.offer(waiting, 0);
    for (int nonce = 1; nonce <= Greylist.REFUSALS; nonce++) {
      pool.refused(fixture.open(ALICE, nonce).reference(), 0);
    }
    assertThat(fixture.propose()).isEmpty();
    assertThat(pool.greylisting().lackingVouches(10, 0, 0)).containsExactly(waiting.digest());
  }

  @Test
  void whoHoldsUpTheGroupIsGreylistedUntilThatIsMadeGood() {
    assertThat(pool.greylisting().heldUp(ALICE, Greylist.HELD_UP_MICROS, 0)).isFalse();
    assertThat(pool.greylisting().heldUp(ALICE, 1000, 0)).isTrue();
    Request late = fixture.open(ALICE, 1);
    Request other = fixture.open(BOB, 1);
    fixture.offer(late, 0);
    fixture.offer(other, 0);
    assertThat(pool.greylisting().takeUnasked()).containsExactly(late.digest());
    assertThat(pool.greylisting().hasUnasked()).isFalse();
    assertThat(fixture.propose(Greylist.HELD_UP_PART * 1000 - 1)).containsExactly(other);
    assertThat(fixture.propose(Greylist.HELD_UP_PART * 1000)).containsExactly(late);
  }

  @Test
  void oneLongDelayCountsOnlyWithTheNext() {
    assertThat(pool.greylisting().heldUp(ALICE, 400_000, 0)).isFalse();
    assertThat(pool.greylisting().heldUp(ALICE, 400_000, 8_000_000)).isFalse();
    assertThat(pool.greylisting().heldUp(ALICE, 1000, 9_000_000)).isTrue();
  }

  @Test
  void whoIsLateNowAndThenIsNot() {
    for (long now = 0; now < 100_000_000; now += Greylist.HELD_UP_PART * 10_000) {
      assertThat(pool.greylisting().heldUp(ALICE, 10_000, now)).isFalse();
    }
  }

  @Test
  void complaintsCountForNothingWhereClientsSign() {
    Request one = request(ALICE, fixture.session(ALICE), 1);
    use(PoolFixture.signed());
    fixture.offer(one, 0);
    for (int member = 1; member < 4; member++) {
      assertThat(pool.greylisting().complain(one.reference(), member)).isFalse();
    }
  }

  @Test
  void countsInDeliveredRequestsAndLastsLongerEachTime() {
    Greylist greylist = new Greylist(Views.quorums(Views.byzantine(4, 1, 2)));
    greylist.add(ALICE);
    greylist.add(ALICE);
    for (long length = Greylist.REQUESTS; length <= 64 * Greylist.REQUESTS; length *= 4) {
      for (long i = 1; i < length; i++) {
        greylist.onDelivered();
      }
      assertThat(greylist.contains(ALICE, 0)).isTrue();
      greylist.onDelivered();
      assertThat(greylist.contains(ALICE, 0)).isFalse();
      greylist.add(ALICE);
    }
    assertThat(greylist.contains(BOB, 0)).isFalse();
    assertThat(greylist.clients(0)).containsExactly(ALICE);
  }

  @Test
  void aRequestThatIsDoneWithIsNotComplainedOfAnyMore() {
    Greylist greylist = new Greylist(Views.quorums(Views.byzantine(4, 1, 2)));
    Request one = request(ALICE, 5, 1);
    assertThat(greylist.complain(one.reference(), 1)).isFalse();
    greylist.forgetComplaints(one.digest());
    assertThat(greylist.complain(one.reference(), 2)).isFalse();
    assertThat(greylist.complain(one.reference(), 1)).isTrue();
    assertThat(greylist.contains(ALICE, 0)).isTrue();
  }

  @Test
  void whereThereIsNoRoomForAllEachIsVouchedForInTurn() {
    Request alice = request(ALICE, fixture.session(ALICE), 1);
    Request bob = request(BOB, fixture.session(BOB), 1);
    for (Request each : List.of(alice, bob)) {
      fixture.offer(each, 0);
      pool.greylisting().complain(each.reference(), 1);
      pool.greylisting().complain(each.reference(), 2);
    }
    assertThat(
            List.of(
                pool.greylisting().lackingVouches(1, 0, 0),
                pool.greylisting().lackingVouches(1, 0, 0)))
        .containsExactlyInAnyOrder(List.of(alice.digest()), List.of(bob.digest()));
  }
}
