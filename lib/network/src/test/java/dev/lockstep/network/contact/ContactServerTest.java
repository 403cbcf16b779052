package dev.lockstep.network.contact;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.network.contact.ContactFrame.Answer;
import dev.lockstep.network.contact.ContactFrame.Call;
import dev.lockstep.network.contact.ContactFrame.Calls;
import dev.lockstep.network.contact.ContactFrame.Offer;
import dev.lockstep.network.contact.ContactFrame.Payload;
import dev.lockstep.network.contact.ContactFrame.Recall;
import dev.lockstep.network.contact.ContactFrame.Receipt;
import dev.lockstep.network.contact.ContactFrame.Receipts;
import dev.lockstep.network.contact.ContactFrame.Stamp;
import dev.lockstep.network.contact.PassKey.Tag;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Outcome;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.QuorumRule;
import dev.lockstep.protocol.view.QuorumSystem;
import dev.lockstep.protocol.view.RulesVersion;
import dev.lockstep.protocol.view.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Replica 0 of four, and a client that has an offer from it. */
class ContactServerTest implements ContactServer.Core {
  private static final ClientId ALICE = new ClientId(1, 1);
  private static final Tag ANY = new Tag(6, 6);
  private static final int OTHER = 2;
  private static final QuorumSystem QUORUMS =
      new QuorumSystem(
          View.genesis(
              View.Mode.BYZANTINE,
              1,
              List.of(1, 1, 1, 1),
              1,
              Limits.defaults(View.RequestAuthentication.VOUCHED)),
          QuorumRule.STANDARD);

  private final List<ContactFrame> toAlice = new ArrayList<>();
  private final List<Map.Entry<Integer, ContactFrame>> toPeers = new ArrayList<>();
  private final List<Long> taken = new ArrayList<>();
  private final List<Long> toCheck = new ArrayList<>();
  private final ContactServer.Channel alice =
      new ContactServer.Channel() {
        @Override
        public ClientId client() {
          return ALICE;
        }

        @Override
        public void send(ContactFrame frame) {
          toAlice.add(frame);
        }

        @Override
        public void receive(Message.ClientRequest message) {
          toCheck.add(message.request().sequence());
        }
      };
  private final ContactServer server =
      new ContactServer(
          0,
          this,
          (peer, frame) -> toPeers.add(Map.entry(peer, frame)),
          PassKey::freshSecret,
          Demand.standard(),
          ContactRule.STANDARD);

  private Consumer<Request> onTaken = request -> {};
  private QuorumSystem quorums = QUORUMS;
  private long now;
  private int leader;
  private Offer offer;

  @BeforeEach
  void getBusy() {
    server.onConnected(alice);
    server.endTurn();
    answerCrowds(8, 32);
    offer = (Offer) toAlice.remove(0);
  }

  private void answerCrowds(int clients, int turns) {
    for (int turn = 0; turn < turns; turn++) {
      for (int client = 0; client < clients; client++) {
        server.onReply(new ClientId(2, client), reply(Digest.ZERO, Outcome.EXECUTED, 0), false);
      }
      server.endTurn();
    }
  }

  private void passBusily(int periods) {
    for (int i = 0; i < periods; i++) {
      answerCrowds(8, 8);
      now += ContactServer.PERIOD;
      server.endTurn();
    }
  }

  private static Message.Reply reply(Digest request, Outcome outcome, int bytes) {
    return new Message.Reply(0, 1, 1, request, outcome, request, new Bytes(new byte[bytes]), 1);
  }

  private boolean execute(Call call, int bytes) {
    return server.onReply(ALICE, reply(call.payload().digest(), Outcome.EXECUTED, bytes), false);
  }

  private static Payload payload(ClientId client, long number, int contact) {
    Request request =
        new Request(Request.Kind.ORDERED, client, 1, number, Bytes.EMPTY, Bytes.EMPTY);
    return Payload.of(number, contact, new Message.ClientRequest(request, contact));
  }

  private Call forLeader(Payload payload, Integer... followers) {
    List<Stamp> stamps = new ArrayList<>();
    List.of(followers).forEach(follower -> stamps.add(new Stamp(follower, 1, ANY)));
    stamps.add(new Stamp(0, offer.pass(), new PassKey(offer.secret()).forLeader(payload, stamps)));
    return new Call(payload, stamps);
  }

  private Call forLeader(long number, int contact) {
    return forLeader(payload(ALICE, number, contact), 1, 2, 3);
  }

  private Call forFollower(long number) {
    Payload payload = payload(ALICE, number, OTHER);
    Tag tag = new PassKey(offer.secret()).forFollower(payload);
    return new Call(payload, List.of(new Stamp(0, offer.pass(), tag)));
  }

