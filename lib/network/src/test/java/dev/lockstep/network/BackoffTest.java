package dev.lockstep.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class BackoffTest {
  private final SplittableRandom random = new SplittableRandom(1);
  private final Backoff client = new Backoff(NetworkLimits.forReplicas(), true);

  private long millisAfter(Backoff backoff, int attempts, Runnable failure) {
    long micros = 0;
    for (int i = 0; i < attempts; i++) {
      failure.run();
      micros = backoff.nextMicros(random, false);
    }
    return micros / 1000;
  }

  @Test
  void aReplicaThatIsDownIsTriedEachSecond() {
    assertThat(millisAfter(client, 20, client::onNobodyThere)).isBetween(500L, 1000L);
    assertThat(millisAfter(client, 1, client::onTurnedAway)).isBetween(500L, 1000L);
  }

  @Test
  void aClientGivesWayToAReplicaThatHasTooMany() {
    assertThat(millisAfter(client, 20, client::onTurnedAway)).isBetween(4000L, 8000L);

    client.onEnded(2000);

    assertThat(millisAfter(client, 1, () -> {})).isBetween(10L, 20L);
  }

  @Test
  void aPeerDoesNot() {
    Backoff peer = new Backoff(NetworkLimits.forPeers(), false);

    assertThat(millisAfter(peer, 20, peer::onTurnedAway)).isBetween(500L, 1000L);
  }
}
