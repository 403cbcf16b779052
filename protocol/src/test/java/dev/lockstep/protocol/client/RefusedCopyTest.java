package dev.lockstep.protocol.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.message.OpenedResult;
import dev.lockstep.protocol.message.Outcome;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.view.Views;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A verifier may have accepted the first copy of a request, for example before a token expired. */
class RefusedCopyTest {
  @Test
  void refusalOfSecondCopyDoesNotDenyThatTheFirstWasExecuted() {
    ClientHarness harness = ClientHarness.open(Views.byzantine(4, 1, 1));
    harness.invoke(1);
    Request request = harness.request();
    harness.client.onReconnect(0);
    harness.plainFrom(List.of(0, 1, 2), request, Outcome.REFUSED);
    assertThat(harness.results).isEmpty();

    harness.answerOpen(new OpenedResult(77, request.sequence(), List.of()));

    assertThat(harness.status(1)).isEqualTo(ClientResult.Status.FORGOTTEN);
  }
}