  private void from(int peer, Call call) {
    server.onFrame(peer, new Calls(List.of(call)));
  }

  private void receipt(int peer, Call call) {
    server.onFrame(peer, new Receipts(List.of(new Receipt(call.payload().digest(), ANY))));
  }

  private List<Integer> offeredLeaders() {
    return toAlice.stream().map(frame -> ((Offer) frame).leader()).toList();
  }

  @Test
  void offersFollowTheLeaderAndEndWithTheCrowd() {
    leader = 1;
    passBusily(3);
    assertThat(offeredLeaders()).containsExactly(1);
    for (int period = 0; period < 3; period++) {
      answerCrowds(7, 100);
      now += ContactServer.PERIOD;
    }
    assertThat(offeredLeaders()).containsExactly(1, ContactFrame.WITHDRAWN);
  }

  @Test
  void theLeaderGivesEachMemberItsStampOnceBeforeItProposes() {
    from(OTHER, forLeader(payload(ALICE, 1, OTHER), 1, 1, 0, 9, 3));
    server.beforeBroadcast();
    assertThat(toPeers).extracting(Map.Entry::getKey).containsExactly(1, 3);
    assertThat(((Calls) toPeers.get(0).getValue()).calls()).hasSize(1);
  }

  @Test
  void aCallIsTakenOnceInItsClientsNameAndInItsRole() {
    Call call = forLeader(2, OTHER);
    from(OTHER, forFollower(1));
    from(OTHER, forLeader(payload(new ClientId(1, 2), 1, OTHER)));
    from(9, call);
    assertThat(taken).isEmpty();
    from(OTHER, call);
    execute(call, 0);
    from(OTHER, call);
    leader = 1;
    from(1, forLeader(3, OTHER));
    from(OTHER, forFollower(4));
    from(1, forFollower(5));
    assertThat(taken).containsExactly(2L, 5L);
  }

  private void useNewestRules(View.RequestAuthentication authentication) {
    View view =
        View.genesis(
            View.Mode.BYZANTINE, 1, List.of(1, 1, 1, 1), 1, Limits.defaults(authentication));
    quorums = new QuorumSystem(view.withRulesVersion(RulesVersion.NEWEST), QuorumRule.STANDARD);
  }

  private Call read(long number, int contact, Integer... others) {
    Request request =
        new Request(Request.Kind.UNORDERED, ALICE, 1, number, Bytes.EMPTY, Bytes.EMPTY);
    Payload payload = Payload.of(number, contact, new Message.ClientRequest(request, contact));
    List<Stamp> stamps = new ArrayList<>();
    List.of(others).forEach(other -> stamps.add(new Stamp(other, 1, ANY)));
    stamps.add(new Stamp(0, offer.pass(), new PassKey(offer.secret()).forFollower(payload)));
    return new Call(payload, stamps);
  }

  @Test
  void aReadComesFromItsContactAndMayOvertakeACommand() {
    useNewestRules(View.RequestAuthentication.VOUCHED);
    leader = 1;
    from(3, read(5, OTHER));
    from(OTHER, read(5, OTHER));
    from(OTHER, read(4, OTHER));
    from(1, forFollower(3));

    assertThat(taken).containsExactly(5L, 3L);
  }

  @Test
  void aContactPassesOnNothingThatAnEarlierReleaseCouldNotDecode() {
    Request signed =
        new Request(Request.Kind.ORDERED, ALICE, 1, 1, Bytes.EMPTY, new Bytes(new byte[400]));
    server.onFrame(alice, forLeader(Payload.of(1, 0, new Message.ClientRequest(signed, 0)), 1));
    server.onFrame(alice, read(2, 0, 1, 2, 3));
    server.beforeBroadcast();
    server.endTurn();
    assertThat(toPeers).isEmpty();

    useNewestRules(View.RequestAuthentication.VOUCHED);
    server.onFrame(alice, read(3, 0, 1, 2, 3));
    server.endTurn();
    assertThat(toPeers).extracting(Map.Entry::getKey).containsExactly(1, 2, 3);
    assertThat(taken).containsExactly(3L);
  }

  @Test
  void signedCallsAreCheckedElsewhereAndOnlyAFewAtATime() {
    useNewestRules(View.RequestAuthentication.SIGNED);
    leader = 1;
    for (int number = 1; number <= 100; number++) {
      from(1, forFollower(number));
    }

    assertThat(taken).isEmpty();
    assertThat(toCheck).hasSize(CarriedCalls.MOST_OPEN);
  }

  @Test
  void aContactCarriesOneCallOfAConnectionAtATime() {
    Call first = forLeader(1, 0);
    server.onFrame(alice, first);
    server.onFrame(alice, new Recall(1));
    server.onFrame(alice, forLeader(2, 0));
    assertThat(toAlice).containsExactly(new Recall(2));
    passBusily(2);
    server.onFrame(alice, forLeader(3, 0));
    assertThat(toAlice).containsExactly(new Recall(2), new Recall(1));
    assertThat(taken).containsExactly(1L, 3L);
  }

