package dev.lockstep.protocol.replica.ordering;

import static dev.lockstep.protocol.replica.PartFixture.PERIOD;
import static dev.lockstep.protocol.replica.PartFixture.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.replica.PartFixture;
import dev.lockstep.protocol.rules.ProgressRule;
import dev.lockstep.protocol.view.Views;
import org.junit.jupiter.api.Test;

/** The timers that need no request (RULES 36). */
class InstanceWatchTest {
  private final PartFixture facts = PartFixture.voting(1, Views.byzantine(4, 1, PartFixture.W));
  private final InstanceWatch watch =
      new InstanceWatch(
          facts.clock,
          facts.window,
          facts.regency,
          facts.timeouts,
          facts.pool,
          facts.suspicions::add,
          ProgressRule.STANDARD);

  private void vote(long instance) {
    facts.values.add(facts.window.open(instance), facts.chain.batch(instance));
    facts.window.open(instance).consensus.vote(0, facts.chain.batch(instance));
  }

  private void pass(long micros) {
    for (long passed = 0; passed < micros; passed += PERIOD) {
      facts.advance(PERIOD);
      watch.onTime();
    }
  }

  private void failRegencies(int regencies) {
    for (int i = 0; i <= regencies; i++) {
      facts.timeouts.onRegencyInstalled();
    }
  }

  @Test
  void voteAboveAGapHasTwoTimeouts() {
    vote(2);
    facts.window.open(2).consensus.decide(facts.chain.certificate(2));
    pass(2 * TIMEOUT);
    assertThat(facts.suspicions).isEmpty();

    pass(PERIOD);

    assertThat(facts.suspicions).containsExactly("an instance stays open");
  }

  @Test
  void executedRequestsExtendTheDeadline() {
    vote(2);
    pass(TIMEOUT);
    facts.timeouts.onProgress();
    pass(2 * TIMEOUT);

    assertThat(facts.suspicions).isEmpty();
  }

  @Test
  void decisionThatWaitsForThisReplicaBlamesNobody() {
    vote(1);
    vote(2);
    facts.window.open(1).consensus.decide(facts.chain.certificate(1));
    pass(10 * TIMEOUT);

    assertThat(facts.suspicions).isEmpty();
  }

  @Test
  void idleTimeUndoesTheBackOff() {
    failRegencies(3);
    pass(5 * TIMEOUT);
    assertThat(facts.timeouts.current()).isEqualTo(4 * TIMEOUT);

    pass(8 * TIMEOUT);

    assertThat(facts.timeouts.current()).isEqualTo(TIMEOUT);
  }

  @Test
  void backOffStaysWhileAnInstanceIsOpen() {
    failRegencies(3);
    vote(1);
    pass(12 * TIMEOUT);

    assertThat(facts.timeouts.current()).isEqualTo(8 * TIMEOUT);
  }

  @Test
  void backOffStaysAsFarAsTheRoundTripsNeedIt() {
    failRegencies(3);
    for (int i = 0; i < 20; i++) {
      facts.timeouts.onRoundTrip(TIMEOUT);
      pass(TIMEOUT);
    }

    assertThat(facts.timeouts.current()).isEqualTo(4 * TIMEOUT);
  }
}
