package dev.lockstep.protocol.client;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.client.ClientResult.Status;
import dev.lockstep.protocol.message.OpenedResult;
import dev.lockstep.protocol.message.Outcome;
import dev.lockstep.protocol.message.Request;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The calls of the application: they wait in the queue of their session for its window, get a
 * sequence, are under way, and end with exactly one result.
 */
final class Calls {

  private final ClientConfig config;
  private final RequestSender sender;
  private final ReplyQuorum quorum;
  private final ClientActions actions;
  private long nextRead;

  /** After an ordered read was crowded out, no read is ordered for being late until then. */
  private long crowdedUntil = Long.MIN_VALUE;

  /** Sessions with queued calls that may find room, in turn. */
  private final Set<Session> waiting = new LinkedHashSet<>();

  /** Reads that were not sent yet, for want of room. */
  private final Set<Pending> waitingReads = new LinkedHashSet<>();

  Calls(ClientConfig config, RequestSender sender, ReplyQuorum quorum, ClientActions actions) {
    this.config = config;
    this.sender = sender;
    this.quorum = quorum;
    this.actions = actions;
    // Numbers of reads start somewhere: a late reply to a read of an earlier process of this
    // identity, with the same operation, must not count for a read of this one.
    nextRead = config.derived("LOCKSTEP-FIRST-READ", 0) >>> 2;
  }

  /** An ordered operation in the session, which is null if there is no such handle. */
  void invoke(
      Session session,
      long call,
      Bytes operation,
      ReplyComparator comparator,
      ReplyExtractor extractor,
      long timeoutMicros) {
    order(session, single(call, operation, comparator, extractor, timeoutMicros));
  }

  private Pending.Call single(
      long call,
      Bytes operation,
      ReplyComparator comparator,
      ReplyExtractor extractor,
      long timeoutMicros) {
    long deadline = sender.after(timeoutMicros);
    return new Pending.Call(
        call, Request.Kind.ORDERED, operation, 1, comparator, extractor, deadline);
  }

  /** Asks for another view. */
  void reconfigure(Session session, long call, Bytes operation, long timeoutMicros) {
    long deadline = sender.after(timeoutMicros);
    order(
        session,
        new Pending.Call(call, Request.Kind.RECONFIGURE, operation, 1, null, null, deadline));
  }

  void order(Session session, Pending.Call made) {
    boolean sendable = isSendable(session);
    if (!isTaken(session, made, sendable)) {
      return;
    }
    if (sendable && !isAnyWaiting() && sender.hasRoom(made)) {
      launch(sender.make(session, Request.Kind.ORDERED, made));
    } else {
      enqueue(session, made);
      sendQueued(session);
    }
  }

  /** Whether the session's next call needs nothing but room. */
  boolean isSendable(Session sessionOrNull) {
    return sessionOrNull != null && sessionOrNull.queue.isEmpty() && hasWindow(sessionOrNull);
  }

  /** Whether calls wait for room, which come before any new one. */
  boolean isAnyWaiting() {
    return !waiting.isEmpty() || !waitingReads.isEmpty();
  }

  /** A read, for which a session that is not open yet will do. */
  void invokeUnordered(
      Session session,
      long call,
      Bytes operation,
      ReplyComparator comparator,
      ReplyExtractor extractor,
      long timeoutMicros) {
    read(session, single(call, operation, comparator, extractor, timeoutMicros));
  }

  void read(Session session, Pending.Call made) {
    if (!isTaken(session, made, false)) {
      return;
    }
    Pending read = sender.make(session, Request.Kind.UNORDERED, made);
    session.reads.add(read);
    sender.schedule(read);
    waitingReads.add(read);
    sendWaiting();
  }

  private void send(Pending read) {
    read.orderAt = sender.after(config.timing().readTimeoutMicros());
    sender.launch(
        read,
        new Request(
            Request.Kind.UNORDERED,
            config.client(),
            0,
            nextRead++,
            read.call.operation(),
            read.call.commands(),
            Bytes.EMPTY));
  }

