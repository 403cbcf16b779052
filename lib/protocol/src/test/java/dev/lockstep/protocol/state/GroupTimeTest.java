package dev.lockstep.protocol.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.rules.DeliveryRule;
import dev.lockstep.protocol.rules.ViewChangeRule;
import dev.lockstep.protocol.view.Extensions;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewChange;
import dev.lockstep.protocol.view.Views;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The group's time after clocks were wrong (RULES 7). */
class GroupTimeTest {
  private static final long SECOND = 1_000_000;
  private static final long HOUR = 3600 * SECOND;
  private static final long YEAR = 365 * 24 * HOUR;
  private static final long NOON = 50 * YEAR;
  private static final long NEVER = Long.MAX_VALUE;

  private final GroupTime time = new GroupTime(DeliveryRule.STANDARD);
  private View first = Views.managed(Views.byzantine(4, 1, 1)).withRulesVersion(4);
  private View second;
  private long instance;

  GroupTimeTest() {
    time.follow(at -> second != null && at >= second.firstInstance() ? second : first);
  }

  /** Returns how far the last one moved the time. */
  private long propose(long... times) {
    long before = 0;
    for (long proposed : times) {
      before = time.micros();
      time.advance(++instance, proposed);
    }
    return time.micros() - before;
  }

  private void correct() {
    second =
        ViewChangeRule.STANDARD.next(ViewChange.of(first).withCorrectedTime(), first, instance, 0);
  }

  @Test
  void keepsTheSpeedOfTheClocksAfterEachJump() {
    assertThat(propose(NOON + YEAR, NOON, NOON + 5 * SECOND)).isEqualTo(5 * SECOND);
    assertThat(propose(NOON + HOUR)).isEqualTo(1);
    assertThat(propose(NOON + 9 * SECOND, NOON + 11 * SECOND)).isEqualTo(2 * SECOND);
  }

  @Test
  void earlierRulesKeepTheirTimes() {
    first = Views.byzantine(4, 1, 1).withRulesVersion(3);
    assertThat(propose(NOON + YEAR, NOON, NOON + 4 * SECOND)).isEqualTo(2 * SECOND);
    assertThat(propose(NOON + HOUR, NOON + 9 * SECOND, NOON + 11 * SECOND)).isEqualTo(1);
    assertThat(time.nextBatchAt(NEVER, NOON)).isEqualTo(NEVER);
  }

  @Test
  void clocksThatWereBehindLeaveNoTrace() {
    propose(NOON, NOON - YEAR, NOON - YEAR + SECOND, NOON + 2 * SECOND);
    assertThat(time.micros()).isEqualTo(NOON + 2 * SECOND);
    assertThat(time.nextBatchAt(NEVER, NOON + 2 * SECOND)).isEqualTo(NEVER);
  }

  @Test
  void leaderGainsNothingByGoingToAndFro() {
    propose(NOON + YEAR, NOON);
    for (int i = 0; i < 100; i++) {
      propose(NOON - 32 * SECOND, NOON);
    }
    assertThat(time.micros() - NOON - YEAR).isLessThan(SECOND);
  }

  @Test
  void idleGroupNoticesTheReturnAndThenKeepsCounting() {
    propose(NOON + HOUR);
    assertThat(time.nextBatchAt(NEVER, NOON + HOUR)).isEqualTo(NEVER);
    assertThat(time.nextBatchAt(NEVER, NOON)).isZero();
    propose(NOON);
    assertThat(time.nextBatchAt(time.micros() + SECOND, NOON)).isEqualTo(NOON + SECOND);
    assertThat(time.nextBatchAt(NEVER, NOON)).isEqualTo(NOON + GroupTime.BEAT_MICROS);
  }

  @Test
  void correctionHappensOnce() {
    propose(NOON + YEAR, NOON);
    correct();
    assertThat(time.nextBatchAt(NEVER, NOON)).isZero();
    propose(NOON + SECOND);
    assertThat(time.micros()).isEqualTo(NOON + SECOND);
    assertThat(propose(NOON + YEAR, NOON + 2 * SECOND)).isEqualTo(1);
  }

  /** F108. */
  @Test
  void correctionWaitsForTheFirstProposal() {
    first = first.withRulesVersion(5);
    propose(NOON + YEAR, NOON);
    correct();
    assertThat(propose(0, 0)).isEqualTo(1);
    assertThat(time.nextBatchAt(NEVER, NOON)).isZero();
    propose(NOON + SECOND);
    assertThat(time.micros()).isEqualTo(NOON + SECOND);
  }

  @Test
  void noopDoesNotStopATimeThatIsAhead() {
    first = first.withRulesVersion(5);
    assertThat(propose(NOON + YEAR, NOON, 0, NOON + SECOND)).isEqualTo(SECOND);
  }

  @Test
  void correctionLeavesARightTimeAlone() {
    propose(NOON);
    correct();
    assertThat(propose(NOON - SECOND)).isEqualTo(1);
  }

  @Test
  void correctionForEarlierRulesIsNoChangeAsForEarlierReleases() {
    ViewChange of = ViewChange.of(first);
    Extensions third = new Extensions(Map.of(Extensions.Key.RULES, 3, Extensions.Key.TIME, 1));
    ViewChange forged =
        new ViewChange(
            of.base(),
            of.members(),
            of.learners(),
            of.faults(),
            of.limits(),
            of.managers(),
            of.leader(),
            of.revoked(),
            List.of(),
            true,
            third);
    assertThat(read(forged)).isNull();
    assertThat(read(of.withCorrectedTime()).change()).isEqualTo(of.withCorrectedTime());
  }

  private static ViewChange.Request read(ViewChange change) {
    return ViewChange.Request.decodeOrNull(
        new ViewChange.Request(change, List.of(), List.of()).encode());
  }

  @Test
  void opensOfAWrongDateTakeNoRoomAfterTheCorrection() {
    Opens<String> opens = new Opens<>(String::length);
    ClientId client = new ClientId(0, 1);
    opens.add(client, 1, NOON + YEAR, "wrong");
    opens.add(client, 2, NOON + HOUR, "right");
    List<String> forgotten = new ArrayList<>();
    opens.forget(NOON, HOUR, forgotten::add);
    assertThat(forgotten).containsExactly("wrong");
    assertThat(opens.count(client)).isOne();
  }
}
