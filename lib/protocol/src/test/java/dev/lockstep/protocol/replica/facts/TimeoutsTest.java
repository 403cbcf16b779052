package dev.lockstep.protocol.replica.facts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.replica.kernel.Clock;
import org.junit.jupiter.api.Test;

/** RULES 36. */
class TimeoutsTest {
  private final Clock clock = new Clock();
  private final Timeouts timeouts = new Timeouts(clock, () -> 100, 3);

  private void progress(int times) {
    for (int i = 0; i < times; i++) {
      timeouts.onProgress();
    }
  }

  @Test
  void startsAtTheBase() {
    assertThat(timeouts.current()).isEqualTo(100);
    progress(100);
    assertThat(timeouts.current()).isEqualTo(100);
  }

  @Test
  void whereRoundsAreSlowLossShowsLater() {
    assertThat(timeouts.lossAfter(20)).isEqualTo(20);
    timeouts.onTook(50);
    assertThat(timeouts.lossAfter(20)).isEqualTo(100);
  }

  @Test
  void aProposedRequestIsDelayedByTheIntakeButNotByUnreadRequests() {
    timeouts.onWaitedUnread(100);
    timeouts.onIntake(30);

    assertThat(timeouts.load()).isEqualTo(100);
    assertThat(timeouts.arrivalWithin()).isEqualTo(60);
  }

  @Test
  void theFirstChangeIsFree() {
    timeouts.onRegencyInstalled();
    assertThat(timeouts.current()).isEqualTo(100);
  }

  @Test
  void doublesWithoutProgressUpToTheCap() {
    long[] expected = {100, 200, 400, 800, 800, 800};
    for (long current : expected) {
      timeouts.onRegencyInstalled();
      assertThat(timeouts.current()).isEqualTo(current);
    }
  }

  @Test
  void progressBetweenChangesKeepsIt() {
    timeouts.onRegencyInstalled();
    timeouts.onRegencyInstalled();
    assertThat(timeouts.current()).isEqualTo(200);
    for (int i = 0; i < 5; i++) {
      progress(1);
      timeouts.onRegencyInstalled();
      assertThat(timeouts.current()).isEqualTo(200);
    }
  }

  @Test
  void fallsBackStepByStep() {
    for (int i = 0; i < 4; i++) {
      timeouts.onRegencyInstalled();
    }
    progress(3);
    assertThat(timeouts.current()).isEqualTo(800);
    progress(1);
    assertThat(timeouts.current()).isEqualTo(400);
    progress(4);
    assertThat(timeouts.current()).isEqualTo(200);
    progress(4);
    assertThat(timeouts.current()).isEqualTo(100);
    progress(50);
    assertThat(timeouts.current()).isEqualTo(100);
  }

  @Test
  void aChangeStartsTheCountOfProgressAnew() {
    for (int i = 0; i < 4; i++) {
      timeouts.onRegencyInstalled();
    }
    progress(3);
    timeouts.onRegencyInstalled();
    progress(3);
    assertThat(timeouts.current()).isEqualTo(800);
    progress(1);
    assertThat(timeouts.current()).isEqualTo(400);
  }

  @Test
  void mayBeToldNotToDouble() {
    Timeouts fixed = new Timeouts(clock, () -> 100, 0);
    for (int i = 0; i < 5; i++) {
      fixed.onRegencyInstalled();
    }
    assertThat(fixed.current()).isEqualTo(100);
  }

  /** A machine that is full of other work is no fault of the leader. */
  @Test
  void followsWhatRoundsTakeAndForgetsItSlowly() {
    Timeouts some = new Timeouts(clock, () -> 400_000, 6);
    some.onTook(10_000);
    assertThat(some.current()).isEqualTo(400_000);
    some.onTook(200_000);
    some.onTook(10_000);
    assertThat(some.current()).isEqualTo(Timeouts.PER_ROUND * 200_000);
    clock.set(Timeouts.HALVED_MICROS / 2, 0);
    assertThat(some.current()).isEqualTo(Timeouts.PER_ROUND * 150_000);
    clock.set(Timeouts.HALVED_MICROS, 0);
    assertThat(some.current()).isEqualTo(Timeouts.PER_ROUND * 100_000);
    clock.set(10 * Timeouts.HALVED_MICROS, 0);
    assertThat(some.current()).isEqualTo(400_000);
  }

  @Test
  void slownessIsBounded() {
    Timeouts some = new Timeouts(clock, () -> 400_000, 6);
    some.onTook(Long.MAX_VALUE);
    assertThat(some.current()).isBetween(3_199_000L, 3_200_000L);
    for (int i = 0; i < 10; i++) {
      some.onRegencyInstalled();
    }
    assertThat(some.current()).isEqualTo(400_000L << 6);
  }
}
