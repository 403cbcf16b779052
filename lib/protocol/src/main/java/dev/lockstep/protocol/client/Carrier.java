package dev.lockstep.protocol.client;

import java.util.ArrayDeque;

/** One session with the group, and the lanes whose calls wait to be sent in it. */
final class Carrier extends Waiting {
  final long handle;

  /** Of its lanes. They need the session only if they have to be ordered. */
  final Reads reads = new Reads();

  /** In the order in which they are served; some may have nothing left. */
  final ArrayDeque<Lane> lanes = new ArrayDeque<>(0);

  Carrier(long handle) {
    this.handle = handle;
  }

  @Override
  Invocation firstOrNull() {
    while (!lanes.isEmpty() && lanes.peek().waiting.isEmpty()) {
      lanes.remove().inLine = false;
    }
    return lanes.isEmpty() ? null : lanes.peek().waiting.peek();
  }

  /** Its lane goes behind the others. */
  @Override
  void removeFirst() {
    Lane lane = lanes.remove();
    lane.waiting.remove();
    if (lane.waiting.isEmpty()) {
      lane.inLine = false;
    } else {
      lanes.add(lane);
    }
  }

  @Override
  Carrier carrier() {
    return this;
  }

  /** Reads, in the order in which they came. */
  final class Reads extends Waiting {
    final ArrayDeque<Invocation> calls = new ArrayDeque<>(0);

    @Override
    Invocation firstOrNull() {
      return calls.peek();
    }

    @Override
    void removeFirst() {
      calls.remove();
    }

    @Override
    Carrier carrier() {
      return Carrier.this;
    }
  }
}
