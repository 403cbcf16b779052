package dev.lockstep.replica.assembly;

import static java.util.Objects.requireNonNull;

import dev.lockstep.api.StateSize;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ReplicaSettings;
import dev.lockstep.network.ClientListener;
import dev.lockstep.network.NetworkCounters;
import dev.lockstep.protocol.port.StartState;
import dev.lockstep.protocol.replica.Replica;
import dev.lockstep.replica.Condition;
import dev.lockstep.replica.ServiceReplica;
import dev.lockstep.replica.access.Revocations;
import dev.lockstep.replica.clients.ClientGate;
import dev.lockstep.replica.clients.DirectQueryServer;
import dev.lockstep.replica.clients.LoopLag;
import dev.lockstep.replica.clients.RequestHandover;
import dev.lockstep.replica.clients.RequestIntake;
import dev.lockstep.replica.execution.ReplicaHost;
import dev.lockstep.replica.health.AdminServer;
import dev.lockstep.replica.health.ReachedLimits;
import dev.lockstep.replica.health.ReplicaMetrics;
import dev.lockstep.replica.health.ReplicaWatch;
import dev.lockstep.replica.health.StatusPage;
import dev.lockstep.replica.health.StatusReport;
import dev.lockstep.replica.health.Upkeep;
import dev.lockstep.replica.peers.NetworkLinks;
import dev.lockstep.replica.peers.PeerQueries;
import dev.lockstep.replica.peers.ReplicaNetwork;
import dev.lockstep.replica.peers.VersionPoll;
import dev.lockstep.replica.runtime.FailStop;
import dev.lockstep.replica.runtime.MeterMirror;
import dev.lockstep.replica.runtime.ProtocolLoop;
import dev.lockstep.replica.runtime.ReplicaThreads;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A {@link ReplicaAssembly} on real threads and sockets, with its metrics and its admin endpoint.
 */
