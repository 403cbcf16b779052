package dev.lockstep.protocol.replica.requests;

import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Reference;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.rules.ProgressRule;
import dev.lockstep.protocol.rules.RequestRule;
import dev.lockstep.protocol.state.Sessions;
import dev.lockstep.protocol.state.Standing;
import dev.lockstep.protocol.view.Limits;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What is authentic and waits for its delivery, by client and session; whose turn it is, and what a
 * delivery changes in that (RULES 10). Keeps the line of the leader's choice and the deadlines up
 * to date with it.
 */
final class PendingRequests {
  /** Requests at one place that are held on their client's word. */
  private static final int DIRECT_VARIANTS = 2;

  /** The objects that hold a request, beyond its weight. */
  private static final int OVERHEAD_BYTES = 384;

  /** A client's only request may use the reserve up to this weight. */
  private static final int SHORT_BYTES = 4096;

  private final Sessions sessions;
  private final int sessionWindow;
  private final RequestBudgets budgets;
  private final RequestRule rule;
  private final RequestIndex index;
  private final Vouches vouches;
  private final Greylist greylist;
  private final BatchChooser chooser;
  private final Deadlines deadlines;

  /** In the order in which they came; without empty ones. */
  private final LinkedHashMap<ClientId, ClientQueue> queues = new LinkedHashMap<>();

  private final SessionLanes lanes = new SessionLanes();

  /**
   * Sessions that are not open here yet, and since when they are waited for, in microseconds; the
   * oldest first. A client may have invented them.
   */
  private final LinkedHashMap<SessionLane, Long> early = new LinkedHashMap<>();

  /** Clients with requests and without a connection, and since when; the oldest first. */
  private final LinkedHashMap<ClientId, Long> gone = new LinkedHashMap<>();

  private int count;
  private long bytes;

  /** See {@link #proposable}. */
  private int proposable;

  /**
   * @param limits of the first view
   */
  PendingRequests(
      Sessions sessions,
      Limits limits,
      RequestBudgets budgets,
      RequestRule rule,
      ProgressRule progress,
      RequestIndex index,
      Vouches vouches,
      Greylist greylist,
      BatchChooser chooser) {
    this.sessions = sessions;
    sessionWindow = limits.sessionWindow();
    this.budgets = budgets;
    this.rule = rule;
    this.index = index;
    this.vouches = vouches;
    this.greylist = greylist;
    this.chooser = chooser;
    deadlines = new Deadlines(rule, progress, vouches, this::discardIfOver, limits);
  }

  int count() {
    return count;
  }

  /**
   * Commands of those that are their session's next or follow it without a gap, proposed or not.
   * What else is pending a leader cannot propose, and should not wait for.
   */
  int proposable() {
    return proposable;
  }

  Deadlines deadlines() {
    return deadlines;
  }

  /** Whether there is no room for the request in so many times the budget of its client. */
  boolean isFull(Request request, int factor) {
    ClientQueue queue = queues.get(request.client());
    return queue != null && queue.isFull(request, budgets, factor);
  }

  /** The weight of all pending requests. */
  long bytes() {
    return bytes;
  }

  /**
   * Whether all clients together leave no room for the request in so many times their budget (RULES
   * 65). The first half is for anybody, and the second for those below an equal share. A reserve of
   * a quarter keeps short calls, fences and the managers' changes going.
   */
  boolean isCrowded(Request request, int factor) {
    long most = factor * budgets.totalBytes();
    long held = bytes + request.weight() + (count + 1L) * OVERHEAD_BYTES;
    if (held <= most / 2 || !rule.boundsAllClients()) {
      return false;
    }
    ClientQueue own = queues.get(request.client());
    boolean mayUseReserve =
        own == null
            ? request.weight() <= SHORT_BYTES || request.kind() == Request.Kind.RECONFIGURE
            : request.kind() == Request.Kind.OPEN && !own.hasOpens();
    if (mayUseReserve) {
      return held > most + most / 4;
    }
    return held > most
        || (own != null
            && own.bytes() + (long) own.count() * OVERHEAD_BYTES >= most / 2 / queues.size());
  }

  /** The client has lost its last connection, or has one again. */
  void setGone(ClientId client, boolean isGone, long nowMicros) {
    if (!isGone) {
      gone.remove(client);
    } else if (queues.containsKey(client)) {
      gone.putIfAbsent(client, nowMicros);
    }
  }

