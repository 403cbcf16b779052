package dev.lockstep.network.contact;

import dev.lockstep.network.contact.ContactFrame.Call;
import dev.lockstep.network.contact.ContactFrame.Calls;
import dev.lockstep.network.contact.ContactFrame.Payload;
import dev.lockstep.network.contact.ContactFrame.Recall;
import dev.lockstep.network.contact.ContactFrame.Receipt;
import dev.lockstep.network.contact.ContactFrame.Receipts;
import dev.lockstep.network.contact.ContactFrame.Stamp;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Outcome;
import dev.lockstep.protocol.view.GroupRule;
import dev.lockstep.protocol.view.QuorumSystem;
import dev.lockstep.protocol.view.View;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * A replica's end of calls through contacts. It stands between the core and the connections, and
 * routes frames and replies to the part that they are for. On the protocol loop, within a turn.
 */
@NullMarked
public final class ContactServer {
  /** What is counted. */
  public enum Event {
    /** A carried call went to the core. */
    TAKEN,
    /** A carried call had an unknown pass or a wrong tag. */
    UNPROVED,
    /** A carried call was repeated, recalled, or beyond its connection's limit. */
    DROPPED,
    /** A client has taken a call back from its contact. */
    RECALLED
  }

  /** One connection of a client, compared by identity. */
  public interface Channel {
    ClientId client();

    /** Does nothing once the connection has ended. */
    void send(ContactFrame frame);

    /**
     * Treats a signed request as if it had come over this connection, so that its signature is not
     * checked on the protocol loop. It may be lost.
     */
    void receive(Message.ClientRequest message);
  }

  /** The replica. */
  public interface Core {
    long now();

    /** Of the view in force. */
    QuorumSystem quorums();

    /** Who leads in the installed regency. */
    int leader();

    /** Whether the group is one in which contacts may be used now. */
    boolean suitsContacts();

    /** Hands the core a request as if it had come over its client's connection. */
    void take(ClientId client, Message.ClientRequest message);

    void count(Event event);
  }

  /** Demand is judged, and what is left over is forgotten, once in this time. */
  static final long PERIOD = 1_000_000;

  private final int self;
  private final Core core;
  private final Demand demand;
  private final Passes passes;
  private final CarriedCalls carried;
  private final Gatherings gatherings;
  private final ContactRule rule;

  /** Calls that leave at the end of the turn. */
  private final Outboxes<Call> toPeers;

  /** Calls that leave just before the proposal. */
  private final Outboxes<Call> toFollowers;

  private final Outboxes<Receipt> toContacts;
  private long periodEnds = Long.MIN_VALUE;

  /**
   * @param peers queues a frame for another replica, in order with the core's messages
   * @param secrets fresh keys that nobody can predict
   */
  public ContactServer(
      int self,
      Core core,
      BiConsumer<Integer, ContactFrame> peers,
      Supplier<Digest> secrets,
      Demand demand,
      ContactRule rule) {
    this.self = self;
    this.core = core;
    this.demand = demand;
    this.rule = rule;
    passes = new Passes(secrets);
    carried = new CarriedCalls(passes, core, rule);
    gatherings = new Gatherings(self);
    toPeers = new Outboxes<>((peer, calls) -> peers.accept(peer, new Calls(calls)));
    toFollowers = new Outboxes<>((peer, calls) -> peers.accept(peer, new Calls(calls)));
    toContacts = new Outboxes<>((peer, receipts) -> peers.accept(peer, new Receipts(receipts)));
  }

  public void onConnected(Channel channel) {
    passes.add(channel);
  }

  public void onDisconnected(Channel channel) {
    passes.remove(channel, core.now());
  }

  /** Whether a correct client may send a frame of this kind. Any thread. */
  public static boolean isFromClient(ContactFrame frame) {
    return frame instanceof Call || frame instanceof Recall;
  }

  /** Likewise for another replica. */
  public static boolean isFromPeer(ContactFrame frame) {
    return frame instanceof Calls || frame instanceof Receipts;
  }

  /** A frame on a client's connection. */
  public void onFrame(Channel channel, ContactFrame frame) {
    Pass pass = passes.of(channel);
    if (frame instanceof Recall recall && pass != null) {
      carried.onRecalled(pass, recall.counter());
    } else if (frame instanceof Call call && (pass == null || !carry(pass, call))) {
      channel.send(new Recall(call.payload().counter()));
    }
  }

