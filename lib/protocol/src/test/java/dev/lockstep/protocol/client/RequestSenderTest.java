package dev.lockstep.protocol.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.message.Statements;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.View.RequestAuthentication;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** To all, later and later, each time with another replier, until it is forgotten. */
class RequestSenderTest {
  private final View view = ClientHarness.byzantine(4);
  private final ClientParts parts = new ClientParts(view, null);
  private final RequestSender sender = parts.sender;
  private final Session session = new Session(1);

  private Pending launched() {
    return parts.launched(session, Request.Kind.ORDERED, ClientParts.call(null, null), 1);
  }

  private List<Integer> repliers() {
    return parts.sent.stream()
        .map(sent -> sent.message().replier())
        .distinct()
        .collect(Collectors.toList());
  }

  @Test
  void sendsToAllWithBackOffUpToTheCap() {
    Pending pending = parts.launched(session, Request.Kind.ORDERED, null, 1);
    long[] intervals = {100, 200, 400, 400};
    long at = 0;
    for (int retry = 0; retry < intervals.length; retry++) {
      assertThat(repliers()).containsExactly(retry % 4);
      assertThat(parts.receivers()).containsExactly(0, 1, 2, 3);
      long due = Math.floorDiv(sender.nextDeadline() - 1, ClientHarness.MILLI) + 1;
      assertThat(due - at).isBetween(intervals[retry] * 3 / 4, intervals[retry]);
      at = due;
      parts.at(at - 1);
      assertThat(sender.dueOrNull()).isNull();
      parts.at(at);
      assertThat(sender.dueOrNull()).isSameAs(pending);
      sender.retransmit(pending);
    }
  }

  /** Nothing is lost while other calls take as long. */
  @Test
  void waitsAsLongAsOtherCallsTake() {
    Pending slow = launched();
    parts.at(300);
    sender.onAnswered(slow, 0);
    sender.forget(slow);
    Pending next = launched();
    parts.receivers();
    parts.at(400);
    sender.retransmit(next);
    assertThat(parts.receivers()).isEmpty();
    assertThat(sender.nextDeadline()).isEqualTo(700 * ClientHarness.MILLI);
    parts.at(700);
    sender.retransmit(next);
    assertThat(parts.receivers()).hasSize(4);
  }

  @Test
  void whatIsForgottenIsNeitherSentNorAnswered() {
    Pending pending = launched();
    assertThat(sender.underWayOrNull(pending.request.digest())).isSameAs(pending);
    sender.forget(pending);
    assertThat(sender.underWayOrNull(pending.request.digest())).isNull();
    assertThat(sender.nextDeadline()).isEqualTo(Long.MAX_VALUE);
    parts.receivers();
    sender.resendTo(2);
    assertThat(parts.sent).isEmpty();
  }

  @Test
  void aNewChannelGetsWhatItsReplicaHasNotAnswered() {
    Pending pending = launched();
    parts.receivers();
    sender.resendTo(2);
    sender.resendTo(9);
    assertThat(parts.receivers()).containsExactly(2);
    pending.ballot.put(2, ClientParts.digestOnly(pending, Bytes.EMPTY));
    sender.resendTo(2);
    assertThat(parts.receivers()).isEmpty();
    session.state = Session.State.REOPENING;
    sender.resendTo(1);
    assertThat(parts.receivers()).isEmpty();
  }

  /** Replicas without room must not be asked more often, however many of them say so. */
  @Test
  void busyDelaysOnceForEachRetry() {
    Pending pending = launched();
    sender.delay(pending);
    sender.delay(pending);
    assertThat(sender.nextDeadline()).isEqualTo(200 * ClientHarness.MILLI);
    parts.at(200);
    sender.retransmit(pending);
    long due = sender.nextDeadline();
    assertThat(due).isBetween(350 * ClientHarness.MILLI, 400 * ClientHarness.MILLI);
    sender.delay(pending);
    assertThat(sender.nextDeadline()).isEqualTo(due + 200 * ClientHarness.MILLI);
  }

  @Test
  void asksOneOfTheQuorumForTheWholeOnceForEachRetry() {
    Pending pending = launched();
    parts.receivers();
    sender.askForWhole(pending, 0b1100);
    sender.askForWhole(pending, 0b1100);
    assertThat(repliers()).containsExactly(2);
    assertThat(parts.receivers()).containsExactly(2);
    sender.retransmit(pending);
    assertThat(repliers()).containsExactly(3);
    parts.receivers();
    sender.askForWhole(pending, 0b1100);
    assertThat(parts.receivers()).containsExactly(2);
  }

  /** RULES 30: replies that may differ in bytes are wanted whole from everybody. */
  @Test
  void aCustomCallNamesNoReplier() {
    Pending.Call custom = ClientParts.call(Bytes::equals, null);
    parts.launched(session, Request.Kind.ORDERED, custom, 1);
    assertThat(repliers()).containsExactly(-1);
  }

