package dev.lockstep.protocol.replica.catchup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.OpenSession;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.replica.PartFixture;
import dev.lockstep.protocol.replica.facts.RequestCarrier;
import dev.lockstep.protocol.rules.TransferRule;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Values and requests for peers that lack them, and what this replica says by giving them. */
class ValueServerTest {
  private final PartFixture facts = new PartFixture(2);
  private final ValueServer server =
      new ValueServer(
          facts.views,
          facts.out,
          facts.log,
          facts.window,
          facts.costs,
          new RequestCarrier(facts.out, facts.costs),
          facts.pool,
          new DecisionServer(
              facts.views, facts.out, facts.log, facts.costs, facts, TransferRule.STANDARD));

  private static Request request(int client) {
    return new Request(
        Request.Kind.OPEN,
        new ClientId(0, client),
        0,
        0,
        new OpenSession(client, 30_000_000, 0).encode(),
        Bytes.EMPTY);
  }

  private void ask(boolean vouch, Request... requests) {
    List<Digest> digests = List.of(requests).stream().map(Request::digest).toList();
    server.onFetchRequests(3, new Message.FetchRequests(digests, vouch));
  }

  /**
   * To forward a request is to vouch for it (RULES 12). What came from others, who may have
   * invented it, is given as a body alone.
   */
  @Test
  void onlyWhatIsAuthenticIsVouchedFor() {
    Request own = request(1);
    Request heard = request(2);
    facts.pool.offerDirect(own, 2, 0);
    Batch batch =
        new Batch(facts.chain.batch(1).header(), List.of(own.reference(), heard.reference()));
    facts.pool.pin(batch);
    facts.pool.supply(heard, false);
    ask(false, own, heard);
    assertThat(facts.takeSent())
        .containsExactly(
            new Message.Forwarded(List.of(own)), new Message.RequestBodies(List.of(heard)));
    ask(true, own, heard);
    assertThat(facts.takeSent()).containsExactly(new Message.Vouched(List.of(own.reference())));
  }

  @Test
  void whoWantsAVouchIsRememberedUntilItCanBeGiven() {
    Request unknown = request(1);
    ask(false, unknown);
    assertThat(facts.pool.takeAskers(unknown.digest())).isEmpty();
    ask(true, unknown);
    assertThat(facts.sent).isEmpty();
    assertThat(facts.pool.takeAskers(unknown.digest())).containsExactly(3);
  }

  @Test
  void aQuestionThatNoCorrectPeerAsksIsNotAnswered() {
    Request own = request(1);
    facts.pool.offerDirect(own, 2, 0);
    ask(false, own, own);
    assertThat(facts.sent).isEmpty();
    assertThat(facts.counted).containsExactly(Event.OVER_BUDGET);
  }

  @Test
  void aValueIsGivenByItsDigestAndADecisionWhereItIsDelivered() {
    facts.deliverUpTo(1);
    facts.open(2);
    Batch value = facts.chain.batch(2);
    facts.window.slotOrNull(2).values.put(value.digest(), value);
    server.onFetchValue(3, new Message.FetchValue(2, Digest.ZERO));
    assertThat(facts.sent).isEmpty();
    server.onFetchValue(3, new Message.FetchValue(2, value.digest()));
    assertThat(facts.takeSent()).containsExactly(new Message.Value(value));
    server.onFetchValue(3, new Message.FetchValue(1, Digest.ZERO));
    assertThat(facts.takeSent()).hasSize(1).first().isInstanceOf(Message.Decision.class);
  }
}
