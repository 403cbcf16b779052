package dev.lockstep.protocol.client;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.client.ClientActions.Ignored;
import dev.lockstep.protocol.crypto.Signer;
import dev.lockstep.protocol.crypto.Verifier;
import dev.lockstep.protocol.message.FullDisk;
import dev.lockstep.protocol.message.LatencyReport;
import dev.lockstep.protocol.message.LeasedReply;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.NoRoom;
import dev.lockstep.protocol.message.Outcome;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.message.SkippedPushes;
import dev.lockstep.protocol.message.TentativeReply;
import dev.lockstep.protocol.rules.ProgressRule;
import dev.lockstep.protocol.view.CertifiedView;
import dev.lockstep.protocol.view.Domains;
import dev.lockstep.protocol.view.QuorumRule;
import dev.lockstep.protocol.view.QuorumSystem;
import dev.lockstep.protocol.view.View;
import java.util.List;

/**
 * The client's side of the protocol for one client identity (RULES 9 to 11, 29 to 31). See the
 * package for what a call can come to, and for bounds.
 *
 * <p>How a call goes:
 *
 * <pre>
 * invoke            queue | session open, window: all replicas | quorum of equal replies: completed
 *                         no answer: all replicas again, with back-off
 *                         quorum, but only of digests: one of them is asked for the result
 * invokeUnordered   all replicas | quorum of equal replies: completed
 *                         no quorum possible, or read timeout: queue
 *                         BUSY from f+1: all replicas again, with back-off
 * openSession       all replicas | quorum of OPENED: session open
 *                         quorum of EXPIRED (too late): a new OPEN
 * </pre>
 *
 * <p>This class is the events and who handles them: {@link ClientSessions} opens and closes, {@link
 * Calls} queues and completes, {@link RequestSender} sends and sends again, {@link ReplyQuorum}
 * says what replies mean.
 *
 * <p>Events return nothing; what is to be done comes through {@link ClientActions} within the
 * event. Times are in microseconds: {@code now} of a monotonic clock, {@code wall} of one that
 * agrees with the replicas' clocks within the view's bound. Not thread-safe.
 */
public final class Client {
  private final ClientActions actions;
  private final RequestSender sender;
  private final ReplyQuorum quorum;
  private final Calls calls;
  private final ClientSessions sessions;
  private final PushVotes pushes;
  private final PushGaps gaps;
  private final ViewFollower follower;
  private final long usualTimeout;

  /**
   * @param signer may be null unless the view has signed requests
   * @param verifier knows the keys of the members of the first view, and of those that {@link
   *     ClientActions#follow} tells
   * @throws IllegalArgumentException if the view has signed requests and there is no signer
   */
  public Client(
      ClientConfig config,
      QuorumRule rule,
      Signer signer,
      Verifier verifier,
      ClientActions actions) {
    this(config, rule, ProgressRule.STANDARD, signer, verifier, actions);
  }

  /** The same with another rule for waiting. */
  public Client(
      ClientConfig config,
      QuorumRule rule,
      ProgressRule progress,
      Signer signer,
      Verifier verifier,
      ClientActions actions) {
    this.actions = actions;
    usualTimeout = config.timing().callTimeoutMicros();
    sender = new RequestSender(config, rule, progress, signer, actions);
    quorum = new ReplyQuorum(sender, actions);
    calls = new Calls(config, sender, quorum, actions);
    sessions = new ClientSessions(config, sender, quorum, calls, actions);
    gaps = new PushGaps(sender.view(), progress, actions);
    pushes = new PushVotes(sender.view(), rule, gaps::onInterrupted);
    follower = new ViewFollower(config, sender, rule, verifier, actions);
  }

  /** The view in which replies are counted. */
  public View view() {
    return sender.view();
  }

  /**
   * The highest view above the client's own that a member named in a reply, or -1. Only a hint: one
   * faulty replica can cause it. The client asks for the chain of views by itself (RULES 31, 35).
   */
  public int otherViewSeen() {
    return follower.heardOf();
  }

  /** The proofs of all views that came after the first one, for others who trust that one. */
  public List<CertifiedView> chain() {
    return follower.chain();
  }

  /** The id of the handle's session, or 0 while it has none. */
  public long sessionOf(long handle) {
    Session session = sessions.getOrNull(handle);
    return session == null ? 0 : session.id;
  }

  /** What this client holds: calls that are queued or under way, OPENs and CLOSEs. */
  public int held() {
    int held = sessions.closing();
    for (Session session : sessions.all()) {
      held += session.held();
    }
    return held;
  }