  private boolean carry(Pass pass, Call call) {
    Payload payload = call.payload();
    int leader = pass.offered;
    if (leader == ContactFrame.WITHDRAWN
        || !fitsView(payload)
        || (!payload.isRead() && call.next().replica() != leader)
        || !payload.message().request().client().equals(pass.channel.client())
        || !gatherings.begin(pass, payload, core.quorums(), core.now())) {
      return false;
    }
    if (payload.isRead()) {
      handOut(call.payload(), call.stamps(), toPeers);
      call.stamps().stream()
          .filter(stamp -> stamp.replica() == self)
          .findFirst()
          .ifPresent(own -> carried.take(new Call(payload, List.of(own)), false, core.now()));
    } else if (leader == self) {
      lead(call);
    } else {
      toPeers.add(leader, call);
    }
    return true;
  }

  /** Members of an earlier release could not decode any other call that this replica passes on. */
  private boolean fitsView(Payload payload) {
    View view = core.quorums().view();
    return payload.isRead()
        ? GroupRule.MORE_THROUGH_CONTACTS.holdsIn(view)
        : view.requestsAreSigned() || payload.message().request().signature().length() == 0;
  }

  /** A frame of another replica. */
  public void onFrame(int peer, ContactFrame frame) {
    if (frame instanceof Receipts receipts) {
      receipts.receipts().forEach(receipt -> gatherings.onReceipt(peer, receipt));
    } else if (frame instanceof Calls calls && core.quorums().contains(peer)) {
      calls.calls().forEach(call -> onCall(peer, call));
    }
  }

  private void onCall(int peer, Call call) {
    Payload payload = call.payload();
    if (!fitsView(payload)) {
      core.count(Event.DROPPED);
    } else if (peer == (payload.isRead() ? payload.contact() : core.leader())) {
      carried.take(call, false, core.now());
    } else if (!payload.isRead() && core.leader() == self) {
      lead(call);
    }
  }

  /**
   * Only the leader hands calls out, and does so before it proposes them. So a contact can withhold
   * a call from all replicas, but not from some.
   */
  private void lead(Call call) {
    if (carried.take(call, true, core.now())) {
      // Followers check a signature while the leader does.
      boolean isSigned = core.quorums().view().requestsAreSigned();
      handOut(call.payload(), call.followers(), isSigned ? toPeers : toFollowers);
    }
  }

  /** Gives each other member the call with its first stamp. */
  private void handOut(Payload payload, List<Stamp> stamps, Outboxes<Call> outboxes) {
    QuorumSystem quorums = core.quorums();
    long served = quorums.bit(self);
    for (Stamp stamp : stamps) {
      long member = quorums.bit(stamp.replica());
      if ((member & ~served) != 0) {
        served |= member;
        outboxes.add(stamp.replica(), new Call(payload, List.of(stamp)));
      }
    }
  }

  /** The core is about to send a message to all, which may be a proposal. */
  public void beforeBroadcast() {
    toFollowers.flush();
  }

  /**
   * The core answers a client. Returns false if the message is to take the client's connections.
   *
   * @param hasNotice a command of the request threw, which only those can report
   */
  public boolean onReply(ClientId client, Message.ToClient message, boolean hasNotice) {
    if (!(message instanceof Message.Reply reply)) {
      return false;
    }
    if (reply.outcome() == Outcome.BUSY || reply.outcome() == Outcome.REFUSED) {
      passes.pause(client, core.now());
    }
    if (reply.outcome() != Outcome.EXECUTED) {
      return false;
    }
    demand.onReply(client);
    CarriedCalls.Route route = carried.onExecuted(reply.requestDigest());
    if (route == null) {
      return false;
    } else if (hasNotice) {
      gatherings.end(reply.requestDigest());
      return false;
    } else if (route.contact() == self) {
      return gatherings.onOwn(reply);
    } else if (!core.quorums().contains(route.contact())) {
      return false;
    }
    byte[] covered = PassKey.covered(reply, route.counter(), route.isRead(), rule);
    toContacts.add(
        route.contact(),
        new Receipt(reply.requestDigest(), route.pass().key.forReply(covered, route.isRead())));
    return true;
  }

  /** The end of a turn, before its frames and messages leave. */
  public void endTurn() {
    toPeers.flush();
    toContacts.flush();
    demand.endTurn();
    long now = core.now();
    if (now >= periodEnds) {
      periodEnds = now + PERIOD;
      demand.endPeriod();
      passes.expire(now);
      carried.expire(now - PERIOD);
      gatherings.expire(now - PERIOD);
    }
    passes.offer(demand.isBusy() && core.suitsContacts() ? core.leader() : ContactFrame.WITHDRAWN);
  }
}
