package dev.lockstep.api;

import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/**
 * Where a service runs. A service gets its host through a public constructor that takes one. Safe
 * for any thread.
 *
 * <p>{@link #cluster} and {@link #parameters} are the same on all replicas, so the state and the
 * replies may depend on them. They must not depend on {@link #directory} or {@link #replica}.
 */
@NullMarked
public interface ServiceHost {
  /**
   * The 32-byte digest with which the group was founded. It never changes. A new array each time.
   */
  byte[] cluster();

  /**
   * The service's {@code parameters} in {@code cluster.yaml}. Unmodifiable, and fixed for the
   * group's life.
   */
  SortedMap<String, String> parameters();

  /**
   * A folder for files that the service can make again or fetch, created by the first call. It
   * survives restarts of a replica that has a data folder, but it is in no checkpoint or backup, so
   * it may be empty or outdated at any start. A repair of the replica empties it, except for files
   * whose names end in {@code -signed}.
   *
   * @throws java.io.UncheckedIOException if the folder cannot be created
   */
  Path directory();

  /**
   * The replicated store of this service; always the same object. The first call must be in the
   * service's constructor. Each checkpoint then holds the store beside the service's own snapshot,
   * and the store is restored before {@link Recoverable#restore} is called.
   */
  default SortedStore store() {
    throw new UnsupportedOperationException("this host has no store");
  }

  /** Whether the group keeps its {@link #store} on disk. The same on all replicas. */
  default boolean isStoreOnDisk() {
    return false;
  }

  /**
   * For each restore of the group from a backup, the last instance that was kept; ascending. That
   * is the backup's, or the last one that the survivors of a lost quorum had voted for. Restores
   * under rules version 1 are left out. An ordered command may depend on the entries below its own
   * instance only, because the others were not there when it first ran.
   */
  default List<Long> restores() {
    return List.of();
  }

  /**
   * For each of {@link #restores}, the earliest {@linkplain VersionedService version of the
   * service} with which it or a restore before it went on. That includes restores whose history an
   * older backup has replaced, because clients may have seen it.
   */
  default List<Integer> restoredVersions() {
    return List.of();
  }

  /**
   * The backup's instance for each restore, also for those under rules version 1. The state and the
   * replies must not depend on them.
   */
  default List<Long> allRestores() {
    return restores();
  }

  /**
   * Whether this replica signs what the service {@linkplain Attesting attests}. The state and the
   * replies must not depend on it.
   */
  default boolean attests() {
    return false;
  }

  /**
   * Random bytes that the group's last restore chose, so that no backup made before it can contain
   * them. Empty if it was never restored. The state and the replies must not depend on them.
   */
  default byte[] generation() {
    return new byte[0];
  }

  /**
   * 32 secret bytes that only this replica has, one value for each purpose. They follow from its
   * signing key, so they outlast its data folder, are in no backup, and are gone when that key is
   * erased. The state and the replies must not depend on them.
   */
  default byte[] deriveSecret(String purpose) {
    throw new UnsupportedOperationException("this host has no key");
  }

  /** Where the service publishes its own metrics. */
  default ServiceMeters meters() {
    return ServiceMeters.NONE;
  }

  /** The id of this replica. */
  int replica();

  /** The other replicas and learners to which this one is connected now. */
  default List<Integer> peers() {
    return List.of();
  }

  /**
   * Asks the service of another replica through {@link DirectQueries}. The answer may be a lie, and
   * must not reach the replicated state. The future fails after 10 s, or if the peer refuses.
   */
  default CompletableFuture<byte[]> askPeer(int replica, byte[] query) {
    return CompletableFuture.failedFuture(new IllegalStateException("there are no peers"));
  }

  /**
   * Runs a task on its own thread once the replica has started; call this in the constructor. The
   * task must end when it is interrupted, which the replica does when it closes. If it throws, the
   * replica stops. The host of a copy that only checks a snapshot never runs it.
   */
  default void runInBackground(Runnable task) {}
}
