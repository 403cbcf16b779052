package dev.lockstep.protocol.replica.requests;

import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.state.SessionMap;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The sessions in which something is pending, of all clients. A session has one client, but others
 * may name it before it is opened; however many do, each lane is found in two steps.
 */
final class SessionLanes {
  private final SessionMap<SessionLane> first = new SessionMap<>();

  /** Lanes that came while another had the place in {@link #first}; no map is empty. */
  private final SessionMap<Map<ClientId, SessionLane>> rivals = new SessionMap<>();

  /** What the client has pending in the session, or null. */
  SessionLane getOrNull(ClientId client, long session) {
    SessionLane lane = first.get(session);
    if (lane != null && lane.queue().client().equals(client)) {
      return lane;
    }
    Map<ClientId, SessionLane> others = rivals.get(session);
    return others == null ? null : others.get(client);
  }

  /** What anybody has pending in the session, as a copy. */
  List<SessionLane> all(long session) {
    Map<ClientId, SessionLane> others = rivals.get(session);
    List<SessionLane> all = new ArrayList<>(others == null ? List.of() : others.values());
    SessionLane lane = first.get(session);
    if (lane != null) {
      all.add(lane);
    }
    return all;
  }

  void add(SessionLane lane) {
    lane.queue().lanes.add(lane.place);
    long session = lane.session();
    if (first.get(session) == null) {
      first.put(session, lane);
      return;
    }
    if (rivals.get(session) == null) {
      rivals.put(session, new LinkedHashMap<>());
    }
    rivals.get(session).put(lane.queue().client(), lane);
  }

  /** Does nothing if it is not here. */
  void remove(SessionLane lane) {
    if (!lane.queue().lanes.remove(lane.place)) {
      return;
    }
    long session = lane.session();
    if (first.get(session) == lane) {
      first.remove(session);
      return;
    }
    Map<ClientId, SessionLane> others = rivals.get(session);
    others.remove(lane.queue().client());
    if (others.isEmpty()) {
      rivals.remove(session);
    }
  }
}
