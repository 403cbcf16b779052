package dev.lockstep.network.contact;

import dev.lockstep.network.contact.ContactFrame.Answer;
import dev.lockstep.network.contact.ContactFrame.Payload;
import dev.lockstep.network.contact.ContactFrame.Recall;
import dev.lockstep.network.contact.ContactFrame.Receipt;
import dev.lockstep.network.contact.ContactFrame.Witness;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.view.QuorumSystem;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A replica as a contact: it collects the receipts for its clients' calls, one call for each
 * connection, and answers once its own reply and they make a quorum. It cannot check a receipt.
 */
@NullMarked
final class Gatherings {
  private static final class Gathering {
    final Pass pass;
    final long counter;
    final long since;
    final QuorumSystem quorums;
    final List<Witness> witnesses = new ArrayList<>();
    long members;
    Message.@Nullable Reply own;

    Gathering(Pass pass, long counter, long since, QuorumSystem quorums) {
      this.pass = pass;
      this.counter = counter;
      this.since = since;
      this.quorums = quorums;
    }
  }

  private final int self;
  private final Map<Digest, Gathering> open = new LinkedHashMap<>();

  Gatherings(int self) {
    this.self = self;
  }

  /** Returns false if the connection, or the request, has a gathering already. */
  boolean begin(Pass pass, Payload payload, QuorumSystem quorums, long now) {
    if (pass.isGathering || open.containsKey(payload.digest())) {
      return false;
    }
    pass.isGathering = true;
    open.put(payload.digest(), new Gathering(pass, payload.counter(), now, quorums));
    return true;
  }

  void onReceipt(int peer, Receipt receipt) {
    Gathering gathering = open.get(receipt.request());
    if (gathering != null && (gathering.quorums.bit(peer) & ~gathering.members) != 0) {
      gathering.witnesses.add(new Witness(peer, receipt.tag()));
      count(receipt.request(), gathering, peer);
    }
  }

  /** Returns whether the answer will carry the reply. A long one must be sent by itself. */
  boolean onOwn(Message.Reply reply) {
    Gathering gathering = open.get(reply.requestDigest());
    if (gathering == null) {
      return false;
    }
    boolean isShort = reply.result() != null && reply.result().length() <= ContactFrame.MOST_BYTES;
    gathering.own = isShort ? reply : reply.asDigest();
    count(reply.requestDigest(), gathering, self);
    return isShort;
  }

  private void count(Digest request, Gathering gathering, int member) {
    gathering.members |= gathering.quorums.bit(member);
    Message.Reply own = gathering.own;
    if (own != null && gathering.quorums.isVoteQuorum(gathering.members)) {
      end(request);
      gathering.pass.channel.send(new Answer(own, gathering.witnesses));
    }
  }

  /** The connection may have its next call. */
  void end(Digest request) {
    Gathering gathering = open.remove(request);
    if (gathering != null) {
      gathering.pass.isGathering = false;
    }
  }

  /** Gives up those that began before this time, and tells their clients. */
  void expire(long before) {
    open.values().removeIf(gathering -> gathering.since < before && giveUp(gathering));
  }

  private static boolean giveUp(Gathering gathering) {
    gathering.pass.isGathering = false;
    gathering.pass.channel.send(new Recall(gathering.counter));
    return true;
  }
}
