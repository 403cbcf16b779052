package dev.lockstep.protocol.replica.facts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.replica.PartFixture;
import dev.lockstep.protocol.replica.kernel.Clock;
import dev.lockstep.protocol.replica.kernel.Work;
import dev.lockstep.protocol.rules.ProgressRule;
import dev.lockstep.protocol.view.Genesis;
import dev.lockstep.protocol.view.QuorumRule;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewHistory;
import dev.lockstep.protocol.view.Views;
import org.junit.jupiter.api.Test;

/** RULES 7: whose clock is wrong, as far as others can show it. */
class ClocksTest {
  private static final long NOON = 43_200_000_000L;
  private static final long HOUR = 3_600_000_000L;

  private final Clock clock = new Clock();
  private final Work work = new Work();

  private Clocks clocks(View view) {
    return clocks(view, new ViewHistory(0, view, QuorumRule.STANDARD));
  }

  private Clocks clocks(View view, ViewHistory views) {
    clock.set(5_000_000, NOON);
    return new Clocks(
        new Genesis(PartFixture.CLUSTER, view.mode(), view.window()),
        views,
        clock,
        new Timeouts(clock, () -> 400_000, 6),
        work,
        ProgressRule.STANDARD);
  }

  @Test
  void oneLiarDoesNotShowThatAClockIsWrong() {
    Clocks clocks = clocks(Views.byzantine(4, 1, 1));
    clocks.onTold(1, NOON + HOUR);
    clocks.onTold(2, NOON);
    clocks.onTold(3, NOON);
    assertThat(clocks.agree()).isTrue();
    clocks.onTold(2, NOON - HOUR);
    assertThat(clocks.agree()).isFalse();
  }

  /** Once failed: only members of the first view were heard. */
  @Test
  void whoJoinedLaterShowsItToo() {
    View first = Views.managed(Views.byzantine(4, 1, 1));
    ViewHistory views = new ViewHistory(0, first, QuorumRule.STANDARD);
    Clocks clocks = clocks(first, views);
    views.decide(
        Views.after(
            first,
            1,
            all ->
                all.withMember(new View.Member(4, 1))
                    .withMember(new View.Member(5, 1))
                    .without(1)
                    .without(2)));
    views.onDelivered(9);
    clocks.onTold(4, NOON + HOUR);
    assertThat(clocks.agree()).isTrue();
    clocks.onTold(5, NOON + HOUR);
    assertThat(clocks.agree()).isFalse();
  }

  @Test
  void inCrashModeAMajorityShowsIt() {
    Clocks clocks = clocks(Views.crash(3, 1, 1));
    clocks.onTold(1, NOON + HOUR);
    assertThat(clocks.agree()).isTrue();
    clocks.onTold(2, NOON + HOUR);
    assertThat(clocks.agree()).isFalse();
  }

  /** Without waiting for the next STATUS. */
  @Test
  void aStepOfTheOwnClockShowsAtOnce() {
    Clocks clocks = clocks(Views.crash(3, 1, 1));
    clocks.onTold(1, NOON);
    clocks.onTold(2, NOON);
    clock.set(6_000_000, NOON + 1_000_000);
    assertThat(clocks.agree()).isTrue();
    clock.set(7_000_000, NOON + HOUR);
    assertThat(clocks.agree()).isFalse();
    work.clear();
    clocks.onTold(1, NOON + 2_000_000);
    assertThat(clocks.agreed()).isFalse();
    clock.set(8_000_000, NOON + 3_000_000);
    clocks.onTold(1, NOON + 3_000_000);
    assertThat(clocks.agreed()).isTrue();
    assertThat(work.isAll()).isTrue();
  }

  @Test
  void whoTellsNothingDiffersFromNobody() {
    Clocks clocks = clocks(Views.crash(3, 1, 1));
    clocks.onTold(1, -1);
    clocks.onTold(2, -1);
    assertThat(clocks.agree()).isTrue();
  }

  @Test
  void longTimeoutDoesNotLetALeaderFeignALeap() {
    View view = Views.byzantine(4, 1, 1);
    clock.set(5_000_000, NOON);
    Clocks clocks =
        new Clocks(
            new Genesis(PartFixture.CLUSTER, view.mode(), view.window()),
            new ViewHistory(0, view, QuorumRule.STANDARD),
            clock,
            new Timeouts(clock, () -> HOUR, 6),
            work,
            ProgressRule.STANDARD);
    assertThat(clocks.accepts(NOON - 29_000_000, clock.now())).isTrue();
    assertThat(clocks.accepts(NOON - 40_000_000, clock.now())).isFalse();
  }
}
