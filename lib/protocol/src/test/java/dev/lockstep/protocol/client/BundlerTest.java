package dev.lockstep.protocol.client;

import static dev.lockstep.protocol.client.ClientHarness.HANDLE;
import static dev.lockstep.protocol.client.ClientHarness.MILLI;
import static dev.lockstep.protocol.client.ClientHarness.SESSION;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.client.ClientResult.Status;
import dev.lockstep.protocol.message.Bundle;
import dev.lockstep.protocol.message.OpenedResult;
import dev.lockstep.protocol.message.Outcome;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.View;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Calls travel together, and each still has its order, its time and its own end (RULES 40). */
class BundlerTest {
  private static final List<Integer> QUORUM = List.of(0, 1, 2);
  private static final int WINDOW = 2;
  private static final int IN_FLIGHT = 20;
  private static final int REQUEST_BYTES = 100;
  private static final long PATIENT_MILLIS = 60_000;

  private final Limits limits =
      ClientHarness.limits(REQUEST_BYTES, WINDOW, IN_FLIGHT, View.RequestAuthentication.VOUCHED);
  private final ClientHarness harness =
      ClientHarness.open(View.genesis(View.Mode.BYZANTINE, 1, List.of(1, 1, 1, 1), 1, limits));
  private final Set<Long> opened = new HashSet<>(Set.of(HANDLE));
  private final Bundler bundler =
      new Bundler(
          harness.client,
          HANDLE,
          handle -> {
            if (opened.add(handle)) {
              harness.client.openSession(handle);
            }
          });
  private final Lane one = new Lane(11);
  private final Lane other = new Lane(12);

  /** Each call that has ended, with its result or else its status. */
  private final List<String> ended = new ArrayList<>();

  /** The last sequence of the shared session that {@link #warm} used. */
  private long warmed;

  BundlerTest() {
    harness.onCompleted = bundler::onCompleted;
  }

  private void add(Lane lane, Request.Kind kind, String text, ReplyComparator same, long millis) {
    bundler.add(
        new Invocation(lane, kind, text.getBytes(UTF_8), same, null, harness.now + millis * MILLI) {
          @Override
          protected void onEnded(Status status, byte[] resultOrNull) {
            BundlerTest.this.ended.add(
                text + " " + (resultOrNull == null ? status : new String(resultOrNull, UTF_8)));
          }
        });
  }

  private void call(Lane lane, String... texts) {
    Stream.of(texts).forEach(text -> add(lane, Request.Kind.ORDERED, text, null, PATIENT_MILLIS));
  }

  private void read(Lane lane, String... texts) {
    Stream.of(texts).forEach(text -> add(lane, Request.Kind.UNORDERED, text, null, PATIENT_MILLIS));
  }

  private List<Request> turn() {
    bundler.endTurn();
    return harness.requests();
  }

  private static String text(Request request) {
    return String.join(
        ",", Stream.of(Bundle.commands(request)).map(each -> new String(each, UTF_8)).toList());
  }

  private List<Request> assertSent(String... texts) {
    List<Request> sent = turn();
    assertThat(sent).extracting(BundlerTest::text).containsExactly(texts);
    return sent;
  }

  private void assertEnded(String... lines) {
    assertThat(ended).containsExactly(lines);
    ended.clear();
  }

  private static Bytes result(Request request) {
    return Bundle.execute(
        request, each -> new String(each, UTF_8).toUpperCase().getBytes(UTF_8), 1000);
  }

  private void answer(Request request, Bytes result) {
    QUORUM.forEach(replica -> harness.reply(replica, request, Outcome.EXECUTED, result));
  }

  private void answer(Request request) {
    answer(request, result(request));
  }

  /** Results have been short for a while. */
  private void warm() {
    for (warmed = 0; warmed < 10; warmed++) {
      call(one, "w");
      read(one, "w");
      turn().forEach(this::answer);
    }
    ended.clear();
  }

  private void fence(long lastExecuted, OpenedResult.Held... held) {
    harness.answerOpen(new OpenedResult(SESSION + 1, lastExecuted, List.of(held)));
    harness.clear();
  }

  @Test
  void lanesShareARequestInTurnsAndEachCallHasItsResult() {
    warm();
    call(one, "a", "b", "c");
    call(other, "x");
    answer(assertSent("a,x,b,c").get(0));
    assertEnded("a A", "x X", "b B", "c C");
    call(one, "d");
    assertThat(assertSent("d").get(0).isBundle()).isFalse();
  }

