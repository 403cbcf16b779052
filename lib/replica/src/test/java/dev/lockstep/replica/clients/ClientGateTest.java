package dev.lockstep.replica.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.network.contact.ContactCodec;
import dev.lockstep.network.contact.ContactFrame;
import dev.lockstep.network.wire.DirectQuery;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.crypto.Verifier;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Codec;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Outcome;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.message.ResultDigest;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.clients.RequestIntake.Incoming;
import dev.lockstep.replica.runtime.ReplicaCounters;
import dev.lockstep.replica.runtime.TestLoop;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The gate with its lanes and routes, on two client loops and a protocol loop. */
class ClientGateTest {
  private static final ClientId ALICE = new ClientId(0, 1);
  private static final ClientId BOB = new ClientId(0, 2);
  private static final Bytes SIGNATURE = new Bytes(new byte[] {7});
  private static final byte[] UNWANTED = {13};
  private static final byte[] UNJUDGED = {14};

  private static final Verifier VERIFIER =
      new Verifier() {
        @Override
        public boolean replica(int replica, byte[] statement, Bytes signature) {
          return false;
        }

        @Override
        public boolean client(ClientId client, byte[] statement, Bytes signature) {
          return signature.equals(SIGNATURE);
        }

        @Override
        public boolean key(Bytes publicKey, byte[] statement, Bytes signature) {
          return false;
        }
      };

  private final View view =
      View.genesis(
          View.Mode.BYZANTINE,
          1,
          List.of(1, 1, 1, 1),
          1,
          Limits.defaults(View.RequestAuthentication.SIGNED));
  private final ReplicaCounters counters = new ReplicaCounters(0, 1, 2, 3);
  private final TestLoop protocol = new TestLoop();
  private final TestLoop one = new TestLoop();
  private final TestLoop two = new TestLoop();
  private final List<Incoming> arrived = new ArrayList<>();
  private final List<RequestIntake.Asking> questions = new ArrayList<>();
  private final ClientRoutes routes = new ClientRoutes(event -> {}, (client, isGone) -> {});
  private final ClientGate gate =
      new ClientGate(
          protocol.loop(),
          new RequestHandover(protocol.loop(), arrived::addAll),
          questions::add,
          (client, query) -> query.id() == 0 ? null : query.busy(0),
          new RequestIntake(
              () -> view,
              Digest.ZERO,
              VERIFIER,
              (client, command) -> {
                if (command[0] == UNJUDGED[0]) {
                  throw new StackOverflowError("what is this?");
                }
                return command[0] != UNWANTED[0];
              },
              counters),
          routes,
          counters,
          null);

  private FakeConnection connect(ClientId client, TestLoop loop) {
    FakeConnection connection = new FakeConnection(client, loop.loop());
    gate.onConnected(connection);
    protocol.run();
    return connection;
  }

  private static byte[] request(
      ClientId client, Request.Kind kind, byte[] command, Bytes signature) {
    return Codec.encode(
        new Message.ClientRequest(
            new Request(kind, client, 1, 1, new Bytes(command), signature), 0));
  }

  private void arrive(FakeConnection connection, byte[] bytes) {
    gate.onMessage(connection, bytes);
    one.run();
    two.run();
    protocol.run();
  }

  private void reply(ClientId client) {
    routes.reply(
        client,
        new Message.Reply(
            0,
            1,
            1,
            Digest.ZERO,
            Outcome.EXECUTED,
            ResultDigest.of(Outcome.EXECUTED, Bytes.EMPTY),
            Bytes.EMPTY,
            1),
        null);
    routes.flush();
    one.run();
    two.run();
  }

  @Test
  void bothConnectionsOfOneIdentityGetTheReplyAndNobodyElse() {
    FakeConnection first = connect(ALICE, one);
    FakeConnection second = connect(ALICE, two);
    FakeConnection other = connect(BOB, one);
    assertThat(routes.clients()).isEqualTo(2);
    reply(ALICE);
    assertThat(first.flushed).isEqualTo(1);
    assertThat(second.flushed).isEqualTo(1);
    assertThat(other.sent).isEmpty();

    gate.onDisconnected(first);
    protocol.run();
    reply(ALICE);
    assertThat(first.flushed).isEqualTo(1);
    assertThat(second.flushed).isEqualTo(2);
    gate.onDisconnected(second);
    protocol.run();
    assertThat(routes.clients()).isEqualTo(1);
    reply(ALICE);
  }

