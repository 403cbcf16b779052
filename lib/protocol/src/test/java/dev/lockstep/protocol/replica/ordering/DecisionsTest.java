package dev.lockstep.protocol.replica.ordering;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.replica.PartFixture;
import dev.lockstep.protocol.replica.ordering.Decisions.Worth;
import dev.lockstep.protocol.view.Views;
import java.util.List;
import org.junit.jupiter.api.Test;

class DecisionsTest {
  private final Parts parts = new Parts(1, Views.byzantine(4, 1, 4));
  private final PartFixture facts = parts.facts;
  private final Decisions decisions = parts.decisions;

  private Message.Decision decision(Batch batch) {
    return new Message.Decision(batch, PartFixture.certificate(batch), List.of());
  }

  @Test
  void aProvedDecisionIsHeld() {
    Batch batch = facts.emptyBatch(1, 0);
    assertThat(decisions.onDecision(2, decision(batch))).isEqualTo(Worth.GOOD);
    assertThat(facts.window.slotOrNull(1).decidedValueOrNull()).isEqualTo(batch);
  }

  @Test
  void aDecisionThatDoesNotProveItselfIsFalse() {
    parts.certificatesAreValid = false;
    assertThat(decisions.onDecision(2, decision(facts.emptyBatch(1, 0)))).isEqualTo(Worth.FALSE);
    assertThat(facts.window.size()).isZero();
  }

  @Test
  void aCertificateOfAnotherValueProvesNothing() {
    Batch batch = facts.emptyBatch(1, 0);
    Batch other = facts.emptyBatch(1, 3);
    assertThat(
            decisions.onDecision(
                2, new Message.Decision(batch, PartFixture.certificate(other), List.of())))
        .isEqualTo(Worth.FALSE);
  }

  /** Its view is not known: nobody could say which quorum it takes. */
  @Test
  void whatIsProvedAboveTheWindowIsLeft() {
    decisions.onProvedDecision(PartFixture.certificate(facts.emptyBatch(5, 0)));
    assertThat(facts.window.size()).isZero();
  }

  @Test
  void whatIsDeliveredIsGoodAndNothingNew() {
    Batch batch = facts.emptyBatch(1, 0);
    facts.append();
    assertThat(decisions.onDecision(2, decision(batch))).isEqualTo(Worth.GOOD);
    assertThat(facts.window.size()).isZero();
  }

  @Test
  void aValueThatNobodyBoundIsDropped() {
    Batch batch = facts.emptyBatch(1, 0);
    facts.window.open(1);
    decisions.onValue(batch);
    assertThat(facts.window.slotOrNull(1).values).isEmpty();
    decisions.onProvedDecision(PartFixture.certificate(batch));
    decisions.onValue(batch);
    assertThat(facts.window.slotOrNull(1).values).hasSize(1);
  }
}
