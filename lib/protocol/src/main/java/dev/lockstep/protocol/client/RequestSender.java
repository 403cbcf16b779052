package dev.lockstep.protocol.client;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.crypto.Signer;
import dev.lockstep.protocol.message.LeasedReply;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.message.Statements;
import dev.lockstep.protocol.rules.ProgressRule;
import dev.lockstep.protocol.view.GroupRule;
import dev.lockstep.protocol.view.QuorumRule;
import dev.lockstep.protocol.view.QuorumSystem;
import dev.lockstep.protocol.view.View;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Signs requests, sends them to the members of the view, and sends them again, with back-off and
 * each time with another replica that is to answer whole, until somebody has them {@linkplain
 * #forget forgotten}. Keeps the time, the view and the timers of everything that is queued or under
 * way.
 */
final class RequestSender {

  /** A request waits one more interval for each so many bytes, before it is sent again. */
  private static final int BYTES_PER_INTERVAL = 8 << 10;

  /** A long request that no member has answered waits so many intervals (RULES 65, F121). */
  private static final int UNREAD_INTERVALS = 4;

  private final ClientConfig config;
  private final ProgressRule progress;
  private final QuorumRule rule;
  private final Signer signer;
  private final ClientActions actions;

  private View view;
  private QuorumSystem quorums;
  private HeldResults held;
  private BusyMembers busy;

  private Repliers repliers;
  private KnownLease lease;

  private long now;
  private long wall;
  private long nextNumber;

  /** Everything with a request, by its digest, in the order in which it was sent first. */
  private final Map<Digest, Pending> underWay = new LinkedHashMap<>();

  /** Commands in them, in all sessions, and what they weigh. */
  private int calls;

  private long callBytes;

  /** Those under way that wait for the end of the turn, to be signed together and then sent. */
  private final Set<Pending> unsigned = new LinkedHashSet<>();

  private final AnswerTimes answerTimes = new AnswerTimes();

  private final ReadTimes readTimes;
  private final Wakeups timers = new Wakeups();

  /** When a call was answered last, and how long it had taken. */
  private long answeredAt = Long.MIN_VALUE / 2;

  private long answeredAfter;

  /**
   * @param signer may be null unless the view has signed requests
   * @throws IllegalArgumentException if the view has signed requests and there is no signer
   */
  RequestSender(
      ClientConfig config,
      QuorumRule rule,
      ProgressRule progress,
      Signer signer,
      ClientActions actions) {
    this.config = config;
    this.rule = rule;
    this.progress = progress;
    this.signer = signer;
    this.actions = actions;
    readTimes = new ReadTimes(config.timing(), progress);
    enter(config.view());
  }

  private void enter(View next) {
    if (isSigned(next) && signer == null) {
      throw new IllegalArgumentException("view " + next.id() + " has signed requests: no signer");
    }
    view = next;
    quorums = new QuorumSystem(next, rule);
    held = new HeldResults(next.size());
    busy = new BusyMembers(quorums);
    repliers = new Repliers(next.size());
    lease = new KnownLease(next);
  }

  private static boolean isSigned(View view) {
    return view.requestsAreSigned();
  }

  View view() {
    return view;
  }

  ReadTimes readTimes() {
    return readTimes;
  }

  QuorumRule rule() {
    return rule;
  }

  QuorumSystem quorums() {
    return quorums;
  }

  /** Monotonic time of the event that is handled, in microseconds. */
  long now() {
    return now;
  }

  /** Time of the event by the clock that agrees with those of the replicas, in microseconds. */
  long wall() {
    return wall;
  }

  void advance(long nowMicros, long wallMicros) {
    now = Math.max(now, nowMicros);
    wall = wallMicros;
  }

  /** So much time after now; what is too far away never comes. */
  long after(long micros) {
    return sum(now, micros);
  }

  static long sum(long time, long duration) {
    long sum = time + duration;
    return sum < time ? Long.MAX_VALUE : sum;
  }

  /** The interval that follows this one. */
  long longer(long intervalMicros) {
    return Math.min(config.timing().retransmitCapMicros(), sum(intervalMicros, intervalMicros));
  }

  /** Something new of the session, which has nothing to be sent yet. */
  Pending make(Session session, Request.Kind kind, Pending.Call callOrNull) {
    return new Pending(nextNumber++, session, kind, callOrNull);
  }

  /** Its times changed. */
  void schedule(Pending pending) {
    timers.set(pending, pending.earliest());
  }

  /** Something whose time has come, or null. */
  Pending dueOrNull() {
    Pending first = timers.firstOrNull();
    return first == null || first.wakeAt > now ? null : first;
  }

  /** When the next time comes, or {@link Long#MAX_VALUE}. */
  long nextDeadline() {
    Pending first = timers.firstOrNull();
    return first == null ? Long.MAX_VALUE : first.wakeAt;
  }

  /** The request with the digest if it is under way, else null. */
  Pending underWayOrNull(Digest digest) {
    return underWay.get(digest);
  }

  /**
   * Whether the limits of the view let the client have another call under way. Replicas have room
   * for several times as much, so they never refuse what keeps to this.
   */
  boolean hasRoom(Pending.Call call) {
    return hasRoom(call.commands(), call.operation().length());
  }

  /** The same for a request with so many commands, and an operation of so many bytes. */
  boolean hasRoom(int commands, int bytes) {
    return calls == 0 || (commands <= commandsRoom() && bytes <= bytesRoom());
  }

  /** How many more commands the client may have under way. */
  int commandsRoom() {
    return view.limits().clientInFlight() - calls;
  }

  /** How long the operation of one more request may be. */
  long bytesRoom() {
    return view.limits().clientInFlightBytes() - callBytes - Request.HOLDING_BYTES;
  }

  /** What a replica counts for it, but for a signature. */
  private static int weight(Bytes operation) {
    return operation.length() + Request.HOLDING_BYTES;
  }

  /** Gives it its request and sends that, now and again. */
  void launch(Pending pending, Request request) {
    pending.request = request;
    underWay.put(request.digest(), pending);
    if (pending.kind.isCall()) {
      calls += request.commands();
      callBytes += weight(request.operation());
    }
    start(pending);
  }

  /** Sends to all members of the view with an empty ballot and from the shortest interval on. */
  private void start(Pending pending) {
    pending.replier = repliers.choose(pending, now);
    pending.ballot = new Ballot(quorums, held);
    pending.takesLease =
        lease.isOn()
            && pending.kind == Request.Kind.UNORDERED
            && !pending.isCustom()
            && !actions.needsQuorum(pending.callId);
    pending.alone = pending.takesLease ? lease.holder(now) : KnownLease.NOBODY;
    pending.launchedAt = now;
    pending.intervalMicros = firstInterval(pending.request);
    if (isSigned(view) && pending.kind != Request.Kind.UNORDERED) {
      unsigned.add(pending);
    }
    sendToAll(pending);
  }

  /** A long request may wait unread at a busy replica, and a copy would only wait behind it. */
  private long firstInterval(Request request) {
    long interval = config.timing().retransmitMicros();
    long times = 1 + request.operation().length() / BYTES_PER_INTERVAL;
    long cap = config.timing().retransmitCapMicros();
    return interval > cap / times ? cap : interval * times;
  }

  /** Up to a quarter of the interval, so that clients which failed together do not retry as one. */
  private long jitter(Pending pending) {
    return pending.intervalMicros > firstInterval(pending.request)
        ? Math.floorMod(config.derived("LOCKSTEP-JITTER", now), pending.intervalMicros / 4 + 1)
        : 0;
  }

  /** Whether it has to wait for more links (RULES 13). A read holds nobody up. */
  private boolean lacksLinks(Pending pending) {
    long linked = 0;
    for (int member = 0; member < view.size(); member++) {
      linked |= actions.isConnected(view.members().get(member).replica()) ? 1L << member : 0;
    }
    return pending.kind != Request.Kind.UNORDERED && !progress.maySend(quorums, linked);
  }

  /** Signs what was launched since the last time, and sends it. */
  void signAndSend() {
    if (unsigned.isEmpty()) {
      return;
    }
    List<Pending> all = List.copyOf(unsigned);
    unsigned.clear();
    List<byte[]> statements = new ArrayList<>(all.size());
    for (Pending pending : all) {
      statements.add(Statements.request(config.cluster(), pending.request.digest()));
    }
    Iterator<Bytes> signatures = signer.signAll(statements).iterator();
    for (Pending pending : all) {
      pending.request = pending.request.withSignature(signatures.next());
      broadcast(pending);
    }
  }

  private boolean isHeldBack(Pending pending) {
    return pending.isPaused() || (!unsigned.isEmpty() && unsigned.contains(pending));
  }

  /**
   * A quorum answered the call. Counts once: a liar who repeats itself makes it so again and again.
   */
  void onAnswered(Pending pending, long members) {
    if (pending.answered) {
      return;
    }
    pending.answered = true;
    repliers.onAnswered(pending, members, now);
    if (pending.kind == Request.Kind.UNORDERED) {
      readTimes.onAnswered(now - pending.launchedAt);
      return;
    }
    if (pending.wasRead) {
      readTimes.onOrdered(now - pending.launchedAt);
    }
    answerTimes.add(now - pending.launchedAt);
    answeredAt = now;
    answeredAfter = now - pending.launchedAt;
  }

  /**
   * Nobody answered in time, or too few: to all again, and later the next time. But not as long as
   * other calls take as well, since then nothing is lost.
   *
   * @return whether it was sent
   */
  boolean retransmit(Pending pending) {
    if (widen(pending)) {
      return false;
    }
    long lostAt = mayBeUnread(pending) ? after(pending.intervalMicros) : lostAt(pending);
    if (now < lostAt) {
      pending.sendAt = lostAt;
      schedule(pending);
      return false;
    }
    pending.repeated = true;
    pending.resent = true;
    pending.intervalMicros = longer(pending.intervalMicros);
    pending.replier = (pending.replier + 1) % view.size();
    sendToAll(pending);
    return true;
  }

  /**
   * Starts a read again with all members, if it went to the holder of a lease alone.
   *
   * @return whether it was such a read
   */
  boolean widen(Pending read) {
    if (read.alone == KnownLease.NOBODY) {
      return false;
    }
    lease.onFailed(read.alone);
    read.alone = KnownLease.NOBODY;
    read.launchedAt = now;
    read.orderAt = after(config.timing().readTimeoutMicros());
    sendToAll(read);
    return true;
  }

  /** The leased reply of the member at this position completes the read. */
  void onLeased(Pending read, int member) {
    if (read.alone == KnownLease.NOBODY) {
      lease.onWon(member, now);
    }
    readTimes.onAnswered(now - read.launchedAt);
  }

  private boolean mayBeUnread(Pending pending) {
    return pending.kind == Request.Kind.ORDERED
        && pending.request.operation().length() >= BYTES_PER_INTERVAL
        && (now - pending.launchedAt) / UNREAD_INTERVALS < pending.intervalMicros
        && !pending.repeated
        && !pending.delayed
        && IntStream.range(0, view.size()).noneMatch(pending.ballot::has);
  }

  /**
   * From when on it counts as lost. While calls of about its age are answered it waits in a queue,
   * however long that is, and a copy would make the queue longer.
   */
  private long lostAt(Pending pending) {
    long expected = Math.max(answerTimes.usualMicros(), readTimes.usualMicros());
    long usual = pending.launchedAt + Math.min(expected, config.timing().retransmitCapMicros());
    boolean queued = answeredAt - pending.launchedAt <= 2 * answeredAfter;
    return queued ? Math.max(usual, sum(answeredAt, config.timing().retransmitMicros())) : usual;
  }

  private void sendToAll(Pending pending) {
    pending.askedForWhole = false;
    pending.askAt = Long.MAX_VALUE;
    pending.delayed = false;
    pending.withoutRoom = 0;
    pending.sendAt = after(pending.intervalMicros - jitter(pending));
    schedule(pending);
    broadcast(pending);
  }

  private void broadcast(Pending pending) {
    if (isHeldBack(pending)) {
      return;
    }
    pending.awaitsLinks = lacksLinks(pending);
    if (pending.awaitsLinks) {
      return;
    }
    Message.ClientRequest message = message(pending);
    if (pending.alone != KnownLease.NOBODY) {
      actions.send(view.members().get(pending.alone).replica(), message);
      return;
    }
    if (suitsContact(pending) && actions.sendThroughContact(message)) {
      return;
    }
    for (View.Member member : view.members()) {
      actions.send(member.replica(), message);
    }
  }

  private boolean suitsContact(Pending pending) {
    boolean isRead =
        pending.kind == Request.Kind.UNORDERED
            && !pending.takesLease
            && GroupRule.MORE_THROUGH_CONTACTS.holdsIn(view);
    return (isRead || pending.kind == Request.Kind.ORDERED)
        && !pending.isCustom()
        && !pending.resent
        && underWay.size() == 1;
  }

  /** Sends it to all members now, and leaves its timers alone. */
  void resendToAll(Pending pending) {
    pending.resent = true;
    broadcast(pending);
  }

  /** One replica has no room: the next retry comes later, once for each retry. */
  void delay(Pending pending) {
    if (!pending.delayed) {
      pending.delayed = true;
      pending.sendAt = sum(pending.sendAt, pending.intervalMicros);
      schedule(pending);
    }
  }

  /**
   * The member at this position answered BUSY. After a read, it counts as busy until it has had
   * time to answer the retry.
   */
  void onBusy(Pending pending, int member) {
    delay(pending);
    if (pending.kind == Request.Kind.UNORDERED) {
      busy.add(member, sum(pending.sendAt, config.timing().retransmitMicros()));
    }
  }

  /** Whether so many members have answered reads with BUSY that no read finds a quorum in time. */
  boolean areReadsThrottled() {
    return busy.leaveNoQuorum(now);
  }

  /**
   * A quorum sent the digest of a result and nobody the result. Somebody is always last, so the
   * replier has half as long again as the others took: to ask sends request and result once more.
   *
   * @param members positions in the view as a mask, not empty
   */
  void askForWhole(Pending pending, long members) {
    if (pending.askedForWhole) {
      return;
    }
    pending.agreeing = members;
    pending.askAt = Math.min(pending.askAt, after((now - pending.launchedAt) / 2));
    if (pending.askAt <= now || pending.ballot.has(pending.replier)) {
      askNow(pending);
    } else {
      schedule(pending);
    }
  }

  /**
   * Asks the next of those who agree for the whole result: once for each retry, so that a replica
   * that changes its reply to and fro cannot make the client send as often.
   */
  void askNow(Pending pending) {
    pending.askAt = Long.MAX_VALUE;
    schedule(pending);
    if (isHeldBack(pending)) {
      return;
    }
    pending.askedForWhole = true;
    repliers.passOver(pending.replier, now);
    do {
      pending.replier = (pending.replier + 1) % view.size();
    } while ((pending.agreeing & 1L << pending.replier) == 0);
    actions.send(view.members().get(pending.replier).replica(), message(pending));
  }

  private Message.ClientRequest message(Pending pending) {
    int replier =
        pending.isCustom() ? -1 : view.members().get(pending.replier % view.size()).replica();
    return new Message.ClientRequest(
        pending.request,
        pending.takesLease ? LeasedReply.asking(replier) : replier,
        pending.session.answered(pending),
        pending.repeated);
  }

  /** The channel to the replica was made anew; what was sent on the old one may be lost. */
  void resendTo(int replica) {
    int member = view.indexOf(replica);
    if (member < 0) {
      return;
    }
    for (Pending pending : underWay.values()) {
      // The replier may have sent only a digest, and lost the question for the whole result.
      boolean isAwaited = !pending.ballot.has(member) || member == pending.replier % view.size();
      if (pending.awaitsLinks) {
        broadcast(pending);
      } else if (isAwaited && !isHeldBack(pending)) {
        pending.resent = true;
        pending.awaitsLinks = lacksLinks(pending);
        if (!pending.awaitsLinks) {
          actions.send(replica, message(pending));
        }
      }
    }
  }

  /** Another view: everything under way is sent to its members, and replies count anew. */
  void install(View next) {
    enter(next);
    unsigned.clear();
    for (Pending pending : underWay.values()) {
      // The signature is not part of the request's digest.
      pending.request = pending.request.unsigned();
      pending.resent = true;
      start(pending);
    }
  }

  /** Neither sent nor woken up again, and replies to it are unknown. */
  void forget(Pending pending) {
    timers.set(pending, Long.MAX_VALUE);
    pending.askAt = Long.MAX_VALUE; // an OPEN comes back with another request

    if (pending.request == null || underWay.remove(pending.request.digest()) == null) {
      return;
    }
    if (!unsigned.isEmpty()) {
      unsigned.remove(pending);
    }
    pending.ballot.discard();
    if (pending.kind.isCall()) {
      calls -= pending.request.commands();
      callBytes -= weight(pending.request.operation());
    }
  }
}
