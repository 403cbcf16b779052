package dev.lockstep.protocol.replica.catchup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.replica.PartFixture;
import org.junit.jupiter.api.Test;

class RoundTripsTest {
  private static final long SLOW = PartFixture.TIMEOUT;

  private final PartFixture facts = new PartFixture(1);
  private final RoundTrips roundTrips =
      new RoundTrips(
          1, facts.views, facts.clock, facts.out, facts.window, facts.timeouts, PartFixture.PERIOD);

  @Test
  void sendsNoProbeWhileInstancesAreFast() {
    facts.timeouts.onWaited(1_000);
    roundTrips.onTime();

    assertThat(facts.sent).isEmpty();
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
    Message.FetchPiece probe = (Message.FetchPiece) facts.sent.get(0).message();
    return new Message.Piece(probe.instance(), probe.piece(), Bytes.EMPTY);
  }
}
