package dev.lockstep.protocol.replica.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.OpenSession;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.port.Checkpoint;
import dev.lockstep.protocol.replica.PartFixture;
import dev.lockstep.protocol.rules.TransferRule;
import dev.lockstep.protocol.state.CheckpointSchedule;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Trace F90: when a peer's questions make a replica take a checkpoint of its last instance. */
class StallCheckpointsTest {
  private static final int PIECE = 1 << 10;
  private static final int STALL_PERIODS = 66;

  private final PartFixture facts = new PartFixture(2);
  private final CheckpointSchedule schedule = new CheckpointSchedule(1000, 1 << 30);
  private final Checkpoints checkpoints =
      new Checkpoints(
          2,
          facts.views,
          facts.clock,
          facts.out,
          facts.log,
          facts.voice,
          facts.peers,
          new ReplicatedState(PartFixture.W, facts.log, facts.views, List.of(schedule), List.of()),
          facts,
          facts,
          facts,
          facts.view.codecLimits(),
          schedule,
          TransferRule.STANDARD,
          PIECE,
          1);

  private boolean isServiceAtLast = true;
  private int undone;

  private final StallCheckpoints stalls =
      new StallCheckpoints(
          facts.views,
          facts.clock,
          facts.log,
          facts.peers,
          facts.pool,
          () -> false,
          () -> isServiceAtLast,
          () -> undone++,
          checkpoints,
          TransferRule.STANDARD,
          PartFixture.PERIOD);

  @BeforeEach
  void deliver() {
    deliverUpTo(10);
  }

  private void deliverUpTo(long instance) {
    facts.deliverUpTo(instance);
    schedule.onDelivered(instance, 0, 0);
  }

  private void letARequestWait() {
    Bytes open = new OpenSession(1, 30_000_000, 0).encode();
    facts.pool.offerDirect(
        new Request(Request.Kind.OPEN, new ClientId(0, 1), 0, 0, open, Bytes.EMPTY), 0, 0);
  }

  private void askFor(int periods) {
    for (int i = 0; i < periods; i++) {
      stalls.onSought();
      facts.advance(PartFixture.PERIOD);
    }
  }

  @Test
  void takesOneForEachInstanceAtWhichTheGroupStalls() {
    letARequestWait();
    askFor(STALL_PERIODS);
    assertThat(facts.stored).extracting(Checkpoint::instance).containsExactly(10L);
    assertThat(undone).isEqualTo(1);

    Checkpoint taken = facts.stored.get(0);
    checkpoints.onTaken(taken, CheckpointHead.manifestOfOwn(taken, PIECE));
    askFor(2 * STALL_PERIODS);
    assertThat(facts.stored).hasSize(1);
    assertThat(checkpoints.keptOrNull(10)).isNotNull();

    deliverUpTo(11);
    askFor(STALL_PERIODS);
    assertThat(facts.stored).extracting(Checkpoint::instance).containsExactly(10L, 11L);
  }

  @Test
  void neitherIdleTimeNorSlowProgressIsAStall() {
    askFor(2 * STALL_PERIODS);
    letARequestWait();
    for (int instance = 11; instance < 15; instance++) {
      askFor(STALL_PERIODS / 2);
      deliverUpTo(instance);
    }
    assertThat(facts.stored).isEmpty();
  }

  @Test
  void aLaggardTakesNone() {
    letARequestWait();
    for (int i = 0; i < 2 * STALL_PERIODS; i++) {
      facts.out.others().forEach(peer -> facts.peers.onStatus(peer, facts.status(0, true, 1_000)));
      askFor(1);
    }
    assertThat(facts.stored).isEmpty();
  }

  @Test
  void takesNoneOfAStateThatIsNotItsOwnAtThatInstance() {
    letARequestWait();
    isServiceAtLast = false;
    askFor(2 * STALL_PERIODS);
    isServiceAtLast = true;
    facts.voice.setTentative(true);
    askFor(2 * STALL_PERIODS);
    assertThat(facts.stored).isEmpty();
  }

  @Test
  void theHostGetsOneAtOnceOnlyIfTheServiceHasExecutedAll() {
    stalls.takeSoon();
    assertThat(facts.stored).extracting(Checkpoint::instance).containsExactly(10L);
    Checkpoint taken = facts.stored.get(0);
    checkpoints.onTaken(taken, CheckpointHead.manifestOfOwn(taken, PIECE));

    deliverUpTo(11);
    isServiceAtLast = false;
    stalls.takeSoon();
    assertThat(facts.stored).hasSize(1);
    assertThat(checkpoints.extra().isWanted(12)).isTrue();
  }

  @Test
  void theHostGetsNoneDuringAPeersTransfer() {
    checkpoints.onSought(1);
    stalls.takeSoon();
    assertThat(checkpoints.extra().isBusy()).isFalse();
  }
}
