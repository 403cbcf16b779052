package dev.lockstep.fabric.deliver;

import dev.lockstep.capacity.Capacity;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Bytes that all streams together may have on their way to clients that read slowly. A stream that
 * finds no room in the {@link Capacity} is not refused, but tries again in its turn. Thread-safe.
 */
public final class Budget {
  private final Capacity memory;
  private final Map<Holder, Capacity.Claim> shares = new HashMap<>();
  private final Set<Runnable> waiting = new LinkedHashSet<>();

  /** Whoever holds a share of it. */
  interface Holder {
    /** Others wait, and this one has read nothing for long: its stream must end. */
    void onTooSlow();
  }

  public Budget(long limitBytes) {
    memory = new Capacity("answers", limitBytes);
  }

  /**
   * So many bytes, or an eighth of a smaller heap, whose size also bounds the network's buffers.
   */
  public static long withinHeap(long bytes) {
    return Math.min(bytes, Runtime.getRuntime().maxMemory() / 8);
  }

  public Capacity capacity() {
    return memory;
  }

  /**
   * Takes a share for a holder that has none. A block beyond the limit counts as all of it.
   *
   * @param whenFree called, on another thread, when it is worth to try again
   * @return whether there was room
   */
  synchronized boolean take(Holder holder, Object identity, long bytes, Runnable whenFree) {
    Capacity.Claim claim = memory.claim(identity, holder::onTooSlow);
    if (!claim.resize(Math.min(bytes, memory.limit()))) {
      waiting.add(whenFree);
      return false;
    }
    claim.awaitCaller(true);
    shares.put(holder, claim);
    return true;
  }

  /** Gives the holder's share back, if it has one. */
  void giveBack(Holder holder) {
    Runnable next;
    synchronized (this) {
      Capacity.Claim claim = shares.remove(holder);
      if (claim == null) {
        return;
      }
      claim.close();
      next = waiting.stream().findFirst().orElse(null);
      waiting.remove(next);
    }
    if (next != null) {
      next.run();
    }
  }

  /** Called now and then: lets all who wait try, which also finds who is too slow. */
  void tick() {
    List<Runnable> all;
    synchronized (this) {
      all = List.copyOf(waiting);
      waiting.clear();
    }
    all.forEach(Runnable::run);
  }
}
