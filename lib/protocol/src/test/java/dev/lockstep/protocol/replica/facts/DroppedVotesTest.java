package dev.lockstep.protocol.replica.facts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.replica.PartFixture;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Trace F66: votes that a repair has dropped count until their decisions are delivered. */
class DroppedVotesTest {
  @Test
  void aReplicaIsSilentBelowThem() {
    PartFixture facts = new PartFixture(1);
    facts.voice.onDroppedVotes(5);
    facts.voice.restoreVotes(0);
    facts.deliverUpTo(4);
    assertThat(
            List.of(
                facts.voice.mayVote(5, 0), facts.voice.mayTestify(), facts.voice.mayAnswerReads()))
        .containsOnly(false);
    facts.deliverUpTo(5);
    assertThat(List.of(facts.voice.mayVote(6, 0), facts.voice.mayTestify())).containsOnly(true);
  }
}
