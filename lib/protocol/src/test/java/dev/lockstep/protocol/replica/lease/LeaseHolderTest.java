package dev.lockstep.protocol.replica.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.LeaseMessage;
import dev.lockstep.protocol.replica.PartFixture;
import dev.lockstep.protocol.replica.kernel.Leadership;
import dev.lockstep.protocol.rules.LeaseRule;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** RULES 47: when a leader holds a lease. */
class LeaseHolderTest implements Leadership {
  private static final long USABLE = 1_000_000;

  private final PartFixture facts = new PartFixture(0, LeaseGrantorTest.VIEW);
  private final LeaseHolder holder =
      new LeaseHolder(
          facts.views,
          facts.clock,
          facts.out,
          facts.log,
          facts.regency,
          facts.voice,
          this,
          LeaseRule.STANDARD,
          Digest.ZERO);

  private LeaseMessage ask;
  private boolean abdicated;

  @Override
  public long lastProposed() {
    return 2;
  }

  @Override
  public boolean hasAbdicated() {
    return abdicated;
  }

  @BeforeEach
  void ask() {
    holder.review();
    ask = (LeaseMessage) facts.takeSent().get(0);
  }

  @Test
  void leaseCountsFromTheRequestAndEndsEarlyForDrift() {
    assertThat(holder.leaseOrNull()).isNull();
    facts.at(USABLE - 1);
    holder.onGrant(1, ask.granted());
    assertThat(holder.leaseOrNull().barrier()).isEqualTo(2);
    facts.at(USABLE);
    assertThat(holder.leaseOrNull()).isNull();
  }

  @Test
  void leaseEndsWhileTheMachineSleeps() {
    holder.onGrant(1, ask.granted());
    facts.clock.set(1, PartFixture.WALL + USABLE);
    assertThat(holder.leaseOrNull()).isNull();
  }

  @Test
  void wallClockThatGoesBackExtendsNothing() {
    holder.onGrant(1, ask.granted());
    facts.clock.set(USABLE, PartFixture.WALL);
    assertThat(holder.leaseOrNull()).isNull();
  }

  @Test
  void grantsOfAnotherTenureOrTimeDoNotCount() {
    holder.onGrant(
        1, new LeaseMessage(LeaseMessage.Step.GRANT, 0, 0, ask.tenure() + 1, ask.askedMicros()));
    holder.onGrant(
        1, new LeaseMessage(LeaseMessage.Step.GRANT, 0, 0, ask.tenure(), ask.askedMicros() + 1));
    assertThat(holder.leaseOrNull()).isNull();
  }

  @Test
  void leaseIsRenewedLongBeforeItEnds() {
    assertThat(holder.nextDeadline()).isEqualTo(LeaseGrantorTest.LENGTH / 4);
    facts.at(holder.nextDeadline());
    ask();
    holder.onGrant(2, ask.granted());
    facts.at(USABLE);
    assertThat(holder.leaseOrNull()).isNotNull();
  }

  @Test
  void leaderThatAbdicatesReleasesItsLease() {
    holder.onGrant(1, ask.granted());
    abdicated = true;
    assertThat(holder.leaseOrNull()).isNull();
    holder.review();
    assertThat(facts.takeSent())
        .containsExactly(new LeaseMessage(LeaseMessage.Step.RELEASE, 0, 0, ask.tenure(), 0));
    assertThat(holder.nextDeadline()).isEqualTo(Long.MAX_VALUE);
  }
}
