package dev.lockstep.replica.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Outcome;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.message.ResultDigest;
import dev.lockstep.replica.clients.ClientLane.Outgoing;
import dev.lockstep.replica.clients.RequestIntake.Incoming;
import dev.lockstep.replica.runtime.ReplicaCounters;
import dev.lockstep.replica.runtime.TestLoop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ClientLaneTest {
  private static final ClientId ALICE = new ClientId(0, 1);
  private static final ClientId BOB = new ClientId(0, 2);

  private final TestLoop loop = new TestLoop();

  /** What the protocol loop has not run yet. */
  private final ArrayDeque<Runnable> protocol = new ArrayDeque<>();

  private final List<List<Incoming>> bundles = new ArrayList<>();
  private long now = 1;
  private long lag;
  private long waitedUnread;
  private boolean hasEnoughWork;
  private Set<ClientId> awaited = Set.of();
  private final ClientLane lane =
      new ClientLane(
          loop.loop(),
          new RequestHandover(
              protocol::add,
              new RequestHandover.Core() {
                @Override
                public void onRequests(List<Incoming> requests) {
                  bundles.add(requests);
                }

                @Override
                public void onIntakeLag(long nanos) {
                  lag = nanos;
                }

                @Override
                public void onWaitedUnread(long nanos) {
                  waitedUnread = nanos;
                }

                @Override
                public boolean hasEnoughWork() {
                  return hasEnoughWork;
                }

                @Override
                public Set<ClientId> awaitedClients() {
                  return awaited;
                }
              }),
          new ReplicaCounters(0),
          () -> now,
          (_, _) -> {});
  private final FakeConnection alice = connect(ALICE);
  private final FakeConnection bob = connect(BOB);

  private FakeConnection connect(ClientId client) {
    FakeConnection connection = new FakeConnection(client, loop.loop());
    lane.add(connection);
    return connection;
  }

  private static Incoming request(ClientId client, long sequence) {
    return new Incoming(
        client,
        new Message.ClientRequest(
            new Request(Request.Kind.ORDERED, client, 1, sequence, Bytes.EMPTY, Bytes.EMPTY), 0));
  }

  private static Message.Reply reply(Outcome outcome) {
    return new Message.Reply(
        0, 1, 1, Digest.ZERO, outcome, ResultDigest.of(outcome, Bytes.EMPTY), Bytes.EMPTY, 1);
  }

  private void runProtocol() {
    while (!protocol.isEmpty()) {
      protocol.remove().run();
    }
  }

  @Test
  void oneBundleForATurnHoweverManyClientsBringRequests() {
    lane.take(request(ALICE, 1));
    lane.take(request(BOB, 1));
    lane.take(request(ALICE, 2));
    loop.run();
    lane.take(request(BOB, 2));
    loop.run();
    runProtocol();
    assertThat(bundles)
        .containsExactly(
            List.of(bundles.get(0).get(0), bundles.get(0).get(1), bundles.get(0).get(2)),
            List.of(bundles.get(1).get(0)));
    assertThat(bundles.get(0)).extracting(Incoming::client).containsExactly(ALICE, BOB, ALICE);
  }

  private void bringMoreThanTheProtocolTakes() {
    Incoming one = request(ALICE, 1);
    for (int i = 0; i <= RequestHandover.WAITING_HIGH; i++) {
      lane.take(one);
    }
    loop.run();
  }

  @Test
  void nobodyIsReadWhileTheProtocolIsBehind() {
    bringMoreThanTheProtocolTakes();
    assertThat(alice.isRead || bob.isRead).isFalse();
    FakeConnection late = connect(new ClientId(0, 3));
    assertThat(late.isRead).isFalse();
    loop.advanceMillis(50);
    assertThat(bob.isRead).isFalse();
    runProtocol();
    loop.advanceMillis(2);
    assertThat(alice.isRead && bob.isRead && late.isRead).isTrue();
  }

  @Test
  void whoDoesNotReadRepliesIsNotRead() {
    alice.isWritable = false;
    lane.post(
        List.of(
            new Outgoing(alice, reply(Outcome.EXECUTED)),
            new Outgoing(bob, reply(Outcome.EXECUTED))));
    loop.run();
    assertThat(alice.flushed).isEqualTo(1);
    assertThat(alice.isRead).isFalse();
    assertThat(bob.isRead).isTrue();
    alice.isWritable = true;
    lane.onWritable(alice);
    assertThat(alice.isRead).isTrue();
  }

  @Test
  void whoIsOverItsBudgetIsNotReadForAWhile() {
    lane.post(List.of(new Outgoing(alice, reply(Outcome.BUSY))));
    loop.run();
    assertThat(alice.sent).hasSize(1);
    assertThat(alice.isRead).isFalse();
    assertThat(bob.isRead).isTrue();
    // Being writable again does not end the pause.
    lane.onWritable(alice);
    assertThat(alice.isRead).isFalse();
    now += Penalties.PAUSE_NANOS;
    loop.advanceMillis(Penalties.PAUSE_NANOS / 1_000_000);
    assertThat(alice.isRead).isTrue();
  }

  @Test
  void whatComesForAConnectionThatIsGoneLeavesNothingBehind() {
    lane.remove(alice);
    lane.post(List.of(new Outgoing(alice, reply(Outcome.BUSY))));
    loop.run();
    assertThat(alice.sent).isEmpty();
    assertThat(alice.isRead).isTrue();
  }

  /** What is noted of those that have gone would only grow; seen here by one that returns. */
  @Test
  void nothingIsNotedOfAConnectionThatIsGone() {
    alice.isWritable = false;
    lane.post(List.of(new Outgoing(alice, reply(Outcome.BUSY))));
    loop.run();
    lane.remove(alice);
    lane.add(alice);
    bringMoreThanTheProtocolTakes();
    assertThat(alice.isRead).isFalse();
    runProtocol();
    loop.advanceMillis(2);
    assertThat(alice.isRead).isTrue();
  }

  @Test
  void fourQuestionsPerSecondAreFreeAndAFloodIsHeld() {
    for (int i = 0; i < 400; i++) {
      now += 250_000_000;
      lane.onQuestion(alice);
    }
    for (int i = 0; i < 400; i++) {
      lane.onQuestion(bob);
    }

    assertThat(alice.isRead).isTrue();
    assertThat(bob.isRead).isFalse();
  }

  @Test
  void longResultsGiveWayToDigestsWhileTheLoopIsBehind() {
    Message.Reply large =
        new Message.Reply(
            0, 1, 1, Digest.ZERO, Outcome.EXECUTED, Digest.ZERO, new Bytes(new byte[16 << 20]), 1);
    for (int i = 0; i < 4; i++) {
      lane.post(List.of(new Outgoing(alice, large)));
    }
    loop.run();
    lane.post(List.of(new Outgoing(alice, large)));
    loop.run();
    assertThat(alice.sent)
        .extracting(each -> each.length > 1000)
        .containsExactly(true, true, false, false, true);
  }

  @Test
  void longRequestsStayUnreadWhileTheGroupHasEnoughWork() {
    hasEnoughWork = true;
    lane.onLongMessage(alice, 99_000);
    loop.advanceMillis(50);
    assertThat(alice.isRead).isFalse();
    assertThat(bob.isRead).isTrue();

    hasEnoughWork = false;
    now += 50_000_000;
    loop.advanceMillis(2);
    runProtocol();

    assertThat(alice.isRead).isTrue();
    assertThat(waitedUnread).isEqualTo(50_000_000);
    assertThat(lag).isZero();
  }

  @Test
  void aLongRequestThatAProposalMayNameIsReadOutOfTurn() {
    hasEnoughWork = true;
    lane.onLongMessage(alice, 99_000);
    lane.onLongMessage(bob, 99_000);
    awaited = Set.of(BOB);

    loop.advanceMillis(2);

    assertThat(alice.isRead).isFalse();
    assertThat(bob.isRead).isTrue();
  }

  @Test
  void aBurstOfLongRequestsBeginsRoundByRound() {
    lane.onLongMessage(alice, LongRequests.ROUND_BYTES);
    lane.onLongMessage(bob, 99_000);
    assertThat(alice.isRead).isTrue();
    assertThat(bob.isRead).isFalse();

    loop.advanceMillis(1);

    assertThat(bob.isRead).isTrue();
  }

  @Test
  void theOldestLongRequestIsReadWhenTooManyWait() {
    hasEnoughWork = true;
    lane.onLongMessage(alice, 99_000);
    lane.onLongMessage(bob, 99_000);
    for (int i = 1; i < RequestHandover.UNREAD_MOST; i++) {
      lane.onLongMessage(connect(new ClientId(1, i)), 99_000);
    }

    loop.advanceMillis(2);

    assertThat(alice.isRead).isTrue();
    assertThat(bob.isRead).isFalse();
  }

  @Test
  void theCoreLearnsHowLongRequestsHaveWaitedHere() {
    lane.take(request(ALICE, 1));
    loop.run();
    now += 300_000_000;
    runProtocol();

    assertThat(lag).isEqualTo(300_000_000);
  }
}
