package dev.lockstep.protocol.replica.regency;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Signals;
import dev.lockstep.protocol.replica.PartFixture;
import dev.lockstep.protocol.rules.ProgressRule;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** RULES 36: when replica 3 gives up a regency that another member has left. */
class SplitWatchTest {
  private static final Message.Status ABLE = new Message.Status(0, 0, 0, true, 0, 0);
  private static final Message.Status AHEAD = new Message.Status(0, 1, 2, false, 0, 0);
  private static final Message.Status UNABLE =
      new Message.Status(0, 0, 0, true, 0, -Signals.UNABLE);

  private final PartFixture facts = new PartFixture(3);
  private final List<String> suspicions = new ArrayList<>();
  private final SplitWatch watch =
      new SplitWatch(
          facts.views,
          facts.clock,
          facts.regency,
          facts.peers,
          facts.timeouts,
          suspicions::add,
          ProgressRule.STANDARD);
  private long delivered;

  /** So many reviews, a timeout apart, with one STATUS for each peer from replica 0 on. */
  private boolean suspectsAfter(int reviews, Message.Status... said) {
    for (int i = 0; i < reviews; i++) {
      facts.advance(PartFixture.TIMEOUT);
      for (int peer = 0; peer < said.length; peer++) {
        facts.peers.onStatus(peer, said[peer]);
      }
      watch.review(delivered);
    }
    return !suspicions.isEmpty();
  }

  @Test
  void aSplitMayLastForTwoTimeouts() {
    assertThat(suspectsAfter(3, UNABLE, AHEAD, ABLE)).isFalse();
    assertThat(suspectsAfter(1, UNABLE, AHEAD, ABLE)).isTrue();
  }

  @Test
  void aMemberThatIsAheadMattersOnceTheRestIsNoQuorum() {
    assertThat(suspectsAfter(10, ABLE, AHEAD, ABLE)).isFalse();
    assertThat(suspectsAfter(10, ABLE, AHEAD)).isTrue();
  }

  @Test
  void anOutageIsNoSplit() {
    assertThat(suspectsAfter(10, UNABLE, UNABLE)).isFalse();
  }

  @Test
  void deliveriesOutweighWhatPeersSay() {
    for (delivered = 1; delivered < 10; delivered++) {
      assertThat(suspectsAfter(2, UNABLE, AHEAD, ABLE)).isFalse();
    }
  }
}
