package dev.lockstep.protocol.replica.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.replica.PartFixture;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class BacklogTest {
  private final PartFixture facts = new PartFixture(1);
  private final int batchBytes = facts.regency.limits().batchBytes();
  private final Backlog backlog =
      new Backlog(
          facts.clock, facts.out, facts.window, facts.regency, facts.timeouts, facts.pool, 100);

  private static Request request(int client, int bytes) {
    return new Request(
        Request.Kind.ORDERED,
        new ClientId(0, client),
        1 << 30,
        1,
        new Bytes(new byte[bytes]),
        Bytes.EMPTY);
  }

  private Request pending(int client, int bytes) {
    Request request = request(client, bytes);
    facts.pool.offerDirect(request, -1, 0);
    return request;
  }

  private void propose(long instance, Request request) {
    facts.values.add(
        facts.window.open(instance),
        new Batch(facts.emptyBatch(instance, 0).header(), List.of(request.reference())));
    backlog.review();
  }

  @Test
  void requestsThatMerelyWaitGiveTheLeaderNoMoreTime() {
    pending(1, batchBytes);
    propose(1, pending(2, 1));

    assertThat(backlog.hasEnough()).isFalse();
    assertThat(facts.timeouts.current()).isEqualTo(facts.timeouts.base());
  }

  @Test
  void fullBatchesWithABacklogLengthenTheTimeoutForAWhile() {
    propose(1, pending(1, batchBytes));

    assertThat(backlog.hasEnough()).isTrue();
    assertThat(facts.timeouts.current()).isGreaterThan(7 * facts.timeouts.base());
    facts.advance(13_000_000);
    assertThat(facts.timeouts.current()).isEqualTo(facts.timeouts.base());
  }

  @Test
  void onlyTheClientOfAMissingProposedRequestIsRead() {
    propose(1, pending(1, batchBytes));
    propose(2, request(2, 10));
    assertThat(backlog.hasEnough()).isTrue();
    assertThat(backlog.awaited()).containsExactly(new ClientId(0, 2));

    pending(2, 10);
    backlog.review();

    assertThat(backlog.awaited()).isEmpty();
  }
}
