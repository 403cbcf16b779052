package dev.lockstep.protocol.replica.requests;

import static dev.lockstep.protocol.replica.requests.PoolFixture.ALICE;
import static dev.lockstep.protocol.replica.requests.PoolFixture.BOB;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.view.Views;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** How many RECONFIGUREs a client may have pending (RULES 32). */
class ChangeAllowanceTest {
  private static final Bytes SIGNED = new Bytes(new byte[1]);

  private final PoolFixture fixture =
      new PoolFixture(Views.byzantine(4, 1, 2), new RequestBudgets(100, 1 << 20, 10, 1 << 20));
  private final ChangeAllowance allowance =
      new ChangeAllowance(
          fixture.pool, fixture.sessions, request -> request.operation().equals(SIGNED));
  private final long session = fixture.session(ALICE);

  private static Request change(ClientId client, long session, long sequence, Bytes operation) {
    return new Request(Request.Kind.RECONFIGURE, client, session, sequence, operation, Bytes.EMPTY);
  }

  private boolean offer(Request request) {
    return allowance.admits(request, 0) && fixture.offer(request, 0) == Admitted.TAKEN;
  }

  private long offerJunk(long first, long last) {
    return LongStream.rangeClosed(first, last)
        .filter(sequence -> offer(change(ALICE, session, sequence, Bytes.EMPTY)))
        .count();
  }

  @Test
  void onlySignedChangesAndOtherClientsPassAFullAllowance() {
    assertThat(offerJunk(1, 20)).isEqualTo(ChangeAllowance.PENDING);

    assertThat(offer(change(ALICE, session, 5, SIGNED))).isTrue();
    assertThat(offer(change(BOB, fixture.session(BOB), 1, Bytes.EMPTY))).isTrue();
  }

  @Test
  void successorsDoNotShutOutTheirPredecessor() {
    offerJunk(2, 20);

    assertThat(offerJunk(1, 1)).isOne();
  }

  @Test
  void manySessionsHaveALimitToo() {
    long taken =
        LongStream.range(0, 20)
            .filter(any -> offer(change(ALICE, fixture.session(ALICE), 1, Bytes.EMPTY)))
            .count();

    assertThat(taken).isEqualTo(2 * ChangeAllowance.PENDING);
  }

  @Test
  void refusedRequestIsStillAuthenticIfTheLeaderProposesIt() {
    offerJunk(1, 5);
    Batch proposed = fixture.batch(change(ALICE, session, 5, Bytes.EMPTY));

    fixture.pool.pin(proposed);

    assertThat(fixture.pool.named(proposed)[0].isAuthentic()).isTrue();
  }
}
