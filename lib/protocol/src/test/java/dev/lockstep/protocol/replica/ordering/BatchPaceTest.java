package dev.lockstep.protocol.replica.ordering;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.View;
import org.junit.jupiter.api.Test;

/** How long a batch fills, in microseconds. */
class BatchPaceTest {
  private static final long PAUSE = 3_000;
  private static final long TIMEOUT = 1_000_000;
  private static final Limits LIMITS = Limits.defaults(View.RequestAuthentication.VOUCHED);

  private BatchPace pace = new BatchPace(PAUSE);
  private long now;
  private long instance;

  private void instancesTake(long micros, int count) {
    for (int i = 0; i < count; i++) {
      pace.onProposed(++instance, 1, 1, 0, now);
      now += micros;
      pace.onDelivered(instance, now);
    }
  }

  private long fillsBehindAnother(long timeout) {
    pace.onProposed(++instance, 1, 1, 0, now);
    return pace.fillsUntil(1, true, LIMITS, timeout) - now;
  }

  @Test
  void longWiresHoldNoBatchBack() {
    instancesTake(200_000, 50);
    assertThat(fillsBehindAnother(TIMEOUT)).isEqualTo(PAUSE);
  }

  @Test
  void onBusyMachinesABatchWaitsForTheOneBefore() {
    instancesTake(2_000, 1);
    instancesTake(7_000, 50);
    assertThat(fillsBehindAnother(TIMEOUT)).isBetween(7_000L, BatchPace.PER_DELAY * 5_000L);
  }

  @Test
  void theWaitEndsWithTheLoad() {
    instancesTake(2_000, 1);
    instancesTake(30_000, 50);
    instancesTake(2_000, 50);
    assertThat(fillsBehindAnother(TIMEOUT)).isEqualTo(PAUSE);
  }

  @Test
  void wiresThatBecameLongerAreLearned() {
    instancesTake(2_000, 1);
    instancesTake(50_000, 10_000);
    assertThat(fillsBehindAnother(TIMEOUT)).isLessThan(2 * PAUSE);
  }

  @Test
  void nobodyBecomesOverdueByWaiting() {
    instancesTake(2_000, 1);
    instancesTake(900_000, 50);
    assertThat(fillsBehindAnother(TIMEOUT)).isEqualTo(BatchPace.MOST_PAUSES * PAUSE);
    assertThat(fillsBehindAnother(80_000)).isEqualTo(80_000 / BatchPace.OF_TIMEOUT);
  }

  @Test
  void withoutAPauseNothingWaits() {
    pace = new BatchPace(0);
    instancesTake(2_000, 1);
    instancesTake(30_000, 50);
    pace.await(200);
    assertThat(pace.fillsUntil(1, false, LIMITS, TIMEOUT)).isLessThanOrEqualTo(now);
    assertThat(fillsBehindAnother(TIMEOUT)).isZero();
  }

  @Test
  void thoseWhoWereAnsweredAreWaitedForUntilAllAreBack() {
    instancesTake(20_000, 1);
    pace.await(200);
    pace.await(200);
    assertThat(pace.fillsUntil(199, false, LIMITS, TIMEOUT))
        .isEqualTo(now + BatchPace.RETURN_PAUSES * PAUSE);
    assertThat(pace.fillsUntil(200, false, LIMITS, TIMEOUT)).isLessThanOrEqualTo(now);
  }

  @Test
  void onBusyMachinesTheSameClientsHaveLongerToComeBack() {
    instancesTake(3_000, 1);
    instancesTake(6_000, 50);
    pace.await(400);
    pace.await(400);

    assertThat(pace.fillsUntil(250, false, LIMITS, TIMEOUT) - now).isBetween(15_000L, 18_000L);
  }

  @Test
  void callsThatComeByTheClockHaveNot() {
    instancesTake(3_000, 1);
    instancesTake(6_000, 50);
    pace.await(400);
    pace.await(400);
    pace.await(411);

    assertThat(pace.fillsUntil(250, false, LIMITS, TIMEOUT)).isEqualTo(now + PAUSE);
  }

  @Test
  void bundlesFillABatchWithMoreCommands() {
    pace.onProposed(++instance, 1, 1, 0, now);
    assertThat(pace.fillsUntil(LIMITS.batchRequests(), true, LIMITS, TIMEOUT)).isEqualTo(now);
    pace.onProposed(++instance, 1, 100, 0, now);
    assertThat(pace.fillsUntil(LIMITS.batchCommands() - 1, true, LIMITS, TIMEOUT))
        .isGreaterThan(now);
    assertThat(pace.fillsUntil(LIMITS.batchCommands(), true, LIMITS, TIMEOUT)).isEqualTo(now);
  }

  @Test
  void aChangeOfLeadersIsNoDelay() {
    instancesTake(2_000, 1);
    pace.onProposed(++instance, 1, 1, 0, now);
    pace.onRegency();
    now += TIMEOUT;
    pace.onDelivered(instance, now);
    assertThat(fillsBehindAnother(TIMEOUT)).isEqualTo(PAUSE);
  }
}