  @Test
  void anotherViewStartsAnewWithItsMembers() {
    Pending pending = launched();
    pending.ballot.put(2, ClientParts.digestOnly(pending, Bytes.EMPTY));
    parts.at(100);
    sender.retransmit(pending);
    parts.receivers();
    sender.install(ClientHarness.next(view, List.of(0, 1, 2, 7)));
    assertThat(parts.receivers()).containsExactly(0, 1, 2, 7);
    assertThat(pending.ballot.has(2)).isFalse();
    assertThat(sender.nextDeadline()).isEqualTo(200 * ClientHarness.MILLI);
  }

  @Test
  void signsInSignedViewsOnly() {
    View signed =
        ClientHarness.next(
            view, List.of(0, 1, 2, 3), ClientHarness.limits(4, RequestAuthentication.SIGNED));
    Bytes signature = ClientHarness.bytes("signature");
    ClientParts signing = new ClientParts(signed, statement -> signature);
    signing.launched(session, Request.Kind.ORDERED, null, 1);
    signing.sender.signAndSend();
    signing.launched(session, Request.Kind.UNORDERED, null, 2);
    assertThat(signing.sent.stream().map(sent -> sent.request().signature()).distinct())
        .containsExactly(signature, Bytes.EMPTY);
    assertThatThrownBy(() -> new ClientParts(signed, null))
        .isInstanceOf(IllegalArgumentException.class);
    Pending pending = launched();
    assertThat(pending.request.signature()).isEqualTo(Bytes.EMPTY);
    assertThatThrownBy(() -> sender.install(signed)).isInstanceOf(IllegalArgumentException.class);
    assertThat(sender.view()).isEqualTo(view);
  }

  @Test
  void timesThatNeverComeDoNotOverflow() {
    assertThat(RequestSender.sum(5, Long.MAX_VALUE)).isEqualTo(Long.MAX_VALUE);
    parts.at(10);
    assertThat(sender.after(Long.MAX_VALUE)).isEqualTo(Long.MAX_VALUE);
    assertThat(new Message.ClientRequest(launched().request, -1)).isNotNull();
  }

  @Test
  void whatIsLaunchedInOneTurnIsSignedTogetherAndNeverLeavesUnsigned() {
    View signed =
        ClientHarness.next(
            view, List.of(0, 1, 2, 3), ClientHarness.limits(4, RequestAuthentication.SIGNED));
    ClientParts signing = new ClientParts(signed, Bytes::new);
    signing.launched(session, Request.Kind.ORDERED, null, 1);
    signing.sender.forget(signing.launched(session, Request.Kind.ORDERED, null, 2));
    signing.launched(session, Request.Kind.ORDERED, null, 3);
    signing.sender.resendTo(1);
    assertThat(signing.sent).isEmpty();

    signing.sender.signAndSend();
    assertThat(signing.sent.stream().map(sent -> sent.request().sequence()).distinct())
        .containsExactly(1L, 3L);
    assertThat(signing.sent)
        .allSatisfy(sent ->
            assertThat(sent.request().signature().array())
                .isEqualTo(Statements.request(ClientHarness.CLUSTER, sent.request().digest())));
  }

  /** The queue is five times as long as the longest interval. */
  @Test
  void nothingIsSentAgainWhileCallsOfItsAgeAreAnswered() {
    Pending before = launched();
    Pending behind = parts.launched(session, Request.Kind.ORDERED, null, 2);
    assertThat(parts.sent).noneMatch(sent -> sent.message().again());
    parts.receivers();
    parts.at(2000);
    sender.onAnswered(before, 0);
    sender.retransmit(behind);
    assertThat(parts.sent).isEmpty();

    parts.at(2100);
    sender.retransmit(behind);
    assertThat(parts.sent).hasSize(4).allMatch(sent -> sent.message().again());
  }

  @Test
  void whatMuchYoungerCallsOvertakeIsSentAgain() {
    Pending lost = parts.launched(session, Request.Kind.ORDERED, null, 2);
    parts.at(90);
    Pending younger = launched();
    parts.receivers();
    parts.at(100);
    sender.onAnswered(younger, 0);
    sender.retransmit(lost);
    assertThat(parts.sent).hasSize(4);
  }

  /**
   * A quorum of digests stands anew with each copy that a liar sends, who keeps the result back.
   */
  @Test
  void repeatedRepliesDoNotPutOffARetry() {
    Pending pending = parts.launched(session, Request.Kind.ORDERED, null, 1);
    parts.receivers();
    for (int millis = 10; millis <= 1000; millis += 10) {
      parts.at(millis);
      sender.onAnswered(pending, 0);
    }
    sender.retransmit(pending);
    assertThat(parts.sent).hasSize(4);
  }
}
