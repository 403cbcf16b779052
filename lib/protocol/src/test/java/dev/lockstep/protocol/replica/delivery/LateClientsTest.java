package dev.lockstep.protocol.replica.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.replica.PartFixture;
import dev.lockstep.protocol.replica.facts.Proposal;
import dev.lockstep.protocol.replica.facts.Slot;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LateClientsTest {
  private static final ClientId ALICE = new ClientId(0, 1);

  @ParameterizedTest
  @CsvSource({"0, true", "150000, false"})
  void aLeaderThatIsLateItselfBlamesNoClient(long ownDelay, boolean isGreylisted) {
    PartFixture facts = new PartFixture(0);
    LateClients late = new LateClients(facts.pool, facts.out);
    Slot slot = facts.window.open(1);
    slot.proposal = new Proposal(new Message.Propose(1, 0, facts.emptyBatch(1, 0), List.of()), 0);
    slot.quorumSince = slot.acceptedSince = 1_000;
    late.onDecided(slot, 2_000, 0, 0);
    slot.proposal.awaited = 1;
    slot.proposal.late.put(1, Set.of(ALICE));
    slot.quorumSince = slot.acceptedSince = 400_000;

    late.onDecided(slot, 401_000, 0, ownDelay);
    late.onDecided(slot, 401_000, 0, ownDelay);

    assertThat(facts.pool.greylisting().isGreylisted(ALICE, 401_000)).isEqualTo(isGreylisted);
  }
}
