package dev.lockstep.protocol.state;

import static dev.lockstep.protocol.state.Script.ALICE;
import static dev.lockstep.protocol.state.Script.BOB;
import static dev.lockstep.protocol.state.Script.SECOND;
import static dev.lockstep.protocol.state.Script.ordered;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.RulesVersion;
import dev.lockstep.protocol.view.View;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** Sessions of dead clients give way to those of live ones (RULES 9, F117). */
@NullMarked
class IdleSessionsTest {
  private static Script under(int rulesVersion, int perClient, int total) {
    Limits limits = Script.limits(4, perClient, total, 1 << 20);
    View view =
        View.genesis(View.Mode.BYZANTINE, 1, List.of(1, 1, 1, 1), 1, limits)
            .withRulesVersion(rulesVersion);
    Script script = new Script(limits);
    script.sessions.time().follow(instance -> view);
    return script;
  }

  /** Its OPEN is forgotten with the next second. */
  private static Effects.Effect open(Script script, ClientId client) {
    long nonce = script.sessions.lastInstance();
    return script.batch(Script.open(client, nonce, script.now + 1500, 0)).effects().get(0);
  }

  private static void idle(Script script, int seconds) {
    for (int i = 0; i < seconds; i++) {
      script.batchAfter(SECOND);
    }
  }

  private static void assertRestorable(Script script) throws DecodeException {
    assertThat(script.sessions.spineOrNull()).isEqualTo(script.cache.spineOrNull());
    script.sessions.blank().restore(script.sessions.snapshot());
    script.cache.blank().restore(script.cache.snapshot());
  }

  @Test
  void theLongestIdleSessionOfTheIdentityEndsAndRunsNothingAgain() throws DecodeException {
    Script script = under(RulesVersion.NEWEST, 2, 100);
    long bobs = open(script, BOB).session();
    long used = open(script, ALICE).session();
    long dead = open(script, ALICE).session();
    script.batch(ordered(ALICE, dead, 1), ordered(ALICE, used, 1));
    idle(script, 5);
    script.sessions.restore(script.sessions.snapshot());

    assertThat(open(script, ALICE).verdict()).isEqualTo(Verdict.OPENED);

    assertThat(script.effects.ended()).containsExactly(dead);
    script.batch(ordered(ALICE, dead, 1), ordered(ALICE, used, 2), ordered(BOB, bobs, 1));
    assertThat(Script.verdicts(script.effects))
        .containsExactly(Verdict.EXPIRED, Verdict.EXECUTE, Verdict.EXECUTE);
    assertThat(script.sessions.shortages()).isEqualTo(1);
    assertRestorable(script);
  }

  @Test
  void anIdentityDoesNotEndItsOwnSessionsThatAreInUse() {
    Script script = under(RulesVersion.NEWEST, 2, 100);
    open(script, ALICE);
    open(script, ALICE);
    idle(script, 4);

    assertThat(open(script, ALICE).verdict()).isEqualTo(Verdict.REFUSED);
  }

  @Test
  void earlierRulesEndNoSession() {
    Script script = under(RulesVersion.FOURTH, 2, 3);
    open(script, ALICE);
    open(script, ALICE);
    open(script, BOB);
    idle(script, 6);

    assertThat(open(script, ALICE).verdict()).isEqualTo(Verdict.REFUSED);
    assertThat(open(script, BOB).verdict()).isEqualTo(Verdict.REFUSED);
  }

  @Test
  void manyIdentitiesShutNobodyOut() throws DecodeException {
    Script script = under(RulesVersion.NEWEST, 2, 4);
    long alices = script.session(ALICE, 1);
    for (int i = 1; i <= 20; i++) {
      script.batch(script.open(new ClientId(7, i), 1), ordered(ALICE, alices, i));

      assertThat(Script.verdicts(script.effects)).containsExactly(Verdict.OPENED, Verdict.EXECUTE);
      assertRestorable(script);
    }
  }

  @Test
  void anIdentityWithManyEndsOnlyItsOwn() {
    Script script = under(RulesVersion.NEWEST, 40, 40);
    long bobs = open(script, BOB).session();
    for (int i = 0; i < 35; i++) {
      open(script, ALICE);
    }
    idle(script, 5);
    for (int i = 0; i < 20; i++) {
      assertThat(open(script, ALICE).verdict()).isEqualTo(Verdict.OPENED);
    }

    assertThat(script.sessions.lastExecuted(BOB, bobs)).isZero();
  }
}
