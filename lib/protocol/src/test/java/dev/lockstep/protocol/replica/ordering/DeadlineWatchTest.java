package dev.lockstep.protocol.replica.ordering;

import static dev.lockstep.protocol.replica.PartFixture.PERIOD;
import static dev.lockstep.protocol.replica.PartFixture.TIMEOUT;
import static dev.lockstep.protocol.replica.PartFixture.WALL;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.replica.PartFixture;
import dev.lockstep.protocol.replica.facts.ServiceDeadline;
import dev.lockstep.protocol.rules.DeliveryRule;
import dev.lockstep.protocol.rules.ProgressRule;
import dev.lockstep.protocol.state.GroupTime;
import dev.lockstep.protocol.view.Views;
import org.junit.jupiter.api.Test;

/** The timer for a deadline of the service (RULES 56). */
class DeadlineWatchTest {
  private final PartFixture facts = PartFixture.voting(1, Views.byzantine(4, 1, PartFixture.W));
  private final GroupTime time = new GroupTime(DeliveryRule.STANDARD);
  private final ServiceDeadline deadline = new ServiceDeadline(facts.clock, time);
  private final DeadlineWatch watch =
      new DeadlineWatch(
          facts.clock,
          facts.clocks,
          facts.window,
          facts.regency,
          facts.timeouts,
          deadline,
          facts.suspicions::add,
          ProgressRule.STANDARD);

  private void pass(long micros) {
    for (long passed = 0; passed < micros; passed += PERIOD) {
      facts.advance(PERIOD);
      watch.onTime();
    }
  }

  @Test
  void leaderIsSuspectedOnlyAfterTheDeadline() {
    deadline.set(WALL + 10 * TIMEOUT);
    pass(11 * TIMEOUT);
    assertThat(facts.suspicions).isEmpty();
    pass(20 * TIMEOUT);
    assertThat(facts.suspicions).contains("a deadline of the service has passed");
  }

  @Test
  void batchThatReachesTheDeadlineEndsTheWatch() {
    deadline.set(WALL + TIMEOUT);
    pass(TIMEOUT);
    time.advance(1, WALL + TIMEOUT);
    pass(30 * TIMEOUT);
    assertThat(facts.suspicions).isEmpty();
  }

  @Test
  void decisionThatWaitsForThisReplicaBlamesNobody() {
    deadline.set(WALL + TIMEOUT);
    facts.window.open(1).consensus.decide(facts.chain.certificate(1));
    pass(30 * TIMEOUT);
    assertThat(facts.suspicions).isEmpty();
  }
}
