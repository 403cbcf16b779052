package dev.lockstep.protocol.replica.ordering;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.consensus.Consensus;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.replica.PartFixture;
import dev.lockstep.protocol.replica.facts.Slot;
import dev.lockstep.protocol.view.Views;
import org.junit.jupiter.api.Test;

/** What one instance of consensus gets of the replica around it. */
class InstanceHostTest {
  private final PartFixture facts = PartFixture.voting(1, Views.byzantine(4, 1, 4));

  private Consensus vote(long instance) {
    Slot slot = facts.window.open(instance);
    Batch batch = facts.emptyBatch(instance, 0);
    facts.values.add(slot, batch);
    slot.consensus.vote(0, batch);
    return slot.consensus;
  }

  /** RULES 25: after a crash a replica must know every vote that anybody may have seen. */
  @Test
  void noVoteLeavesBeforeItsRecordIsDurable() {
    vote(1);
    assertThat(facts.records).singleElement().isInstanceOf(Record.Wrote.class);
    assertThat(facts.sent).isEmpty();
    facts.durable.onPersisted(1);
    assertThat(facts.sent(Message.Write.class)).hasSize(1);
  }

  private void receiveWrites(long instance) {
    for (int member : new int[] {0, 2, 3}) {
      facts.consensus(instance).onWrite(member, 0, facts.emptyBatch(instance, 0).digest());
    }
  }

  /** RULES 27: a replica that lost its votes would lock against one of them. */
  @Test
  void aQuorumOfOthersMovesNobodyWhoMayNotVote() {
    receiveWrites(1);
    assertThat(facts.records).singleElement().isInstanceOf(Record.Locked.class);
    facts.voice.learn();
    receiveWrites(2);
    assertThat(facts.records).hasSize(1);
  }

  @Test
  void whoVotesTwiceIsCountedByItsId() {
    Consensus consensus = facts.consensus(1);
    consensus.onWrite(3, 0, facts.emptyBatch(1, 0).digest());
    consensus.onWrite(3, 0, facts.emptyBatch(2, 0).digest());
    assertThat(facts.counted).containsExactly(Event.DOUBLE_VOTE);
  }
}
