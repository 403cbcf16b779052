package dev.lockstep.protocol.replica.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.OpenSession;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.replica.PartFixture;
import dev.lockstep.protocol.replica.facts.Proposal;
import dev.lockstep.protocol.replica.facts.RequestCarrier;
import dev.lockstep.protocol.replica.facts.Slot;
import dev.lockstep.protocol.replica.kernel.Timers;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** RULES 13: what is late is given once, when its instance is stuck. */
class LateBodiesTest {
  private final PartFixture facts = new PartFixture(0);
  private final LateBodies bodies =
      new LateBodies(
          facts.clock,
          facts.window,
          facts.timeouts,
          facts.pool,
          new RequestCarrier(facts.out, facts.costs));
  private final Request request =
      new Request(
          Request.Kind.OPEN,
          new ClientId(1, 1),
          0,
          0,
          new OpenSession(1, PartFixture.WALL + 1_000_000, 0).encode(),
          Bytes.EMPTY);
  private final Slot slot = facts.window.open(1);

  LateBodiesTest() {
    facts.timeouts.onRound(8_000);
    facts.pool.offerDirect(request, 0, 0);
    facts.pool.greylisting().heldUp(request.client(), 1_000_000, 0);
    facts.pool.greylisting().heldUp(request.client(), 1, 0);
    slot.proposal = new Proposal(new Message.Propose(1, 0, facts.emptyBatch(1, 0), List.of()), 0);
    slot.proposal.owed.put(2, Set.of(request.digest()));
  }

  @Test
  void isGivenOnceAndNotBeforeItsTime() {
    long due = LateBodies.ROUNDS * facts.timeouts.usualRound();
    assertThat(bodies.nextDeadline()).isPositive().isEqualTo(due);
    facts.at(due - 1);
    bodies.onTime();
    assertThat(facts.sent).isEmpty();
    facts.at(due);
    bodies.onTime();
    bodies.onTime();
    assertThat(facts.sent)
        .containsExactly(new PartFixture.Sent(2, new Message.Forwarded(List.of(request))));
    assertThat(bodies.nextDeadline()).isEqualTo(Timers.NEVER);
  }

  @Test
  void notIfTheOthersWereEnough() {
    slot.quorumSince = 1;
    assertThat(bodies.nextDeadline()).isEqualTo(Timers.NEVER);
  }
}
