package dev.lockstep.protocol.state;

import static dev.lockstep.protocol.state.Script.ALICE;
import static dev.lockstep.protocol.state.Script.bytes;
import static dev.lockstep.protocol.state.Script.ordered;
import static dev.lockstep.protocol.state.Script.request;
import static dev.lockstep.protocol.state.Script.verdicts;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.Outcome;
import dev.lockstep.protocol.message.Request;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SystemOperationTest {
  private final Script script = new Script();
  private final Sessions sessions = script.sessions;

  /** Once, at its delivery and not by the service; sent again, it is answered as before. */
  @Test
  void theProtocolExecutesItsOwnOperations() {
    List<String> done = new ArrayList<>();
    sessions.on(
        Request.Kind.RECONFIGURE,
        (request, header, timeMicros) -> {
          assertThat(timeMicros).isEqualTo(script.now);
          done.add(request.sequence() + " at " + header.instance());
          return bytes("view 8");
        });
    long s = script.session(ALICE, 1);
    Request change = request(Request.Kind.RECONFIGURE, ALICE, s, 2, bytes("add 5"));

    script.batch(change);
    assertThat(verdicts(script.effects)).containsExactly(Verdict.OUT_OF_TURN);
    assertThat(done).isEmpty();

    script.batch(ordered(ALICE, s, 1), change, ordered(ALICE, s, 3), change);
    assertThat(verdicts(script.effects))
        .containsExactly(Verdict.EXECUTE, Verdict.DONE, Verdict.EXECUTE, Verdict.DUPLICATE);
    assertThat(done).containsExactly("2 at 3");
    assertThat(script.answers.get(1).reply().result()).isEqualTo(bytes("view 8"));
    assertThat(script.reply().result()).isEqualTo(bytes("view 8"));
    assertThat(script.reply().outcome()).isEqualTo(Outcome.EXECUTED);
  }

  @Test
  void anOperationThatIsUnknownHasItsPlaceAndNoEffect() {
    long s = script.session(ALICE, 1);

    script.batch(request(Request.Kind.RECONFIGURE, ALICE, s, 1, bytes("?")), ordered(ALICE, s, 2));

    assertThat(verdicts(script.effects)).containsExactly(Verdict.DONE, Verdict.EXECUTE);
    assertThat(script.answers.get(0).reply().result()).isEqualTo(Bytes.EMPTY);
  }
}
