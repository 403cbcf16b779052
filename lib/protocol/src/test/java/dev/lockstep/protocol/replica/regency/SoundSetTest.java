package dev.lockstep.protocol.replica.regency;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.message.Message.SignedTestimony;
import dev.lockstep.protocol.rules.SelectionRule;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a leader chooses among what it was told is what all others accept. */
class SoundSetTest {
  private final RegencyParts parts = new RegencyParts(1);
  private final SoundSet sound = new SoundSet(parts.entries, SelectionRule.STANDARD);

  private SoundSet.Found findOrNull(int... replicas) {
    List<SignedTestimony> entries =
        Arrays.stream(replicas).mapToObj(id -> parts.nothing(id, 1).testimony()).toList();
    return sound.findOrNull(entries, parts.facts.views);
  }

  /** Replica 4 was removed, or is a learner: it may say what it likes, and did so first. */
  @Test
  void whoOrdersNothingOfItHasNoSay() {
    assertThat(findOrNull(4, 0, 1)).isNull();
    assertThat(findOrNull(4, 0, 1, 3).entries())
        .extracting(entry -> entry.core().replica())
        .containsExactly(0, 1, 3);
  }
}
