package dev.lockstep.apps.etcd.store;

import dev.lockstep.api.Need;
import dev.lockstep.services.command.SnapshotInput;
import dev.lockstep.services.tree.CowTree;
import java.io.IOException;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The leases, their keys, and the clock on which they expire. */
@NullMarked
final class Leases {
  private static final long SECOND = 1_000_000;
  private static final long MIN_TTL = 2;
  private static final long MAX_TTL = 9_000_000_000L;

  /** The clock advances by at most this much per batch, so an outage does not end all leases. */
  private static final long MAX_STEP = 2 * SECOND;

  /** What the quota counts for a lease. */
  static final int BYTES = 256;

  private static final int ATTACHED_OVERHEAD = 64;

  private static final NavigableSet<byte[]> NO_KEYS =
      Collections.unmodifiableNavigableSet(new TreeSet<>(KeyRange.ORDER));

  /** So many ids still fit one reply. */
  static final int MAX_LEASES = 1_000_000;

  /** The TTL is in seconds, and the deadline in microseconds of the lease clock. */
  record Lease(long id, long ttl, long deadline, UUID owner) {}

  private CowTree<Long, Lease> byId = new CowTree<>(Long::compare, new Object());
  private final TreeSet<Lease> byDeadline =
      new TreeSet<>(Comparator.comparingLong(Lease::deadline).thenComparingLong(Lease::id));
  private final Map<Long, NavigableSet<byte[]>> keys = new HashMap<>();
  private long clock;

  /** Roughly the heap that {@link #keys} takes. */
  private long attachedBytes;

  private long lastTimestamp;

  long clock() {
    return clock;
  }

  void advance(long timestampMicros) {
    clock += Math.max(0, Math.min(MAX_STEP, timestampMicros - lastTimestamp));
    lastTimestamp = timestampMicros;
  }

  long size() {
    return byId.size();
  }

  @Nullable Lease get(long id) {
    return byId.get(id);
  }

  Lease require(long id) {
    Lease lease = get(id);
    if (lease == null) {
      throw new EtcdException(EtcdError.LEASE_NOT_FOUND);
    }
    return lease;
  }

  /** All leases, the next one to expire first. */
  Collection<Lease> all() {
    return byDeadline;
  }

  @Nullable Lease firstDue() {
    return !byDeadline.isEmpty() && microsToNextExpiry() == 0 ? byDeadline.first() : null;
  }

  long microsToNextExpiry() {
    return byDeadline.isEmpty() ? 0 : Math.max(0, byDeadline.first().deadline() - clock);
  }

  long remainingSeconds(Lease lease) {
    return Math.max(0, lease.deadline() - clock) / SECOND;
  }

  Lease grant(long id, long ttl, UUID owner, int mostLeases) {
    EtcdError.TTL_TOO_LARGE.unless(ttl <= MAX_TTL);
    EtcdError.LEASE_EXISTS.unless(get(id) == null);
    // An administrator must be able to list them all.
    EtcdError.NO_SPACE.unless(size() < mostLeases);
    long granted = Math.max(MIN_TTL, ttl);
    return add(new Lease(id, granted, clock + granted * SECOND, owner));
  }

  void renew(Lease lease) {
    byDeadline.remove(lease);
    add(new Lease(lease.id(), lease.ttl(), clock + lease.ttl() * SECOND, lease.owner()));
  }

  private Lease add(Lease lease) {
    byId.put(lease.id(), lease);
    byDeadline.add(lease);
    return lease;
  }

  /** Call this when its keys are deleted. */
  void remove(Lease lease) {
    byId.remove(lease.id());
    byDeadline.remove(lease);
  }

  NavigableSet<byte[]> keysOf(long id) {
    return keys.getOrDefault(id, NO_KEYS);
  }

  long attachedBytes() {
    return attachedBytes;
  }

  void attach(Version version) {
    if (version.lease != 0
        && keys.computeIfAbsent(version.lease, id -> new TreeSet<>(KeyRange.ORDER))
            .add(version.key)) {
      attachedBytes += ATTACHED_OVERHEAD + version.key.length;
    }
  }

  void apply(Keyspace.Change change) {
    Version before = change.before();
    if (before != null && keysOf(before.lease).contains(before.key)) {
      attachedBytes -= ATTACHED_OVERHEAD + before.key.length;
      keys.computeIfPresent(
          before.lease, (id, set) -> set.remove(before.key) && set.isEmpty() ? null : set);
    }
    attach(change.now());
  }

  private boolean mayWriteAllKeys(Lease lease, Predicate<Need> rights, Allowance allowance) {
    NavigableSet<byte[]> own = keysOf(lease.id());
    if (rights.test(Need.range(Need.WRITE, own.first(), KeyRange.successor(own.last())))) {
      return true;
    }
    allowance.visitInBulk(own.size());
    return own.stream().allMatch(key -> rights.test(Need.key(Need.WRITE, key)));
  }

  /**
   * Renewing, revoking and attaching to a lease need write access to all its keys. A lease without
   * keys belongs to the client that made it, and to those who may write everything.
   */
  void requireControl(Lease lease, UUID client, Predicate<Need> rights, Allowance allowance) {
    EtcdError.PERMISSION_DENIED.unless(
        keysOf(lease.id()).isEmpty()
            ? lease.owner().equals(client) || rights.test(Need.all(Need.WRITE))
            : mayWriteAllKeys(lease, rights, allowance));
  }

  StorePart snapshot() {
    CowTree<Long, Lease> frozen = byId;
    byId = byId.in(new Object());
    long now = clock;
    long timestamp = lastTimestamp;
    return out -> {
      out.i64(now);
      out.i64(timestamp);
      out.i64(frozen.size());
      frozen.scan((id, lease) -> {
        out.i64(id);
        out.i64(lease.ttl());
        out.i64(lease.deadline());
        out.i64(lease.owner().getMostSignificantBits());
        out.i64(lease.owner().getLeastSignificantBits());
        return true;
      });
    };
  }

  static Leases read(SnapshotInput in, Keyspace keyspace) throws IOException {
    Leases leases = new Leases();
    leases.clock = in.count();
    leases.lastTimestamp = in.i64();
    for (long left = in.count(); left > 0; left--) {
      Lease lease = new Lease(in.i64(), in.count(), in.count(), new UUID(in.i64(), in.i64()));
      if (leases.get(lease.id()) != null) {
        throw in.refuse("it has a lease twice");
      }
      leases.add(lease);
    }
    keyspace.forEachLeased(leases::attach);
    return leases;
  }
}