  private boolean isTaken(Session session, Pending.Call call, boolean sendable) {
    Status refusal = null;
    if (session == null || session.state == Session.State.OVER) {
      refusal = Status.NOT_EXECUTED;
    } else if (isTooLarge(call)) {
      refusal = Status.REFUSED;
    } else if (!sendable && !session.hasQueueRoom(config.queuedCalls())) {
      refusal = Status.BUSY;
    }
    if (refusal != null) {
      actions.completed(call.id(), ClientResult.of(refusal));
    }
    return refusal == null;
  }

  private boolean isTooLarge(Pending.Call call) {
    return call.operation().length() > sender.view().limits().requestBytes();
  }

  private boolean hasWindow(Session session) {
    return session.hasWindow(sender.view().limits().sessionWindow());
  }

  private Pending enqueue(Session session, Pending.Call call) {
    Pending pending = sender.make(session, Request.Kind.ORDERED, call);
    session.queue.add(pending);
    sender.schedule(pending);
    return pending;
  }

  /** Sends what is queued as far as the window, and the other sessions, allow. */
  void sendQueued(Session session) {
    if (!session.queue.isEmpty()) {
      waiting.add(session);
    }
    sendWaiting();
  }

  /** Sends what waits for room under the limits of the client: reads and sessions in turn. */
  void sendWaiting() {
    boolean any = isAnyWaiting();
    while (any) {
      any = sendWaitingRead() | sendOfFirstSession();
    }
  }

  private boolean sendWaitingRead() {
    Iterator<Pending> first = waitingReads.iterator();
    if (!first.hasNext()) {
      return false;
    }
    Pending read = first.next();
    if (!sender.hasRoom(read.call)) {
      return false;
    }
    first.remove();
    send(read);
    return true;
  }

  /** Sends one call of the session that has waited longest, which then waits behind the others. */
  private boolean sendOfFirstSession() {
    Iterator<Session> first = waiting.iterator();
    if (!first.hasNext()) {
      return false;
    }
    Session session = first.next();
    if (session.queue.isEmpty() || !hasWindow(session)) {
      first.remove();
      return true;
    }
    Pending next = session.queue.iterator().next();
    if (isTooLarge(next.call)) {
      // The view has changed since. No replica would take it, and its sequence would stop all.
      finish(next, ClientResult.of(Status.REFUSED));
      return true;
    }
    if (!sender.hasRoom(next.call)) {
      return false;
    }
    first.remove();
    waiting.add(session);
    session.queue.remove(next);
    launch(next);
    return true;
  }

  /** Gives an ordered call the next sequence of its session, and sends it. */
  private void launch(Pending next) {
    Session session = next.session;
    long sequence = session.nextSequence++;
    session.outstanding.put(sequence, next);
    session.usedMicros = sender.now();
    sender.launch(
        next,
        new Request(
            next.call.kind(),
            config.client(),
            session.id,
            sequence,
            next.call.operation(),
            next.call.commands(),
            Bytes.EMPTY));
  }

  /**
   * A read has no result in time. It is ordered, unless replicas are throttling this client: an
   * ordered read would cost every replica the time that they just refused to spend. Results that
   * differ are a reason to order it in any case.
   */
  void onReadTimeout(Pending read) {
    boolean isSplit = read.ballot.isSplit(read.comparator());
    long due = RequestSender.sum(read.launchedAt, sender.readTimes().timeoutMicros());
    if (!isSplit && (sender.areReadsThrottled() || sender.now() < Math.max(due, crowdedUntil))) {
      read.orderAt = sender.after(config.timing().readTimeoutMicros());
      if (sender.now() < due) {
        read.orderAt = Math.min(read.orderAt, due);
      }
      sender.schedule(read);
      return;
    }
    if (sender.widen(read)) {
      return;
    }
    if (!read.ballot.hasResults()) {
      sender.readTimes().onAbandoned(read, sender.quorums());
    }
    order(read);
  }