@NullMarked
public final class ReplicaServer {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaServer.class);
  private static final Duration CLOSING_PATIENCE = Duration.ofSeconds(30);

  private final ServiceReplica.Builder given;
  private final int self;
  private final BuilderSetup setup;
  private final FailStop failStop;
  private final Closing closing;
  private final ReplicaThreads threads;
  private final NetworkCounters networkCounters = new NetworkCounters();
  private final ReplicaMetrics metrics = new ReplicaMetrics();
  private final ReplicaNetwork network;
  private final NetworkLinks links;
  private final ReplicaAssembly parts;

  private volatile Supplier<List<Condition>> ofTheMachine = List::of;
  private volatile @Nullable ClientListener clients;
  private volatile @Nullable Upkeep upkeep;
  private @Nullable InetSocketAddress peerAddress;
  private @Nullable InetSocketAddress clientAddress;
  private @Nullable AdminServer admin;

  /** Opens nothing. Nothing is left if it throws. */
  public ReplicaServer(ServiceReplica.Builder given) {
    this.given = given;
    self = given.settings.id();
    setup = new BuilderSetup(given);
    failStop = new FailStop(self, this::silence);
    closing = new Closing(failStop, CLOSING_PATIENCE);
    threads = new ReplicaThreads(self, failStop, given.clock);
    try {
      network =
          new ReplicaNetwork(
              given.cluster,
              given.settings,
              given.credentials,
              threads.strangerLoops(),
              this::viewId,
              networkCounters);
      links = new NetworkLinks(given, setup.verifier(), threads, network);
      parts = new ReplicaAssembly(setup, threads, links, failStop, metrics.registry());
      metrics.bind(parts.counters(), networkCounters, parts.protocol(), parts.space());
      links.attach(parts);
    } catch (RuntimeException | Error e) {
      failStop.closed();
      threads.end(0);
      metrics.close();
      throw e;
    }
  }

  private int viewId() {
    return parts.protocol().view().id();
  }

  /**
   * Takes up what is on the disk, starts the core, and listens; in this order. Once. Whoever gets
   * an exception has to {@link #release}.
   *
   * @throws IOException if an address cannot be bound, or the state not be read
   */
  public void start() throws IOException {
    try {
      threads.guardHeap(parts::runningRead);
      parts.start(() -> ofTheMachine.get());
      listen();
    } catch (CompletionException e) {
      throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while starting", e);
    }
  }

  private void listen() throws IOException {
    ProtocolLoop protocol = parts.protocol();
    StatusPage page =
        new StatusPage(
            given.clock.instant(),
            parts.serviceWatch()::addTo,
            given.innermost() instanceof StateSize size ? size : null,
            () -> parts.protocol().status().lastApplied());
    DirectQueryServer direct =
        new DirectQueryServer(
            given,
            protocol,
            parts.executor(),
            parts.serviceWatch(),
            status(),
            page,
            parts.actions(),
            parts.reader(),
            parts.counters());
    ClientListener listener = clientListener(direct);
    clients = listener;
    watch(listener);
    PeerQueries asked = new PeerQueries(protocol, links.peers());
    peerAddress = links.listen(parts, direct, asked);
    protocol.loop().repeat(this::refreshContacts, 1000);
    VersionPoll poll = new VersionPoll(parts.serviceWatch().versions(), asked::ask);
    protocol.loop().repeat(() -> poll.look(parts.newestView(), protocol.connected()), 1000);
    given.hosts.stream().limit(1).forEach(host -> host.meters().bindTo(metrics.registry()));
    clientAddress = listener.start().join();
    if (given.settings.adminPort() != ReplicaSettings.NO_ADMIN) {
      AdminServer server = adminServer(page);
      admin = server;
      server.bindTo(metrics.registry());
    }
    given.hosts.stream().limit(1).forEach(host -> host.start(asked, threads.named("background")));
    if (given.meters != null) {
      metrics.mirror(new MeterMirror(given.meters, given.cluster.name(), self));
    }
  }

  private ClientListener clientListener(DirectQueryServer direct) {
    ProtocolLoop protocol = parts.protocol();
    EventLoop loop = threads.protocolLoop();
    RequestIntake intake =
        new RequestIntake(
            protocol::view,
            given.cluster.domains().now(),
            setup.verifier(),
            given.requestVerifier,
            parts.counters());
    ClientListener listener =
        network.clients(
            threads.clientLoops(),
            new ClientGate(
                loop,
                new RequestHandover(loop, protocol),
                protocol::onAsking,
                (connection, query) ->
                    direct.offer(connection.client(), connection.claimsOrNull(), query),
                intake,
                links.routes(),
                parts.counters(),
                ClientGate.unaskedOrNull(given.cluster)));
    for (Executor each : threads.clientLoops()) {
      LoopLag lag = new LoopLag(each, threads::nanoTime, protocol::onIntakeLag);
      protocol.loop().repeat(lag::look, LoopLag.PERIOD_MILLIS);
    }
    if (given.requestVerifier == null) { // which is the application's code, and may take long
      listener.hostOn(loop);
    }
    return listener;
  }

  private void watch(ClientListener listener) {
    Upkeep looks =
        new Upkeep(
            self,
            given.cluster,
            given.settings,
            parts.space(),
            network,
            parts.executor()::revocations,
            listener,
            status(),
            parts.reader());
    looks.begin(threads.protocolLoop(), started());
    upkeep = looks;
    ReplicaWatch watch =
        new ReplicaWatch(given, parts.storedOrNull(), parts.space(), status(), metrics.registry());
    watch.begin(threads.protocolLoop(), parts.reader());
    metrics.watch(listener.certificates());
    ReachedLimits limits = new ReachedLimits(networkCounters, parts.counters());
    limits.bindTo(metrics.registry());
    parts.protocol().loop().repeat(limits::look, 1000);
    ofTheMachine =
        () ->
            Stream.of(
                    listener.certificates().warnings().stream()
                        .map(Condition.Code.CERTIFICATE_EXPIRING::because),
                    watch.warnings().stream().map(Condition.Code.STORE_TOO_LARGE::because),
                    limits.condition().stream())
                .flatMap(Function.identity())
                .toList();
  }

  private void refreshContacts() {
    Replica core = parts.protocol().runningOrNull();
    if (core != null) {
      links.contacts().refresh(core.peers(), parts.protocol().view());
    }
  }

  private AdminServer adminServer(StatusPage page) throws IOException {
    ReplicaSettings settings = given.settings;
    return new AdminServer(
        failStop,
        threads.name("admin"),
        new InetSocketAddress(settings.adminHost(), settings.adminPort()),
        List.of(settings.adminHost(), given.cluster.member(self).host()),
        status()::ask,
        status()::group,
        page,
        metrics::scrape);
  }

  /** How the votes were found. */
  public StartState.Kind started() {
    return parts.started();
  }

  public InetSocketAddress peerAddress() {
    return requireNonNull(peerAddress);
  }

  public InetSocketAddress clientAddress() {
    return requireNonNull(clientAddress);
  }

  public @Nullable InetSocketAddress adminAddressOrNull() {
    return admin == null ? null : admin.address();
  }

  public ReplicaMetrics metrics() {
    return metrics;
  }

  /** The clients that organisations have revoked, for a service with a port of its own. */
  public Revocations revocations() {
    return parts.executor().revocations();
  }

  public StatusReport status() {
    return parts.status();
  }

  /** By what signatures are made and checked, in words. */
  public String describeSignatures() {
    return setup.verifier().describe();
  }

  /** Completes with the reason when the replica has stopped by itself, or was closed. */
  public CompletableFuture<String> stopped() {
    return failStop.stopped();
  }

  /** Completes when it was removed from the group, and nobody needs it any more. */
  public CompletableFuture<Void> retired() {
    return links.contacts().retired();
  }

  /** If this replica leads, another one does soon. Any thread. */
  public void handOver() {
    parts.handOver();
  }

  /** Tells where the other replicas are. Any thread. */
  public void setPeers(ClusterConfig moved) {
    threads.protocolLoop().execute(() -> links.contacts().update(moved));
  }

  /** The replica has failed: nobody is listened to any more. */
  private void silence() {
    ClientListener listener = clients;
    if (listener != null) {
      links.close();
      listener.close();
    }
  }

  /**
   * Ends everything, and waits for it; so does whoever else closes the replica at the same time,
   * such as a shutdown hook. Any thread, also one that is interrupted. A thread of the replica
   * itself does not wait, since all is waiting for that one.
   */
  public void release() {
    if (failStop.reasonOrNull() == null && !failStop.isOwn(Thread.currentThread())) {
      parts.prepareStop();
    }
    closing.run(threads.name("close"), this::releaseParts);
  }

  /** From the outside in, so that nobody hands anything to a thread that is gone. */
  private void releaseParts() {
    if (admin != null) {
      parts.ending("admin endpoint", admin::close);
    }
    ClientListener listener = clients;
    if (listener != null) {
      parts.ending("clients' connections", listener::close);
    }
    parts.ending("connections", links::close);
    parts.endWork();
    Upkeep looks = upkeep;
    if (looks != null) {
      parts.ending("revocations", looks::keepRevocations);
    }
    given.hosts.forEach(host -> parts.ending("background tasks", host::stop));
    parts.closeFiles(() -> given.hosts.forEach(ReplicaHost::release));
    parts.ending("threads", () -> threads.end(2));
    parts.ending("metrics", metrics::close);
    LOG.info("replica {}: closed", self);
  }
}
