package dev.lockstep.protocol.replica.admission;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.replica.facts.Clocks;
import dev.lockstep.protocol.replica.facts.Peers;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.NullMarked;

/**
 * Reads that saw too old a time. Each waits for one more batch, and is then executed again (RULES
 * 56).
 */
@NullMarked
public final class StaleReads {
  private record Deferred(Request read, int replier, long instance) {}

  private final Clocks clocks;
  private final Peers peers;
  private final ArrayDeque<Deferred> waiting = new ArrayDeque<>();

  /**
   * What each read had to wait for. With a slow read or clock, even that instance's time may be
   * stale.
   */
  private final Map<Digest, Long> awaited = new HashMap<>();

  public StaleReads(Clocks clocks, Peers peers) {
    this.clocks = clocks;
    this.peers = peers;
  }

  /**
   * Takes the read if it must wait.
   *
   * @param seen the instance whose time it saw
   * @param next an instance that this replica has not locked yet
   */
  boolean defers(Request read, int replier, long timeMicros, long seen, long next) {
    if (!clocks.isStale(timeMicros)) {
      return false;
    }
    long instance = awaited.computeIfAbsent(read.digest(), any -> next);
    if (seen >= instance) {
      return false;
    }
    waiting.add(new Deferred(read, replier, instance));
    peers.awaitNewerTime(instance);
    return true;
  }

  /** Hands out the reads that wait for nothing above the instance, each with its replier. */
  void takeUpTo(long instance, ObjIntConsumer<Request> action) {
    while (!waiting.isEmpty() && waiting.getFirst().instance() <= instance) {
      Deferred next = waiting.removeFirst();
      action.accept(next.read(), next.replier());
    }
  }

  void onEnded(Request read) {
    if (!awaited.isEmpty()) {
      awaited.remove(read.digest());
    }
  }
}
