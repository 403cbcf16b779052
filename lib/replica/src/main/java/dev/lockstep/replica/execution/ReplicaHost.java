package dev.lockstep.replica.execution;

import dev.lockstep.api.ServiceHost;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.Generations;
import dev.lockstep.config.ReplicaSettings;
import dev.lockstep.config.ReservedParameters;
import dev.lockstep.crypto.ReplicaCredentials;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.view.Domains;
import dev.lockstep.replica.peers.PeerQueries;
import dev.lockstep.storage.rolling.RollingStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadFactory;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The host of one service object in a replica. */
@NullMarked
public final class ReplicaHost implements ServiceHost {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaHost.class);

  private static final long STOP_MILLIS = 10_000;

  private final ClusterConfig cluster;
  private final ReplicaCredentials credentials;
  private final SortedMap<String, String> parameters;
  private final int replica;

  /** Null if the replica has no data folder: the service then gets a temporary one. */
  private final @Nullable Path place;

  private final boolean scratch;
  private final boolean attests;
  private final HostMeters meters;
  private @Nullable Path created;
  private @Nullable RollingStore store;
  private boolean constructed;
  private final List<Runnable> tasks = new ArrayList<>();
  private final List<Thread> threads = new CopyOnWriteArrayList<>();

  /** Null until the replica has started, and always for a scratch host. */
  private volatile @Nullable PeerQueries queries;

  private ReplicaHost(
      ClusterConfig cluster,
      ReplicaSettings settings,
      ReplicaCredentials credentials,
      String folder,
      boolean scratch) {
    this.cluster = cluster;
    this.credentials = credentials;
    parameters = ReservedParameters.forService(cluster.parameters());
    replica = settings.id();
    meters = new HostMeters(replica);
    place = settings.data().map(data -> data.resolve(folder)).orElse(null);
    this.scratch = scratch || place == null;
    attests = !scratch && NoteSigner.isAllowed(cluster, settings);
  }

  /** For the object that executes commands. */
  public static ReplicaHost primary(
      ClusterConfig cluster, ReplicaSettings settings, ReplicaCredentials credentials) {
    return new ReplicaHost(cluster, settings, credentials, "service", false);
  }

  /** For the object that reads a checkpoint back. Its folder starts empty. */
  public static ReplicaHost scratch(
      ClusterConfig cluster, ReplicaSettings settings, ReplicaCredentials credentials) {
    return new ReplicaHost(cluster, settings, credentials, "service-scratch", true);
  }

  @Override
  public byte[] cluster() {
    return new Encoder(Digest.BYTES).digest(cluster.clusterDigest()).toByteArray();
  }

  @Override
  public SortedMap<String, String> parameters() {
    return parameters;
  }

  @Override
  public synchronized Path directory() {
    if (created == null) {
      try {
        created = create();
      } catch (IOException e) {
        throw new UncheckedIOException("the service's folder cannot be created: " + e, e);
      }
    }
    return created;
  }

  private Path create() throws IOException {
    if (place == null) {
      return Files.createTempDirectory("lockstep-service-");
    }
    if (scratch && Files.exists(place)) {
      delete(place);
    }
    return Files.createDirectories(place);
  }

  @Override
  public synchronized RollingStore store() {
    if (store == null) {
      if (constructed) {
        throw new IllegalStateException(
            "the replica has started without a store; call this in the constructor");
      }
      store = new RollingStore(CodecLimits.PIECE_BYTES);
    }
    return store;
  }

  /** Whether the service has taken the store. From now on it cannot any more. */
  public synchronized boolean usesStore() {
    constructed = true;
    return store != null;
  }

  @Override
  public boolean isStoreOnDisk() {
    return ReservedParameters.isStoreOnDisk(cluster.parameters());
  }

  @Override
  public List<Long> restores() {
    return Generations.restoresUnderSecondRules(cluster.domains(), cluster.view());
  }

  @Override
  public List<Integer> restoredVersions() {
    return Generations.restoredVersions(cluster.domains(), cluster.view());
  }

  @Override
  public List<Long> allRestores() {
    return cluster.restored().stream().map(Domains.Restored::after).toList();
  }

  @Override
  public boolean attests() {
    return attests;
  }

  @Override
  public byte[] generation() {
    List<Domains.Restored> all = cluster.restored();
    return all.isEmpty()
        ? new byte[0]
        : new Encoder().digest(all.get(all.size() - 1).id()).toByteArray();
  }

  @Override
  public byte[] deriveSecret(String purpose) {
    return credentials.deriveSecret(purpose);
  }

  @Override
  public HostMeters meters() {
    return meters;
  }

  @Override
  public int replica() {
    return replica;
  }

  @Override
  public List<Integer> peers() {
    PeerQueries started = queries;
    return started == null ? List.of() : started.peers();
  }

  @Override
  public CompletableFuture<byte[]> askPeer(int peer, byte[] query) {
    PeerQueries started = queries;
    return started == null ? ServiceHost.super.askPeer(peer, query) : started.ask(peer, query);
  }

  @Override
  public synchronized void runInBackground(Runnable task) {
    if (queries != null) {
      throw new IllegalStateException("the replica has started; call this in the constructor");
    }
    tasks.add(task);
  }

  /** The replica has started. */
  public synchronized void start(PeerQueries peerQueries, ThreadFactory factory) {
    queries = peerQueries;
    tasks.forEach(task -> threads.add(factory.newThread(task)));
    threads.forEach(Thread::start);
  }

  /** Interrupts the background tasks, and waits for them. */
  public void stop() throws InterruptedException {
    threads.forEach(Thread::interrupt);
    for (Thread thread : threads) {
      thread.join(STOP_MILLIS);
    }
  }

  /** Deletes the folder if it is a scratch or temporary one. */
  public synchronized void release() {
    if (scratch && created != null) {
      try {
        delete(created);
      } catch (IOException | UncheckedIOException e) {
        LOG.warn("replica {}: {} cannot be deleted: {}", replica, created, e.toString());
      }
      created = null;
    }
  }

  private static void delete(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