  /** An unordered read found no quorum: the same call, but ordered. */
  void order(Pending read) {
    Session session = read.session;
    release(read);
    if (session.state == Session.State.OVER) {
      complete(read, ClientResult.of(Status.NOT_EXECUTED));
      return;
    }
    Pending ordered = enqueue(session, read.call);
    ordered.wasRead = true;
    ordered.wasRefusedAsRead = read.refused;
    sendQueued(session);
  }

  /** The caller has waited as long as it wants. */
  void onTimeout(Pending pending) {
    if (pending.request == null || pending.kind == Request.Kind.UNORDERED) {
      finish(pending, ClientResult.of(Status.NOT_EXECUTED));
      return;
    }
    // The caller has its answer, but the sequence is used: see the package for why it stays.
    boolean executed = pending.ballot.isExecuted();
    complete(pending, ClientResult.of(executed ? Status.FORGOTTEN : Status.MAY_EXECUTE));
    if (pending.ballot.isPast()) {
      onPast(pending, null);
    } else {
      sender.schedule(pending);
    }
  }

  /** A quorum executed an ordered request, or has executed its place. */
  void onPlaceExecuted(Pending pending, ReplyQuorum.Answer answer) {
    switch (answer.outcome()) {
      case EXECUTED -> {
        Bytes value = quorum.valueOrAsk(pending, answer.members());
        if (value != null) {
          onPast(pending, ClientResult.executed(value));
        }
      }
      case FORGOTTEN -> onForgotten(pending);
      case CONFLICT -> onPast(pending, ClientResult.of(Status.CONFLICT));
      default -> throw new IllegalStateException("no place was executed with " + answer.outcome());
    }
  }

  private void onForgotten(Pending pending) {
    if (pending.wasRead && !pending.wasRefusedAsRead) {
      crowdedUntil = sender.after(config.timing().retransmitCapMicros());
      onPast(pending, ClientResult.CROWDED_OUT);
    } else {
      onPast(pending, ClientResult.of(Status.FORGOTTEN));
    }
  }

  /**
   * A quorum will not let this operation be ordered. Its sequence is used all the same. Where
   * requests are signed a faulty leader can have it ordered until its session is closed; so it ends
   * only with the fence, as does a bundle, whose commands are sent again. So does an operation that
   * was sent more than once: the verifier may have accepted an earlier copy.
   */
  void onRefused(Pending pending) {
    pending.refused = true;
    if (!sender.view().requestsAreSigned() && !pending.resent) {
      endRefused(pending);
    }
  }

  /**
   * A member has no space for a request. Once a quorum says so, it would hold up the deletions
   * behind it. Others may have taken it, so only the fence ends it.
   *
   * @return whether its session is to be closed
   */
  boolean onFullDisk(Pending pending, int member) {
    pending.fullDisks |= 1L << member;
    boolean isStuck =
        pending.kind == Request.Kind.ORDERED && sender.quorums().isVoteQuorum(pending.fullDisks);
    pending.refused |= isStuck;
    return isStuck;
  }

  /**
   * A member has no room for a request. Once a quorum says so, sending it again would feed the
   * overload, so its caller gets it back. Others may have taken it, so only the fence ends it.
   *
   * @return whether its session is to be closed
   */
  boolean onNoRoom(Pending pending, int member) {
    pending.withoutRoom |= 1L << member;
    boolean isCrowdedOut =
        pending.kind == Request.Kind.ORDERED && sender.quorums().isVoteQuorum(pending.withoutRoom);
    pending.crowdedOut |= isCrowdedOut;
    return isCrowdedOut;
  }

  /** The group does not close the session either: there will be nothing more to know. */
  void onNoFence(Session session) {
    session.outstanding.values().forEach(this::endRefused);
  }

