package dev.lockstep.protocol.replica.facts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.Certificate;
import dev.lockstep.protocol.replica.PartFixture;
import dev.lockstep.protocol.view.Views;
import java.util.List;
import org.junit.jupiter.api.Test;

class WindowTest {
  private final PartFixture facts = PartFixture.voting(1, Views.byzantine(4, 1, 4));
  private final Window window = facts.window;

  @Test
  void slotsGoAsFarAsTheirViewIsKnown() {
    assertThat(window.isVotable(0)).isFalse();
    assertThat(window.isVotable(4)).isTrue();
    assertThat(window.isVotable(5)).isFalse();
    assertThatThrownBy(() -> window.open(5)).hasMessageContaining("5 is not within W of 0");
    facts.append();
    assertThat(window.horizon()).isEqualTo(5);
    assertThat(window.open(5).instance).isEqualTo(5);
    assertThatThrownBy(() -> window.open(1)).hasMessageContaining("1 is not within W of 1");
  }

  @Test
  void aSlotIsOfItsView() {
    Slot slot = window.open(3);
    assertThat(slot.view).isSameAs(facts.view);
    assertThat(window.open(3)).isSameAs(slot);
    assertThat(window.slotOrNull(2)).isNull();
    assertThat(window.highest()).isEqualTo(3);
  }

  private Slot voted(long instance) {
    Slot slot = window.open(instance);
    Batch batch = facts.emptyBatch(instance, 0);
    facts.values.add(slot, batch);
    slot.consensus.restoreWrote(0, batch.digest());
    return slot;
  }

  /** Goes on from a state after this instance, as a transfer does. */
  private void adopt(long instance) {
    Certificate certificate = new Certificate(instance, 0, Digest.ZERO, List.of());
    facts.log.restore(instance, List.of(Digest.ZERO), List.of(certificate));
    window.onMoved();
  }

  @Test
  void votesThatATentativeStatePassedAreOpenAgain() {
    Slot voted = voted(2);
    Slot never = window.open(1);
    adopt(2);
    assertThat(window.pass(never, true)).isTrue();
    assertThat(window.pass(voted, true)).isFalse();
    assertThat(window.size()).isZero();
    adopt(1);
    assertThat(window.slotOrNull(2)).isSameAs(voted);
    assertThat(window.takePassed()).isEmpty();
  }

  /** Its view is known and its votes count only when the horizon has got there. */
  @Test
  void aSlotAboveALowerStateComesBackWithItsVotes() {
    adopt(3);
    Slot voted = voted(7);
    adopt(1);
    assertThat(window.size()).isZero();
    assertThat(window.highest()).isEqualTo(7);
    facts.append();
    window.onMoved();
    assertThat(window.slotOrNull(7)).isNull();
    facts.append();
    window.onMoved();
    assertThat(window.slotOrNull(7)).isSameAs(voted);
  }

  @Test
  void whatWasPassedIsReleasedWhenTheStateIsProved() {
    Slot voted = voted(2);
    adopt(2);
    window.pass(voted, true);
    assertThat(window.takePassed()).containsExactly(voted);
    adopt(1);
    assertThat(window.size()).isZero();
  }

  @Test
  void aDecisionIsFoundDeliveredOrNot() {
    Batch batch = facts.emptyBatch(1, 0);
    assertThat(window.decisionOrNull(1)).isNull();
    window.open(1).consensus.decide(PartFixture.certificate(batch));
    assertThat(window.decisionOrNull(1)).isEqualTo(PartFixture.certificate(batch));
    facts.append();
    assertThat(window.decisionOrNull(1)).isNotNull();
  }
}
