package dev.lockstep.protocol.replica.requests;

import static dev.lockstep.protocol.replica.requests.PoolFixture.ALICE;
import static dev.lockstep.protocol.replica.requests.PoolFixture.TIMEOUT;
import static dev.lockstep.protocol.replica.requests.PoolFixture.request;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.message.Request;
import org.junit.jupiter.api.Test;

/** Whose turn it is, after deliveries that this replica saw and after those that it did not. */
class PendingRequestsTest {
  private final PoolFixture fixture = PoolFixture.vouched();
  private final RequestPool pool = fixture.pool;

  /** A leader that waited for the others would wait for ever. */
  @Test
  void onlyWhatFollowsWithoutAGapIsWorthWaitingFor() {
    long s = fixture.session(ALICE);
    fixture.offer(request(ALICE, s, 1), 0);
    fixture.offer(request(ALICE, s, 3), 0);
    assertThat(pool.pendingCount()).isEqualTo(2);
    assertThat(pool.proposableCount()).isEqualTo(1);
    fixture.offer(request(ALICE, s, 2), 0);
    assertThat(pool.proposableCount()).isEqualTo(3);
  }

  /** A client may be ahead of this replica: it knows of its session first. */
  @Test
  void whatCameBeforeItsSessionGetsItsDeadlineWithIt() {
    long next = (fixture.sessions.lastInstance() + 1) << 16;
    Request early = request(ALICE, next, 1);
    fixture.offer(early, 0);
    assertThat(pool.nextDeadline(TIMEOUT)).isEqualTo(Long.MAX_VALUE);
    fixture.deliver(50, fixture.open(ALICE, 1));
    assertThat(pool.nextDeadline(TIMEOUT)).isEqualTo(50 + TIMEOUT);
    assertThat(fixture.propose()).containsExactly(early);
  }

  /** The state of others was taken up: they executed what waits here, and what never came here. */
  @Test
  void anotherStateEndsWhatItHasExecuted() throws Exception {
    long s = fixture.session(ALICE);
    Request done = request(ALICE, s, 2);
    Request next = request(ALICE, s, 3);
    fixture.offer(done, 0);
    fixture.offer(next, 0);
    assertThat(fixture.propose()).isEmpty();

    PoolFixture other = PoolFixture.vouched();
    assertThat(other.session(ALICE)).isEqualTo(s);
    other.deliver(0, request(ALICE, s, 1), done);
    fixture.sessions.restore(other.sessions.snapshot());
    pool.rebase(70);

    assertThat(pool.isPending(done.digest())).isFalse();
    assertThat(pool.proposableCount()).isEqualTo(1);
    assertThat(pool.nextDeadline(TIMEOUT)).isEqualTo(70 + TIMEOUT);
    assertThat(fixture.propose()).containsExactly(next);
  }
}
