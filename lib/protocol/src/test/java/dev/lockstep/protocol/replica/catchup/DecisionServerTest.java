package dev.lockstep.protocol.replica.catchup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.replica.PartFixture;
import dev.lockstep.protocol.replica.facts.Cost;
import dev.lockstep.protocol.rules.TransferRule;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Decisions for those who are behind, within a budget for each. */
class DecisionServerTest {
  private static final int BYTES = 1 << 20;

  private final PartFixture facts = new PartFixture(2);
  private final DecisionServer server =
      new DecisionServer(
          facts.views, facts.out, facts.log, facts.costs, facts, TransferRule.STANDARD);

  private long decisions() {
    return facts.sent.stream().filter(sent -> sent.message() instanceof Message.Decision).count();
  }

  @Test
  void pushesAFewAndEachOnce() {
    facts.deliverUpTo(100);
    server.push(3, 0);
    assertThat(decisions()).isEqualTo(32);
    server.push(3, 0);
    assertThat(decisions()).isEqualTo(32);
    server.onPeriod();
    server.push(3, 95);
    assertThat(decisions()).isEqualTo(37);
    server.push(3, 95);
    assertThat(decisions()).isEqualTo(37);
  }

  @Test
  void whoAsksIsNotPushed() {
    facts.deliverUpTo(10);
    server.onFetch(3, new Message.FetchDecisions(9, 10, BYTES));
    server.push(3, 0);
    assertThat(decisions()).isEqualTo(2);
    assertThat(facts.sent.get(2).message()).isEqualTo(new Message.Fetched(9, 11, 1, 10));
  }

  /** F106: pushes lack the long bodies, for which the peer must ask. */
  @Test
  void repeatedPushesLeaveRoomForAQuestion() {
    facts.deliverUpTo(32);
    for (int period = 0; period < 1_000; period++) {
      facts.advance(100_000);
      server.onPeriod();
      server.push(3, 0);
    }
    facts.sent.clear();
    server.onFetch(3, new Message.FetchDecisions(1, 1, BYTES));
    assertThat(decisions()).isEqualTo(1);
  }

  @Test
  void answersWithinTheBytesThatWereAskedFor() {
    facts.deliverUpTo(10);
    server.onFetch(3, new Message.FetchDecisions(1, 10, 1));
    assertThat(decisions()).isEqualTo(1);
    server.onFetch(3, new Message.FetchDecisions(20, 30, BYTES));
    assertThat(decisions()).isEqualTo(1);
    assertThat(facts.sent.get(facts.sent.size() - 1).message())
        .isEqualTo(new Message.Fetched(20, 20, 1, 10));
  }

  @Test
  void refusesWhatMakesNoSenseOrIsTooMuch() {
    facts.deliverUpTo(1);
    server.onFetch(3, new Message.FetchDecisions(0, 5, BYTES));
    server.onFetch(3, new Message.FetchDecisions(5, 4, BYTES));
    assertThat(facts.counted).containsExactly(Event.OVER_BUDGET, Event.OVER_BUDGET);
    server.onFetch(3, new Message.FetchDecisions(1, Long.MAX_VALUE, BYTES));
    assertThat(decisions()).isEqualTo(1);
    for (int i = 0; i < 1000; i++) {
      server.onFetch(3, new Message.FetchDecisions(1, 1, BYTES));
    }
    assertThat(decisions()).isLessThan(600);
    // Others have budgets of their own.
    facts.sent.clear();
    server.onFetch(1, new Message.FetchDecisions(1, 1, BYTES));
    assertThat(decisions()).isEqualTo(1);
  }

  /** Else a member that asks for the same for ever has a good part of each other one's time. */
  @Test
  void whatSomebodyHadAlreadyIsRationed() {
    facts.deliverUpTo(100);
    for (int i = 0; i < 4_000; i++) {
      server.onFetch(3, new Message.FetchDecisions(1, 100, BYTES));
      facts.advance(5_000);
    }
    // 64 MiB and 4 MiB a second, at 16 KiB each.
    assertThat(decisions()).isBetween(9_000L, 9_500L);

    facts.sent.clear();
    facts.deliverUpTo(200);
    server.onFetch(3, new Message.FetchDecisions(101, 200, BYTES));
    assertThat(decisions()).as("what is new to it").isEqualTo(100);
  }

