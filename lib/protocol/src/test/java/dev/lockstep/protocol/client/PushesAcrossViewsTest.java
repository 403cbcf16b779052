package dev.lockstep.protocol.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.OpenedResult;
import dev.lockstep.protocol.message.SkippedPushes;
import dev.lockstep.protocol.replica.TestCrypto;
import dev.lockstep.protocol.view.QuorumRule;
import dev.lockstep.protocol.view.View;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A view change moves the positions of members. Votes for pushes must stay with their senders. */
class PushesAcrossViewsTest implements ClientActions {
  private static final Message.Push PUSH = push(200);

  private final List<Message.Push> told = new ArrayList<>();
  private final List<Integer> askedForViews = new ArrayList<>();
  private int notices;
  private final View first = ClientHarness.byzantine(4);

  private static Message.Push push(long instance) {
    return new Message.Push(instance, 0, 0, ClientHarness.bytes("news"));
  }

  private Client client(View view) {
    return new Client(
        new ClientConfig(
            ClientHarness.ID, ClientHarness.CLUSTER, view, ClientHarness.TIMING, Digest.ZERO, 4),
        QuorumRule.STANDARD,
        null,
        new TestCrypto(),
        this);
  }

  private static View withLearner(View view, int learner) {
    return new View(
        view.id() + 1,
        50,
        view.mode(),
        view.window(),
        view.members(),
        view.faults(),
        view.leaderOrder(),
        view.regencyBase(),
        view.limits(),
        List.of(new View.Member(learner, 1)),
        view.managers(),
        view.revoked());
  }

  @Override
  public void pushesMissed() {
    notices++;
  }

  @Test
  void oneMemberAloneCausesNoNoticeOfMissedPushes() {
    Client client = client(first);
    client.onReconnect(3);
    client.onReply(3, SkippedPushes.NOTICE);
    client.onReply(9, SkippedPushes.NOTICE);
    assertThat(notices).isZero();

    client.onReply(2, SkippedPushes.NOTICE);
    client.onReconnect(2);

    assertThat(notices).isOne();
  }

  @Test
  void newMembersCountAsInterrupted() {
    client(first).installView(ClientHarness.next(first, List.of(2, 3, 4, 5)));

    assertThat(notices).isOne();
  }

  @Test
  void evictedVotesCountAsInterruptions() {
    Client client = client(first);
    for (int instance = 0; instance <= 4096; instance++) {
      client.onReply(0, push(instance));
    }
    client.onReconnect(1);

    assertThat(notices).isOne();
  }

  @Test
  void oneLiarIsNotTwoReplicasBecauseItsPositionChanged() {
    Client client = client(first);
    client.onReply(3, PUSH);
    client.installView(ClientHarness.next(first, List.of(1, 2, 3, 4)));
    client.onReply(3, PUSH);

    assertThat(told).isEmpty();
  }

  @Test
  void votesFromBeforeAndAfterAViewChangeAddUp() {
    Client client = client(first);
    client.onReply(2, PUSH);
    client.installView(ClientHarness.next(first, List.of(1, 2, 3, 4)));
    client.onReply(3, PUSH); // it has the position that replica 2 had

    assertThat(told).containsExactly(PUSH);
  }

  @Test
  void theVoteOfARemovedReplicaNoLongerCounts() {
    Client client = client(first);
    client.onReply(0, PUSH);
    client.installView(ClientHarness.next(first, List.of(1, 2, 3, 4)));
    client.onReply(0, PUSH);
    client.onReply(2, PUSH);
    assertThat(told).isEmpty();

    client.onReply(4, PUSH);
    assertThat(told).containsExactly(PUSH);
  }

  @Test
  void theVotesOfALearnerCountInOrderOnceItIsAMember() {
    View second = withLearner(first, 4);
    Client client = client(second);
    for (Message.Push push : List.of(push(201), PUSH)) {
      client.onReply(4, push);
      client.onReply(1, push);
    }
    assertThat(told).isEmpty();

    client.installView(ClientHarness.next(second, List.of(1, 2, 3, 4)));
    client.onReply(2, PUSH);
    client.onReply(3, PUSH);

    assertThat(told).containsExactly(PUSH, push(201));
  }

  @Test
  void aClientThatOnlyListensAsksForNewerViews() {
    Client client =
        client(first.managedBy(new View.Managers(List.of(ClientHarness.bytes("key")), 1)));
    client.onTime(0, 0);
    assertThat(client.nextDeadline()).isEqualTo(Long.MAX_VALUE);

    client.listenForPushes();
    client.onTime(client.nextDeadline(), 0);

    assertThat(askedForViews).containsExactly(0, 1, 2, 3);
    assertThat(client.nextDeadline()).isEqualTo(2 * ViewFollower.POLL_MICROS);
  }

  @Test
  void nobodyIsAskedWhereTheGroupCannotChange() {
    Client client = client(first);
    client.listenForPushes();

    assertThat(client.nextDeadline()).isEqualTo(Long.MAX_VALUE);
  }

  @Override
  public void pushed(Message.Push push) {
    told.add(push);
  }

  @Override
  public void send(int replica, Message.ClientRequest message) {}

  @Override
  public void fetchViews(int replica, Message.FetchViews message) {
    askedForViews.add(replica);
  }

  @Override
  public void follow(View view) {}

  @Override
  public void completed(long call, ClientResult result) {}

  @Override
  public void sessionOpened(long handle, OpenedResult opened) {}

  @Override
  public void sessionLost(long handle) {}

  @Override
  public void sessionRefused(long handle) {}
}
