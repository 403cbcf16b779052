package dev.lockstep.protocol.replica.requests;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.state.Line;
import dev.lockstep.protocol.state.Sessions;
import dev.lockstep.protocol.state.Standing;
import dev.lockstep.protocol.view.Limits;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Which requests a leader proposes next: clients in turn, of each client those first whose turn
 * came first, with their successors in the session; predecessors are delivered or in flight (RULES
 * 10). Clients that were served go to the end of the line. Before it, in every other batch, stand
 * those whose request came through others: it has waited for a timeout already, and after a second
 * one they want another leader.
 */
final class BatchChooser {
  /**
   * Requests of a greylisted client that a choice passes over. They are vouched for in the same
   * order, so there is nothing to be found behind so many; and a client that floods must not make
   * every choice expensive.
   */
  private static final int LATER_MOST = 128;

  /** Per peer. As many as it forwards at a time. */
  private static final int FOLLOWING_MOST = 64;

  private final Sessions sessions;
  private final RequestIndex index;
  private final Vouches vouches;
  private final Greylist greylist;

  /** The queues with something available, in the order in which they are served. */
  private final Line<ClientQueue> line = new Line<>();

  /** Those that stand before the line. They keep their place in it, so they never wait longer. */
  private final Line<ClientQueue> late = new Line<>();

  /**
   * Whether the last batch began with them: the next one does not, or the line would stand still.
   */
  private boolean lateWereFirst;

  /** By peer, the oldest first: the request that is overdue there. It precedes even the late. */
  private final Map<Integer, Digest> urgent = new LinkedHashMap<>();

  /** By peer: what it has forwarded behind a first request. It comes after the late. */
  private final Map<Integer, Set<Digest>> following = new LinkedHashMap<>();

  BatchChooser(Sessions sessions, RequestIndex index, Vouches vouches, Greylist greylist) {
    this.sessions = sessions;
    this.index = index;
    this.vouches = vouches;
    this.greylist = greylist;
  }

  /** Something of the client became available, in whose session this is the one that is ready. */
  void makeAvailable(PooledRequest ready) {
    ClientQueue queue = ready.queue;
    queue.available.add(ready.availablePlace);
    line.add(queue.turn);
    if (!ready.direct) {
      late.add(queue.lateTurn);
    }
  }

  /** Nothing is in flight any more: all that is ready is available. */
  void makeAllAvailable(ClientQueue queue) {
    queue.available.clear();
    queue.ready.forEach(ready -> queue.available.add(ready.availablePlace));
    if (!queue.ready.isEmpty()) {
      line.add(queue.turn);
    }
  }

  /** The peer has forwarded the request first. It has one such request at a time. */
  void urge(int peer, Digest request) {
    if (waitingOrNull(urgent.get(peer)) == null) {
      urgent.put(peer, request);
    }
  }

  /** The peer has forwarded the request behind another, and may send a STOP for it too (F113). */
  void urgeNext(int peer, Digest request) {
    if (waitingOrNull(request) != null) {
      Set<Digest> requests = following.computeIfAbsent(peer, any -> new LinkedHashSet<>());
      if (requests.size() < FOLLOWING_MOST) {
        requests.add(request);
      }
    }
  }

  private PooledRequest waitingOrNull(Digest digestOrNull) {
    PooledRequest request = index.getOrNull(digestOrNull);
    return request != null && request.isReady() && !request.inFlight ? request : null;
  }

  void moveToEnd(ClientQueue queue) {
    remove(queue);
    line.add(queue.turn);
  }

  void remove(ClientQueue queue) {
    line.remove(queue.turn);
    late.remove(queue.lateTurn);
  }

  /**
   * Requests for a fresh batch within the limits. They are in flight from now on.
   *
   * @param over filled with what was found that can have no effect any more
   */
  List<PooledRequest> choose(Limits limits, long nowMicros, List<PooledRequest> over) {
    BatchInTheMaking batch = new BatchInTheMaking(limits, line.size());
    List<ClientQueue> served = new ArrayList<>();
    lateWereFirst = !lateWereFirst && !(late.isEmpty() && urgent.isEmpty() && following.isEmpty());
    if (lateWereFirst) {
      chooseUrgent(nowMicros, batch);
      chooseFrom(late, nowMicros, batch, over, served);
      served.forEach(this::remove);
      chooseFollowing(nowMicros, batch);
    }
    chooseFrom(line, nowMicros, batch, over, served);
    served.forEach(this::moveToEnd);
    return batch.requests();
  }

