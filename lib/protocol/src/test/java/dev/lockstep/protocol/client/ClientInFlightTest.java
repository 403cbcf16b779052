package dev.lockstep.protocol.client;

import static dev.lockstep.protocol.client.ClientHarness.HANDLE;
import static dev.lockstep.protocol.client.ClientHarness.SESSION;
import static dev.lockstep.protocol.client.ClientHarness.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.message.OpenedResult;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.view.View;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What one identity may have under way in all of its sessions, so that replicas have room. */
class ClientInFlightTest {
  private static final List<Integer> QUORUM = List.of(0, 1, 2);

  private final ClientHarness harness = ClientHarness.open(view(100, 2));

  private static View view(int requestBytes, int inFlight) {
    return View.genesis(
        View.Mode.BYZANTINE,
        1,
        List.of(1, 1, 1, 1),
        1,
        ClientHarness.limits(requestBytes, 8, inFlight, View.RequestAuthentication.VOUCHED));
  }

  private static List<String> operations(List<Request> requests) {
    return requests.stream().map(request -> new String(request.operation().array())).toList();
  }

  @Test
  void whatIsBeyondWaitsAndSessionsAreServedInTurn() {
    harness.client.openSession(HANDLE + 1);
    harness.answerOpen(new OpenedResult(SESSION + 1, -1, List.of()));
    harness.clear();
    for (int call = 1; call <= 4; call++) {
      harness.invoke(call);
    }
    harness.client.invoke(HANDLE + 1, 5, bytes("other"));
    List<Request> first = harness.requests();
    assertThat(operations(first)).containsExactly("op1", "op2");

    harness.executedFrom(QUORUM, first.get(0), "x");
    harness.executedFrom(QUORUM, first.get(1), "x");
    assertThat(operations(harness.requests())).containsExactlyInAnyOrder("op3", "other");
  }

  @Test
  void readsWaitToo() {
    for (int call = 1; call <= 3; call++) {
      harness.read(call);
    }
    harness.invoke(4);
    List<Request> first = harness.requests();
    assertThat(operations(first)).containsExactly("read1", "read2");
    harness.executedFrom(QUORUM, first.get(0), "x");
    harness.executedFrom(QUORUM, first.get(1), "x");
    assertThat(operations(harness.requests())).containsExactlyInAnyOrder("read3", "op4");

    harness.read(5);
    harness.client.closeSession(HANDLE);
    assertThat(harness.status(5)).isEqualTo(ClientResult.Status.NOT_EXECUTED);
  }

  /** More than half of the bytes that may be under way, each. */
  @Test
  void bytesCountAndOneRequestAlwaysGoes() {
    ClientHarness large = ClientHarness.open(view(1 << 20, 100));
    for (int call = 1; call <= 3; call++) {
      large.client.invoke(HANDLE, call, bytes("x".repeat(600_000)));
    }
    Request first = large.request();
    large.executedFrom(QUORUM, first, "x");
    Request second = large.request();
    assertThat(second.sequence()).isEqualTo(2);
    large.executedFrom(QUORUM, second, "x");
    large.executedFrom(QUORUM, large.request(), "x");
    // Nothing is under way any more, so two smaller ones have room together.
    large.client.invoke(HANDLE, 4, bytes("x".repeat(400_000)));
    large.client.invoke(HANDLE, 5, bytes("x".repeat(400_000)));
    assertThat(large.requests()).hasSize(2);
  }

  @Test
  void saysWhatIsAnswered() {
    harness.invoke(1);
    harness.invoke(2);
    assertThat(harness.sent).allMatch(sent -> sent.message().answered() == 0);
    List<Request> first = harness.requests();
    harness.executedFrom(QUORUM, first.get(0), "x");
    harness.invoke(3);
    assertThat(harness.sent).isNotEmpty().allMatch(sent -> sent.message().answered() == 1);
  }
}
