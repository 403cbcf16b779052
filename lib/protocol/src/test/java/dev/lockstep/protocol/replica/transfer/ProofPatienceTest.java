package dev.lockstep.protocol.replica.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.replica.PartFixture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How long a state waits for others to prove it. */
class ProofPatienceTest {
  private static final long PATIENCE = 20 * PartFixture.PERIOD;

  private final PartFixture facts = new PartFixture(0);
  private final ProofPatience patience =
      new ProofPatience(facts.clock, facts.log, PartFixture.PERIOD);

  @BeforeEach
  void begin() {
    patience.begin();
  }

  private boolean isOverAfter(long micros) {
    facts.advance(micros);
    return patience.isOver(false, false);
  }

  @Test
  void endsWhenNothingComesForward() {
    assertThat(isOverAfter(PATIENCE)).isFalse();
    assertThat(isOverAfter(1)).isTrue();
  }

  @Test
  void beginsAnewWithEachDeliveryAndWhileACheckpointIsTaken() {
    facts.advance(PATIENCE);
    facts.deliverUpTo(1);
    assertThat(isOverAfter(1)).isFalse();
    facts.advance(PATIENCE + 1);
    assertThat(patience.isOver(true, false)).isFalse();
    assertThat(isOverAfter(PATIENCE)).isFalse();
    assertThat(isOverAfter(1)).isTrue();
  }

  @Test
  void isLongerWhereDecisionsAreToCome() {
    facts.advance(8 * PATIENCE);
    assertThat(patience.isOver(false, true)).isFalse();
    facts.advance(1);
    assertThat(patience.isOver(false, true)).isTrue();
  }

  @Test
  void doublesEachTimeUntilTheTransferIsOver() {
    patience.lengthen();
    assertThat(isOverAfter(2 * PATIENCE)).isFalse();
    assertThat(isOverAfter(1)).isTrue();
    patience.reset();
    patience.begin();
    assertThat(isOverAfter(PATIENCE + 1)).isTrue();
  }
}
