package dev.lockstep.protocol.replica.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.message.LeaseMessage;
import dev.lockstep.protocol.replica.PartFixture;
import dev.lockstep.protocol.rules.LeaseRule;
import dev.lockstep.protocol.view.LeasePolicy;
import dev.lockstep.protocol.view.RulesVersion;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.Views;
import org.junit.jupiter.api.Test;

/** RULES 47: when a follower grants a lease, and for how long that binds it. */
class LeaseGrantorTest {
  static final long LENGTH = 1_100_000;
  static final View VIEW =
      LeasePolicy.with(Views.crash(3, 1, 3).withRulesVersion(RulesVersion.SECOND), LENGTH);

  private PartFixture facts = new PartFixture(1, VIEW);

  private LeaseGrantor grantor() {
    return new LeaseGrantor(
        facts.out, facts.regency, facts.voice, facts.grants, LeaseRule.STANDARD);
  }

  private static LeaseMessage ask(int view, long regency, long tenure) {
    return new LeaseMessage(LeaseMessage.Step.ASK, view, regency, tenure, 5);
  }

  private void assertRefused(int from, LeaseMessage ask) {
    grantor().onAsk(from, ask);
    assertThat(facts.sent).isEmpty();
    assertThat(facts.grants.areBinding()).isFalse();
  }

  @Test
  void grantBindsFromItsArrival() {
    facts.at(200);
    grantor().onAsk(0, ask(0, 0, 7));
    assertThat(facts.sent).containsExactly(new PartFixture.Sent(0, ask(0, 0, 7).granted()));
    assertThat(facts.grants.end()).isEqualTo(200 + LENGTH);
  }

  @Test
  void onlyTheLeaderOfThisViewAndRegencyGetsOne() {
    assertRefused(2, ask(0, 0, 7));
    assertRefused(0, ask(1, 0, 7));
    assertRefused(0, ask(0, 3, 7));
  }

  @Test
  void noneWhileItWantsAnotherLeader() {
    facts.regency.ask(1);
    assertRefused(0, ask(0, 0, 7));
  }

  @Test
  void noneAfterItHasLostItsVotes() {
    facts.voice.learn();
    assertRefused(0, ask(0, 0, 7));
  }

  @Test
  void noneInByzantineModeOrUnderTheFirstRules() {
    facts = new PartFixture(1, LeasePolicy.with(Views.crash(3, 1, 3), LENGTH));
    assertRefused(0, ask(0, 0, 7));
    View byzantine = Views.byzantine(4, 1, 3).withRulesVersion(RulesVersion.SECOND);
    facts = new PartFixture(1, LeasePolicy.with(byzantine, LENGTH));
    assertRefused(0, ask(0, 0, 7));
  }

  @Test
  void releaseEndsItsOwnTenureOnly() {
    grantor().onAsk(0, ask(0, 0, 7));
    facts.at(100);
    grantor().onAsk(0, ask(0, 0, 8));
    grantor().onRelease(0, ask(0, 0, 7));
    grantor().onRelease(2, ask(0, 0, 8));
    assertThat(facts.grants.end()).isEqualTo(100 + LENGTH);
    grantor().onRelease(0, ask(0, 0, 8));
    assertThat(facts.grants.end()).isEqualTo(LENGTH);
  }

  @Test
  void restartBindsOnlyWhereThereAreLeases() {
    facts.grants.onRestart();
    assertThat(facts.grants.end()).isEqualTo(LENGTH);
    facts = new PartFixture(1, LeasePolicy.with(VIEW, 0));
    facts.grants.onRestart();
    assertThat(facts.grants.areBinding()).isFalse();
  }

  private boolean bindsAfterRestart(long promise, boolean isSameGeneration, int asker, long asked) {
    facts = new PartFixture(1, VIEW);
    facts.append();
    facts.grants.onRestart();
    facts.grants.onRestored(1, promise, instance -> isSameGeneration);
    facts.grants.onAsked(asker, asked);
    return facts.grants.areBinding();
  }

  @Test
  void aRestartBindsUntilEveryPossibleHolderHasGivenUp() {
    assertThat(bindsAfterRestart(0, true, 0, 1)).isFalse();
    assertThat(bindsAfterRestart(1, true, 0, 1)).as("it led regency 1 itself").isFalse();
    assertThat(bindsAfterRestart(0, true, 0, 0)).isTrue();
    assertThat(bindsAfterRestart(0, true, 2, 1)).isTrue();
    assertThat(bindsAfterRestart(2, true, 0, 3)).as("replica 2 may hold one").isTrue();
    assertThat(bindsAfterRestart(0, false, 0, 1)).as("no decision since a restore").isTrue();
  }
}
