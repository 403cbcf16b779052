package dev.lockstep.protocol.replica.admission;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.LeasedReply;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.NoRoom;
import dev.lockstep.protocol.message.Outcome;
import dev.lockstep.protocol.message.Reference;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.message.ResultDigest;
import dev.lockstep.protocol.message.ServiceResult;
import dev.lockstep.protocol.message.TentativeReply;
import dev.lockstep.protocol.port.Transport;
import dev.lockstep.protocol.replica.facts.DecisionLog;
import dev.lockstep.protocol.replica.facts.Voice;
import dev.lockstep.protocol.replica.kernel.ViewListener;
import dev.lockstep.protocol.state.ReplyCache;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewHistory;
import java.util.ArrayDeque;
import java.util.List;

/**
 * Answers clients: whole from the replica that the client named, and when the answer is small; else
 * as a digest. Says nothing while this replica's state is not proved.
 */
public final class Replies implements ViewListener {
  /** In place of the replier of a read: this replica answers it alone (RULES 47). */
  static final int LEASED = Integer.MIN_VALUE;

  /** Results no longer than this are sent whole by everybody: a digest would save nothing. */
  private static final int SMALL_RESULT = 64;

  /** Answers that wait for a certificate; of more their clients ask again. */
  private static final int WAITING = 4096;

  /** The bytes of their results. */
  private static final long WAITING_BYTES = 16 << 20;

  private record Waiting(ClientId client, Message.Reply reply) {}

  private final int self;
  private final ViewHistory views;
  private final DecisionLog log;
  private final Voice voice;
  private final ReplyCache held;
  private final Transport transport;

  /**
   * Answers in the name of a view that nobody can be shown to be in force yet. Until it is, a
   * quorum of the old one might still answer reads without knowing of them (RULES 35, F7).
   */
  private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();

  private long waitingBytes;

  /** The last delivered instance when a client last lacked a quorum of replies, or -1. */
  private long repeatedAt = -1;

  public Replies(
      int self,
      ViewHistory views,
      DecisionLog log,
      Voice voice,
      ReplyCache held,
      Transport transport) {
    this.self = self;
    this.views = views;
    this.log = log;
    this.voice = voice;
    this.held = held;
    this.transport = transport;
  }

  /**
   * Sends an answer.
   *
   * @param replier the replica that the client wants the whole answer from; negative for all
   */
  public void answer(ClientId client, int replier, Message.Reply reply) {
    if (!voice.mayReply()) {
      return;
    }
    send(client, shortened(reply, replier));
  }

  /** Sends a result that rests on locks of this regency, in a certified view (RULES 42). */
  public void answerTentatively(ClientId client, int replier, long regency, Message.Reply reply) {
    transport.reply(client, new TentativeReply(regency, shortened(reply, replier)));
  }

  private Message.Reply shortened(Message.Reply reply, int replier) {
    boolean whole =
        replier < 0
            || replier == self
            || reply.result() == null
            || reply.result().length() <= SMALL_RESULT;
    return whole ? reply : reply.asDigest();
  }

  private void send(ClientId client, Message.Reply reply) {
    if (views.isCertified(reply.view())) {
      transport.reply(client, reply);
      return;
    }
    int bytes = reply.result() == null ? 0 : reply.result().length();
    if (waiting.size() < WAITING && waitingBytes + bytes <= WAITING_BYTES) {
      waiting.add(new Waiting(client, reply));
      waitingBytes += bytes;
    }
  }

  /** Answers what was executed, or can never be, from what is held. */
  public void again(Request request, int replier) {
    Message.Reply reply = held.answer(viewNow(), request);
    if (reply != null) {
      answer(request.client(), replier, reply);
    }
  }

  /** A client has waited in vain for a quorum of replies to a delivered request. */
  void onRepeated() {
    repeatedAt = log.last();
  }

  /** Whether a client has done so since the last delivery. */
  public boolean areAwaited() {
    return repeatedAt == log.last();
  }

  /** The same by the name of a request in a session. */
  public void again(Reference request, int replier) {
    Message.Reply reply = held.answer(viewNow(), request);
    if (reply != null) {
      answer(request.client(), replier, reply);
    }
  }

  /** Answers a request that is not executed. */
  public void refuse(Request request, int replier, Outcome outcome) {
    Digest digest = ResultDigest.of(outcome, Bytes.EMPTY);
    answer(request.client(), replier, reply(viewNow(), request, outcome, digest, Bytes.EMPTY));
  }

  /** Answers a request for which the other clients leave no room. */
  void refuseForRoom(Request request) {
    Digest digest = ResultDigest.of(Outcome.BUSY, Bytes.EMPTY);
    answer(request.client(), self, reply(viewNow(), request, Outcome.BUSY, digest, NoRoom.REASON));
  }

  /**
   * Answers a read that the service executed on its state as it is. If the result is too large to
   * be sent the read is refused: then the client has it ordered, and hears what became of it.
   */
  public void onRead(ClientId client, Request request, int replier, ServiceResult result) {
    View view = views.at(held.lastInstance() + 1);
    if (view.id() != viewNow()) {
      // The service trails: it is the state of a view that this replica has left. The client asks
      // again.
      return;
    }
    if (!view.limits().isSendable(result.bytes())) {
      refuse(request, replier, Outcome.REFUSED);
      return;
    }
    Message.Reply reply =
        reply(view.id(), request, Outcome.EXECUTED, result.digest(), result.bytes());
    if (replier == LEASED && voice.mayReply() && views.isCertified(view.id())) {
      transport.reply(client, new LeasedReply(reply));
    } else {
      answer(client, replier, reply);
    }
  }

  /** Id of the view of the next instance: what is said of the state as it is names that. */
  private int viewNow() {
    return views.at(log.last() + 1).id();
  }

  @Override
  public void onCertified(View view) {
    List<Waiting> all = List.copyOf(waiting);
    waiting.clear();
    waitingBytes = 0;
    if (voice.mayReply()) {
      all.forEach(each -> send(each.client, each.reply));
    }
  }

  private Message.Reply reply(
      int view, Request request, Outcome outcome, Digest digest, Bytes result) {
    return new Message.Reply(
        view,
        request.session(),
        request.sequence(),
        request.digest(),
        outcome,
        digest,
        result,
        log.lastApplied());
  }
}
