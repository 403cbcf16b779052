package dev.lockstep.protocol.replica.regency;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Signals;
import dev.lockstep.protocol.replica.PartFixture;
import dev.lockstep.protocol.replica.facts.Timeouts;
import dev.lockstep.protocol.rules.ProgressRule;
import org.junit.jupiter.api.Test;

/** RULES 54: whose return ends the back-off. */
class ReturnsTest {
  private static final long PERIOD = 100_000;

  private final PartFixture facts = new PartFixture(2);
  private final Timeouts timeouts = new Timeouts(facts.clock, () -> 4 * PERIOD, 6);
  private final Returns returns =
      new Returns(
          facts.views,
          facts.clock,
          facts.peers,
          facts.regency,
          timeouts,
          ProgressRule.STANDARD,
          PERIOD,
          () -> {});

  private boolean endsBackOffAfter(int periods, long signals) {
    timeouts.onRegencyInstalled();
    timeouts.onRegencyInstalled();
    facts.at(facts.clock.now() + periods * PERIOD);
    facts.peers.onStatus(1, new Message.Status(0, 0, 0, true, 0, -signals));
    returns.onHeard(1);
    return !timeouts.isDoubled();
  }

  @Test
  void eachReturnNeedsTwiceTheAbsenceUntilThereIsProgress() {
    assertThat(endsBackOffAfter(6, 0)).isTrue();
    assertThat(endsBackOffAfter(6, 0)).isFalse();
    assertThat(endsBackOffAfter(11, 0)).isTrue();
    assertThat(endsBackOffAfter(11, 0)).isFalse();
    timeouts.onProgress();
    assertThat(endsBackOffAfter(6, 0)).isTrue();
  }

  /** F107. */
  @Test
  void anOldDecisionThatTheMemberBringsDoesNotKeepTheBackOff() {
    facts.regency.install(1);
    timeouts.onRegencyInstalled();
    timeouts.onRegencyInstalled();
    facts.at(facts.clock.now() + 6 * PERIOD);
    timeouts.onProgress();
    returns.onHeard(1);
    assertThat(timeouts.isDoubled()).isFalse();
  }

  @Test
  void aMemberIsAbsentWhileItCannotVote() {
    assertThat(endsBackOffAfter(6, Signals.UNABLE)).isFalse();
    assertThat(endsBackOffAfter(1, 0)).isTrue();
  }

  @Test
  void underLoadAMemberThatIsMerelyLateHasNotReturned() {
    endsBackOffAfter(1, 0);
    timeouts.onOverload();

    assertThat(endsBackOffAfter(11, 0)).isFalse();
    assertThat(endsBackOffAfter(40, 0)).isTrue();
  }
}
