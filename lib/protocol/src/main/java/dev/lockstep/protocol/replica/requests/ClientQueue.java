package dev.lockstep.protocol.replica.requests;

import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.state.Line;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;

/** The pending requests of one client: OPENs, and a lane for each of its sessions. */
final class ClientQueue {
  private final ClientId client;

  /** OPENs have no place and are nobody's successor, so any number of them stands side by side. */
  private LinkedHashSet<PooledRequest> opens;

  /** In the order in which something came for them; without empty ones. */
  final Line<SessionLane> lanes = new Line<>();

  /** Those whose turn it is in their sessions, in the order in which it became their turn. */
  final Line<PooledRequest> ready = new Line<>();

  /**
   * Those of {@link #ready} that may have something to be proposed in their sessions: themselves or
   * a successor. A choice drops those that have not, so that it costs no more than it finds.
   */
  final Line<PooledRequest> available = new Line<>();

  /** Among the clients that a leader serves in turn. */
  final Line.Place<ClientQueue> turn = new Line.Place<>(this);

  /** Among those whose request came through others. */
  final Line.Place<ClientQueue> lateTurn = new Line.Place<>(this);

  private int count;
  private long bytes;

  /** Its wait for the leader. */
  final ClientWait wait = new ClientWait(this);

  /** Its pending RECONFIGUREs. */
  private int reconfigurations;

  ClientQueue(ClientId client) {
    this.client = client;
  }

  ClientId client() {
    return client;
  }

  int count() {
    return count;
  }

  int reconfigurations() {
    return reconfigurations;
  }

  long bytes() {
    return bytes;
  }

  boolean hasOpens() {
    return opens != null && !opens.isEmpty();
  }

  boolean isEmpty() {
    return count == 0;
  }

  /** Whether there is no room for the request in so many times the client's budget. */
  boolean isFull(Request request, RequestBudgets budgets, int factor) {
    return count >= budgets.clientRequests() * factor
        || bytes + request.weight() > budgets.clientBytes() * factor;
  }

  /** Whether half of the client's budget is taken. */
  boolean isHalfFull(RequestBudgets budgets) {
    return count >= budgets.clientRequests() / 2 || bytes >= budgets.clientBytes() / 2;
  }

  /** Adds an OPEN, or with a lane what takes a place in its session. */
  void add(PooledRequest request, SessionLane laneOrNull) {
    if (laneOrNull == null) {
      if (opens == null) {
        opens = new LinkedHashSet<>();
      }
      opens.add(request);
    } else {
      laneOrNull.add(request);
    }
    request.queue = this;
    request.lane = laneOrNull;
    count++;
    reconfigurations += request.request.kind() == Request.Kind.RECONFIGURE ? 1 : 0;
    bytes += request.request.weight();
  }

  /** What {@link SessionLane#takeUpTo} took is out of its place already. */
  void remove(PooledRequest request, boolean isTaken) {
    if (request.lane == null) {
      opens.remove(request);
    } else if (!isTaken) {
      request.lane.remove(request);
    }
    request.queue = null;
    request.lane = null;
    request.inFlight = false;
    ready.remove(request.readyPlace);
    available.remove(request.availablePlace);
    count--;
    reconfigurations -= request.request.kind() == Request.Kind.RECONFIGURE ? 1 : 0;
    bytes -= request.request.weight();
  }

  PooledRequest firstReadyOrNull() {
    return ready.firstOrNull();
  }

  /** All that is pending: OPENs first, then session by session. */
  List<PooledRequest> all() {
    List<PooledRequest> all = new ArrayList<>();
    if (opens != null) {
      all.addAll(opens);
    }
    lanes.forEach(lane -> lane.forEach(all::add));
    return all;
  }
}
