package dev.lockstep.replica.peers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.replica.runtime.TestLoop;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class FloodingPeersTest {
  private final TestLoop loop = new TestLoop();
  private final Set<Integer> unread = new TreeSet<>();
  private long now = Long.MAX_VALUE - 1000; // a clock in nanoseconds may begin anywhere

  private final FloodingPeers peers =
      new FloodingPeers(
          loop.loop(),
          (peer, read) -> assertThat(read ? unread.remove(peer) : unread.add(peer)).isTrue(),
          () -> now);

  private void pass(long millis) {
    now += TimeUnit.MILLISECONDS.toNanos(millis);
    loop.advanceMillis(millis);
  }

  @Test
  void whoIsRefusedNowAndThenIsReadAsEver() {
    for (int i = 0; i < 10 * FloodingPeers.REFUSALS; i++) {
      peers.onMessage(2);
      peers.onRefused(2);
      pass(40);
      assertThat(unread).isEmpty();
    }
  }

  @Test
  void whoFloodsIsReadInSmallPiecesUntilItStops() {
    int read = 0;
    for (int milli = 0; milli < 10_000; milli++) {
      for (int i = 0; i < 20 && !unread.contains(2); i++) {
        peers.onMessage(2);
        peers.onRefused(2);
        read++;
      }
      peers.onMessage(1);
      assertThat(unread).doesNotContain(1);
      pass(1);
    }
    assertThat(read).isBetween(FloodingPeers.REFUSALS, 10_000);

    pass(30_000);
    for (int i = 0; i < 1_000; i++) {
      peers.onMessage(2);
      pass(1);
    }
    assertThat(unread).isEmpty();
  }
}
