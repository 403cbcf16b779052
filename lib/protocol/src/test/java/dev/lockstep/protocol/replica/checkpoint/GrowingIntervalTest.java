package dev.lockstep.protocol.replica.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.port.Checkpoint;
import dev.lockstep.protocol.replica.PartFixture;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** RULES 46, for a state that is four times the log of 100 empty instances. */
class GrowingIntervalTest {
  private static final int STATE_BYTES = 4 * 100 * 512;

  private static CheckpointParts parts(int rules, boolean grows) {
    return new CheckpointParts(
        new PartFixture(1, new PartFixture(1).view.withRulesVersion(rules)), grows);
  }

  private static List<Long> takenUpTo(CheckpointParts parts, long last) {
    List<Long> taken = new ArrayList<>();
    while (parts.facts.log.last() < last) {
      parts.deliverUpTo(parts.facts.log.last() + 1);
      if (!parts.facts.stored.isEmpty()) {
        Checkpoint small = parts.facts.stored.remove(0);
        parts.facts.stored.add(
            new Checkpoint(
                small.instance(),
                small.head(),
                STATE_BYTES,
                Collections.nCopies(STATE_BYTES / CheckpointParts.PIECE, Digest.ZERO)));
        taken.add(parts.finish().instance());
      }
    }
    return taken;
  }

  @Test
  void turnsAreLeftOutUntilTheLogIsAQuarterOfTheState() {
    assertThat(takenUpTo(parts(2, true), 250)).containsExactly(10L, 110L, 210L);
  }

  @Test
  void notUnderTheFirstRulesOrWithAFixedInterval() {
    assertThat(takenUpTo(parts(1, true), 60)).containsExactly(10L, 30L, 50L);
    assertThat(takenUpTo(parts(2, false), 60)).containsExactly(10L, 30L, 50L);
  }

  @Test
  void notWhileAPeerTransfersAState() {
    CheckpointParts parts = parts(2, true);
    takenUpTo(parts, 40);
    parts.server.onFetchOffers(3);
    assertThat(takenUpTo(parts, 80)).containsExactly(50L, 70L);
    parts.facts.at(parts.facts.clock.now() + CheckpointParts.PINNED);
    assertThat(takenUpTo(parts, 180)).containsExactly(170L);
  }
}
