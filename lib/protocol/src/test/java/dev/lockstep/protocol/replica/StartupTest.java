package dev.lockstep.protocol.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Testimony;
import dev.lockstep.protocol.port.Checkpoint;
import dev.lockstep.protocol.port.StartState;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.replica.facts.Voice;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.Views;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a replica knows again after a start, and what it must not say yet. */
class StartupTest {
  private static final View VIEW = Views.byzantine(4, 1, 3);

  private final DecisionChain chain = new DecisionChain(VIEW);

  private static ReplicaHarness start(
      StartState.Kind kind, Checkpoint checkpoint, Record... found) {
    return new ReplicaHarness(
        1,
        VIEW,
        ReplicaConfig.Budgets.defaults(),
        new StartState(kind, List.of(found), checkpoint),
        new ReplicaConfig.Checkpointing(20, 64));
  }

  private Record.Wrote wrote(long instance) {
    return new Record.Wrote(instance, 0, chain.batch(instance), List.of());
  }

  private Record.Locked locked(long instance) {
    return new Record.Locked(instance, 0, chain.batch(instance).digest());
  }

  private static Testimony.Open votesAt(ReplicaHarness replica, long instance) {
    return replica.replica.parts.window.slotOrNull(instance).consensus.state();
  }

  /** RULES 25: votes count as before, and those on what is delivered are not needed. */
  @Test
  void votesAboveTheLogAreHeldAgain() {
    ReplicaHarness replica =
        start(
            StartState.Kind.INTACT,
            null,
            wrote(1),
            chain.decided(1),
            wrote(2),
            locked(2),
            wrote(3),
            new Record.Promised(4));
    assertThat(replica.replica.lastDelivered()).isEqualTo(1);
    assertThat(replica.replica.regency()).isEqualTo(4);
    assertThat(votesAt(replica, 2).lock().digest()).isEqualTo(chain.batch(2).digest());
    assertThat(votesAt(replica, 3).writeSet()).hasSize(1);
    assertThat(replica.replica.parts.window.slotOrNull(1)).isNull();
  }

  /**
   * RULES 26: the log lost decisions that it had when the votes were cast. Until they are here
   * again the replica cannot say what it voted for, and says nothing.
   */
  @Test
  void votesBeyondTheWindowWaitForTheirDecisions() {
    ReplicaHarness replica = start(StartState.Kind.INTACT, null, chain.decided(1), locked(6));
    assertThat(replica.replica.parts.voice.mode()).isEqualTo(Voice.Mode.SILENT);
    for (long t = 2; t <= 3; t++) {
      replica.receive(0, new Message.Decision(chain.batch(t), chain.certificate(t), List.of()));
    }
    assertThat(replica.replica.parts.voice.mode()).isEqualTo(Voice.Mode.FULL);
    assertThat(votesAt(replica, 6).lock().digest()).isEqualTo(chain.batch(6).digest());
  }

  /** RULES 27: what is left of a vote file that was lost is not all that the replica said. */
  @Test
  void ofALostFileOnlyDecisionsCount() {
    ReplicaHarness replica =
        start(StartState.Kind.LOST, null, chain.decided(1), wrote(2), new Record.Promised(4));
    assertThat(replica.replica.lastDelivered()).isEqualTo(1);
    assertThat(replica.replica.regency()).isZero();
    assertThat(replica.replica.parts.window.slotOrNull(2)).isNull();
    assertThat(replica.replica.parts.voice.mode()).isEqualTo(Voice.Mode.LEARNER);
  }

  /**
   * RULES 27: whoever lost votes once is muted, in later lives too, and what was left of the old
   * votes is none (seed 32000482). Their values are kept: others may need them.
   */
  @Test
  void votesFromBeforeALossAreNotRepeated() {
    ReplicaHarness replica =
        start(StartState.Kind.INTACT, null, wrote(1), locked(1), new Record.Muted(1, 5));
    assertThat(replica.replica.parts.voice.muteUntil()).isEqualTo(5);
    assertThat(votesAt(replica, 1)).isNull();
    assertThat(replica.replica.parts.window.slotOrNull(1).values).hasSize(1);
  }

  /** The file may begin before the checkpoint; what was decided there is not delivered twice. */
  @Test
  void goesOnFromACheckpointWithTheDecisionsAfterIt() {
    ReplicaHarness before = start(StartState.Kind.FRESH, null);
    for (long t = 1; t <= 11; t++) {
      before.receive(0, new Message.Decision(chain.batch(t), chain.certificate(t), List.of()));
    }
    ReplicaHarness replica =
        start(
            StartState.Kind.INTACT,
            before.taken.get(0),
            chain.decided(9),
            chain.decided(10),
            chain.decided(11));
    assertThat(replica.replica.lastDelivered()).isEqualTo(11);
    assertThat(replica.replica.inspect().sessionHash())
        .isEqualTo(before.replica.inspect().sessionHash());
    assertThat(replica.replica.parts.log.firstStored()).isEqualTo(9);
  }
}
