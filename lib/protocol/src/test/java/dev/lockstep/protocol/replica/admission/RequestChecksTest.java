package dev.lockstep.protocol.replica.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.replica.PartFixture;
import org.junit.jupiter.api.Test;

/** What one peer can have checked of clients' signatures. */
class RequestChecksTest {
  private static final Request REQUEST =
      new Request(
          Request.Kind.UNORDERED,
          new ClientId(0, 1),
          1,
          1,
          new Bytes(new byte[1_000]),
          Bytes.EMPTY);

  private final PartFixture facts = new PartFixture(1);

  private RequestChecks checks(long bytes) {
    return new RequestChecks(facts.genesis, facts.views, facts.out, facts.costs, facts, bytes);
  }

  @Test
  void whatWaitsForItsCheckIsBoundedForEachPeer() {
    RequestChecks checks = checks(3 * REQUEST.weight());
    for (int i = 0; i < 5; i++) {
      checks.begin(2, REQUEST);
    }
    assertThat(facts.checks).hasSize(3);
    assertThat(facts.counted).containsExactly(Event.OVER_BUDGET, Event.OVER_BUDGET);
    checks.begin(3, REQUEST);
    assertThat(facts.checks).as("a flood of one takes nothing from the others").hasSize(4);
    checks.end(2, REQUEST);
    checks.begin(2, REQUEST);
    assertThat(facts.checks).hasSize(5);
  }

  /** A correct leader's batches must pass however many requests they have. */
  @Test
  void whatTheLeaderProposesIsCheckedInAnyCase() {
    RequestChecks checks = checks(1);
    for (int i = 0; i < 5_000; i++) {
      checks.beginProposed(0, REQUEST);
    }
    assertThat(facts.checks).hasSize(5_000);
    assertThat(facts.counted).isEmpty();
  }

  @Test
  void soIsTheirNumberPerSecond() {
    RequestChecks checks = checks(1 << 30);
    for (int i = 0; i < 5_000; i++) {
      checks.begin(2, REQUEST);
      checks.end(2, REQUEST);
    }
    assertThat(facts.checks.size()).isBetween(4_096, 4_999);
    int before = facts.checks.size();
    facts.advance(1_000_000);
    checks.begin(2, REQUEST);
    assertThat(facts.checks).hasSize(before + 1);
  }
}
