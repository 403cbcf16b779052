package dev.lockstep.protocol.replica.catchup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.replica.PartFixture;
import org.junit.jupiter.api.Test;

class RoundTripsTest {
  private static final long SLOW = PartFixture.TIMEOUT;

  private final PartFixture facts = new PartFixture(1);
  private final RoundTrips roundTrips =
      new RoundTrips(
          1,
          facts.views,
          facts.clock,
          facts.out,
          facts.window,
          facts.peers,
          facts.timeouts,
          new Digest(1, 2, 3, 4),
          PartFixture.PERIOD);

  @Test
  void probesRarelyWhileInstancesAreFast() {
    facts.timeouts.onWaited(1_000);

    for (int period = 0; period < 2 * RoundTrips.IDLE_PERIODS; period++) {
      roundTrips.onTime();
      facts.advance(PartFixture.PERIOD);
    }

    assertThat(facts.sent).hasSize(2).doesNotHaveDuplicates();
  }

  @Test
  void timeoutFollowsTheReachInAnIdleGroup() {
    roundTrips.onTime();
    Message.Piece answer = answer();
    facts.advance(300_000);

    roundTrips.onPiece(0, answer);
    roundTrips.onPiece(2, answer);

    assertThat(facts.timeouts.current()).isEqualTo(900_000);
  }

  @Test
  void guessedRepeatedAndDelayedAnswersAreNoSamples() {
    roundTrips.onTime();
    Message.Piece answer = answer();
    roundTrips.onPiece(0, answer);
    roundTrips.onReconnect(3);
    facts.advance(300_000);

    roundTrips.onPiece(2, new Message.Piece(answer.instance() + 1, 0, Bytes.EMPTY));
    roundTrips.onPiece(3, answer);

    assertThat(facts.timeouts.distances().isLocal()).isTrue();
  }

  @Test
  void slowInstanceCountsOnceSlowQuorumExplainsIt() {
    Message.Piece answer = probe();
    roundTrips.onPiece(0, answer);
    facts.advance(SLOW);
    assertThat(facts.timeouts.current()).isEqualTo(PartFixture.TIMEOUT);

    roundTrips.onPiece(2, answer);

    assertThat(facts.timeouts.current()).isGreaterThan(5 * SLOW);
  }

  @Test
  void lateAnswerOfOneReplicaChangesNothing() {
    Message.Piece answer = probe();
    roundTrips.onPiece(2, answer);
    roundTrips.onPiece(3, answer);
    facts.advance(SLOW);
    roundTrips.onPiece(0, answer);

    assertThat(facts.timeouts.current()).isEqualTo(PartFixture.TIMEOUT);
  }

  private Message.Piece probe() {
    facts.timeouts.onWaited(SLOW);
    roundTrips.onTime();
    return answer();
  }

  private Message.Piece answer() {
    Message.FetchPiece probe = (Message.FetchPiece) facts.sent.get(0).message();
    return new Message.Piece(probe.instance(), probe.piece(), Bytes.EMPTY);
  }
}
