package dev.lockstep.protocol.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.NoRoom;
import dev.lockstep.protocol.message.OpenedResult;
import dev.lockstep.protocol.message.Outcome;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.message.ResultDigest;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.Views;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A correct client does not feed an overload (RULES 13, 65; F118). */
@NullMarked
class ConsiderateClientTest {
  private final ClientHarness harness = ClientHarness.open(Views.byzantine(4, 1, 1));

  private void link(int replica) {
    harness.unlinked.remove(replica);
    harness.client.onReconnect(replica);
  }

  private void noRoom(Request request, Integer... replicas) {
    Digest digest = ResultDigest.of(Outcome.BUSY, Bytes.EMPTY);
    for (int replica : replicas) {
      harness.client.onReply(
          replica, ClientHarness.reply(request, 0, Outcome.BUSY, digest, NoRoom.REASON));
    }
  }

  @Test
  void aRequestWaitsForLinksToAQuorum() {
    harness.unlinked.addAll(List.of(1, 2, 3));
    harness.invoke(1);
    harness.at(300);
    link(1);
    assertThat(harness.sent).isEmpty();

    link(2);

    assertThat(harness.receivers()).contains(0, 1, 2);
  }

  @Test
  void soDoesItsCopyAfterAnOutage() {
    harness.invoke(1);
    harness.clear();
    harness.unlinked.addAll(List.of(0, 1, 2, 3));
    link(0);
    link(1);
    assertThat(harness.sent).isEmpty();

    link(3);

    assertThat(harness.receivers()).contains(0, 1, 3);
  }

  @Test
  void aReadDoesNotWait() {
    harness.unlinked.addAll(List.of(1, 2, 3));
    harness.read(1);

    assertThat(harness.receivers()).contains(0);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCallForWhichAQuorumHasNoRoomEndsAsItsFenceSays(boolean wasExecuted) {
    harness.invoke(1);
    Request request = harness.request();
    noRoom(request, 0, 1);
    assertThat(harness.requests()).isEmpty();
    noRoom(request, 2);
    assertThat(harness.results).isEmpty();

    harness.answerOpen(new OpenedResult(77, request.sequence() - (wasExecuted ? 0 : 1), List.of()));

    assertThat(harness.status(1))
        .isEqualTo(wasExecuted ? ClientResult.Status.FORGOTTEN : ClientResult.Status.BUSY);
  }

  @Test
  void retriesAreSpread() {
    harness.invoke(1);
    Set<Long> pauses = new HashSet<>();
    harness.at(2000);
    for (int i = 0; i < 10; i++) {
      long pause = harness.client.nextDeadline() - harness.now;
      pauses.add(pause);
      harness.at((harness.now + pause) / ClientHarness.MILLI + 1);
    }

    assertThat(pauses).hasSize(10).allMatch(pause -> pause >= 150_000 && pause <= 400_000);
  }

  private static ClientHarness afterALongRequest() {
    Limits limits = Limits.defaults(View.RequestAuthentication.VOUCHED);
    ClientHarness large =
        ClientHarness.open(View.genesis(View.Mode.BYZANTINE, 1, List.of(1, 1, 1, 1), 1, limits));
    large.client.invoke(ClientHarness.HANDLE, 1, new Bytes(new byte[10_000]));
    return large;
  }

  @Test
  void aLongRequestIsRepeatedLater() {
    assertThat(afterALongRequest().client.nextDeadline())
        .isEqualTo(2 * ClientHarness.TIMING.retransmitMicros());
  }

  /** F121. */
  @Test
  void aLongRequestThatNobodyHasAnsweredWaitsFourIntervals() {
    ClientHarness large = afterALongRequest();
    long interval = large.client.nextDeadline() / 1000;
    large.sent.clear();

    for (int i = 1; i < 4; i++) {
      large.at(i * interval);
    }
    assertThat(large.sent).isEmpty();

    large.at(4 * interval);
    assertThat(large.sent).hasSize(4);
  }

  @Test
  void aLongRequestThatWasRefusedIsRepeatedSooner() {
    ClientHarness large = afterALongRequest();
    long interval = large.client.nextDeadline() / 1000;
    Request request = large.request();
    large.sent.clear();

    Digest busy = ResultDigest.of(Outcome.BUSY, Bytes.EMPTY);
    large.client.onReply(0, ClientHarness.reply(request, 0, Outcome.BUSY, busy, NoRoom.REASON));
    large.at(2 * interval);

    assertThat(large.sent).hasSize(4);
  }
}