  /**
   * Drops and returns the requests of clients that have been gone since before this time. One that
   * a value names or a peer has vouched for stays, because that peer may count on it.
   */
  List<Request> dropAbandoned(long beforeMicros, long nowMicros) {
    List<Request> dropped = new ArrayList<>();
    while (!gone.isEmpty() && gone.values().iterator().next() < beforeMicros) {
      ClientId client = gone.keySet().iterator().next();
      gone.remove(client);
      for (PooledRequest entry : queues.get(client).all()) {
        if (entry.direct && entry.pins == 0 && entry.vouchers == 0) {
          dropped.add(entry.request);
          remove(entry, false, nowMicros);
        }
      }
      setGone(client, true, nowMicros); // a value that names the rest may yet be given up
    }
    return dropped;
  }

  ClientQueue queueOrNull(ClientId client) {
    return queues.get(client);
  }

  /** The first requests of each client, in equal shares; so many in all. */
  List<Request> firstOfEach(int most) {
    int share = Math.max(1, most / Math.max(1, queues.size()));
    return queues.values().stream()
        .flatMap(queue -> queue.all().stream().limit(share))
        .limit(most)
        .map(entry -> entry.request)
        .toList();
  }

  /** Whether half of the client's budget is taken. */
  boolean isHalfFull(ClientId client) {
    ClientQueue queue = queues.get(client);
    return queue != null && queue.isHalfFull(budgets);
  }

  /** Whether two requests are pending at this one's place. */
  boolean hasTwoVariants(Request request) {
    SessionLane lane = laneOrNull(request.client(), request.session());
    return lane != null && lane.variantsAt(request.sequence()) >= DIRECT_VARIANTS;
  }

  /** See {@link RequestPool#isUnproposed}. */
  boolean isUnproposed(ClientId client, long session, long sequence) {
    SessionLane lane = lanes.getOrNull(client, session);
    PooledRequest there = lane == null ? null : lane.at(sequence);
    return there != null && !SessionLane.isInFlight(there);
  }

  /**
   * Drops what the client has answers to, to make room for what it has under way: everything in the
   * session up to the sequence.
   */
  void onAnswered(ClientId client, long session, long sequence, long nowMicros) {
    SessionLane lane = lanes.getOrNull(client, session);
    if (lane == null) {
      return;
    }
    for (PooledRequest entry = lane.takeUpTo(sequence);
        entry != null;
        entry = lane.takeUpTo(sequence)) {
      removed(entry, true, false, nowMicros);
    }
    recount(lane);
    deadlines.update(lane.queue(), nowMicros);
    prune(lane.queue(), lane);
  }

  /** A request that is authentic, in the index and not pending becomes pending if it still can. */
  Admitted add(PooledRequest entry, Standing standing, long nowMicros) {
    Request request = entry.request;
    long lastExecuted = sessions.lastExecuted(request.client(), request.session());
    if (lastExecuted >= 0 && rule.isOld(lastExecuted, request.sequence())) {
      return Admitted.SUPERSEDED;
    }
    ClientQueue queue = queues.get(request.client());
    SessionLane lane = laneOrNull(request.client(), request.session());
    if (lane != null && !hasPlace(entry, lane.variantsAt(request.sequence()))) {
      return Admitted.EQUIVOCATION;
    }
    if (queue == null) {
      queue = new ClientQueue(request.client());
      queues.put(request.client(), queue);
    }
    if (lane == null && request.session() != 0) {
      lane = addLane(queue, request.session(), lastExecuted, nowMicros);
    }
    queue.add(entry, lane);
    entry.pendingSinceMicros = nowMicros;
    count++;
    bytes += request.weight();
    if (greylist.contains(request.client(), nowMicros)
        && !greylist.isFlooding(request.client(), nowMicros)) {
      vouches.want(entry);
    }
    if (lane == null) {
      proposable++;
    } else {
      recount(lane);
    }
    if (rule.hasDeadline(standing == Standing.NEXT)) {
      becomeReady(entry, nowMicros);
      deadlines.update(queue, nowMicros);
    }
    if (lane != null) {
      makeAvailable(lane);
    }
    return Admitted.TAKEN;
  }

  /** There is room for the variants that all members can have from the client (RULES 14). */
  private boolean hasPlace(PooledRequest entry, int variants) {
    return variants < DIRECT_VARIANTS
        || variants < DIRECT_VARIANTS * vouches.members()
            && rule.holdsFurtherVariant(vouches.makeAuthentic(entry));
  }

