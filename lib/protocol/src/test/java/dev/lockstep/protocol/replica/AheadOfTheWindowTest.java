package dev.lockstep.protocol.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.Certificate;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.port.StartState;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.Views;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What comes for instances of which the view is not known yet waits, and then counts. */
class AheadOfTheWindowTest {
  private static final int W = 3;
  private static final ReplicaConfig.Budgets BUDGETS = ReplicaConfig.Budgets.defaults();

  private final View view = Views.byzantine(4, 1, W);
  private final DecisionChain chain = new DecisionChain(view);

  private Message.Decision decision(long instance) {
    return new Message.Decision(chain.batch(instance), chain.certificate(instance), List.of());
  }

  private static List<Message.ReplicaMessage> sent(ReplicaHarness harness) {
    return harness.sent.stream().map(ReplicaHarness.Sent::message).toList();
  }

  @Test
  void aProposalAndItsVotesWaitForTheWindow() {
    ReplicaHarness harness = new ReplicaHarness(1, view, BUDGETS);
    Batch batch = chain.batch(W + 1);
    harness.receive(2, new Message.Write(W + 1, 0, batch.digest()));
    harness.receive(0, new Message.Propose(W + 1, 0, batch, List.of()));
    harness.receive(0, new Message.Write(W + 1, 0, batch.digest()));
    assertThat(harness.replica.status().openInstances()).isZero();
    assertThat(sent(harness)).noneMatch(Message.Write.class::isInstance);
    harness.receive(0, decision(1));
    assertThat(sent(harness)).contains(new Message.Write(W + 1, 0, batch.digest()));
    assertThat(sent(harness))
        .as("two early votes and its own are a quorum")
        .anyMatch(
            message -> message instanceof Message.Accept accept && accept.instance() == W + 1);
  }

  @Test
  void decisionsThatCameInAnyOrderAreDeliveredAtOnce() {
    ReplicaHarness harness = new ReplicaHarness(1, view, BUDGETS);
    for (long t = 60; t > 1; t--) {
      harness.receive(0, decision(t));
    }
    assertThat(harness.replica.lastDelivered()).isZero();
    harness.receive(0, decision(1));
    assertThat(harness.replica.lastDelivered()).isEqualTo(60);
  }

  /** They could not be judged when they came: one that is false costs its sender the others. */
  @Test
  void aFalseDecisionAheadIsFoundOutInTime() {
    ReplicaHarness harness = new ReplicaHarness(1, view, BUDGETS);
    Certificate none = new Certificate(W + 1, 0, chain.batch(W + 1).digest(), List.of());
    harness.receive(2, new Message.Decision(chain.batch(W + 1), none, List.of()));
    harness.receive(2, decision(W + 2));
    for (long t = 1; t <= W; t++) {
      harness.receive(0, decision(t));
    }
    assertThat(harness.replica.lastDelivered()).isEqualTo(W);
    harness.receive(0, decision(W + 1));
    assertThat(harness.replica.lastDelivered()).isEqualTo(W + 1);
  }

  /**
   * RULES 26: the log may have lost decisions that were there when the votes were cast. The votes
   * are above the window then, and must be there when this replica speaks of them again.
   */
  @Test
  void ownVotesAboveTheWindowAreTakenUpWhenItGetsThere() {
    List<Record> records = new ArrayList<>(List.of(chain.decided(1)));
    Batch voted = chain.batch(W + 3);
    records.add(new Record.Wrote(W + 3, 0, voted, List.of()));
    records.add(new Record.Locked(W + 3, 0, voted.digest()));
    ReplicaHarness harness =
        new ReplicaHarness(1, view, BUDGETS, new StartState(StartState.Kind.INTACT, records));
    assertThat(harness.replica.status().openInstances()).isZero();
    for (int from : new int[] {0, 2, 3}) {
      harness.receive(from, new Message.Stop(2));
    }
    assertThat(sent(harness)).as("silent").noneMatch(Message.StopData.class::isInstance);
    harness.receive(0, decision(2));
    harness.receive(0, decision(3));
    Message.StopData said =
        (Message.StopData)
            sent(harness).stream()
                .filter(Message.StopData.class::isInstance)
                .findFirst()
                .orElseThrow();
    assertThat(said.testimony().core().open())
        .singleElement()
        .satisfies(open -> {
          assertThat(open.instance()).isEqualTo(W + 3);
          assertThat(open.lock().digest()).isEqualTo(voted.digest());
        });
  }
}
