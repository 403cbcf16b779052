package dev.lockstep.protocol.state;

import static dev.lockstep.protocol.state.Script.ALICE;
import static dev.lockstep.protocol.state.Script.BOB;
import static dev.lockstep.protocol.state.Script.ordered;
import static dev.lockstep.protocol.state.Script.verdicts;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RevokedSessionsTest {
  private final Script script = new Script();

  @Test
  void whoIsRevokedLosesHisSessionsAndGetsNoOthers() {
    long a = script.session(ALICE, 1);
    long b = script.session(BOB, 1);
    long last = script.sessions.lastInstance() + 1;
    script.sessions.refuse((client, instance) -> client.equals(ALICE) && instance > last);

    script.batch(ordered(ALICE, a, 1));
    assertThat(verdicts(script.effects)).as("before").containsExactly(Verdict.EXECUTE);
    script.batch(ordered(ALICE, a, 2), ordered(BOB, b, 1), script.open(ALICE, 2));
    assertThat(verdicts(script.effects))
        .containsExactly(Verdict.REFUSED, Verdict.EXECUTE, Verdict.REFUSED);
    assertThat(script.effects.ended()).containsExactly(a);
    assertThat(script.sessions.standing(ordered(ALICE, a, 3))).isEqualTo(Standing.VOID);
  }
}