  /**
   * Time passes. To be called before every other event, and when {@link #nextDeadline} is reached.
   *
   * @param wallMicros for the deadlines of OPENs
   */
  public void onTime(long nowMicros, long wallMicros) {
    sender.advance(nowMicros, wallMicros);
    // Ends: whatever is due is done with, or gets a later time.
    for (Pending due = sender.dueOrNull(); due != null; due = sender.dueOrNull()) {
      onDue(due);
    }
    calls.sendWaiting();
    follower.onTime();
  }

  /**
   * To be called after an event, or after several that came together: where requests are signed,
   * they leave only now, since one signature does for many.
   */
  public void endTurn() {
    sender.signAndSend();
  }

  /** When {@link #onTime} wants to be called again, or {@link Long#MAX_VALUE}. */
  public long nextDeadline() {
    return Math.min(sender.nextDeadline(), follower.nextDeadline());
  }

  /**
   * The host wants pushes. From now on the client asks for newer views every few seconds: a push
   * names no view, so a client that makes no calls would not notice that the members change.
   */
  public void listenForPushes() {
    follower.startPolling();
  }

  private void onDue(Pending pending) {
    long now = sender.now();
    if (pending.callDeadline() <= now) {
      calls.onTimeout(pending);
    } else if (pending.giveUpAt <= now) {
      sessions.giveUpClose(pending);
    } else if (pending.askAt <= now) {
      sender.askNow(pending);
    } else if (pending.orderAt <= now) {
      calls.onReadTimeout(pending);
    } else if (pending.request == null) {
      sessions.launchOpen(pending);
    } else if (pending.kind == Request.Kind.OPEN && sessions.isTooLate(pending)) {
      // Replicas need not agree any more that they saw it: those that did not would never answer.
      sessions.onTooLate(pending);
    } else if (sender.retransmit(pending)) {
      follower.onSilence();
    }
  }

  /** Opens a session; the same as with {@code closes} 0. */
  public void openSession(long handle) {
    openSession(handle, 0);
  }

  /**
   * Opens a session. Calls may be made at once, they wait for it.
   *
   * @param handle chosen by the host, one for each session; only the host sees it
   * @param closes id of a session of the same identity, for example of a process that crashed,
   *     which is closed with it: nothing that was sent in it is executed afterwards, and {@link
   *     ClientActions#sessionOpened} tells what was. 0 for none
   * @throws IllegalArgumentException if the handle is in use
   */
  public void openSession(long handle, long closes) {
    follower.onSession();
    sessions.open(handle, closes);
  }

  /**
   * Gives the handle a new session. If it has one, that is closed with the same operation, and
   * every call under way in it is completed with what is then known for certain (RULES 9). Queued
   * calls go to the new session. No effect while an OPEN is under way. An unknown handle is opened.
   */
  public void reopenSession(long handle) {
    follower.onSession();
    sessions.reopen(handle);
  }

  /**
   * Forgets the handle. Calls that are queued end with NOT_EXECUTED, calls under way with
   * MAY_EXECUTE. If the session is open and nothing is under way in it, the group is asked to end
   * it; {@link ClientActions#sessionClosed} says when that is done, and the host should wait for it
   * before it goes away. Otherwise, or if nobody answers, the next OPEN of this client that has
   * nothing else to close closes the session that was left behind, if it has not expired by then.
   */
  public void closeSession(long handle) {
    sessions.close(handle);
  }

  /** An ordered operation of which all correct replicas give the same reply. */
  public void invoke(long handle, long call, Bytes operation) {
    invoke(handle, call, operation, null, null, usualTimeout);
  }

  /**
   * An ordered operation. Operations of a handle are executed in the order of these calls. With a
   * comparator or an extractor all replicas answer whole (RULES 30).
   *
   * @param call chosen by the host, for {@link ClientActions#completed}, which may come at once
   * @param comparator null if the replies of correct replicas are equal bytes
   * @param extractor null to get the reply of the first replica of the quorum
   * @param timeoutMicros until it is answered that its outcome is not known
   */
  public void invoke(
      long handle,
      long call,
      Bytes operation,
      ReplyComparator comparator,
      ReplyExtractor extractor,
      long timeoutMicros) {
    calls.invoke(sessions.getOrNull(handle), call, operation, comparator, extractor, timeoutMicros);
  }

  /**
   * Asks for another view; the operation is a {@link
   * dev.lockstep.protocol.view.ViewChange.Request}, the result a {@link
   * dev.lockstep.protocol.view.ViewChange.Result}.
   */
  public void reconfigure(long handle, long call, Bytes operation, long timeoutMicros) {
    calls.reconfigure(sessions.getOrNull(handle), call, operation, timeoutMicros);
  }