  /** It is the request's turn in its session. */
  private void becomeReady(PooledRequest entry, long nowMicros) {
    if (entry.queue.ready.add(entry.readyPlace)) {
      entry.readySinceMicros = nowMicros;
      chooser.makeAvailable(entry);
    }
  }

  /** Something was added to a session, or is not in flight any more. */
  private void makeAvailable(SessionLane lane) {
    for (PooledRequest first = lane.first(); first != null; first = first.variant) {
      if (first.isReady()) {
        chooser.makeAvailable(first);
      }
    }
  }

  /**
   * @param lastExecuted last sequence executed in the session, or -1 if it is not open here
   */
  private SessionLane addLane(ClientQueue queue, long session, long lastExecuted, long nowMicros) {
    SessionLane lane = new SessionLane(session, queue, Math.max(0, lastExecuted), sessionWindow);
    lane.open = lastExecuted >= 0;
    if (!lane.open) {
      early.put(lane, nowMicros);
    }
    lanes.add(lane);
    return lane;
  }

  private void recount(SessionLane lane) {
    proposable += lane.run() - lane.counted;
    lane.counted = lane.run();
  }

  /**
   * The sequence of the session was executed: everything of the session up to it goes, whatever its
   * digest, and its successor's time begins.
   *
   * @param executed what is known of the request that was executed, or null
   */
  void executed(Reference reference, PooledRequest executed, long nowMicros, Lost lost) {
    SessionLane lane =
        executed != null && executed.isPending() ? executed.lane : laneOrNull(reference);
    if (lane == null) {
      ClientQueue waiting = queues.get(reference.client());
      if (waiting != null) {
        served(waiting, executed, nowMicros);
      }
      return;
    }
    ClientQueue queue = lane.queue();
    for (PooledRequest entry = lane.takeUpTo(reference.sequence());
        entry != null;
        entry = lane.takeUpTo(reference.sequence())) {
      removed(entry, true, true, nowMicros);
      if (!entry.digest().equals(reference.digest())) {
        lost.conflict(entry);
      }
    }
    lane.advance(reference.sequence());
    recount(lane);
    SessionLane.forEachAt(
        lane.at(reference.sequence() + 1), successor -> becomeReady(successor, nowMicros));
    served(queue, executed, nowMicros);
    prune(queue, lane);
  }

  private void served(ClientQueue queue, PooledRequest deliveredOrNull, long nowMicros) {
    if (deliveredOrNull != null && deliveredOrNull.request != null) {
      deadlines.served(queue, deliveredOrNull.request, nowMicros);
    }
    deadlines.update(queue, nowMicros);
  }

  /** The request was answered otherwise (opened, expired, a duplicate, refused): it goes. */
  void answered(Reference reference, long nowMicros) {
    PooledRequest entry = index.getOrNull(reference.digest());
    if (entry != null && entry.isPending() && entry.request.reference().equals(reference)) {
      remove(entry, true, nowMicros);
      vouches.withdrawAll(entry); // if it stays pinned, one more vouch must not bring it back
    }
  }

  private void remove(PooledRequest entry, boolean isProgress, long nowMicros) {
    ClientQueue queue = entry.queue;
    SessionLane lane = entry.lane;
    removed(entry, false, isProgress, nowMicros);
    served(queue, isProgress ? entry : null, nowMicros);
    prune(queue, lane);
  }

  /**
   * Drops a pending request that can have no effect any more: an OPEN whose deadline passed while
   * it waited, or whose nonce another OPEN used. That is no progress of the leader's.
   */
  boolean discardIfOver(PooledRequest entry, long nowMicros) {
    if (!sessions.standing(entry.request).isOver()) {
      return false;
    }
    remove(entry, false, nowMicros);
    return true;
  }

  /** Its turn had not come: it stays, to be proposed again. */
  void outOfTurn(Reference reference) {
    PooledRequest entry = index.getOrNull(reference.digest());
    if (entry != null) {
      entry.inFlight = false;
    }
    SessionLane lane = laneOrNull(reference);
    if (lane != null) {
      SessionLane.forEachAt(lane.at(reference.sequence()), there -> there.inFlight = false);
      makeAvailable(lane);
    }
  }

  /**
   * These are to be delivered at their places: those that are here are not to be proposed again,
   * nor whatever else waits there.
   */
  void markInFlight(PooledRequest[] named, List<Reference> references) {
    for (int i = 0; i < named.length; i++) {
      PooledRequest request = named[i];
      if (request.request != null) {
        request.inFlight = true;
      }
      Reference reference = references.get(i);
      SessionLane lane = request.isPending() ? request.lane : laneOrNull(reference);
      if (lane != null) {
        SessionLane.forEachAt(lane.at(reference.sequence()), there -> there.inFlight = true);
      }
    }
  }

