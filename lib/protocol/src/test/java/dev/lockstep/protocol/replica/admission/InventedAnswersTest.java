package dev.lockstep.protocol.replica.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.Certificate;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.replica.PartFixture;
import dev.lockstep.protocol.view.Views;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A leader disbelieves claims of answers only when it knows that it led. */
class InventedAnswersTest {
  private static final ClientId CLIENT = new ClientId(0, 1);

  private final PartFixture facts = PartFixture.voting(0, Views.byzantine(4, 1, 2));
  private final InventedAnswers answers =
      new InventedAnswers(facts.log, facts.window, facts.regency, facts.pool);

  private static Request request(long sequence) {
    return new Request(Request.Kind.ORDERED, CLIENT, 1L << 40, sequence, Bytes.EMPTY, Bytes.EMPTY);
  }

  private boolean isRefused(long answered) {
    facts.pool.offerDirect(request(1), 0, 0);
    return answers.isInvented(CLIENT, new Message.ClientRequest(request(2), 0, answered, false));
  }

  @Test
  void anInstanceThatBeganLaterShowsTheLie() {
    facts.window.open(1);
    assertThat(isRefused(1)).isFalse();
    facts.append();
    assertThat(isRefused(1)).as("its votes may be older than the claim").isFalse();
    facts.append();
    assertThat(isRefused(1)).isTrue();
    assertThat(isRefused(0)).as("without the claim").isFalse();
  }

  @Test
  void whatAnotherLeaderDecidedShowsNothing() {
    assertThat(isRefused(1)).isFalse();
    Batch batch = facts.emptyBatch(1, 0);
    facts.log.append(batch, new Certificate(1, 1, batch.digest(), List.of()), List.of());
    assertThat(isRefused(1)).isFalse();
  }
}