  /** A read of which all correct replicas give the same reply. */
  public void invokeUnordered(long handle, long call, Bytes operation) {
    invokeUnordered(handle, call, operation, null, null, usualTimeout);
  }

  /**
   * An operation that changes nothing, on the state that a quorum of replicas has delivered;
   * ordered in the handle's session instead if that gives no quorum (RULES 29). Needs no open
   * session before that. Parameters as for {@link #invoke(long, long, Bytes, ReplyComparator,
   * ReplyExtractor, long)}.
   */
  public void invokeUnordered(
      long handle,
      long call,
      Bytes operation,
      ReplyComparator comparator,
      ReplyExtractor extractor,
      long timeoutMicros) {
    calls.invokeUnordered(
        sessions.getOrNull(handle), call, operation, comparator, extractor, timeoutMicros);
  }

  // ---- for a bundler

  void call(long handle, boolean unordered, Pending.Call call) {
    if (unordered) {
      calls.read(sessions.getOrNull(handle), call);
    } else {
      calls.order(sessions.getOrNull(handle), call);
    }
  }

  /** Before calls are sent in a session that was not used for half of its life, it gets another. */
  void renewIfIdle(long handle, long oldestMicros) {
    sessions.renewIfIdle(handle, oldestMicros);
  }

  /** Whether the handle's session was asked for longer ago than this. */
  boolean isOlder(long handle, long micros) {
    return sessions.isOlder(handle, micros);
  }

  RequestSender sender() {
    return sender;
  }

  /** Whether an ordered call of the handle needs nothing but {@link #hasRoom} to leave at once. */
  boolean hasWindow(long handle) {
    return calls.isSendable(sessions.getOrNull(handle));
  }

  /** Whether the limits of the view let one more command of so many bytes be under way. */
  boolean hasRoom(int bytes) {
    return !calls.isAnyWaiting() && sender.hasRoom(1, bytes);
  }

  /** The first call of the handle that was sent and may still be executed; else the highest id. */
  long oldestCall(long handle) {
    Session session = sessions.getOrNull(handle);
    return session == null || session.outstanding.isEmpty()
        ? Long.MAX_VALUE
        : session.outstanding.firstEntry().getValue().callId;
  }

  /** The last call of the handle that was sent and may still be executed; else -1. */
  long newestCall(long handle) {
    Session session = sessions.getOrNull(handle);
    return session == null || session.outstanding.isEmpty()
        ? -1
        : session.outstanding.lastEntry().getValue().callId;
  }

  // ---- for a host that sends through contacts

  /** The quorums of {@link #view}. */
  public QuorumSystem quorums() {
    return sender.quorums();
  }

  /** Whether the request with this digest was sent, and still waits for replies. */
  public boolean isUnderWay(Digest request) {
    return sender.underWayOrNull(request) != null;
  }

  /** Sends the request with this digest to every member, if it is under way. */
  public void sendToAll(Digest request) {
    Pending pending = sender.underWayOrNull(request);
    if (pending != null) {
      sender.resendToAll(pending);
    }
  }

  // ---- replicas

  /** The channel to the replica was made anew; what was sent on the old one may be lost. */
  public void onReconnect(int replica) {
    follower.onConnected(replica);
    sender.resendTo(replica);
    gaps.onInterrupted(replica);
  }

  /**
   * A newer view, which the host has verified. Everything under way is sent to its members at once;
   * replies of the older view count no more. An older view than the client's has no effect. A
   * request under way that is larger than the new view allows will not be answered; its session has
   * to be reopened.
   *
   * @throws IllegalArgumentException if the mode differs, or the view has signed requests and there
   *     is no signer
   */
  public void installView(View next) {
    if (next.mode() != view().mode()) {
      throw new IllegalArgumentException("the mode of a group never changes");
    }
    if (next.id() <= view().id()) {
      return;
    }
    sender.install(next);
    sessions.all().forEach(calls::sendQueued);
    pushes.enter(next).forEach(actions::pushed);
    gaps.enter(next);
  }

  /** A message on the authenticated channel of a replica. */
  public void onReply(int replica, Message.ToClient message) {
    if (SkippedPushes.isNotice(message)) {
      gaps.onInterrupted(replica);
    } else if (message instanceof Message.Reply reply) {
      onReply(replica, view().indexOf(replica), reply, false);
      calls.sendWaiting();
    } else if (message instanceof LeasedReply leased) {
      onReply(replica, view().indexOf(replica), leased.reply(), true);
      calls.sendWaiting();
    } else if (message instanceof TentativeReply tentative) {
      onTentative(replica, view().indexOf(replica), tentative);
      calls.sendWaiting();
    } else if (message instanceof Message.Push push) {
      if (view().anyOrNull(replica) == null) {
        actions.ignored(replica, Ignored.NOT_A_MEMBER);
      } else if (pushes.add(replica, push)) {
        actions.pushed(push);
      }
    } else if (message instanceof LatencyReport report) {
      follower.onReport(replica, report);
    } else if (message instanceof Message.Views views) {
      installView(follower.onViews(replica, views));
      if (views.readyIn() >= 0) {
        actions.ready(replica, views.readyIn(), views.ready());
      }
    }
  }

