package dev.lockstep.protocol.replica.facts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.replica.PartFixture;
import dev.lockstep.protocol.replica.facts.Early.Kind;
import dev.lockstep.protocol.view.Views;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class EarlyTest {
  private static final int W = 4;

  private final PartFixture facts = PartFixture.voting(1, Views.byzantine(4, 1, W));
  private final Early early = new Early(W, 4, facts.log);
  private final List<String> handled = new ArrayList<>();

  private void keep(Kind kind, int from, long instance, String what) {
    early.keep(kind, from, instance, () -> handled.add(what));
  }

  private boolean keepDecision(int from, long instance, int bytes) {
    Batch batch = facts.emptyBatch(instance, 0);
    Request body =
        new Request(
            Request.Kind.ORDERED,
            new ClientId(0, 1),
            1,
            1,
            new Bytes(new byte[bytes]),
            Bytes.EMPTY);
    Message.Decision decision =
        new Message.Decision(batch, PartFixture.certificate(batch), List.of(body));
    return early.keepDecision(from, decision, () -> handled.add("decision " + instance));
  }

  private List<String> handleUpTo(long instance) {
    handled.clear();
    for (Runnable next = early.pollOrNull(instance);
        next != null;
        next = early.pollOrNull(instance)) {
      next.run();
    }
    return handled;
  }

  @Test
  void whatCameIsHandledWhenItsInstanceIsReached() {
    keep(Kind.ACCEPT, 2, 6, "accept 6");
    keep(Kind.WRITE, 3, 6, "write 6 of 3");
    keep(Kind.WRITE, 2, 6, "write 6 of 2");
    keep(Kind.WRITE, 2, 5, "write 5");
    keepDecision(3, 6, 0);
    assertThat(handleUpTo(4)).isEmpty();
    assertThat(handleUpTo(5)).containsExactly("write 5");
    assertThat(handleUpTo(6))
        .containsExactly("decision 6", "write 6 of 2", "write 6 of 3", "accept 6");
    assertThat(early.size()).isZero();
  }

  @Test
  void ofEachKindOnlyTheLastIsKept() {
    for (int i = 0; i < 1_000; i++) {
      keep(Kind.WRITE, 2, 6, "write " + i);
      keep(Kind.PROPOSE, 0, 6, "propose " + i);
    }
    assertThat(early.size()).isEqualTo(2);
    assertThat(handleUpTo(6)).containsExactly("propose 999", "write 999");
  }

  @Test
  void whatIsDeliveredMeanwhileIsForgotten() {
    keep(Kind.WRITE, 2, 5, "write 5");
    keep(Kind.WRITE, 2, 6, "write 6");
    for (int i = 0; i < 5; i++) {
      facts.append();
    }
    assertThat(handleUpTo(9)).containsExactly("write 6");
  }

  @Test
  void votesAreKeptForTwoWindowsAndDecisionsFurther() {
    assertThat(early.isNear(0)).isFalse();
    assertThat(early.isNear(8)).isTrue();
    assertThat(early.isNear(9)).isFalse();
    assertThat(early.isNear(Long.MAX_VALUE)).isFalse();
    assertThat(keepDecision(2, early.lookahead(), 0)).isTrue();
    assertThat(keepDecision(2, early.lookahead() + 1, 0)).isFalse();
  }

  @Test
  void decisionsOfOneSenderTakeNoRoomFromOthers() {
    long instance = 5;
    while (keepDecision(2, instance, 1 << 20)) {
      instance++;
    }
    assertThat(instance).isBetween(8L, 10L);
    assertThat(early.hasRoom(2)).isFalse();
    assertThat(keepDecision(3, 5, 1 << 20)).isTrue();
    handleUpTo(5);
    assertThat(early.hasRoom(2)).as("what was handled makes room").isTrue();
  }

  @Test
  void anotherDecisionOfTheSameInstanceTakesThePlace() {
    for (int i = 0; i < 100; i++) {
      assertThat(keepDecision(2, 5, 1 << 20)).isTrue();
    }
    assertThat(early.size()).isEqualTo(1);
  }

  @Test
  void whoSentAFalseOneIsNotWaitedFor() {
    keepDecision(2, 5, 1 << 20);
    keepDecision(2, 6, 5 << 20);
    keepDecision(3, 6, 0);
    keep(Kind.WRITE, 2, 5, "write 5");
    early.forgetDecisions(2);
    assertThat(early.hasRoom(2)).isTrue();
    assertThat(early.hasDecision(5)).isFalse();
    assertThat(early.hasDecision(6)).isTrue();
    assertThat(handleUpTo(6)).containsExactly("write 5", "decision 6");
  }
}
