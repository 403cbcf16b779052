package dev.lockstep.protocol.replica.delivery;

import static dev.lockstep.protocol.replica.delivery.ResultComparison.EVERY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.Message.Results;
import dev.lockstep.protocol.message.ServiceResult;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.replica.PartFixture;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Whoever executes something else than the others hears of it; f liars frighten nobody. */
class ResultComparisonTest {
  private final PartFixture facts = new PartFixture(0);
  private final ResultComparison comparison =
      new ResultComparison(facts.views, facts.voice, facts.out);

  private void execute(long from, long to, int answer) {
    for (long t = from; t <= to; t++) {
      ServiceResult result = ServiceResult.of(new Bytes(new byte[] {(byte) answer}));
      comparison.onExecuted(t, List.of(result));
    }
  }

  private Results said() {
    List<Results> said = facts.sent(Results.class);
    return said.get(said.size() - 1);
  }

  @Test
  void equalResultsAreEqual() {
    execute(1, EVERY, 1);
    for (int peer = 1; peer < 4; peer++) {
      comparison.onResults(peer, said());
    }
    assertThat(said().instance()).isEqualTo(EVERY);
    assertThat(facts.counted).isEmpty();
  }

  @Test
  void whoDiffersFromOneCorrectReplicaHearsOfItOnce() {
    comparison.onResults(1, new Results(EVERY, 5));
    execute(1, EVERY, 1);
    assertThat(facts.counted).isEmpty();
    comparison.onResults(2, new Results(EVERY, 6));
    comparison.onResults(3, new Results(EVERY, 7));
    assertThat(facts.counted).containsExactly(Event.DIVERGED);
    execute(EVERY + 1, 2 * EVERY, 1);
    comparison.onResults(1, said());
    comparison.onResults(2, said());
    comparison.onResults(3, new Results(2 * EVERY, 7));
    assertThat(facts.counted).hasSize(1);
  }

  @Test
  void resultsOfAnUnverifiedStateAreNeitherSentNorCompared() {
    comparison.onResults(1, new Results(EVERY, 5));
    comparison.onResults(2, new Results(EVERY, 5));
    facts.voice.setTentative(true);
    execute(1, EVERY + 1, 1);
    // A forged state can become the true one, when what was forged is overwritten.
    facts.voice.setTentative(false);
    execute(EVERY + 2, 2 * EVERY, 1);
    assertThat(facts.sent).isEmpty();
    assertThat(facts.counted).isEmpty();

    execute(2 * EVERY + 1, 3 * EVERY, 1);
    assertThat(said().instance()).isEqualTo(3 * EVERY);
  }

  /** What a replica did not execute itself it cannot compare. */
  @Test
  void nothingIsSaidOfResultsThatAreNotAllHere() {
    execute(5, EVERY, 1);
    execute(EVERY + 1, EVERY + 5, 1);
    execute(EVERY + 7, 2 * EVERY, 1);
    assertThat(facts.sent).isEmpty();
    execute(2 * EVERY + 1, 3 * EVERY, 1);
    assertThat(said().instance()).isEqualTo(3 * EVERY);
  }
}
