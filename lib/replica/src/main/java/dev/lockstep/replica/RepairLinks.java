package dev.lockstep.replica;

import dev.lockstep.config.Contacts;
import dev.lockstep.network.NetworkCounters;
import dev.lockstep.protocol.view.View;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The links on which a replica asks for repairs. A start that finds damage opens some of its own,
 * to the newest view that it knows, because the core cannot say yet who its peers are. Thread-safe.
 */
@NullMarked
final class RepairLinks implements PeerRepairs.Connection {
  private final ServiceReplica.Builder given;
  private final ReplicaThreads threads;
  private final Supplier<View> newest;
  private final StorageServer server;
  private @Nullable StorageLinks early;
  private @Nullable StorageLinks running;
  private long openedAt;

  RepairLinks(
      ServiceReplica.Builder given,
      ReplicaThreads threads,
      Supplier<View> newest,
      StorageServer server) {
    this.given = given;
    this.threads = threads;
    this.newest = newest;
    this.server = server;
  }

  @Override
  public synchronized StorageLinks open() throws IOException {
    if (running != null) {
      return running;
    } else if (early != null) {
      return early;
    }
    View view = newest.get();
    ReplicaNetwork network =
        new ReplicaNetwork(
            given.cluster,
            given.settings,
            given.credentials,
            threads.strangerLoops(),
            view::id,
            new NetworkCounters());
    StorageLinks made =
        new StorageLinks(network, threads.protocolLoop(), Optional.empty(), () -> view, server);
    GroupContacts contacts =
        new GroupContacts(
            given.settings.id(),
            given.cluster,
            new Contacts(given.cluster, network.trust(), given.cluster.verifier()),
            made.links(),
            records -> {});
    early = made;
    openedAt = System.nanoTime();
    try {
      made.links().start().join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof IOException cause ? cause : new IOException(e);
    }
    threads
        .protocolLoop()
        .execute(() -> contacts.follow(view, view.everybody().map(View.Member::replica).toList()));
    return made;
  }

  @Override
  public synchronized Optional<Duration> age() {
    return running != null
        ? Optional.empty()
        : Optional.of(Duration.ofNanos(System.nanoTime() - openedAt));
  }

  /** Frees the port for the replica's own links, which are used from now on. */
  synchronized void switchTo(StorageLinks links) {
    close();
    running = links;
  }

  synchronized void close() {
    if (running != null) {
      running.abandon();
    } else if (early != null) {
      early.links().close();
      early.abandon();
    }
  }
}
