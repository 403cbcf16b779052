package dev.lockstep.protocol.replica.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.OpenSession;
import dev.lockstep.protocol.message.Outcome;
import dev.lockstep.protocol.message.Reference;
import dev.lockstep.protocol.port.ClientPush;
import dev.lockstep.protocol.replica.PartFixture;
import dev.lockstep.protocol.replica.admission.Pushes;
import dev.lockstep.protocol.replica.admission.Replies;
import dev.lockstep.protocol.rules.ProgressRule;
import dev.lockstep.protocol.state.Effects;
import dev.lockstep.protocol.state.ReplyCache;
import dev.lockstep.protocol.state.Verdict;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Who is answered when the service has executed what was delivered. */
class ExecutionQueueTest {
  private static final ClientId CLIENT = new ClientId(0, 1);

  private final PartFixture facts = new PartFixture(1);
  private final ReplyCache held = new ReplyCache(facts.view.limits());
  private final ExecutionQueue executing =
      new ExecutionQueue(
          facts.views,
          held,
          new Replies(1, facts.views, facts.log, facts.voice, held, facts),
          new Pushes(facts.voice, ProgressRule.STANDARD, facts));

  /** A session was opened; the turn of the other request had not come. */
  private void deliver(long instance) {
    OpenSession open = new OpenSession(instance, PartFixture.WALL + 30_000_000, 0);
    Effects.Effect later = effect(0, Verdict.OUT_OF_TURN, 0, null);
    Effects.Effect opened = effect(1, Verdict.OPENED, instance << 16 | 1, open);
    executing.add(
        new Effects(instance, PartFixture.WALL, List.of(later, opened), List.of(), List.of()),
        new int[] {-1, -1});
  }

  private static Effects.Effect effect(int index, Verdict verdict, long session, OpenSession open) {
    Reference reference = new Reference(CLIENT, 0, 0, new Digest(index, 0, 0, 0));
    return new Effects.Effect(index, reference, verdict, session, 0, -1, open, null);
  }

  @Test
  void eachIsAnsweredWhoseTurnItWas() {
    deliver(1);
    Runnable send = executing.onExecuted(1, List.of(), List.of());
    assertThat(facts.replies).as("its checkpoint may come first").isEmpty();
    send.run();
    assertThat(facts.replies)
        .singleElement()
        .isInstanceOfSatisfying(
            Message.Reply.class, reply -> assertThat(reply.outcome()).isEqualTo(Outcome.OPENED));
  }

  /** Thousands of old decisions would otherwise be thousands of replies that nobody waits for. */
  @Test
  void whatWasAnsweredBeforeARestartIsHeldAndNotSentAgain() {
    executing.onReplayed(1);
    deliver(1);
    deliver(2);
    executing.onExecuted(1, List.of(), List.of()).run();
    assertThat(facts.replies).isEmpty();
    assertThat(held.lastInstance()).isEqualTo(1);
    executing.onExecuted(2, List.of(), List.of()).run();
    assertThat(facts.replies).hasSize(1);
  }

  @Test
  void pushesLeaveOnlyFromAProvedStateAndNotAgainAfterARestart() {
    executing.onReplayed(1);
    executeWithPush(1);
    facts.voice.setTentative(true);
    executeWithPush(2);
    assertThat(facts.replies).isEmpty();

    facts.voice.setTentative(false);
    Message.Push push = executeWithPush(3);
    assertThat(facts.replies).hasSize(2).endsWith(push);
  }

  private Message.Push executeWithPush(long instance) {
    Message.Push push = new Message.Push(instance, 0, 0, Bytes.EMPTY);
    deliver(instance);
    executing.onExecuted(instance, List.of(), List.of(new ClientPush(CLIENT, push))).run();
    return push;
  }
}
