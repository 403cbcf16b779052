package dev.lockstep.protocol.replica.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Outcome;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.replica.PartFixture;
import dev.lockstep.protocol.state.ReplyCache;
import dev.lockstep.protocol.state.SessionId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a client hears of a request that was held here and went without having been executed. */
class LostRequestsTest {
  private static final long SESSION = SessionId.of(2, 0);

  private final PartFixture facts = new PartFixture(1);
  private final LostRequests lost =
      new LostRequests(
          facts.out,
          facts.sessions,
          new Replies(
              1, facts.views, facts.log, facts.voice, new ReplyCache(facts.view.limits()), facts));

  private static Request request(int content) {
    return new Request(
        Request.Kind.ORDERED,
        new ClientId(0, 1),
        SESSION,
        1,
        new Bytes(new byte[] {(byte) content}),
        Bytes.EMPTY);
  }

  private List<Outcome> told() {
    return facts.replies.stream().map(reply -> ((Message.Reply) reply).outcome()).toList();
  }

  private void deliverUpTo(long last) {
    for (long t = 1; t <= last; t++) {
      facts.sessions.deliver(facts.chain.batch(t), List.of());
    }
  }

  @Test
  void aClientThatSentAnotherRequestForTheSamePlaceHearsOfTheConflict() {
    facts.pool.offerDirect(request(1), -1, 0);
    facts.pool.executed(request(2).reference(), 0, lost);
    assertThat(told()).containsExactly(Outcome.CONFLICT);
    assertThat(facts.counted).containsExactly(Event.EQUIVOCATING_CLIENT);
  }

  /** Of a session that may still be opened nothing can be said. */
  @Test
  void itHearsThatItsSessionIsOverOnlyWhenItIs() {
    facts.pool.offerDirect(request(1), -1, 0);
    facts.pool.ended(SESSION, 0, lost);
    assertThat(told()).isEmpty();
    facts.pool.offerDirect(request(1), -1, 0);
    deliverUpTo(2);
    facts.pool.ended(SESSION, 0, lost);
    assertThat(told()).containsExactly(Outcome.EXPIRED);
  }

  /** Its client asked other replicas, and may not even have a connection here. */
  @Test
  void whoNeverAskedHereIsNotTold() {
    facts.pool.vouch(2, request(1), 0);
    facts.pool.vouch(3, request(1), 0);
    assertThat(facts.pool.isPending(request(1).digest())).isTrue();
    facts.pool.executed(request(2).reference(), 0, lost);
    assertThat(told()).isEmpty();
  }
}
