package dev.lockstep.protocol.state;

import static dev.lockstep.protocol.state.Script.ALICE;
import static dev.lockstep.protocol.state.Script.BOB;
import static dev.lockstep.protocol.state.Script.SECOND;
import static dev.lockstep.protocol.state.Script.START;
import static dev.lockstep.protocol.state.Script.limits;
import static dev.lockstep.protocol.state.Script.ordered;
import static dev.lockstep.protocol.state.Script.verdicts;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.message.Outcome;
import dev.lockstep.protocol.message.Request;
import org.junit.jupiter.api.Test;

/** Who wants much leaves the last of it to others. */
class ScarcityTest {
  /** Else a few clients that open all they may would shut out everybody. */
  @Test
  void whoHasManySessionsLeavesTheLastOnesToOthers() {
    Script crowded = new Script(limits(4, 40, 40, 1000));
    for (int i = 0; i < 36; i++) {
      crowded.session(ALICE, i);
    }
    assertThat(verdicts(crowded.batch(crowded.open(ALICE, 50), crowded.open(BOB, 1))))
        .containsExactly(Verdict.REFUSED, Verdict.OPENED);
  }

  /** What is remembered in all does not grow with the window of a session. */
  @Test
  void theLongestIdleSessionsRememberTheirLastRequestOnly() throws DecodeException {
    Script script = new Script(limits(16, 4, 4, 100_000));
    long[] ids = new long[3];
    for (int i = 0; i < ids.length; i++) {
      ids[i] = script.session(ALICE, i);
      for (long sequence = 1; sequence <= 7; sequence++) {
        script.batch(ordered(ALICE, ids[i], sequence));
      }
    }
    // The 17th of 16 trims the first session, which makes room for all that follows.
    assertThat(verdicts(script.batch(ordered(ALICE, ids[0], 3, "x"), ordered(BOB, ids[0], 7))))
        .containsExactly(Verdict.DUPLICATE, Verdict.EXPIRED);
    script.batch(ordered(ALICE, ids[0], 3));
    assertThat(script.reply().outcome()).isEqualTo(Outcome.FORGOTTEN);
    script.batch(ordered(ALICE, ids[0], 7));
    assertThat(script.reply().outcome()).isEqualTo(Outcome.EXECUTED);
    script.batch(ordered(ALICE, ids[0], 7, "x"), ordered(ALICE, ids[2], 3, "x"));
    assertThat(verdicts(script.effects)).containsExactly(Verdict.CONFLICT, Verdict.CONFLICT);

    assertThat(script.sessions.spineOrNull()).isEqualTo(script.cache.spineOrNull());
    Sessions restored = script.sessions.blank();
    restored.restore(script.sessions.snapshot());
    assertThat(restored.snapshot()).isEqualTo(script.sessions.snapshot());
  }

  /** Else it would outlive what is remembered of it, and open a second session. */
  @Test
  void anOpenWithALaterDeadlineIsOrderedAgain() {
    Script script = new Script();
    Request first = Script.open(ALICE, 1, START + 10 * SECOND, 0);
    Request later = Script.open(ALICE, 1, START + 20 * SECOND, 0);
    long session = script.batch(first).effects().get(0).session();
    assertThat(script.sessions.standing(first)).isEqualTo(Standing.DELIVERED);
    assertThat(script.sessions.standing(later)).isEqualTo(Standing.NEXT);
    script.batch(later);
    assertThat(script.sessions.standing(later)).isEqualTo(Standing.DELIVERED);
    assertThat(script.batchAfter(15 * SECOND, later).effects().get(0).session()).isEqualTo(session);
  }
}