  private void push(int number) {
    routes.reply(ALICE, new Message.Push(1, 1, number, Bytes.EMPTY), null);
  }

  @Test
  void whatIsForAGuestThatMovesArrivesWholeAndInOrder() throws DecodeException {
    FakeConnection guest = connect(ALICE, protocol);
    push(0);
    routes.flush();
    push(1); // in the turn in which it leaves
    gate.onLeaving(guest);
    guest.moveTo(one.loop());
    push(2);
    routes.flush();
    protocol.run();
    assertThat(guest.flushed).isEqualTo(1);

    gate.onConnected(guest);
    protocol.run();
    push(3);
    routes.flush();
    one.run();

    List<Integer> numbers = new ArrayList<>();
    for (byte[] bytes : guest.sent) {
      numbers.add(((Message.Push) Codec.decode(bytes, view.codecLimits())).index());
    }
    assertThat(numbers).containsExactly(0, 1, 2, 3);
    assertThat(guest.flushed).isEqualTo(4);
  }

  @Test
  void theLoopThatAGuestHasLeftDoesNotTouchItWhenItsPenaltyEnds() {
    FakeConnection guest = connect(ALICE, protocol);
    arrive(guest, new byte[] {1, 2, 3});
    gate.onLeaving(guest);
    protocol.advanceMillis(1000);
    assertThat(guest.isRead).isFalse();
  }

  @Test
  void aGuestThatEndsOnItsWayIsForgotten() {
    FakeConnection guest = connect(ALICE, protocol);
    gate.onLeaving(guest);
    gate.onDisconnected(guest);
    protocol.run();
    assertThat(routes.clients()).isZero();
  }

  @Test
  void aDirectQueryThatIsTurnedAwayIsAnsweredWithoutTheProtocolLoop() {
    FakeConnection carol = connect(new ClientId(1, 1), one);
    gate.onMessage(carol, new DirectQuery(false, 0, Bytes.EMPTY).encode());
    assertThat(carol.isRead).isTrue();
    DirectQuery tooMany = new DirectQuery(false, 1, Bytes.EMPTY);
    gate.onMessage(carol, tooMany.encode());
    assertThat(carol.sent).containsExactly(Codec.encode(tooMany.busy(0)));
    assertThat(carol.isRead).isFalse();
  }

  @Test
  void aRequestInOrderArrives() {
    FakeConnection alice = connect(ALICE, one);
    arrive(alice, request(ALICE, Request.Kind.ORDERED, new byte[] {1}, SIGNATURE));
    arrive(alice, request(ALICE, Request.Kind.UNORDERED, new byte[] {1}, Bytes.EMPTY));
    assertThat(arrived).extracting(Incoming::client).containsExactly(ALICE, ALICE);
    assertThat(alice.isRead).isTrue();
  }

  @Test
  void whatIsNoRequestOfThatClientIsDroppedAndItsSenderReadLess() {
    for (byte[] bytes :
        List.of(
            new byte[] {1, 2, 3},
            Codec.encode(new Message.Push(1, 1, 1, Bytes.EMPTY)),
            ContactCodec.encode(new ContactFrame.Receipts(List.of())),
            request(BOB, Request.Kind.ORDERED, new byte[] {1}, SIGNATURE),
            request(ALICE, Request.Kind.ORDERED, new byte[] {1}, Bytes.EMPTY))) {
      FakeConnection alice = connect(ALICE, one);
      arrive(alice, bytes);
      assertThat(arrived).isEmpty();
      assertThat(alice.sent).isEmpty();
      assertThat(alice.isRead).isFalse();
    }
  }

  @Test
  void whatTheServiceDoesNotWantOrCannotJudgeIsRefused() throws DecodeException {
    FakeConnection alice = connect(ALICE, one);
    arrive(alice, request(ALICE, Request.Kind.ORDERED, UNWANTED, SIGNATURE));
    arrive(alice, request(ALICE, Request.Kind.UNORDERED, UNJUDGED, Bytes.EMPTY));
    assertThat(arrived).isEmpty();
    assertThat(alice.flushed).isEqualTo(2);
    for (byte[] answer : alice.sent) {
      Message.Reply refusal = (Message.Reply) Codec.decode(answer, view.codecLimits());
      assertThat(refusal.outcome()).isEqualTo(Outcome.REFUSED);
    }
    // An OPEN is none of the service's business.
    arrive(alice, request(ALICE, Request.Kind.OPEN, UNWANTED, SIGNATURE));
    assertThat(arrived).hasSize(1);
  }
}
