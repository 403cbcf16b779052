package dev.lockstep.protocol.state;

import static dev.lockstep.protocol.state.Script.ALICE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Outcome;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.message.ServiceResult;
import dev.lockstep.protocol.port.Delivery;
import dev.lockstep.protocol.replica.delivery.BatchResults;
import dev.lockstep.protocol.view.Extensions;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.RulesVersion;
import dev.lockstep.protocol.view.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The service of these tests answers with the operation. */
class BatchResultsTest {
  private static final int CACHE_BYTES = 4000;
  private static final int SESSIONS = 4;
  private static final Limits LIMITS = Script.limits(4, 1000, 2000, CACHE_BYTES);

  private final Script script = new Script(LIMITS);

  /** What the results of the last batch held together. */
  private int keptBytes;

  private void execute(int rules, List<Request> batch) {
    Effects effects = script.deliver(script.now += 1000, batch.toArray(Request[]::new));
    List<Delivery.Command> commands =
        effects.effects().stream()
            .filter(each -> each.verdict() == Verdict.EXECUTE)
            .map(each ->
                new Delivery.Command(
                    each.index(),
                    ALICE,
                    each.session(),
                    each.reference().sequence(),
                    batch.get(each.index())))
            .toList();
    View view =
        View.genesis(View.Mode.CRASH, 1, List.of(1), 0, LIMITS)
            .raisedTo(new Extensions(Map.of(Extensions.Key.RULES, rules)));
    BatchResults results =
        new BatchResults(
            new Delivery(
                effects.instance(), 0, Digest.ZERO, 0, 0, commands, view, effects.disturbed()),
            CACHE_BYTES);
    commands.forEach(each -> results.add(ServiceResult.of(each.request().operation())));
    keptBytes = results.all().stream().mapToInt(each -> each.bytes().length()).sum();
    script.answers = script.cache.executed(Script.VIEW, effects, results.all());
  }

  @Test
  void longResultsMakeRoomAndShortOnesStay() {
    long one = script.session(ALICE, 1);
    long other = script.session(ALICE, 2);
    execute(
        RulesVersion.THIRD,
        List.of(
            Script.ordered(ALICE, one, 1, "ok"),
            Script.ordered(ALICE, one, 2, "a".repeat(3000)),
            Script.ordered(ALICE, other, 1, "b".repeat(3000))));

    assertThat(keptBytes).isEqualTo(3002);
    assertThat(script.answers)
        .extracting(each -> each.reply().outcome())
        .containsExactly(Outcome.EXECUTED, Outcome.FORGOTTEN, Outcome.EXECUTED);
  }

  @Test
  void underEarlierRulesTheCacheIsAsIfNothingWereDropped() {
    Script whole = new Script(LIMITS);
    Random random = new Random(1);
    long[] sessions = new long[SESSIONS];
    int forgotten = 0;
    for (int round = 0; round < 300; round++) {
      List<Request> batch = draw(random, sessions, round);
      execute(RulesVersion.THIRD, batch);
      whole.batch(batch.toArray(Request[]::new));
      assertThat(script.cache.snapshot()).as("round %d", round).isEqualTo(whole.cache.snapshot());
      forgotten += script.answers.equals(whole.answers) ? 0 : 1;
      follow(sessions, round);
    }
    assertThat(forgotten).isGreaterThan(100);
  }

  @Test
  void underTheFourthRulesNoBatchHoldsMuchMoreThanTheCache() throws Exception {
    Random random = new Random(2);
    long[] sessions = new long[SESSIONS];
    for (int round = 0; round < 300; round++) {
      execute(RulesVersion.FOURTH, draw(random, sessions, round));
      assertThat(keptBytes).isLessThanOrEqualTo(2 * CACHE_BYTES + CACHE_BYTES / 4);
      ReplyCache restored = script.cache.blank();
      restored.restore(script.cache.snapshot());
      assertThat(restored.heldBytes()).isEqualTo(script.cache.heldBytes());
      follow(sessions, round);
    }
  }

  /** Commands beyond the windows, requests to the protocol itself, and sessions that are closed. */
  private List<Request> draw(Random random, long[] sessions, int round) {
    List<Request> batch = new ArrayList<>();
    int[] sent = new int[SESSIONS];
    for (int left = random.nextInt(30); left > 0; left--) {
      int i = random.nextInt(SESSIONS);
      long sequence = script.sessions.lastExecuted(ALICE, sessions[i]) + ++sent[i];
      int choice = random.nextInt(16);
      if (sessions[i] == 0 || choice == 0) {
        batch.add(
            Script.open(
                ALICE, (long) round * SESSIONS + i, script.now + Script.SECOND, sessions[i]));
      } else {
        Request.Kind kind = choice == 1 ? Request.Kind.RECONFIGURE : Request.Kind.ORDERED;
        int length = random.nextInt(choice == 2 ? CACHE_BYTES + 500 : 1500);
        batch.add(
            Script.request(kind, ALICE, sessions[i], sequence, Script.bytes("x".repeat(length))));
      }
    }
    return batch;
  }

  private void follow(long[] sessions, int round) {
    for (Effects.Effect effect : script.effects.effects()) {
      if (effect.verdict() == Verdict.OPENED) {
        sessions[(int) effect.open().nonce() - round * SESSIONS] = effect.session();
      }
    }
  }
}
