package dev.lockstep.capacity;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * A limit on bytes or places for all callers together. Thread-safe.
 *
 * <p>A claim is granted while the other claims of its identity hold at most three times what stays
 * free. So one identity gets three quarters, several that want more get equal parts, and a newcomer
 * finds room. A large claim needs as much to stay free as those hold, so that small ones still pass
 * it. Nothing waits here: what does not fit is refused, unless slow callers can give way.
 */
@NullMarked
public final class Capacity {
  private static final long SMALL = 64 << 10;
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** A caller gets a further second for each 10 MB. */
  private static final long NANOS_PER_BYTE = 100;

  private final String name;
  private final long limit;
  private final LongSupplier clock;
  private final Map<Object, Long> held = new HashMap<>();

  /** The claims that wait for their callers, oldest first. */
  private final Set<Claim> waiting = new LinkedHashSet<>();

  private long used;
  private long refusals;

  /** The name is the label of its metrics. */
  public Capacity(String name, long limit) {
    this(name, limit, System::nanoTime);
  }

  Capacity(String name, long limit, LongSupplier clock) {
    this.name = name;
    this.limit = limit;
    this.clock = clock;
  }

  public String name() {
    return name;
  }

  public long limit() {
    return limit;
  }

  public synchronized long used() {
    return used;
  }

  public synchronized long heldBy(Object identity) {
    return held.getOrDefault(identity, 0L);
  }

  /** How often a claim was refused or dropped. */
  public synchronized long refusals() {
    return refusals;
  }

  /** An empty claim that never waits for its caller. Equal identities share. */
  public Claim claim(Object identity) {
    return claim(identity, () -> {});
  }

  /**
   * An empty claim.
   *
   * @param drop frees what the claim stood for, after it had to give way. It runs on the thread of
   *     another caller, so it must not block or take a lock
   */
  public Claim claim(Object identity, Runnable drop) {
    return new Claim(identity, drop);
  }

  /** What one call, message or connection holds. Once it is closed, it holds nothing for good. */
  public final class Claim implements AutoCloseable {
    private final Object identity;
    private final Runnable drop;
    private long size;
    private long waitsSince;
    private boolean isClosed;

    private Claim(Object identity, Runnable drop) {
      this.identity = identity;
      this.drop = drop;
    }

    /**
     * Asks for this size, and keeps the present one if that is refused. Overdue claims give way,
     * unless their identity holds less than this one's.
     */
    public boolean resize(long wanted) {
      List<Claim> dropped = List.of();
      boolean isGranted;
      synchronized (Capacity.this) {
        if (isClosed) {
          return false;
        } else if (!fits(wanted)) {
          dropped = dropOverdue(wanted);
        }
        isGranted = fits(wanted);
        if (isGranted) {
          set(wanted);
        } else {
          refusals++;
        }
      }
      dropped.forEach(each -> each.drop.run());
      return isGranted;
    }

    private boolean fits(long wanted) {
      long free = limit - (used - size) - wanted;
      return wanted <= size || heldBy(identity) - size <= (wanted <= SMALL ? 3 * free : free);
    }

    private List<Claim> dropOverdue(long wanted) {
      long now = clock.getAsLong();
      List<Claim> overdue = new ArrayList<>();
      for (Claim other : waiting) {
        long late = now - other.waitsSince - PATIENCE_NANOS;
        if (late < 0) {
          break;
        } else if (other != this && late >= other.size * NANOS_PER_BYTE) {
          overdue.add(other);
        }
      }
      List<Claim> dropped = new ArrayList<>();
      for (Claim other : overdue) {
        if (!fits(wanted) && heldBy(other.identity) >= heldBy(identity)) {
          dropped.add(other.giveWay());
        }
      }
      return dropped;
    }

    /** Counts what was admitted earlier and exists already, also beyond the limit. */
    public void force(long actual) {
      synchronized (Capacity.this) {
        set(isClosed ? 0 : actual);
      }
    }

    /**
     * Counts what exists already and waits for its caller. Beyond the limit, the identity that
     * holds most loses its oldest waiting claim at once.
     */
    public void displace(long actual) {
      List<Claim> dropped = new ArrayList<>();
      synchronized (Capacity.this) {
        waiting.remove(this);
        force(actual);
        while (used > limit && !waiting.isEmpty()) {
          dropped.add(
              Collections.max(waiting, Comparator.comparingLong(each -> heldBy(each.identity)))
                  .giveWay());
        }
        awaitCaller(true);
      }
      dropped.forEach(each -> each.drop.run());
    }

    /** Says whether only its caller can end it, by sending or reading. Then it may be dropped. */
    public void awaitCaller(boolean waits) {
      synchronized (Capacity.this) {
        if (!waits) {
          waiting.remove(this);
        } else if (!isClosed && waiting.add(this)) {
          waitsSince = clock.getAsLong();
        }
      }
    }

    private Claim giveWay() {
      refusals++;
      close();
      return this;
    }

    private void set(long next) {
      used += next - size;
      held.merge(identity, next - size, Long::sum);
      held.remove(identity, 0L);
      size = next;
    }

    @Override
    public void close() {
      synchronized (Capacity.this) {
        isClosed = true;
        waiting.remove(this);
        set(0);
      }
    }
  }
}