  private void endRefused(Pending pending) {
    if (pending.refused
        && pending.fullDisks == 0
        && pending.call != null
        && !pending.request.isBundle()) {
      complete(pending, ClientResult.of(Status.REFUSED));
      sender.schedule(pending);
    }
  }

  /** The member at this position answered a read under its lease. */
  void onReadLeased(Pending read, int position, Bytes result) {
    sender.onLeased(read, position);
    finish(read, ClientResult.executed(result));
  }

  /** A quorum answered a read. */
  void onReadAnswered(Pending read, ReplyQuorum.Answer answer) {
    if (answer.outcome() != Outcome.EXECUTED) {
      read.refused = true;
      order(read);
      return;
    }
    sender.onAnswered(read, answer.members());
    Bytes value = quorum.valueOrAsk(read, answer.members());
    if (value != null) {
      finish(read, ClientResult.executed(value));
    }
  }

  /**
   * The sequence has been executed, and so have all before it (RULES 10).
   *
   * @param result null when nobody waits for it
   */
  void onPast(Pending pending, ClientResult result) {
    Session session = pending.session;
    finish(pending, result);
    // Nobody waits for the replies of those whose callers timed out.
    if (session.outstanding.lowerKey(pending.request.sequence()) != null) {
      List<Pending> earlier =
          new ArrayList<>(session.outstanding.headMap(pending.request.sequence()).values());
      for (Pending before : earlier) {
        if (before.call == null) {
          release(before);
        }
      }
    }
    sendQueued(session);
  }

  /** The session was closed: what was under way in it ends with what that says (RULES 9). */
  void fence(Session session, OpenedResult opened) {
    for (Pending fenced : List.copyOf(session.outstanding.values())) {
      finish(fenced, fenced.call == null ? null : afterClosing(fenced, opened));
    }
  }

  private static ClientResult afterClosing(Pending pending, OpenedResult opened) {
    long sequence = pending.request.sequence();
    if (opened.closedLastExecuted() < 0) {
      return ClientResult.of(Status.LOST);
    }
    if (sequence > opened.closedLastExecuted()) {
      Status unrefused = pending.crowdedOut ? Status.BUSY : Status.NOT_EXECUTED;
      return ClientResult.of(pending.refused ? Status.REFUSED : unrefused);
    }
    OpenedResult.Held held = opened.heldOrNull(sequence);
    if (held != null && !held.request().equals(pending.request.digest())) {
      return ClientResult.of(Status.CONFLICT);
    }
    if (held == null || held.outcome() != Outcome.EXECUTED) {
      return ClientResult.of(Status.FORGOTTEN);
    }
    Bytes value = ReplyQuorum.extracted(pending, List.of(held.result()));
    return value == null ? ClientResult.of(Status.FORGOTTEN) : ClientResult.executed(value);
  }

  /**
   * Ends all calls of the session but unordered reads.
   *
   * @param sent what is known of those that were sent; the others were never executed
   */
  void endAll(Session session, Status sent) {
    for (Pending pending : List.copyOf(session.outstanding.values())) {
      finish(pending, ClientResult.of(sent));
    }
    for (Pending pending : List.copyOf(session.queue)) {
      finish(pending, ClientResult.of(Status.NOT_EXECUTED));
    }
  }

  /** Ends the unordered reads of the session. */
  void endReads(Session session) {
    for (Pending read : List.copyOf(session.reads)) {
      finish(read, ClientResult.of(Status.NOT_EXECUTED));
    }
  }

  /** The result may be null when nobody waits for it. */
  private void finish(Pending pending, ClientResult result) {
    release(pending);
    complete(pending, result);
  }

  private void complete(Pending pending, ClientResult result) {
    if (pending.call != null) {
      long id = pending.call.id();
      pending.call = null;
      actions.completed(id, result);
    }
  }

  private void release(Pending pending) {
    sender.forget(pending);
    if (pending.kind == Request.Kind.UNORDERED) {
      waitingReads.remove(pending);
    }
    pending.session.remove(pending);
  }
}
