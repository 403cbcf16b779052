package dev.lockstep.protocol.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.message.FullDisk;
import dev.lockstep.protocol.message.OpenedResult;
import dev.lockstep.protocol.message.Outcome;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.view.Views;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aWriteWithoutSpaceEndsAsItsFenceSays(boolean wasExecuted) {
    ClientHarness harness = ClientHarness.open(Views.byzantine(4, 1, 1));
    harness.invoke(1);
    Request request = harness.request();
    List.of(0, 1, 2)
        .forEach(replica ->
            harness.client.onReply(replica, FullDisk.reply(harness.client.view().id(), request)));
    assertThat(harness.results).isEmpty();

    harness.answerOpen(new OpenedResult(77, request.sequence() - (wasExecuted ? 0 : 1), List.of()));

    assertThat(harness.status(1))
        .isEqualTo(wasExecuted ? ClientResult.Status.FORGOTTEN : ClientResult.Status.REFUSED);
  }
}
