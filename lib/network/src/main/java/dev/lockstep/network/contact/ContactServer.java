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
import dev.lockstep.protocol.view.QuorumSystem;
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
  private final Outboxes<Call> toLeader;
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
    passes = new Passes(secrets);
    carried = new CarriedCalls(passes, core, rule);
    gatherings = new Gatherings(self);
    toLeader = new Outboxes<>((peer, calls) -> peers.accept(peer, new Calls(calls)));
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
        || call.next().replica() != leader
        || !payload.message().request().client().equals(pass.channel.client())
        || !gatherings.begin(pass, payload, core.quorums(), core.now())) {
      return false;
    }
    if (leader == self) {
      lead(call);
    } else {
      toLeader.add(leader, call);
    }
    return true;
  }

  /** A frame of another replica. */
  public void onFrame(int peer, ContactFrame frame) {
    if (frame instanceof Receipts receipts) {
      receipts.receipts().forEach(receipt -> gatherings.onReceipt(peer, receipt));
    } else if (frame instanceof Calls calls && core.quorums().contains(peer)) {
      if (core.leader() == self) {
        calls.calls().forEach(this::lead);
      } else if (core.leader() == peer) {
        calls.calls().forEach(call -> carried.take(call, false, core.now()));
      }
    }
  }

  /**
   * Only the leader hands calls out, and does so before it proposes them. So a contact can withhold
   * a call from all replicas, but not from some.
   */
  private void lead(Call call) {
    if (!carried.take(call, true, core.now())) {
      return;
    }
    QuorumSystem quorums = core.quorums();
    long served = quorums.bit(self);
    for (Stamp stamp : call.followers()) {
      long member = quorums.bit(stamp.replica());
      if ((member & ~served) != 0) {
        served |= member;
        toFollowers.add(stamp.replica(), new Call(call.payload(), List.of(stamp)));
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
    toContacts.add(
        route.contact(),
        new Receipt(reply.requestDigest(), route.pass().key.forReply(PassKey.covered(reply))));
    return true;
  }

  /** The end of a turn, before its frames and messages leave. */
  public void endTurn() {
    toLeader.flush();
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
