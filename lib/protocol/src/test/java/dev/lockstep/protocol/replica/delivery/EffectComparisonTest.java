package dev.lockstep.protocol.replica.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.EffectList;
import dev.lockstep.protocol.message.FetchEffects;
import dev.lockstep.protocol.port.Divergence;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.replica.PartFixture;
import dev.lockstep.protocol.rules.EffectRule;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class EffectComparisonTest {
  private static final long SAME = RecentEffects.checksum(1, 1);
  private static final long OTHER_REPLIES = RecentEffects.checksum(2, 1);
  private static final long OTHER_STATE = RecentEffects.checksum(1, 2);

  private final PartFixture facts = new PartFixture(0);
  private final EffectComparison comparison =
      new EffectComparison(
          facts.views, facts.clock, facts.voice, facts.out, facts.costs, EffectRule.STANDARD);

  private void execute(long first, long last) {
    LongStream.rangeClosed(first, last).forEach(instance -> comparison.onExecuted(instance, SAME));
  }

  private static EffectList list(long first, long... checksums) {
    ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES * checksums.length);
    bytes.asLongBuffer().put(checksums);
    return new EffectList(first, new Bytes(bytes.array()));
  }

  @Test
  void moreThanFMembersMustDifferInTheSameInstance() {
    execute(1, 4);
    comparison.onList(1, list(1, OTHER_STATE, SAME, OTHER_REPLIES, OTHER_STATE));
    comparison.onList(1, list(1, OTHER_STATE));
    comparison.onList(9, list(1, OTHER_STATE));
    comparison.onList(2, list(1, OTHER_REPLIES, OTHER_STATE));
    assertThat(comparison.found()).isEqualTo(Divergence.NONE);
    comparison.onList(2, list(3, OTHER_REPLIES, OTHER_STATE));
    assertThat(comparison.found()).isEqualTo(new Divergence(3, 4));
    assertThat(facts.counted).containsExactly(Event.DIVERGED);
  }

  @Test
  void aRepairedPeerAndVaryingRepliesDoNotCount() {
    execute(1, 1);
    comparison.onList(1, list(1, OTHER_REPLIES));
    comparison.onReconnect(1);
    comparison.onList(2, list(1, OTHER_REPLIES));
    comparison.onList(3, list(1, RecentEffects.checksum(0, 1)));
    assertThat(comparison.found().isFound()).isFalse();
    comparison.onList(1, list(1, OTHER_REPLIES));
    assertThat(comparison.found().isFound()).isTrue();
  }

  @Test
  void itAsksOnlyForWhatIsNotCompared() {
    execute(1, 2);
    comparison.onList(1, list(1, SAME, SAME));
    comparison.onList(2, list(1, SAME));
    comparison.onList(3, list(Long.MAX_VALUE, SAME, SAME));
    comparison.onTime();
    comparison.onTime();
    assertThat(facts.sent).containsExactly(new PartFixture.Sent(2, new FetchEffects(2, 2, false)));
  }

  @Test
  void itKeepsAndSendsABoundedNumber() {
    long last = RecentEffects.CAPACITY + 100;
    LongStream.rangeClosed(7, last).forEach(instance -> comparison.onExecuted(instance, instance));
    comparison.onFetch(1, new FetchEffects(Long.MIN_VALUE, Long.MAX_VALUE, false));
    comparison.onFetch(1, new FetchEffects(Long.MIN_VALUE, Long.MIN_VALUE, false));
    comparison.onFetch(1, new FetchEffects(last, Long.MAX_VALUE, false));
    assertThat(facts.takeSent())
        .containsExactly(
            list(101, LongStream.range(101, 101 + EffectList.MAX_INSTANCES).toArray()),
            list(101),
            list(last, last));
  }

  @Test
  void repliesThatAlwaysDifferAreBoundedAndHideNoWrite() {
    int last = EffectComparison.MAX_DIFFERENCES + 1;
    execute(1, last);
    long[] theirs = new long[last];
    Arrays.fill(theirs, OTHER_REPLIES);
    theirs[last - 1] = RecentEffects.checksum(2, 2);
    comparison.onList(1, list(1, theirs));
    comparison.onList(2, list(last, theirs[last - 1]));
    assertThat(comparison.found()).isEqualTo(new Divergence(0, last));
  }

  @Test
  void anUnverifiedStateIsNotCompared() {
    facts.voice.setTentative(true);
    execute(1, 1);
    facts.voice.setTentative(false);
    execute(2, 2);
    comparison.onList(1, list(1, OTHER_STATE, SAME));
    comparison.onList(2, list(1, OTHER_STATE, SAME));
    assertThat(comparison.found().isFound()).isFalse();
  }
}