  @Test
  void bundlesGrowOnlyWhileResultsAreShort() {
    call(one, "abcdefghijklmnop".split(""));
    List<Request> sent = assertSent("a", "b");
    answer(sent.get(0));
    Request next = assertSent("c,d").get(0);
    answer(sent.get(1), new Bytes(new byte[limits.replyCacheBytes() / 4]));
    assertSent("e");
    answer(next);
    assertSent("f");
  }

  @Test
  void theLimitsOfTheViewCountCommandsAndBytes() {
    warm();
    call(one, IntStream.range(0, 30).mapToObj(i -> "").toArray(String[]::new));
    List<Request> sent = turn();
    assertThat(sent).extracting(Request::commands).containsExactly(IN_FLIGHT);
    answer(sent.get(0));
    turn().forEach(this::answer);
    ended.clear();

    String half = "h".repeat(REQUEST_BYTES / 2 - Bundle.OVERHEAD_BYTES);
    String tooLong = "t".repeat(REQUEST_BYTES + 1);
    call(one, half, tooLong, half, "", "l".repeat(REQUEST_BYTES));
    assertSent(half + "," + half, "");
    assertEnded(tooLong + " REFUSED");
  }

  @Test
  void aRefusedCallCostsNoOtherItsExecutionOrItsPlace() {
    warm();
    call(one, "a", "bad");
    Request refused = assertSent("a,bad").get(0);
    call(one, "c");
    call(other, "x");
    assertSent("c,x");
    call(one, "d");
    harness.plainFrom(QUORUM, refused, Outcome.REFUSED);
    fence(warmed);
    assertEnded();

    List<Request> sent = assertSent("a", "x");
    sent.forEach(this::answer);
    sent = assertSent("bad", "c,d");
    harness.plainFrom(QUORUM, sent.get(0), Outcome.REFUSED);
    assertEnded("a A", "x X", "bad REFUSED");
    fence(2);

    bundler.endTurn();
    harness.answerOpen(new OpenedResult(500, -1, List.of()));
    harness.clear();
    assertThat(assertSent("c,d").get(0).session()).as("it disturbs nobody again").isEqualTo(500);
  }

  /** Where requests are signed a faulty leader can have it ordered all the same. */
  @Test
  void aRefusedBundleThatWasExecutedIsNotSentAgain() {
    warm();
    call(one, "a", "bad");
    Request refused = assertSent("a,bad").get(0);
    harness.plainFrom(QUORUM, refused, Outcome.REFUSED);
    long sequence = refused.sequence();
    fence(
        sequence,
        new OpenedResult.Held(sequence, refused.digest(), Outcome.EXECUTED, result(refused)));
    assertSent();
    assertEnded("a A", "bad BAD");
  }

  @Test
  void aLaneLeavesTheSharedSessionOnlyWhenNothingOfItCanBeExecutedThere() {
    warm();
    add(one, Request.Kind.ORDERED, "hurried", null, 10);
    Request hurried = assertSent("hurried").get(0);
    add(one, Request.Kind.ORDERED, "compared", Bytes::equals, PATIENT_MILLIS);
    call(one, "a", "b");
    bundler.endTurn();
    harness.answerOpen(new OpenedResult(500, -1, List.of()));
    harness.clear();
    harness.at(10);
    assertSent();
    assertEnded("hurried MAY_EXECUTE");

    answer(hurried);
    assertThat(assertSent("compared", "a,b")).allMatch(request -> request.session() == 500);
    call(other, "x");
    assertThat(assertSent("x").get(0).session()).isEqualTo(SESSION);
  }

  @Test
  void eachCallHasItsOwnTime() {
    warm();
    add(one, Request.Kind.ORDERED, "hurried", null, 10);
    call(other, "x");
    Request first = assertSent("hurried,x").get(0);
    call(one, "a");
    assertSent("a");
    call(one, "b");
    add(one, Request.Kind.ORDERED, "behind", null, 20);
    assertSent();

    assertThat(bundler.nextDeadline()).isEqualTo(10 * MILLI);
    harness.at(10);
    assertSent();
    assertEnded("hurried MAY_EXECUTE");
    assertThat(bundler.nextDeadline()).isEqualTo(20 * MILLI);
    harness.at(20);
    assertSent();
    assertEnded("behind NOT_EXECUTED");
    answer(first);
    assertEnded("x X");
    assertSent("b");
  }

  @Test
  void aLaneThatIsClosedTakesNoOtherWithIt() {
    warm();
    call(one, "a");
    call(other, "x");
    Request first = assertSent("a,x").get(0);
    call(other, "y");
    assertSent("y");
    call(one, "b");
    call(other, "z");
    bundler.close(one);
    assertEnded("b NOT_EXECUTED", "a MAY_EXECUTE");
    answer(first);
    assertEnded("x X");
    assertSent("z");
  }

