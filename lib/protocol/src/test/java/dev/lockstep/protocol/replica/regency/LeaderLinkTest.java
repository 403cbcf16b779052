package dev.lockstep.protocol.replica.regency;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.replica.PartFixture;
import dev.lockstep.protocol.replica.kernel.Timers;
import dev.lockstep.protocol.rules.RequestRule;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.View;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeaderLinkTest {
  private final PartFixture facts =
      new PartFixture(
          3,
          View.genesis(
              View.Mode.BYZANTINE,
              4,
              List.of(1, 1, 1, 1),
              1,
              Limits.defaults(View.RequestAuthentication.VOUCHED)));
  private final List<Long> sent = new ArrayList<>();
  private final LeaderLink link =
      new LeaderLink(
          facts.views,
          facts.clock,
          facts.regency,
          facts.peers,
          facts.timeouts,
          RequestRule.STANDARD,
          () -> sent.add(facts.peers.othersLearnUntil()));

  private void pass(long micros) {
    facts.advance(micros);
    if (link.nextDeadline() <= facts.clock.now()) {
      link.onTime();
    }
    assertThat(link.nextDeadline()).isGreaterThan(facts.clock.now());
  }

  private void reports(int member, int leader) {
    facts.peers.onStatus(member, new Message.Status(0, 0, 0, true, 0, 0, -1L - leader, 0));
    pass(0);
  }

  @Test
  void reportsAfterTheGraceAndWithdrawsAtOnce() {
    link.onDisconnect(1);
    assertThat(link.nextDeadline()).isEqualTo(Timers.NEVER);
    link.onDisconnect(0);
    pass(facts.timeouts.base() / 8 - 1);
    assertThat(sent).isEmpty();

    pass(1);
    link.onReconnect(0);
    pass(0);

    assertThat(sent).containsExactly(-1L, 0L);
  }

  @Test
  void onlyFreshReportsOfAQuorumAboutThisLeaderShortenTheTimeout() {
    long usual = facts.timeouts.current();
    link.onDisconnect(0);
    pass(usual);
    reports(1, 0);
    reports(2, 1);
    assertThat(facts.timeouts.forLeader()).isEqualTo(usual);

    reports(2, 0);
    assertThat(facts.timeouts.forLeader()).isEqualTo(usual / 16);
    assertThat(facts.peers.somebodyWaits()).isFalse();

    pass(10_000_000);
    assertThat(facts.timeouts.forLeader()).isEqualTo(usual);
  }

  @Test
  void reportsOfOthersAloneChangeNothing() {
    reports(0, 0);
    reports(1, 0);
    reports(2, 0);

    assertThat(facts.timeouts.forLeader()).isEqualTo(facts.timeouts.current());
  }
}
