package dev.lockstep.protocol.replica.ordering;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.crypto.AcceptSignatures;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.replica.PartFixture;
import dev.lockstep.protocol.replica.facts.FastPath;
import dev.lockstep.protocol.rules.VotingRule;
import dev.lockstep.protocol.view.RulesVersion;
import dev.lockstep.protocol.view.Views;
import java.util.stream.IntStream;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DeferredAcceptsTest {
  private static final long ROUND = 800;

  private final PartFixture facts =
      PartFixture.voting(1, Views.byzantine(4, 1, 8).withRulesVersion(RulesVersion.NEWEST));
  private final DeferredAccepts accepts =
      new DeferredAccepts(
          1,
          facts.genesis,
          facts.clock,
          facts.out,
          facts.window,
          facts.fast,
          _ -> new Bytes(new byte[AcceptSignatures.BYTES]),
          VotingRule.STANDARD);

  @BeforeEach
  void knowsTheUsualRound() {
    IntStream.range(0, 200).forEach(_ -> facts.fast.onWriteRound(ROUND));
  }

  private void defer(long... instances) {
    for (long instance : instances) {
      facts
          .fast
          .deferred()
          .put(
              instance,
              new FastPath.Deferred(
                  facts.window.open(instance), 0, Digest.ZERO, facts.clock.now()));
    }
  }

  private static Message.Accept accept(long instance, int signatureBytes) {
    return new Message.Accept(instance, 0, Digest.ZERO, new Bytes(new byte[signatureBytes]));
  }

  @Test
  void aGroupLeavesWhenHalfAWindowIsApplied() {
    defer(1, 2, 3, 4, 5);
    facts.log.onApplied(3);
    accepts.advance();
    assertThat(facts.fast.deferred()).hasSize(5);

    facts.log.onApplied(5);
    accepts.advance();
    assertThat(facts.fast.deferred()).containsOnlyKeys(5L);
    assertThat(accepts.nextDeadline()).isEqualTo(FastPath.LONGEST_WAIT);

    facts.at(accepts.nextDeadline());
    accepts.endTurn();
    assertThat(facts.fast.deferred()).isEmpty();
    assertThat(facts.fast.pausedUpTo()).isZero();
  }

  @Test
  void aMissingWriteIsAwaitedForOneRoundAndPausesThePeriod() {
    defer(1, 2);
    facts.log.onApplied(1);
    assertThat(accepts.nextDeadline()).isCloseTo(ROUND, Offset.offset(20L));

    facts.at(accepts.nextDeadline());
    accepts.endTurn();

    assertThat(facts.fast.deferred()).isEmpty();
    assertThat(facts.fast.pausedUpTo()).isEqualTo(FastPath.PERIOD);
  }

  @Test
  void slowRoundsRaiseTheWaitOnlyToItsLimit() {
    IntStream.range(0, 200).forEach(_ -> facts.fast.onWriteRound(100 * FastPath.LONGEST_WAIT));
    defer(1);

    assertThat(accepts.nextDeadline()).isCloseTo(FastPath.LONGEST_WAIT, Offset.offset(20L));
  }

  @Test
  void onlyAMembersAcceptWithoutAPathEndsTheWait() {
    defer(1);
    accepts.onAccept(2, accept(1, AcceptSignatures.BYTES + 33));
    accepts.onAccept(9, accept(1, AcceptSignatures.BYTES));
    assertThat(facts.fast.deferred()).hasSize(1);

    accepts.onAccept(2, accept(1, AcceptSignatures.BYTES));
    assertThat(facts.fast.deferred()).isEmpty();
  }
}
