package dev.lockstep.protocol.replica.admission;

import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.replica.facts.Regency;
import dev.lockstep.protocol.replica.facts.Slot;
import dev.lockstep.protocol.replica.facts.Timeouts;
import dev.lockstep.protocol.replica.facts.Window;
import dev.lockstep.protocol.replica.kernel.Clock;
import dev.lockstep.protocol.replica.kernel.Outbox;
import dev.lockstep.protocol.replica.requests.PooledRequest;
import dev.lockstep.protocol.replica.requests.RequestPool;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Finds out whether more work waits than the group can order (RULES 65). Requests that merely wait
 * are no overload, or a few clients could feign one with requests that nobody can propose.
 */
@NullMarked
public final class Backlog {
  /** A gap between full batches of this part of the base timeout does not end an overload. */
  private static final int GAP_PART = 4;

  private final Clock clock;
  private final Outbox out;
  private final Window window;
  private final Regency regency;
  private final Timeouts timeouts;
  private final RequestPool pool;
  private final long backlogBytes;

  private long busyUntil = Long.MIN_VALUE;
  private boolean hasEnough;

  public Backlog(
      Clock clock,
      Outbox out,
      Window window,
      Regency regency,
      Timeouts timeouts,
      RequestPool pool,
      long backlogBytes) {
    this.clock = clock;
    this.out = out;
    this.window = window;
    this.regency = regency;
    this.timeouts = timeouts;
    this.pool = pool;
    this.backlogBytes = backlogBytes;
  }

  /** Whether further long requests should stay unread, as of the last {@link #review}. */
  public boolean hasEnough() {
    return hasEnough;
  }

  /** The clients whose unread requests come first, because a proposal may name them. */
  public Set<ClientId> awaited() {
    Set<ClientId> awaited = new HashSet<>();
    for (Slot slot : window.unapplied()) {
      for (Batch value : slot.values.values()) {
        PooledRequest[] named = pool.named(value);
        for (int i = 0; i < named.length; i++) {
          if (!named[i].isAuthentic()) {
            awaited.add(value.references().get(i).client());
          }
        }
      }
    }
    return awaited;
  }

  /** Due at the end of each turn. */
  public void review() {
    boolean hadEnough = hasEnough;
    hasEnough = false;
    if (pool.pendingBytes() < backlogBytes) {
      return;
    }
    long ordering = 0;
    for (Slot slot : window.unapplied()) {
      for (Batch value : slot.values.values()) {
        for (PooledRequest named : pool.named(value)) {
          Request body = named.requestOrNull();
          ordering += body == null ? 0 : body.operation().length();
        }
      }
    }
    if (ordering >= regency.limits().batchBytes() / 2 || (hadEnough && !regency.isSynced())) {
      busyUntil = clock.now() + timeouts.base() / GAP_PART;
    }
    if (clock.now() < busyUntil) {
      timeouts.onOverload();
      hasEnough = true;
    }
  }

  /** Drops the requests of clients that have been gone for a base timeout. */
  public void dropAbandoned() {
    for (int left = pool.dropAbandoned(clock.now() - timeouts.base(), clock.now());
        left > 0;
        left--) {
      out.count(Event.ABANDONED_REQUEST);
    }
  }
}
