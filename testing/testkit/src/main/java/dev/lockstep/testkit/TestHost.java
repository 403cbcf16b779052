package dev.lockstep.testkit;

import dev.lockstep.api.ServiceHost;
import dev.lockstep.api.SortedStore;
import dev.lockstep.config.ReservedParameters;
import dev.lockstep.crypto.ReplicaCredentials;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.storage.rolling.RollingStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A host for a service that a test calls directly. Its folder is a temporary one, created when the
 * service asks for it and deleted by {@link #close}.
 */
@NullMarked
public final class TestHost implements ServiceHost, AutoCloseable {
  private final byte[] cluster;
  private final int replica;
  private final SortedMap<String, String> parameters = new TreeMap<>();
  private List<Long> restores = List.of();
  private List<Integer> restoredVersions = List.of();
  private @Nullable Path directory;
  private @Nullable SortedStore store;
  private @Nullable ReplicaCredentials credentials;

  /** Replica 0 of a cluster whose digest is all zeros. */
  public TestHost(Map<String, String> parameters) {
    this(new byte[Digest.BYTES], 0, parameters);
  }

  /** A replica of the cluster with this digest. */
  public TestHost(byte[] cluster, int replica, Map<String, String> parameters) {
    this.cluster = cluster.clone();
    this.replica = replica;
    this.parameters.putAll(parameters);
  }

  /** Sets {@link #restores}, before a service gets this host. */
  public TestHost restoredAfter(List<Long> instances) {
    restores = List.copyOf(instances);
    return this;
  }

  /** Sets {@link #restoredVersions}, before a service gets this host. */
  public TestHost restoredInVersions(List<Integer> versions) {
    restoredVersions = List.copyOf(versions);
    return this;
  }

  @Override
  public List<Integer> restoredVersions() {
    return restoredVersions;
  }

  @Override
  public List<Long> restores() {
    return restores;
  }

  @Override
  public byte[] cluster() {
    return cluster.clone();
  }

  @Override
  public SortedMap<String, String> parameters() {
    SortedMap<String, String> shown = new TreeMap<>(parameters);
    shown.remove(ReservedParameters.STORE);
    return Collections.unmodifiableSortedMap(shown);
  }

  @Override
  public synchronized Path directory() {
    if (directory == null) {
      try {
        directory = Files.createTempDirectory("lockstep-test-host-");
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return directory;
  }

  /** A store on the heap. It gives the same answers as one on disk. */
  @Override
  public synchronized SortedStore store() {
    if (store == null) {
      store = RollingStore.onHeap();
    }
    return store;
  }

  /** As the parameter {@code lockstep.store} says, although the store stays on the heap. */
  @Override
  public boolean isStoreOnDisk() {
    return ReservedParameters.isStoreOnDisk(parameters);
  }

  /** Follows from a key that is made for this host. */
  @Override
  public synchronized byte[] deriveSecret(String purpose) {
    if (credentials == null) {
      credentials = ReplicaCredentials.generate("test");
    }
    return credentials.deriveSecret(purpose);
  }

  @Override
  public int replica() {
    return replica;
  }

  @Override
  public synchronized void close() {
    if (directory != null) {
      FileTrees.delete(directory);
      directory = null;
    }
  }
}
