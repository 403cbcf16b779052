package dev.lockstep.protocol.replica.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.message.Manifest;
import dev.lockstep.protocol.replica.PartFixture;
import dev.lockstep.protocol.replica.checkpoint.CheckpointHead;
import dev.lockstep.protocol.replica.checkpoint.ReplicatedState;
import dev.lockstep.protocol.state.CheckpointSchedule;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The state of another replica at instance 10 becomes that of replica 2. */
class AdoptionTest {
  private static final long INSTANCE = 10;

  private final PartFixture facts = new PartFixture(2);
  private final Adoption adoption =
      new Adoption(stateOf(facts, 0), facts.view.codecLimits(), facts, facts);
  private final Manifest manifest = new Manifest(INSTANCE, 1, List.of(), 0, List.of());

  private static ReplicatedState stateOf(PartFixture facts, long delivered) {
    CheckpointSchedule schedule = new CheckpointSchedule(0, 1);
    for (long t = 1; t <= delivered; t++) {
      schedule.onDelivered(t, 0, 0);
    }
    return new ReplicatedState(PartFixture.W, facts.log, facts.views, List.of(schedule), List.of());
  }

  /** What a replica sends whose parts of the state have delivered so many instances. */
  private void read(long delivered) throws DecodeException {
    PartFixture other = new PartFixture(1);
    other.deliverUpTo(INSTANCE);
    CheckpointHead head = stateOf(other, delivered).delivered();
    adoption.read(manifest, head.state(), head.certificates());
  }

  @Test
  void nothingChangesBeforeTheServiceHasTakenItUp() throws DecodeException {
    read(INSTANCE);
    adoption.receive();
    adoption.install();
    assertThat(facts.asked).containsExactly("receive 10", "install 10");
    assertThat(facts.log.last()).isZero();
    assertThat(adoption.complete().instance()).isEqualTo(INSTANCE);
    assertThat(facts.log.last()).isEqualTo(INSTANCE);
    // It is this replica's own state now, and no longer one that could be left.
    adoption.drop();
    assertThat(facts.asked).hasSize(2);
  }

  @Test
  void aStateWhosePartsDoNotFitIsRefusedAndNothingIsReceived() {
    assertThatThrownBy(() -> read(INSTANCE - 1))
        .isInstanceOf(DecodeException.class)
        .hasMessageContaining("state of 9 in a checkpoint of 10");
    adoption.drop();
    assertThat(facts.asked).isEmpty();
  }

  /** Until somebody says that it is over, pieces may serve another attempt at the same one. */
  @Test
  void whatStorageHoldsIsReleasedOnce() throws DecodeException {
    read(INSTANCE);
    adoption.receive();
    adoption.drop();
    adoption.drop();
    assertThat(facts.asked).containsExactly("receive 10", "release 10");
  }
}