  @Test
  void whatWaitsBehindALostSessionIsNotExecuted() {
    warm();
    call(one, "a");
    Request first = assertSent("a").get(0);
    call(one, "b");
    harness.plainFrom(QUORUM, first, Outcome.EXPIRED);
    bundler.onSessionOver(HANDLE);
    assertEnded("a LOST", "b NOT_EXECUTED");
  }

  @Test
  void norIsWhatWaitsForASessionOfItsOwn() {
    warm();
    call(one, "a");
    Request first = assertSent("a").get(0);
    add(one, Request.Kind.ORDERED, "compared", Bytes::equals, PATIENT_MILLIS);
    read(other, "r");
    harness.plainFrom(QUORUM, first, Outcome.EXPIRED);
    bundler.onSessionOver(HANDLE);
    assertEnded("a LOST", "compared NOT_EXECUTED");
  }

  /** In one that has expired nobody could say whether the call was executed. */
  @Test
  void aSessionThatWasNotUsedForLongIsOpenedAnewFirst() {
    warm();
    harness.at(limits.sessionTimeoutMicros() / 2 / MILLI);
    call(other, "x");
    bundler.endTurn();
    assertThat(harness.sent).allMatch(sent -> sent.request().kind() == Request.Kind.OPEN);
    fence(-1);
    assertThat(assertSent("x").get(0).session()).isEqualTo(SESSION + 1);
  }

  @Test
  void repliesThatDifferHoldUpNobody() {
    warm();
    call(one, "a");
    Request first = assertSent("a").get(0);
    call(other, "x");
    answer(assertSent("x").get(0));
    call(other, "y");
    QUORUM.forEach(replica -> harness.executed(replica, first, "of " + replica));
    assertEnded("x X", "a FORGOTTEN");
    assertSent("y");
  }

  @Test
  void resultsThatWereForgottenMakeBundlesSmallAgain() {
    warm();
    call(one, "a", "b");
    harness.plainFrom(QUORUM, assertSent("a,b").get(0), Outcome.FORGOTTEN);
    call(one, "c", "d");
    assertSent("c", "d");
  }

  @Test
  void aSignedCallIsRefusedOnlyWhenNoLeaderCanOrderItAnyMore() {
    Limits signed = ClientHarness.limits(WINDOW, View.RequestAuthentication.SIGNED);
    View view = View.genesis(View.Mode.BYZANTINE, 1, List.of(1, 1, 1, 1), 1, signed);
    for (long lastExecuted : new long[] {0, 1, -2}) {
      ClientHarness client =
          ClientHarness.open(
              new ClientHarness(
                  view, ClientHarness.TIMING, 4, statement -> ClientHarness.bytes("s")));
      client.invoke(1);
      client.plainFrom(QUORUM, client.requests().get(0), Outcome.REFUSED);
      assertThat(client.status(1)).isNull();
      if (lastExecuted < 0) {
        client.plainFrom(QUORUM, client.lastOpen(), Outcome.REFUSED); // it is revoked
      } else {
        client.answerOpen(new OpenedResult(SESSION + 1, lastExecuted, List.of()));
      }
      assertThat(client.status(1)).isEqualTo(lastExecuted == 1 ? Status.FORGOTTEN : Status.REFUSED);
    }
  }

  @Test
  void readsWithoutResultsAreAskedAgainAndOrderedCallsNever() {
    warm();
    read(one, "a", "b", "c", "d");
    Request reads = assertSent("a,b,c,d").get(0);
    Bytes firstTwo = Bundle.result(reads, new byte[][] {{'A'}, new byte[9], {}, {}}, 0, 17);
    answer(reads, new Bytes(Arrays.copyOf(firstTwo.array(), 9)));
    assertEnded("a A");
    assertSent("b", "c,d").forEach(this::answer);
    ended.clear();

    call(one, "a", "b");
    Request calls = assertSent("a,b").get(0);
    answer(calls, Bundle.result(calls, new byte[][] {new byte[9], {'B'}}, 0, 9));
    assertEnded("a FORGOTTEN", "b B");
    assertSent();
  }

