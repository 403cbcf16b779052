package dev.lockstep.protocol.state;

import static dev.lockstep.protocol.state.Script.ALICE;
import static dev.lockstep.protocol.state.Script.SECOND;
import static dev.lockstep.protocol.state.Script.START;
import static dev.lockstep.protocol.state.Script.limits;
import static dev.lockstep.protocol.state.Script.ordered;
import static dev.lockstep.protocol.state.Script.verdicts;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.rules.DeliveryRule;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.Views;
import org.junit.jupiter.api.Test;

/** A log of release 7ce7ce7 keeps its meaning where the delivery rules have changed since. */
class LegacyRulesTest {
  @Test
  void oneClientMayOpenTheLastSessions() {
    Script script = new Script(limits(4, 40, 40, 1000), DeliveryRule.LEGACY);
    for (int i = 0; i < 39; i++) {
      script.session(ALICE, i);
    }
    assertThat(verdicts(script.batch(script.open(ALICE, 50), script.open(ALICE, 51))))
        .containsExactly(Verdict.OPENED, Verdict.REFUSED);
  }

  @Test
  void theNewestRulesReserveTheLastSessions() {
    Script script = new Script(limits(4, 40, 40, 1000), DeliveryRule.LEGACY);
    View before = Views.byzantine(4, 1, 1).withRulesVersion(4);
    script.sessions.time().follow(at -> at <= 39 ? before : before.withRulesVersion(5));
    for (int i = 0; i < 39; i++) {
      script.session(ALICE, i);
    }
    assertThat(verdicts(script.batch(script.open(ALICE, 50), script.open(Script.BOB, 51))))
        .containsExactly(Verdict.REFUSED, Verdict.OPENED);
  }

  @Test
  void everySessionRemembersItsWholeWindow() {
    Script script = new Script(limits(16, 2, 2, 100_000), DeliveryRule.LEGACY);
    long session = script.session(ALICE, 1);
    for (long sequence = 1; sequence <= 16; sequence++) {
      script.batch(ordered(ALICE, session, sequence));
    }
    assertThat(verdicts(script.batch(ordered(ALICE, session, 1, "other"))))
        .containsExactly(Verdict.CONFLICT);
  }

  @Test
  void timeThatRanAheadWaitsForTheClocks() {
    Script script = new Script(limits(4, 4, 4, 1000), DeliveryRule.LEGACY);
    long ahead = START + 3600 * SECOND;
    script.proposed(ahead);
    script.proposed(START);
    assertThat(script.proposed(START + 10 * SECOND).timeMicros()).isEqualTo(ahead + 2);
  }

  @Test
  void theScheduleDoesNotDependOnWhereAReplicaBeganToCount() {
    CheckpointSchedule early = new CheckpointSchedule(10, CheckpointSchedule.NO_BYTE_LIMIT);
    CheckpointSchedule late = new CheckpointSchedule(10, CheckpointSchedule.NO_BYTE_LIMIT);
    early.onDelivered(1, 1, 100);
    early.onDelivered(2, 1, 100);
    late.onDelivered(2, 1, 100);
    assertThat(early.snapshot()).isEqualTo(late.snapshot());
  }
}
