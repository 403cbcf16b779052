package dev.lockstep.protocol.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.rules.Rules;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.View;
import java.util.List;
import org.junit.jupiter.api.Test;

class PushVotesTest {
  private final PushVotes votes =
      new PushVotes(
          View.genesis(
              View.Mode.BYZANTINE,
              1,
              List.of(1, 1, 1, 1),
              1,
              Limits.defaults(View.RequestAuthentication.VOUCHED)),
          Rules.standard().quorum(),
          replica -> {});

  private static Message.Push push(long instance, int payload) {
    return new Message.Push(instance, 0, 0, new Bytes(new byte[] {(byte) payload}));
  }

  @Test
  void countsOnceWhenOneCorrectReplicaMustHaveSentIt() {
    assertThat(votes.add(0, push(1, 7))).isFalse();
    assertThat(votes.add(1, push(1, 7))).isTrue();
    assertThat(votes.add(2, push(1, 7))).isFalse();
    assertThat(votes.add(3, push(1, 7))).isFalse();
  }

  @Test
  void oneReplicaAloneOrTwoThatDisagreeConvinceNobody() {
    assertThat(votes.add(0, push(1, 7))).isFalse();
    assertThat(votes.add(0, push(1, 7))).isFalse();
    assertThat(votes.add(1, push(1, 8))).isFalse();
    assertThat(votes.add(0, push(1, 8))).isFalse();
    assertThat(votes.add(2, push(1, 8))).isTrue();
  }

  @Test
  void aFloodOfInventedPlacesNeitherPushesOutOthersNorRepeatsWhatIsDone() {
    assertThat(votes.add(1, push(1, 7))).isFalse();
    assertThat(votes.add(1, push(2, 7))).isFalse();
    assertThat(votes.add(2, push(2, 7))).isTrue();
    for (int i = 0; i < 20_000; i++) {
      assertThat(votes.add(0, push(1000 + i, 1))).isFalse();
    }
    assertThat(votes.add(3, push(2, 7))).isFalse();
    assertThat(votes.add(2, push(1, 7))).isTrue();
    // The flooder's own oldest is gone, its newest is still there.
    assertThat(votes.add(1, push(1000, 1))).isFalse();
    assertThat(votes.add(1, push(20_999, 1))).isTrue();
  }

  @Test
  void aFaultyReplicaCannotEvictTheVotesOfOthers() {
    assertThat(votes.add(0, push(1, 9))).isFalse();
    assertThat(votes.add(1, push(1, 7))).isFalse();
    assertThat(votes.add(1, push(2, 7))).isFalse();
    Bytes large = new Bytes(new byte[17 << 20]);
    assertThat(votes.add(0, new Message.Push(2, 0, 0, large))).isFalse();
    for (int i = 0; i < 5_000; i++) {
      assertThat(votes.add(0, push(1000 + i, 1))).isFalse();
    }
    assertThat(votes.add(2, push(1, 7))).isTrue();
    assertThat(votes.add(2, push(2, 7))).isTrue();
  }
}