  @Test
  void aContactAnswersWithItsOwnReplyAndAQuorumOfDifferentMembers() {
    Call call = forLeader(1, 0);
    server.onFrame(alice, call);
    assertThat(execute(call, ContactFrame.MOST_BYTES)).isTrue();
    List.of(1, 1, 9).forEach(peer -> receipt(peer, call));
    assertThat(toAlice).isEmpty();
    List.of(3, 2).forEach(peer -> receipt(peer, call));
    assertThat(toAlice).hasSize(1);
    assertThat(((Answer) toAlice.get(0)).witnesses()).extracting("replica").containsExactly(1, 3);
  }

  @Test
  void aLongResultAndAnExceptionDoNotWaitAtTheContact() {
    Call threw = forLeader(1, 0);
    server.onFrame(alice, threw);
    assertThat(server.onReply(ALICE, reply(threw.payload().digest(), Outcome.EXECUTED, 0), true))
        .isFalse();
    Call call = forLeader(2, 0);
    server.onFrame(alice, call);
    List.of(1, 2).forEach(peer -> receipt(peer, call));
    assertThat(execute(call, ContactFrame.MOST_BYTES + 1)).isFalse();
    assertThat(((Answer) toAlice.get(0)).reply().result()).isNull();
  }

  @Test
  void aFaultyClientAndContactGetFewCallsPastTheLeaderThatDoNoWork() {
    onTaken = request -> server.onReply(ALICE, reply(request.digest(), Outcome.EXECUTED, 0), false);
    for (int number = 1; number <= 100; number++) {
      from(OTHER, forLeader(number, OTHER));
      server.onFrame(alice, new Recall(number));
    }
    assertThat(taken).hasSize(CarriedCalls.MOST_OPEN);
    passBusily(2);
    from(OTHER, forLeader(101, OTHER));
    assertThat(taken).endsWith(101L);
  }

  @Test
  void aFollowerThatLagsTakesAllCallsAndRemembersFew() {
    leader = 1;
    int carried = 0;
    for (int number = 1; number <= 100; number++) {
      from(1, forFollower(number));
    }
    for (int number = 1; number <= 100; number++) {
      carried += execute(forFollower(number), 0) ? 1 : 0;
    }
    assertThat(taken).hasSize(100);
    assertThat(carried).isEqualTo(CarriedCalls.MOST_OPEN);
  }

  @Test
  void aClientWithoutRoomIsSentBackToItsOwnConnections() {
    assertThat(server.onReply(ALICE, reply(Digest.ZERO, Outcome.BUSY, 0), false)).isFalse();
    assertThat(offeredLeaders()).containsExactly(ContactFrame.WITHDRAWN);
    from(OTHER, forLeader(1, OTHER));
    passBusily(1);
    assertThat(offeredLeaders()).containsExactly(ContactFrame.WITHDRAWN, 0);
    from(OTHER, forLeader(2, OTHER));
    assertThat(taken).containsExactly(2L);
  }

  @Test
  void afterItsConnectionOnlyAFollowerTakesOneLastCall() {
    server.onDisconnected(alice);
    from(OTHER, forLeader(1, OTHER));
    leader = 1;
    from(1, forFollower(2));
    from(1, forFollower(3));
    assertThat(taken).containsExactly(2L);
  }

  @Test
  void andNotForLong() {
    server.onDisconnected(alice);
    leader = 1;
    passBusily((int) (Passes.LINGER / ContactServer.PERIOD));
    from(1, forFollower(1));
    assertThat(taken).isEmpty();
  }

  @Test
  void receiptsLeaveInFramesThatTheirContactAccepts() {
    leader = 1;
    for (int number = 1; number <= ContactFrame.MOST_ENTRIES + 1; number++) {
      from(1, forFollower(number));
      execute(forFollower(number), 0);
    }
    server.endTurn();
    assertThat(toPeers)
        .extracting(each -> ((Receipts) each.getValue()).receipts().size())
        .containsExactly(ContactFrame.MOST_ENTRIES, 1);
  }

  @Override
  public long now() {
    return now;
  }

  @Override
  public QuorumSystem quorums() {
    return quorums;
  }

  @Override
  public int leader() {
    return leader;
  }

  @Override
  public boolean suitsContacts() {
    return true;
  }

  @Override
  public void take(ClientId client, Message.ClientRequest message) {
    taken.add(message.request().sequence());
    onTaken.accept(message.request());
  }

  @Override
  public void count(ContactServer.Event event) {}
}
