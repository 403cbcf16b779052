package dev.lockstep.protocol.replica.ordering;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.Lack;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Message.Propose;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.replica.PartFixture;
import dev.lockstep.protocol.replica.facts.Slot;
import dev.lockstep.protocol.view.Views;
import java.util.List;
import org.junit.jupiter.api.Test;

class ValueFetcherTest {
  private final Parts parts = new Parts(1, Views.byzantine(4, 1, 4));
  private final PartFixture facts = parts.facts;
  private final ValueFetcher fetcher = parts.fetcher;

  private void pass(long micros) {
    facts.advance(micros);
    fetcher.onTime();
  }

  private Slot decidedWithoutValue() {
    Slot slot = facts.window.open(1);
    slot.consensus.decide(PartFixture.certificate(facts.emptyBatch(1, 0)));
    fetcher.lacks(slot);
    return slot;
  }

  @Test
  void nothingIsDueWhenNothingLacks() {
    facts.window.open(1);
    assertThat(fetcher.nextDeadline()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void aValueIsAskedForInTurnAndLessOftenWhenNobodyHadIt() {
    decidedWithoutValue();
    assertThat(fetcher.nextDeadline()).isEqualTo(Parts.FETCH_MICROS / 2);
    pass(Parts.FETCH_MICROS / 2);
    pass(Parts.FETCH_MICROS);
    pass(Parts.FETCH_MICROS);
    assertThat(facts.sent).extracting(PartFixture.Sent::to).doesNotHaveDuplicates().hasSize(3);
    assertThat(facts.sent(Message.FetchValue.class)).hasSize(3);
    pass(Parts.FETCH_MICROS);
    assertThat(fetcher.nextDeadline() - facts.clock.now()).isEqualTo(2 * Parts.FETCH_MICROS);
  }

  @Test
  void whatCameIsNotAskedForAgain() {
    Slot slot = decidedWithoutValue();
    facts.values.add(slot, facts.emptyBatch(1, 0));
    pass(Parts.FETCH_MICROS);
    assertThat(facts.sent).isEmpty();
    assertThat(fetcher.nextDeadline()).isEqualTo(Long.MAX_VALUE);
  }

  /** As of a slot that was put aside with a wrong state, and comes back. */
  @Test
  void nothingIsLateOfAProposalThatIsGone() {
    Batch batch = new Batch(facts.emptyBatch(1, 0).header(), List.of(Parts.request(1).reference()));
    parts.voter.onPropose(new Propose(1, 0, batch, List.of()), parts.facts.clock.now());
    facts.window.open(1).proposal = null;
    pass(Parts.FETCH_MICROS);
    assertThat(facts.sent).isEmpty();
  }

  @Test
  void theLeaderIsToldWhatIsMissingAndThenAll() {
    Request request = Parts.request(1);
    Batch empty = facts.emptyBatch(1, 0);
    Batch batch = new Batch(empty.header(), List.of(request.reference()));
    parts.voter.onPropose(new Propose(1, 0, batch, List.of()), parts.facts.clock.now());
    pass(Parts.REQUEST_MICROS / 4);
    assertThat(facts.sent).extracting(PartFixture.Sent::to).containsExactly(0, 0);
    assertThat(facts.sent(Message.Missing.class))
        .extracting(Message.Missing::lack)
        .containsExactly(Lack.LATE, Lack.ASKING);
    facts.pool.supply(request, false);
    facts.sent.clear();
    pass(2 * Parts.REQUEST_MICROS);
    assertThat(facts.sent(Message.Missing.class).get(0).lack()).isEqualTo(Lack.OVERDUE);
    assertThat(facts.sent(Message.FetchRequests.class).get(0).vouch()).isTrue();
    assertThat(facts.sent).extracting(PartFixture.Sent::to).containsOnly(PartFixture.ALL);
  }

  @Test
  void aMemberThatIsBehindWithItsClientsCallsNoneOfThemLate() {
    Batch batch = new Batch(facts.emptyBatch(1, 0).header(), List.of(Parts.request(1).reference()));
    parts.timeouts.onIntake(Parts.REQUEST_MICROS);
    parts.voter.onPropose(new Propose(1, 0, batch, List.of()), facts.clock.now());

    pass(Parts.REQUEST_MICROS / 8);

    assertThat(facts.sent).isEmpty();
  }

  /** Trace F127. */
  @Test
  void anOverloadDoesNotPutOffTheFirstQuestion() {
    Batch batch = new Batch(facts.emptyBatch(1, 0).header(), List.of(Parts.request(1).reference()));
    parts.timeouts.onOverload();
    parts.voter.onPropose(new Propose(1, 0, batch, List.of()), facts.clock.now());

    pass(Parts.REQUEST_MICROS / 4);

    assertThat(facts.sent(Message.Missing.class))
        .extracting(Message.Missing::lack)
        .contains(Lack.ASKING);
  }

  @Test
  void aRequestThatWasNotKeptIsFetchedAtOnceAndBlamesNobody() {
    Request request = Parts.request(1);
    facts.pool.offerDirect(request, -1, 0);
    facts.pool.setGone(request.client(), true, 0);
    facts.pool.dropAbandoned(1, 1);
    Batch batch = new Batch(facts.emptyBatch(1, 0).header(), List.of(request.reference()));
    parts.voter.onPropose(new Propose(1, 0, batch, List.of()), facts.clock.now());

    pass(Parts.FETCH_MICROS / 10);
    pass(2 * Parts.REQUEST_MICROS);

    assertThat(facts.sent(Message.Missing.class))
        .extracting(Message.Missing::lack)
        .containsExactly(Lack.ASKING, Lack.ASKING);
  }
}