  /** Otherwise a client could bury the overdue request under others that only the leader has. */
  private void chooseUrgent(long nowMicros, BatchInTheMaking batch) {
    for (Iterator<Digest> each = urgent.values().iterator(); each.hasNext() && !batch.isFull(); ) {
      PooledRequest request = waitingOrNull(each.next());
      if (request != null) {
        batch.beginClient();
        choose(request, greylist.contains(request.queue.client(), nowMicros), batch);
      }
      if (request == null || request.inFlight) {
        each.remove();
      }
    }
  }

  /** The peers in turn, one request of each, so that a faulty one displaces no other. */
  private void chooseFollowing(long nowMicros, BatchInTheMaking batch) {
    for (int peer : List.copyOf(following.keySet())) {
      if (batch.isFull()) {
        return;
      }
      Set<Digest> requests = following.remove(peer);
      requests.removeIf(each -> waitingOrNull(each) == null);
      for (Digest each : requests) {
        PooledRequest request = waitingOrNull(each);
        batch.beginClient();
        choose(request, greylist.contains(request.queue.client(), nowMicros), batch);
        if (request.inFlight) {
          break;
        }
      }
      if (!requests.isEmpty()) {
        following.put(peer, requests);
      }
    }
  }

  private Remainder choose(PooledRequest ready, boolean greylisted, BatchInTheMaking batch) {
    return ready.lane == null
        ? chooseOpen(ready, greylisted, batch)
        : chooseFromLane(ready, greylisted, batch);
  }

  private void chooseFrom(
      Line<ClientQueue> some,
      long nowMicros,
      BatchInTheMaking batch,
      List<PooledRequest> over,
      List<ClientQueue> served) {
    for (Iterator<ClientQueue> queues = some.iterator(); queues.hasNext() && !batch.isFull(); ) {
      ClientQueue queue = queues.next();
      batch.beginClient();
      chooseFrom(queue, greylist.contains(queue.client(), nowMicros), batch, over);
      if (queue.available.isEmpty()) {
        queues.remove();
        remove(queue);
      } else if (batch.hasServedClient()) {
        served.add(queue);
      }
    }
  }

  private void chooseFrom(
      ClientQueue queue, boolean greylisted, BatchInTheMaking batch, List<PooledRequest> over) {
    boolean room = true;
    int later = 0;
    Iterator<PooledRequest> available = queue.available.iterator();
    while (room && available.hasNext()) {
      PooledRequest ready = available.next();
      switch (choose(ready, greylisted, batch)) {
        case EXHAUSTED -> available.remove();
        case OVER -> {
          available.remove();
          over.add(ready);
        }
        case LATER -> room = !greylisted || ++later < LATER_MOST;
        case FULL -> room = false;
      }
    }
  }

  /** What a choice leaves of a session. */
  private enum Remainder {
    /** Nothing, until something is added or comes back. */
    EXHAUSTED,
    /** What can have no effect any more. */
    OVER,
    /** Something that must not be proposed now. */
    LATER,
    /** There was no room. */
    FULL
  }

  private Remainder chooseOpen(PooledRequest open, boolean greylisted, BatchInTheMaking batch) {
    if (sessions.standing(open.request).isOver()) {
      return Remainder.OVER;
    } else if (open.inFlight) {
      return Remainder.EXHAUSTED;
    } else if (greylisted && !vouches.mayStop(open)) {
      return Remainder.LATER;
    }
    return batch.add(open) ? Remainder.EXHAUSTED : Remainder.FULL;
  }

  /** Takes a ready request and its successors. */
  private Remainder chooseFromLane(
      PooledRequest ready, boolean greylisted, BatchInTheMaking batch) {
    if (sessions.standing(ready.request) != Standing.NEXT) {
      return Remainder.LATER;
    }
    SessionLane lane = ready.lane;
    long first = ready.request.sequence();
    PooledRequest place = lane.at(first);
    for (long next = first; place != null; place = lane.at(++next)) {
      // Of the variants at one place only one at a time is proposed.
      if (SessionLane.isInFlight(place)) {
        continue;
      }
      PooledRequest request = next == first ? ready : place;
      if (greylisted && !vouches.mayStop(request)) {
        return Remainder.LATER;
      }
      if (!batch.add(request)) {
        return Remainder.FULL;
      }
    }
    return Remainder.EXHAUSTED;
  }
}