  @Test
  void anOrderedReadThatWasCrowdedOutIsReadAgainButNotOneThatIsTooLong() {
    warm();
    read(one, "a");
    assertSent("a");
    harness.at(harness.now / MILLI + ClientHarness.TIMING.readTimeoutMicros() / MILLI);
    Request ordered =
        turn().stream()
            .filter(each -> each.kind() == Request.Kind.ORDERED)
            .findFirst()
            .orElseThrow();
    harness.plainFrom(QUORUM, ordered, Outcome.FORGOTTEN);
    assertEnded();

    Request again = assertSent("a").get(0);
    assertThat(again.kind()).isEqualTo(Request.Kind.UNORDERED);
    harness.at((harness.now + ClientHarness.TIMING.retransmitCapMicros()) / MILLI - 1);
    assertThat(turn()).extracting(Request::kind).doesNotContain(Request.Kind.ORDERED);
    harness.plainFrom(QUORUM, again, Outcome.REFUSED);
    harness.plainFrom(QUORUM, assertSent("a").get(0), Outcome.FORGOTTEN);
    assertEnded("a FORGOTTEN");
  }

  /** F126. */
  @Test
  void readsAreOrderedAgainAfterTheLongestRetransmissionInterval() {
    warm();
    read(one, "a");
    assertSent("a");
    harness.at((harness.now + ClientHarness.TIMING.readTimeoutMicros()) / MILLI);
    harness.plainFrom(QUORUM, turn().getLast(), Outcome.FORGOTTEN);
    assertSent("a");

    harness.at((harness.now + ClientHarness.TIMING.retransmitCapMicros()) / MILLI);

    assertThat(turn()).extracting(Request::kind).contains(Request.Kind.ORDERED);
  }

  @Test
  void readsThatMustBeOrderedLeaveTheWindowToOthers() {
    warm();
    assertNotStarved(other);
  }

  @Test
  void alsoInASessionOfTheLanesOwn() {
    warm();
    separate(one);
    assertNotStarved(one);
  }

  @Test
  void aLaneWhoseReadsAreHeldBackHoldsUpNoOthers() {
    warm();
    separate(one);
    read(one, "r");
    turn();
    call(one, "a");
    assertSent("a");
    harness.at(harness.now / MILLI + ClientHarness.TIMING.readTimeoutMicros() / MILLI);
    harness.clear();
    call(one, "b");
    read(one, "held");
    read(other, "free");
    assertSent("free");
  }

  private void separate(Lane lane) {
    add(lane, Request.Kind.ORDERED, "compared", Bytes::equals, PATIENT_MILLIS);
    bundler.endTurn();
    harness.answerOpen(new OpenedResult(500, -1, List.of()));
    harness.clear();
    turn().forEach(this::answer);
    assertEnded("compared COMPARED");
  }

  /** An ordered call of the lane ends, though reads of {@link #one} that find no quorum do not. */
  private void assertNotStarved(Lane lane) {
    ArrayDeque<Request> ordered = new ArrayDeque<>();
    for (int round = 0; round < 10 * WINDOW; round++) {
      if (round == 2 * WINDOW) {
        call(lane, "x");
      }
      read(one, "r");
      List<Request> sent = new ArrayList<>(turn());
      harness.at(harness.now / MILLI + ClientHarness.TIMING.readTimeoutMicros() / MILLI);
      sent.addAll(harness.requests());
      if (round >= WINDOW && !ordered.isEmpty()) {
        answer(ordered.remove());
        sent.addAll(harness.requests());
      }
      sent.stream()
          .filter(each -> each.kind() == Request.Kind.ORDERED && !ordered.contains(each))
          .forEach(ordered::add);
    }
    assertThat(ended).contains("x X");
  }

  @Test
  void readsWithoutEndLeaveRoomForOrderedCalls() {
    warm();
    read(one, IntStream.range(0, 5 * IN_FLIGHT).mapToObj(i -> "").toArray(String[]::new));
    List<Request> reads = turn();
    call(other, "x");
    reads.forEach(this::answer);
    turn().forEach(this::answer);
    turn().forEach(this::answer);
    assertThat(ended).contains("x X").hasSizeLessThan(4 * IN_FLIGHT);
  }

  @Test
  void aCallThatNeedsAYoungSessionWaitsForOneAndKeepsItsPlace() {
    warm();
    call(one, "a");
    final Request underWay = assertSent("a").get(0);
    harness.now += 2 * MILLI;
    harness.client.onTime(harness.now, harness.now);
    bundler.add(
        new Invocation(one, Request.Kind.ORDERED, new byte[] {'k'}, null, null, Long.MAX_VALUE) {
          @Override
          protected long oldestSessionMicros() {
            return MILLI;
          }

          @Override
          protected void onEnded(Status status, byte[] resultOrNull) {}
        });
    call(one, "b");
    assertSent();
    answer(underWay);
    bundler.endTurn();
    fence(warmed + 1);
    assertThat(assertSent("k,b").get(0).session()).isEqualTo(SESSION + 1);
  }
}
