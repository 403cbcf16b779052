package dev.lockstep.protocol.replica.regency;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.replica.PartFixture;
import dev.lockstep.protocol.replica.requests.LeaderTrial;
import dev.lockstep.protocol.rules.ProgressRule;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.Policy;
import dev.lockstep.protocol.view.View;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeaderWatchTest {
  private LeaderTrial trial;
  private PartFixture facts;
  private Stops stops;
  private LeaderWatch watch;

  private void start(int self, long termMicros, Integer... weights) {
    facts =
        new PartFixture(
            self,
            View.genesis(
                View.Mode.BYZANTINE,
                4,
                List.of(weights),
                1,
                Limits.defaults(View.RequestAuthentication.VOUCHED)
                    .with(Policy.DEFAULT.withLeaders(true, termMicros))));
    stops =
        new Stops(
            self,
            facts.views,
            facts.clock,
            facts.out,
            facts.log,
            facts.regency,
            facts.voice,
            facts.timeouts,
            facts.grants,
            RegencyParts.preVote(facts),
            ProgressRule.STANDARD,
            facts.life);
    trial = new LeaderTrial(facts.pool, ProgressRule.STANDARD);
    watch =
        new LeaderWatch(
            facts.clock,
            facts.regency,
            facts.timeouts,
            trial,
            facts.pool,
            stops,
            ProgressRule.STANDARD);
    facts.life.add(watch);
  }

  /** So many periods, in each of which one client per argument has a late or a timely request. */
  private void pass(int periods, boolean... late) {
    for (int period = 0; period < periods; period++) {
      for (int client = 0; client < late.length; client++) {
        trial.all().add(new ClientId(0, client), late[client], 1);
        trial.proven().add(new ClientId(0, client), late[client], 1);
      }
      facts.advance(LeaderWatch.PERIOD_MICROS);
      watch.onTime();
    }
  }

  @Test
  void complainsWhenMostClientsAreLateThreeTimesInARow() {
    start(3, 0, 1, 1, 1, 1);
    pass(5, true, false);
    pass(2, true, true, false);
    pass(4, false);
    pass(2, true, true, false);
    pass(30);
    assertThat(facts.regency.isAsking()).isFalse();

    pass(1, true, true, false);

    assertThat(facts.regency.asked()).isEqualTo(1);
  }

  @Test
  void idleTimeResetsThePauseToo() {
    start(9, 0, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1);
    assertThat(List.of(secondsToComplain(), secondsToComplain())).containsExactly(3, 10);

    pass(LeaderWatch.CALM_PERIODS);

    assertThat(List.of(secondsToComplain(), secondsToComplain())).containsExactly(3, 10);
  }

  @Test
  void complaintsBecomeRarerUntilALeaderIsTimely() {
    start(9, 0, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1);

    assertThat(
            List.of(
                secondsToComplain(), secondsToComplain(), secondsToComplain(), secondsToComplain()))
        .containsExactly(3, 10, 20, 40);
    pass(3, false);
    assertThat(secondsToComplain()).isEqualTo(77);
    pass(LeaderWatch.CALM_PERIODS, false);
    assertThat(List.of(secondsToComplain(), secondsToComplain())).containsExactly(3, 10);
  }

  private int secondsToComplain() {
    int seconds = 0;
    for (; seconds < 1_000 && !facts.regency.isAsking(); seconds++) {
      pass(1, true);
    }
    stops.install(facts.regency.asked());
    return seconds;
  }

  @Test
  void termGoesToTheNextHeavyMemberAndAnIdleGroupKeepsIt() {
    start(1, 5_000_000, 2, 1, 1, 2, 1);
    pass(5);
    assertThat(facts.regency.isAsking()).isFalse();
    pass(1);
    assertThat(facts.regency.asked()).isEqualTo(3);

    stops.install(3);
    pass(20);

    assertThat(facts.regency.isAsking()).isFalse();
  }

  @Test
  void leaderDoesNotDeposeItself() {
    start(0, 5_000_000, 1, 1, 1, 1);

    pass(20, true);

    assertThat(facts.regency.isAsking()).isFalse();
  }

  @Test
  void oneTimelySecondInThreeDoesNotSaveALeader() {
    start(3, 0, 1, 1, 1, 1);

    for (int i = 0; i < 2; i++) {
      pass(2, true);
      pass(1, false);
    }

    assertThat(facts.regency.isAsking()).isTrue();
  }

  @Test
  void turnsOfADeadMemberDoNotRaiseTheTimeoutForGood() {
    start(1, 5_000_000, 2, 1, 1, 2, 1);

    for (int cycle = 0; cycle < 6; cycle++) {
      facts.timeouts.onProgress();
      pass(6);
      stops.install(facts.regency.asked());
      stops.install(5L * (cycle + 1));
    }

    assertThat(facts.timeouts.current()).isEqualTo(2 * PartFixture.TIMEOUT);
  }
}