  /** Ranges are answered in parts and out of order; what comes late was not had before. */
  @Test
  void theOrderOfQuestionsDoesNotMatter() {
    facts.deliverUpTo(100);
    facts.costs.givenAgain(3, 1 << 30);
    server.onFetch(3, new Message.FetchDecisions(51, 100, BYTES));
    server.onFetch(3, new Message.FetchDecisions(1, 50, BYTES));
    assertThat(decisions()).isEqualTo(100);
    server.onFetch(3, new Message.FetchDecisions(1, 50, BYTES));
    assertThat(decisions()).isEqualTo(100);
  }

  /** Else the oldest, which a laggard needs first, would never come (seed 32001859). */
  @Test
  void whatStorageReadsIsNotTakenBackForWhatMemoryHas() {
    facts.deliverUpTo(6_000);
    assertThat(facts.log.first()).isGreaterThan(2);
    server.onFetch(3, new Message.FetchDecisions(1, 2, BYTES));
    assertThat(facts.sent).isEmpty();
    facts.costs.charge(3, Cost.ANSWERED_BYTES, 8 << 20);
    server.onRead(3, 1, List.of(facts.chain.decided(1), facts.chain.decided(2)));
    assertThat(decisions()).isEqualTo(2);
    server.onFetch(3, new Message.FetchDecisions(6_000, 6_000, BYTES));
    assertThat(decisions()).as("until it is paid").isEqualTo(2);
  }

  /** Reads are granted before anybody knows what they bring: no more than there is budget for. */
  @Test
  void whatStorageReadsIsRationedToo() {
    facts.deliverUpTo(6_000);
    long most = facts.log.first() - 1;
    int seconds = 100;
    for (int i = 1; i <= 10 * seconds; i++) {
      // As many as it may ask at a time, before the first is answered.
      for (int read = 0; read < 10; read++) {
        server.onFetch(3, new Message.FetchDecisions(1, most, BYTES));
      }
      for (PartFixture.Read read : List.copyOf(facts.decisionReads)) {
        List<Record.Decided> decided =
            LongStream.rangeClosed(read.from(), read.to()).mapToObj(facts.chain::decided).toList();
        server.onRead(3, read.from(), decided);
      }
      facts.decisionReads.clear();
      facts.advance(100_000);
      facts.deliverUpTo(6_000 + i);
    }
    long once = 6_000 + 10 * seconds;
    long again = (64L << 20) / (16 << 10) + seconds * (4L << 20) / (16 << 10);
    assertThat(decisions()).isBetween(once, once + again + 1_000);
  }

  @Test
  void anAnswerOfStorageThatNobodyWaitsForIsDropped() {
    server.onRead(3, 1, List.of(facts.chain.decided(1)));
    server.onRead(77, 1, List.of());
    assertThat(facts.sent).isEmpty();
  }

  @Test
  void whatIsLargeIsGivenToWhoAsksAndNotPushed() {
    Request half =
        new Request(
            Request.Kind.ORDERED,
            new ClientId(1, 1),
            1,
            1,
            new Bytes(new byte[DecisionServer.PUSHED_BYTES / 2]),
            Bytes.EMPTY);
    for (int t = 1; t <= 3; t++) {
      Batch batch = facts.emptyBatch(t, 0);
      facts.log.append(batch, PartFixture.certificate(batch), List.of(half));
    }
    server.push(3, 0);
    assertThat(decisions()).isEqualTo(1);
    server.onPeriod();
    server.push(3, 1);
    assertThat(decisions()).isEqualTo(2);
    server.onFetch(2, new Message.FetchDecisions(1, 3, BYTES));
    assertThat(decisions()).isEqualTo(5);
  }
}
