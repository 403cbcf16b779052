package dev.lockstep.protocol.replica.regency;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Signals;
import dev.lockstep.protocol.replica.PartFixture;
import dev.lockstep.protocol.rules.ProgressRule;
import org.junit.jupiter.api.Test;

/** RULES 52, 54: when a replica says that it cannot vote, and when it gives up the lead. */
class AbilityTest {
  private final PartFixture facts = new PartFixture(0);
  private final Ability ability =
      new Ability(
          facts.views,
          facts.clock,
          facts.regency,
          facts.peers,
          facts.timeouts,
          ProgressRule.STANDARD);

  private boolean isUnableLater(boolean mayVote, long work) {
    facts.at(facts.clock.now() + 2 * PartFixture.TIMEOUT);
    for (int peer = 1; peer < 4; peer++) {
      facts.peers.onStatus(peer, new Message.Status(0, 0, 0, true, 0, -Signals.UNABLE));
    }
    ability.review(mayVote, work);
    return facts.peers.signals(0, Signals.UNABLE);
  }

  @Test
  void aBusyDiskIsNoFaultWhileItFinishesRecords() {
    assertThat(isUnableLater(true, 1)).isFalse();
    assertThat(isUnableLater(true, 2)).isFalse();
    assertThat(isUnableLater(true, 2)).isTrue();
    assertThat(isUnableLater(true, 0)).isFalse();
  }

  @Test
  void aLeaderMakesWayOnlyForAQuorum() {
    isUnableLater(false, 0);
    isUnableLater(false, 0);
    for (int peer = 1; peer < 4; peer++) {
      assertThat(ability.isInTheWay()).isFalse();
      facts.peers.onStatus(peer, new Message.Status(0, 0, 0, true, 0, 0));
    }
    assertThat(ability.isInTheWay()).isTrue();
  }

  @Test
  void aReplicaThatHearsNobodyCannotVote() {
    ability.review(true, 0);
    assertThat(facts.peers.signals(0)).isEqualTo(Signals.UNABLE);
  }
}
