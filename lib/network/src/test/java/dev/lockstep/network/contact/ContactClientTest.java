package dev.lockstep.network.contact;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.network.contact.ContactFrame.Call;
import dev.lockstep.network.contact.ContactFrame.Offer;
import dev.lockstep.network.contact.ContactFrame.Recall;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.client.Client;
import dev.lockstep.protocol.client.ClientActions;
import dev.lockstep.protocol.client.ClientConfig;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.QuorumRule;
import dev.lockstep.protocol.view.View;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A client of four replicas that all offer. Its core has one request under way. */
class ContactClientTest implements ContactClient.Host {
  private static final ClientId ALICE = new ClientId(1, 1);

  private final List<Message.ClientRequest> sentDirectly = new ArrayList<>();
  private final List<Integer> called = new ArrayList<>();
  private final List<Integer> recalledAt = new ArrayList<>();
  private final Client core =
      new Client(
          new ClientConfig(
              ALICE,
              Digest.ZERO,
              View.genesis(
                  View.Mode.BYZANTINE,
                  1,
                  List.of(1, 1, 1, 1),
                  1,
                  Limits.defaults(View.RequestAuthentication.VOUCHED)),
              ClientConfig.Timing.defaults(),
              Digest.ZERO,
              1),
          QuorumRule.STANDARD,
          null,
          null,
          recordingSends());
  private final ContactClient contacts =
      new ContactClient(core, this, ContactRule.STANDARD, 500_000, 1);
  private Message.ClientRequest underWay;

  private ClientActions recordingSends() {
    return (ClientActions)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {ClientActions.class},
            (self, method, arguments) -> {
              if (method.getName().equals("send")) {
                sentDirectly.add((Message.ClientRequest) arguments[1]);
              }
              return method.getName().equals("isConnected") ? true : null;
            });
  }

  private static Message.ClientRequest ended(int bytes) {
    return new Message.ClientRequest(
        new Request(Request.Kind.ORDERED, ALICE, 1, 1, new Bytes(new byte[bytes]), Bytes.EMPTY), 0);
  }

  private void offer(int replica, int leader) {
    contacts.onFrame(replica, new Offer(leader, 1, Digest.ZERO));
  }

  @BeforeEach
  void getOffers() {
    contacts.send(ended(0), 0);
    contacts.endTurn(1_000);
    core.openSession(1);
    underWay = sentDirectly.get(0);
    sentDirectly.clear();
    for (int replica = 0; replica < 4; replica++) {
      contacts.onConnected(replica);
      offer(replica, 0);
    }
  }

  @Test
  void everyConnectedMemberMustOfferAndNameTheSameLeader() {
    offer(3, 1);
    assertThat(contacts.send(underWay, 0)).isFalse();
    contacts.onConnected(3);
    assertThat(contacts.send(underWay, 0)).isFalse();
    contacts.onDisconnected(3);
    assertThat(contacts.send(underWay, 0)).isTrue();
    assertThat(called).containsExactly(1);
  }

  @Test
  void theyMustBeAQuorumWithTheLeaderInIt() {
    contacts.onDisconnected(0);
    assertThat(contacts.send(underWay, 0)).isFalse();
    List.of(1, 2).forEach(replica -> offer(replica, 1));
    contacts.onDisconnected(3);
    assertThat(contacts.send(underWay, 0)).isFalse();
  }

  @Test
  void aLongRequestGoesDirectly() {
    assertThat(contacts.send(ended(ContactFrame.MOST_BYTES + 1), 0)).isFalse();
    assertThat(contacts.send(ended(ContactFrame.MOST_BYTES), 0)).isTrue();
  }

  @Test
  void aCallIsRecalledAlsoWhereTheOfferHasEndedButNotOnANewConnection() {
    contacts.send(underWay, 0);
    offer(2, ContactFrame.WITHDRAWN);
    contacts.onConnected(3);
    contacts.endTurn(0);
    assertThat(recalledAt).containsExactly(0, 1, 2);
    assertThat(sentDirectly).hasSize(4);
  }

  @Test
  void onlyItsContactCanDeclineACall() {
    contacts.send(underWay, 0);
    contacts.onFrame(2, new Recall(1));
    contacts.onFrame(1, new Recall(0));
    contacts.endTurn(0);
    assertThat(sentDirectly).isEmpty();
    contacts.onFrame(1, new Recall(1));
    contacts.endTurn(0);
    assertThat(sentDirectly).hasSize(4);
  }

  @Override
  public void send(int replica, ContactFrame frame) {
    (frame instanceof Call ? called : recalledAt).add(replica);
  }

  @Override
  public void deliver(int replica, Message.Reply reply) {
    core.onReply(replica, reply);
  }
}