  /** A session was opened: what was sent in it before this replica knew of it gets its deadline. */
  void opened(ClientId client, long session, long nowMicros) {
    SessionLane lane = lanes.getOrNull(client, session);
    if (lane != null) {
      lane.open = true;
      early.remove(lane);
      recount(lane);
      SessionLane.forEachAt(lane.at(1), first -> becomeReady(first, nowMicros));
      deadlines.update(lane.queue(), nowMicros);
    }
  }

  /**
   * A session is over: what is still pending in it can have no effect any more, and goes (RULES 9).
   */
  void ended(long session, long nowMicros, Lost lost) {
    lanes.all(session).forEach(lane -> drop(lane, nowMicros, lost));
  }

  /** Drops what has waited since before this time for a session that was not opened. */
  void forgetEarly(long beforeMicros, long nowMicros, Lost lost) {
    Iterator<Map.Entry<SessionLane, Long>> oldest = early.entrySet().iterator();
    while (oldest.hasNext()) {
      Map.Entry<SessionLane, Long> each = oldest.next();
      if (each.getValue() >= beforeMicros) {
        return;
      }
      oldest.remove();
      drop(each.getKey(), nowMicros, lost);
    }
  }

  private void drop(SessionLane lane, long nowMicros, Lost lost) {
    List<PooledRequest> all = new ArrayList<>();
    lane.forEach(all::add);
    for (PooledRequest entry : all) {
      remove(entry, false, nowMicros);
      lost.dropped(entry);
    }
  }

  private SessionLane laneOrNull(Reference reference) {
    return laneOrNull(reference.client(), reference.session());
  }

  /** Null of an OPEN, which is in no session. */
  private SessionLane laneOrNull(ClientId client, long session) {
    return session == 0 ? null : lanes.getOrNull(client, session);
  }

  private void removed(PooledRequest entry, boolean isTaken, boolean isProgress, long nowMicros) {
    if (isProgress) {
      deadlines.removeAnswered(entry, nowMicros);
    } else {
      deadlines.remove(entry, nowMicros);
    }
    ClientQueue queue = entry.queue;
    SessionLane lane = entry.lane;
    queue.remove(entry, isTaken);
    if (lane == null) {
      proposable--;
    } else {
      recount(lane);
    }
    count--;
    bytes -= entry.request.weight();
    greylist.forgetComplaints(entry.digest());
    index.dropIfUseless(entry);
  }

  private void prune(ClientQueue queue, SessionLane laneOrNull) {
    if (laneOrNull != null && laneOrNull.isEmpty()) {
      lanes.remove(laneOrNull);
      if (!laneOrNull.open) {
        early.remove(laneOrNull);
      }
    }
    if (queue.isEmpty()) {
      queues.remove(queue.client());
      gone.remove(queue.client());
      chooser.remove(queue);
    }
  }

  /** The sessions are those of another instance now: what has an effect, and when, is seen anew. */
  void rebase(long nowMicros) {
    deadlines.clear();
    for (ClientQueue queue : List.copyOf(queues.values())) {
      queue.ready.clear();
      queue.available.clear();
      for (PooledRequest entry : queue.all()) {
        entry.inFlight = false;
        Standing standing = sessions.standing(entry.request);
        if (standing.isOver()) {
          remove(entry, false, nowMicros);
        } else if (rule.hasDeadline(standing == Standing.NEXT)) {
          becomeReady(entry, nowMicros);
        }
      }
      queue.lanes.forEach(lane -> rebase(lane, nowMicros));
      deadlines.update(queue, nowMicros);
    }
    deadlines.restart(nowMicros);
  }

  private void rebase(SessionLane lane, long nowMicros) {
    long lastExecuted = sessions.lastExecuted(lane.queue().client(), lane.session());
    lane.open = lastExecuted >= 0;
    if (lane.open) {
      early.remove(lane);
      lane.advance(lastExecuted);
    } else {
      early.putIfAbsent(lane, nowMicros);
    }
    recount(lane);
  }

  /** Nothing is in flight any more, and all waiting starts anew. */
  void restart(long nowMicros) {
    index.all().forEach(request -> request.inFlight = false);
    deadlines.restart(nowMicros);
    queues.values().forEach(chooser::makeAllAvailable);
    deadlines.forEachWaiting(chooser::moveToEnd);
  }
}
