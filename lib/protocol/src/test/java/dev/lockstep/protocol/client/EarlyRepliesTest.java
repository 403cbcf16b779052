package dev.lockstep.protocol.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.Outcome;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.Policy;
import dev.lockstep.protocol.view.View;
import java.util.List;
import org.junit.jupiter.api.Test;

/** RULES 29: what completes a call in a view with early replies. */
class EarlyRepliesTest {
  static ClientHarness open(View.Mode mode, List<Integer> weights, Policy.Replies replies) {
    Limits limits =
        ClientHarness.limits(4, View.RequestAuthentication.VOUCHED)
            .with(Policy.DEFAULT.withReplies(replies));
    return ClientHarness.open(View.genesis(mode, 4, weights, 1, limits));
  }

  private final ClientHarness harness =
      open(View.Mode.BYZANTINE, List.of(1, 1, 1, 1), Policy.Replies.EARLY);

  @Test
  void writeNeedsOneCorrectReplica() {
    harness.invoke(1);
    Request request = harness.request();
    harness.executed(0, request, "lie");
    harness.executed(1, request, "truth");
    assertThat(harness.status(1)).isNull();

    harness.executed(2, request, "truth");

    assertThat(harness.value(1)).isEqualTo("truth");
  }

  @Test
  void oneReplyIsEnoughInCrashMode() {
    ClientHarness crash = open(View.Mode.CRASH, List.of(1, 1, 1), Policy.Replies.EARLY);
    crash.invoke(1);

    crash.executed(2, crash.request(), "done");

    assertThat(crash.value(1)).isEqualTo("done");
  }

  @Test
  void everythingElseNeedsAQuorum() {
    harness.read(1);
    harness.executedFrom(List.of(0, 1), harness.request(), "read");
    harness.client.invoke(
        ClientHarness.HANDLE, 2, Bytes.EMPTY, Bytes::equals, null, ClientHarness.PATIENCE);
    harness.executedFrom(List.of(0, 1), harness.request(), "compared");
    harness.client.reconfigure(ClientHarness.HANDLE, 3, Bytes.EMPTY, ClientHarness.PATIENCE);
    harness.executedFrom(List.of(0, 1), harness.request(), "changed");
    harness.invoke(4);
    harness.plainFrom(List.of(0, 1), harness.request(), Outcome.FORGOTTEN);

    assertThat(harness.results).isEmpty();
  }
}
