package dev.lockstep.simulator.adversary.follower;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Outcome;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.simulator.adversary.AdversaryContext;
import dev.lockstep.simulator.adversary.Behaviour;
import dev.lockstep.simulator.adversary.Forge;
import dev.lockstep.simulator.adversary.Recent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Answers reads with values that may be old. Mostly it repeats the first result that makes a quorum
 * together with the conspirators, however far its senders lag. Sometimes it answers with the result
 * that the operation had before its last change. It does that rarely, because a read without a
 * quorum is ordered and then cannot go wrong. It also delays half of its ACCEPTs, so that some
 * replicas deliver before others.
 */
@NullMarked
public final class StaleReads extends Behaviour {
  private static final int KEPT = 256;
  private static final int OLDER_PERCENT = 10;

  private static final class Read {
    final Request request;

    /** By the digest of a result: the ids of its senders and of the conspirators. */
    final Map<Digest, List<Integer>> senders = new HashMap<>();

    boolean answered;

    Read(Request request) {
      this.request = request;
    }
  }

  /** By the digest of the request. */
  private final Map<Digest, Read> reads = new Recent<>(KEPT);

  /** By operation: the last true reply. */
  private final Map<Bytes, Message.Reply> newest = new Recent<>(KEPT);

  /** By operation: the last true reply that had another result than the newest. */
  private final Map<Bytes, Message.Reply> older = new Recent<>(KEPT);

  /** Knows no results yet. */
  public StaleReads() {
    super("stale-reads");
  }

  @Override
  public boolean onClientRequest(AdversaryContext context, Message.ClientRequest message) {
    Request request = message.request();
    if (request.kind() == Request.Kind.UNORDERED) {
      Read read = new Read(request);
      reads.put(request.digest(), read);
      Message.Reply stale = older.get(request.operation());
      if (stale != null && chance(OLDER_PERCENT, request.digest().a())) {
        answer(context, read, stale);
      }
    }
    return true;
  }

  @Override
  public void onOverhear(AdversaryContext context, int from, ClientId client, Message.Reply reply) {
    Read read = reads.get(reply.requestDigest());
    if (read == null || read.answered || reply.outcome() != Outcome.EXECUTED) {
      return;
    }
    List<Integer> senders =
        read.senders.computeIfAbsent(
            reply.resultDigest(), any -> new ArrayList<>(context.conspirators()));
    senders.add(from);
    if (context.quorums().isVoteQuorum(Forge.mask(context, senders))) {
      answer(context, read, reply);
    }
  }

  @Override
  protected void vote(
      AdversaryContext context,
      int to,
      Message.ReplicaMessage vote,
      long instance,
      long regency,
      Digest digest) {
    if (vote instanceof Message.Accept && chance(50, to, instance)) {
      context.sendLater((1 + pick(6, instance)) * MILLIS, to, vote);
    } else {
      context.send(to, vote);
    }
  }

  /** The core's own answers to reads are only noted. */
  @Override
  public void onReply(AdversaryContext context, ClientId client, Message.ToClient message) {
    if (message instanceof Message.Reply reply && reply.outcome() == Outcome.EXECUTED) {
      Read read = reads.get(reply.requestDigest());
      if (read != null) {
        Message.Reply before = newest.put(read.request.operation(), reply);
        if (before != null && !before.resultDigest().equals(reply.resultDigest())) {
          older.put(read.request.operation(), before);
        }
        return;
      }
    }
    context.reply(client, message);
  }

  private static void answer(AdversaryContext context, Read read, Message.Reply like) {
    read.answered = true;
    context.reply(
        read.request.client(),
        new Message.Reply(
            context.view().id(),
            read.request.session(),
            read.request.sequence(),
            read.request.digest(),
            Outcome.EXECUTED,
            like.resultDigest(),
            like.result(),
            like.instance()));
  }
}
