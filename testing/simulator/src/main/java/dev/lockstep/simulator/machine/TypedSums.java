package dev.lockstep.simulator.machine;

import dev.lockstep.api.ServiceHost;
import dev.lockstep.api.SortedStore;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.typed.EventLog;
import dev.lockstep.typed.StoredMap;
import dev.lockstep.typed.Timers;
import dev.lockstep.typed.TypedService;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.SortedMap;
import org.jspecify.annotations.NullMarked;

/**
 * A typed service in the store of a run. What it caches must follow each rollback, restart and
 * state transfer, or the replicas' stores differ.
 */
@NullMarked
public final class TypedSums extends TypedService implements Sums {
  private static final int KEPT_EVENTS = 3;
  private static final Duration LIFE = Duration.ofMillis(50);

  private final StoredMap<Integer, Long> sums = map("sums", Integer.class, Long.class);
  private final EventLog<Long> expired =
      eventLog("expired", Long.class, KEPT_EVENTS, reader -> true);
  private final Timers<Integer> expiry = timers("expiry", Integer.class, this::expire);

  TypedSums(SortedStore store) {
    super(new Host(store), Sums.class);
  }

  @Override
  public long add(int amount) {
    int key = amount % 4;
    long sum = sums.get(key).orElse(0L) + amount;
    sums.put(key, sum);
    expiry.set(key, now().plus(LIFE));
    require(amount % 5 != 0, "undone", "this call leaves nothing behind");
    return sum;
  }

  private void expire(int key) {
    expired.append(sums.get(key).orElse(0L));
    sums.remove(key);
  }

  @Override
  protected void migrate(int version) {
    sums.put(0, (long) version);
  }

  @Override
  public int version() {
    return Integer.MAX_VALUE;
  }

  private record Host(SortedStore store) implements ServiceHost {
    @Override
    public byte[] cluster() {
      return new byte[Digest.BYTES];
    }

    @Override
    public SortedMap<String, String> parameters() {
      return Collections.emptySortedMap();
    }

    @Override
    public Path directory() {
      throw new UnsupportedOperationException("a typed service has no files");
    }

    @Override
    public int replica() {
      throw new UnsupportedOperationException("a typed service is the same on all replicas");
    }
  }
}
