package dev.lockstep.protocol.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.message.Outcome;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.view.View;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Reads that replicas answer with BUSY. The read timeout is 50 ms, the first retry 100 ms. */
class BusyReadTest {
  private ClientHarness harness = ClientHarness.open(ClientHarness.byzantine(4));

  private Request read(long call) {
    harness.read(call);
    return harness.request();
  }

  /** Advances the clock in steps of 1 ms and returns the kinds of the requests sent meanwhile. */
  private List<Request.Kind> sentUntil(long millis) {
    List<Request.Kind> kinds = new ArrayList<>();
    for (long time = harness.now / ClientHarness.MILLI + 1; time <= millis; time++) {
      harness.at(time);
      harness.requests().forEach(request -> kinds.add(request.kind()));
    }
    return kinds;
  }

  @Test
  void readBacksOffWhileEnoughReplicasAreBusyAndThenCompletes() {
    Request read = read(1);
    harness.plainFrom(List.of(0, 1), read, Outcome.BUSY);
    assertThat(sentUntil(199)).isEmpty();
    assertThat(sentUntil(200)).containsExactly(Request.Kind.UNORDERED);
    harness.plainFrom(List.of(2, 3), read, Outcome.BUSY);
    assertThat(sentUntil(549)).isEmpty();
    assertThat(sentUntil(600)).containsExactly(Request.Kind.UNORDERED);
    harness.executedFrom(List.of(0, 1, 2), read, "x");
    assertThat(harness.value(1)).isEqualTo("x");
  }

  @Test
  void resultThatFollowsBusyCompletesTheReadWithoutARetry() {
    Request read = read(1);
    harness.plainFrom(List.of(0, 1, 2, 3), read, Outcome.BUSY);
    assertThat(sentUntil(150)).isEmpty();
    harness.executedFrom(List.of(0, 1, 2), read, "x");
    assertThat(harness.value(1)).isEqualTo("x");
  }

  /** A replica pauses the connection after BUSY, so the next read gets no answer in time. */
  @Test
  void otherReadsOfTheClientAreNotOrderedEither() {
    harness.plainFrom(List.of(0, 1), read(1), Outcome.BUSY);
    read(2);
    assertThat(sentUntil(250)).containsOnly(Request.Kind.UNORDERED);
  }

  @Test
  void oneByzantineReplicaCannotKeepAReadFromBeingOrdered() {
    Request read = read(1);
    harness.plain(0, read, Outcome.BUSY);
    harness.plain(0, read, Outcome.BUSY);
    assertThat(sentUntil(50)).containsExactly(Request.Kind.ORDERED);
  }

  @Test
  void readIsOrderedWhenItsRetryGetsNeitherBusyNorAQuorum() {
    harness.plainFrom(List.of(0, 1), read(1), Outcome.BUSY);
    assertThat(sentUntil(299)).containsExactly(Request.Kind.UNORDERED);
    assertThat(sentUntil(350)).containsExactly(Request.Kind.ORDERED);
  }

  @Test
  void readWithDifferentResultsIsOrderedDespiteBusy() {
    Request read = read(1);
    harness.plainFrom(List.of(0, 1, 2, 3), read, Outcome.BUSY);
    harness.executedFrom(List.of(0, 1), read, "x");
    harness.executed(2, read, "y");
    assertThat(sentUntil(50)).containsExactly(Request.Kind.ORDERED);
  }

  @Test
  void readThatOnlyLacksTheWholeResultWaitsForIt() {
    Request read = read(1);
    harness.plainFrom(List.of(0, 1, 2, 3), read, Outcome.BUSY);
    List.of(0, 1, 2).forEach(replica -> harness.digestOnly(replica, read, "x"));
    assertThat(sentUntil(150)).doesNotContain(Request.Kind.ORDERED);
    harness.executed(3, read, "x");
    assertThat(harness.value(1)).isEqualTo("x");
  }

  @Test
  void busyForAnOrderedCallDoesNotDelayReads() {
    harness.invoke(1);
    harness.plainFrom(List.of(0, 1, 2, 3), harness.request(), Outcome.BUSY);
    read(2);
    assertThat(sentUntil(50)).containsExactly(Request.Kind.ORDERED);
  }

  @Test
  void inCrashModeItTakesSoManyBusyReplicasThatNoQuorumIsLeft() {
    harness = ClientHarness.open(ClientHarness.view(View.Mode.CRASH, List.of(1, 1, 1), 1, 4));
    harness.plain(0, read(1), Outcome.BUSY);
    assertThat(sentUntil(50)).containsExactly(Request.Kind.ORDERED);
    harness.plainFrom(List.of(0, 1), read(2), Outcome.BUSY);
    assertThat(sentUntil(149)).isEmpty();
  }
}
