package dev.lockstep.protocol.replica.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.SkippedPushes;
import dev.lockstep.protocol.port.ClientPush;
import dev.lockstep.protocol.replica.PartFixture;
import dev.lockstep.protocol.rules.ProgressRule;
import org.junit.jupiter.api.Test;

/** No push is dropped silently (RULES 31, 35). */
class PushesTest {
  private final PartFixture facts = new PartFixture(1);
  private final Pushes pushes = new Pushes(facts.voice, ProgressRule.STANDARD, facts);

  private Message.Push push(int index, int bytes) {
    Message.Push push = new Message.Push(1, 0, index, new Bytes(new byte[bytes]));
    pushes.push(new ClientPush(new ClientId(0, 1), push));
    return push;
  }

  private void replayPastView() {
    facts.deliverUpTo(1);
    facts.voice.onDeliveredInPastView(1);
  }

  private void deliverUpTo(long instance) {
    facts.deliverUpTo(instance);
    pushes.onDelivered();
  }

  @Test
  void pushesWaitUntilTheChainConfirmsTheReplay() {
    replayPastView();
    Message.Push first = push(0, 1);
    Message.Push second = push(1, 1);
    deliverUpTo(PartFixture.W);
    assertThat(facts.replies).isEmpty();
    assertThat(facts.peers.othersLearnUntil()).isEqualTo(1 + PartFixture.W);

    deliverUpTo(1 + PartFixture.W);

    assertThat(facts.replies).containsExactly(first, second);
    assertThat(facts.peers.somebodyWaits()).isFalse();
  }

  @Test
  void clientsAreToldWhenTooManyPushesWait() {
    replayPastView();
    for (int index = 0; index <= Pushes.MAX_HELD; index++) {
      push(index, 0);
    }

    deliverUpTo(1 + PartFixture.W);

    assertThat(facts.replies).hasSize(Pushes.MAX_HELD + 1).endsWith(SkippedPushes.NOTICE);
  }

  @Test
  void clientsAreToldWhenTooManyBytesWait() {
    replayPastView();
    Message.Push held = push(0, (int) Pushes.MAX_HELD_BYTES);
    push(1, 1);

    deliverUpTo(1 + PartFixture.W);

    assertThat(facts.replies).containsExactly(held, SkippedPushes.NOTICE);
  }

  @Test
  void stateTransferDropsWhatWasHeldAndTellsClientsOnceItIsProved() {
    replayPastView();
    push(0, 1);
    facts.voice.setTentative(true);
    pushes.onAdopted(10);
    push(1, 1);
    deliverUpTo(10);
    assertThat(facts.replies).isEmpty();

    facts.voice.setTentative(false);
    pushes.onProved();

    assertThat(facts.replies).containsExactly(SkippedPushes.NOTICE);
  }
}