  private void onReply(int replica, int position, Message.Reply reply, boolean isLeased) {
    Pending pending = sender.underWayOrNull(reply.requestDigest());
    Ignored reason = quorum.reasonToIgnore(position, pending, reply);
    if (reason == Ignored.OTHER_VIEW) {
      follower.onHint(reply.view());
    } else if (reason == Ignored.UNKNOWN_REQUEST) {
      sender.readTimes().onLateReply(replica, reply, sender.now());
    }
    if (reason != null) {
      actions.ignored(replica, reason);
      return;
    }
    if (isLeased && quorum.completesAlone(pending, reply)) {
      calls.onReadLeased(pending, position, reply.result());
      return;
    }
    sender.widen(pending);
    if (reply.outcome() == Outcome.BUSY) {
      sender.onBusy(pending, position); // and no vote
      if ((FullDisk.isSaid(reply) && calls.onFullDisk(pending, position))
          || (NoRoom.isSaid(reply) && calls.onNoRoom(pending, position))) {
        sessions.reopen(pending.session.handle);
      }
      return;
    }
    pending.ballot.put(position, reply);
    if (pending.call != null) {
      actions.replied(pending.call.id(), replica, reply.outcome(), reply.result());
    }
    count(pending, position);
  }

  private void onTentative(int replica, int position, TentativeReply tentative) {
    Message.Reply reply = tentative.reply();
    Pending pending = sender.underWayOrNull(reply.requestDigest());
    if (pending != null && !quorum.takesTentative(pending)) {
      return;
    }
    Ignored reason =
        reply.outcome() == Outcome.EXECUTED
            ? quorum.reasonToIgnore(position, pending, reply)
            : Ignored.MALFORMED;
    if (reason != null) {
      actions.ignored(replica, reason);
      return;
    }
    pending.ballot.put(position, tentative);
    ReplyQuorum.Answer answer = quorum.tentativeAnswerOrNull(pending, position);
    if (answer != null) {
      onOrderedAnswered(pending, answer);
    }
  }

  private void count(Pending pending, int position) {
    if (pending.kind == Request.Kind.ORDERED && pending.call == null && pending.ballot.isPast()) {
      calls.onPast(pending, null);
      return;
    }
    ReplyQuorum.Answer answer = quorum.answerOrNull(pending, position);
    if (answer == null) {
      if (pending.kind == Request.Kind.UNORDERED && quorum.isHopeless(pending)) {
        calls.order(pending);
      } else if (pending.kind == Request.Kind.ORDERED
          && !pending.isCustom()
          && pending.ballot.hasResults()
          && quorum.isHopeless(pending)) {
        // The service is not deterministic. To wait would hold up all that comes behind it.
        calls.onPast(pending, ClientResult.of(ClientResult.Status.FORGOTTEN));
      }
      return;
    }
    switch (pending.kind) {
      case OPEN -> {
        sender.readTimes().onOpened(sender.now() - pending.launchedAt);
        sessions.onOpenAnswered(pending, answer);
      }
      case ORDERED -> onOrderedAnswered(pending, answer);
      case CLOSE -> sessions.onCloseAnswered(pending, answer.outcome());
      case UNORDERED -> calls.onReadAnswered(pending, answer);
    }
  }

  private void onOrderedAnswered(Pending pending, ReplyQuorum.Answer answer) {
    Session session = pending.session;
    sender.onAnswered(pending, answer.members());
    switch (answer.outcome()) {
      case REFUSED -> {
        // Nobody is ever to execute its sequence, and what comes after it in the session would wait
        // for ever. The session is closed with the next.
        calls.onRefused(pending);
        sessions.reopen(session.handle);
      }
      case EXPIRED -> {
        // While the session is being closed, the answer to the OPEN says more than this.
        if (session.state == Session.State.OPEN) {
          sessions.onLost(session);
        }
      }
      default -> calls.onPlaceExecuted(pending, answer);
    }
  }

  /**
   * Tells the client of all generations of a group that was restored; before it is shown any view.
   * Each view is certified under the name that the group had at its time (RULES 35).
   */
  public void setGenerations(Domains domains) {
    follower.setGenerations(domains);
  }
}
