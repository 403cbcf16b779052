package dev.lockstep.protocol.client;

import java.util.ArrayDeque;

/** One session with the group, and the lanes whose calls wait to be sent in it. */
final class Carrier {
  final long handle;

  /** In the order in which they are served; some may have nothing left. */
  final ArrayDeque<Lane> lanes = new ArrayDeque<>(0);

  /** It stands among those that the bundler serves in turn. */
  boolean inLine;

  Carrier(long handle) {
    this.handle = handle;
  }

  /** The call whose turn it is, or null. */
  Invocation firstOrNull() {
    while (!lanes.isEmpty() && lanes.peek().waiting.isEmpty()) {
      lanes.remove().inLine = false;
    }
    return lanes.isEmpty() ? null : lanes.peek().waiting.peek();
  }

  /** The {@linkplain #firstOrNull first} is sent; its lane goes behind the others. */
  void removeFirst() {
    Lane lane = lanes.remove();
    lane.waiting.remove();
    if (lane.waiting.isEmpty()) {
      lane.inLine = false;
    } else {
      lanes.add(lane);
    }
  }
}
