package dev.lockstep.network.contact;

import dev.lockstep.network.contact.ContactFrame.Answer;
import dev.lockstep.network.contact.ContactFrame.Call;
import dev.lockstep.network.contact.ContactFrame.Offer;
import dev.lockstep.network.contact.ContactFrame.Payload;
import dev.lockstep.network.contact.ContactFrame.Recall;
import dev.lockstep.network.contact.ContactFrame.Stamp;
import dev.lockstep.network.contact.ContactFrame.Witness;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.client.Client;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.view.QuorumSystem;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Sends a client's request through a contact while the replicas offer that, one at a time. Whatever
 * goes wrong has one remedy: the call is recalled, and the core sends it to every replica. Not
 * thread-safe.
 */
@NullMarked
public final class ContactClient {
  /** The client's connections and its core. */
  public interface Host {
    void send(int replica, ContactFrame frame);

    /** Hands the core a reply as if it had come over this replica's connection. */
    void deliver(int replica, Message.Reply reply);
  }

  private record Offered(int leader, long pass, PassKey key) {}

  private record Timed(Digest request, boolean isRead, long since) {}

  private final Client core;
  private final Host host;
  private final ContactRule rule;

  /** A read is quicker than a command, so each kind has its own yardstick. */
  private final ContactChoice forCommands;

  private final ContactChoice forReads;
  private final Set<Integer> connected = new TreeSet<>();

  /** The last one on each connection, also if it is a withdrawal. */
  private final Map<Integer, Offered> offers = new TreeMap<>();

  private long counter;

  /** The call that a contact has now. */
  private @Nullable Timed carried;

  private int contact;
  private long recallAt;

  /** A request that went to all replicas, and shows how long that takes. */
  private @Nullable Timed direct;

  /**
   * @param retransmit after how long the core first repeats a request
   * @param first spreads the clients over the contacts; any number
   */
  public ContactClient(Client core, Host host, ContactRule rule, long retransmit, int first) {
    this.core = core;
    this.host = host;
    this.rule = rule;
    forCommands = new ContactChoice(rule, retransmit, first);
    forReads = new ContactChoice(rule, retransmit, first);
  }

  private ContactChoice choice(Timed call) {
    return call.isRead ? forReads : forCommands;
  }

  /** There is a new connection to the replica, which has no offer yet. */
  public void onConnected(int replica) {
    connected.add(replica);
    forgetOffer(replica);
  }

  public void onDisconnected(int replica) {
    connected.remove(replica);
    forgetOffer(replica);
  }

  private void forgetOffer(int replica) {
    offers.remove(replica);
    recallNow();
  }

  private void recallNow() {
    recallAt = Long.MIN_VALUE;
  }

  /** A frame of a replica. Kinds that are not for clients are ignored. */
  public void onFrame(int replica, ContactFrame frame) {
    if (frame instanceof Offer offer) {
      offers.put(replica, new Offered(offer.leader(), offer.pass(), new PassKey(offer.secret())));
      recallNow();
    } else if (frame instanceof Answer answer) {
      if (carried != null
          && replica == contact
          && answer.reply().requestDigest().equals(carried.request)) {
        onAnswer(answer, carried.isRead);
        recallNow(); // unless that has completed it
      }
    } else if (frame instanceof Recall declined
        && replica == contact
        && declined.counter() == counter) {
      recallNow();
    }
  }

  private void onAnswer(Answer answer, boolean isRead) {
    Message.Reply reply = answer.reply();
    byte[] covered = PassKey.covered(reply, counter, isRead, rule);
    List<Integer> replicas = new ArrayList<>();
    if (reply.result() != null) { // a long one has come by itself
      replicas.add(contact);
    }
    for (Witness witness : answer.witnesses()) {
      Offered offer = offers.get(witness.replica());
      if (offer != null && rule.isFromReplica(offer.key.forReply(covered, isRead), witness.tag())) {
        replicas.add(witness.replica());
      }
    }
    replicas.forEach(replica -> host.deliver(replica, reply));
  }

  /** See {@link dev.lockstep.protocol.client.ClientActions#sendThroughContact}. */
  public boolean send(Message.ClientRequest message, long now) {
    noteEnded(now);
    Request request = message.request();
    Timed timed = new Timed(request.digest(), request.kind() == Request.Kind.UNORDERED, now);
    if (carried == null && carry(message, choice(timed), now)) {
      carried = timed;
      recallAt = now + choice(timed).patience();
      return true;
    }
    direct = timed;
    return false;
  }

  private boolean carry(Message.ClientRequest message, ContactChoice choice, long now) {
    if (offers.isEmpty() || message.request().operation().length() > ContactFrame.MOST_BYTES) {
      return false;
    }
    List<Integer> members = offering();
    contact = choice.among(members, now);
    if (contact < 0) {
      return false;
    }
    // The contact sends the whole result, so only digests travel between the replicas.
    Payload payload =
        Payload.of(
            ++counter,
            contact,
            new Message.ClientRequest(message.request(), contact, message.answered(), false));
    int leader = payload.isRead() ? ContactFrame.WITHDRAWN : offerOf(contact).leader;
    List<Stamp> stamps = new ArrayList<>(members.size());
    for (int member : members) {
      if (member != leader) {
        Offered offer = offerOf(member);
        stamps.add(new Stamp(member, offer.pass, offer.key.forFollower(payload)));
      }
    }
    if (!payload.isRead()) {
      Offered offer = offerOf(leader);
      stamps.add(
          new Stamp(
              leader, offer.pass, offer.key.forLeader(payload, rule.coveredForLeader(stamps))));
    }
    host.send(contact, new Call(payload, stamps));
    return true;
  }

  private Offered offerOf(int replica) {
    return Objects.requireNonNull(offers.get(replica));
  }

  /**
   * The connected members, if they are a quorum and each has an offer that names the same leader
   * among them; otherwise nobody.
   */
  private List<Integer> offering() {
    QuorumSystem quorums = core.quorums();
    List<Integer> members = new ArrayList<>(connected.size());
    long mask = 0;
    int leader = ContactFrame.WITHDRAWN;
    for (int replica : connected) {
      if (quorums.contains(replica)) {
        Offered offer = offers.get(replica);
        if (offer == null || (mask != 0 && offer.leader != leader)) {
          return List.of();
        }
        leader = offer.leader;
        members.add(replica);
        mask |= quorums.bit(replica);
      }
    }
    return quorums.isVoteQuorum(mask)
            && members.contains(leader)
            && members.size() <= ContactFrame.MOST_MEMBERS
        ? members
        : List.of();
  }

  /** To be called after the events of a turn, and when {@link #nextDeadline} is reached. */
  public void endTurn(long now) {
    noteEnded(now);
    Timed late = carried;
    if (late != null && now >= recallAt) {
      carried = null;
      choice(late).onRecalled(contact, now);
      Recall recall = new Recall(counter);
      // A replica that has made no offer may be of a release that does not know the frame.
      offers.keySet().forEach(replica -> host.send(replica, recall));
      core.sendToAll(late.request);
    }
  }

  private void noteEnded(long now) {
    if (carried != null && !core.isUnderWay(carried.request)) {
      choice(carried).onCarried(contact, now - carried.since, now);
      carried = null;
    }
    if (direct != null && !core.isUnderWay(direct.request)) {
      choice(direct).onDirect(now - direct.since);
      direct = null;
    }
  }

  /** When the call that a contact has is recalled, or {@link Long#MAX_VALUE}. */
  public long nextDeadline() {
    return carried == null ? Long.MAX_VALUE : recallAt;
  }
}
