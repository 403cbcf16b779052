package dev.lockstep.client;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Ordered calls that cannot be sent for a long time yet wait here, as they came. In the core each
 * takes a dozen objects, and what has lived for seconds is dear to collect: with a hundred thousand
 * calls that took two fifths of the client.
 *
 * <p>It needs no timer. A call waits only behind calls of its session whose timeouts are no longer,
 * of which one at least is in the core; so when its time is over they have all ended. Not
 * thread-safe.
 */
final class Backlog {
  private static final class Lane {
    final ArrayDeque<Call> waiting = new ArrayDeque<>(0);
    int inCore;
    long longestTimeout;
    boolean hasMoved;
  }

  private final int room;
  private final Consumer<Call> core;

  /** By handle, of the sessions that have calls here or in the core. */
  private final Map<Long, Lane> lanes = new HashMap<>();

  /** Those in which calls wait, and one has ended. */
  private final ArrayDeque<Lane> moved = new ArrayDeque<>();

  private int inCore;

  /**
   * @param room calls that the client may have under way
   * @param core takes a call, and tells {@link #onEnded}, at once or later
   */
  Backlog(int room, Consumer<Call> core) {
    this.room = room;
    this.core = core;
  }

  /** The core is given the call now or later, in the order of its session. */
  void add(Call call) {
    Lane lane = lanes.computeIfAbsent(call.session.handle(), any -> new Lane());
    lane.waiting.add(call);
    lane.longestTimeout = Math.max(lane.longestTimeout, call.timeoutMicros);
    pass(lane, call.timeoutMicros < lane.longestTimeout);
  }

  /** A session may have its share of the room even if others have taken all of it. */
  private void pass(Lane lane, boolean all) {
    while (!lane.waiting.isEmpty()
        && (all || inCore < room || lane.inCore < Math.max(1, room / lanes.size()))) {
      lane.inCore++;
      inCore++;
      core.accept(lane.waiting.remove());
    }
  }

  /** The core is done with a call that it was given from here. */
  void onEnded(Call call) {
    Lane lane = lanes.get(call.session.handle());
    lane.inCore--;
    inCore--;
    if (lane.waiting.isEmpty()) {
      forgetIfIdle(call.session.handle(), lane);
    } else if (!lane.hasMoved) {
      lane.hasMoved = true;
      moved.add(lane);
    }
  }

  private void forgetIfIdle(long handle, Lane lane) {
    if (lane.inCore == 0) {
      lanes.remove(handle);
    }
  }

  /** Gives the core calls for those that have ended; not within one of its events. */
  void refill() {
    for (Lane lane = moved.poll(); lane != null; lane = moved.poll()) {
      lane.hasMoved = false;
      pass(lane, false);
    }
  }

  /** Takes out what waits in a session that is over. */
  List<Call> remove(long handle) {
    Lane lane = lanes.get(handle);
    if (lane == null) {
      return List.of();
    }
    List<Call> removed = new ArrayList<>(lane.waiting);
    lane.waiting.clear();
    forgetIfIdle(handle, lane);
    return removed;
  }
}
