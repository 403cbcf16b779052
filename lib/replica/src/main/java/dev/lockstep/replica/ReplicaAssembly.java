package dev.lockstep.replica;

import dev.lockstep.api.Executable;
import dev.lockstep.api.StateSize;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.Contacts;
import dev.lockstep.config.ReplicaSettings;
import dev.lockstep.crypto.ClusterVerifier;
import dev.lockstep.crypto.ReplicaSigner;
import dev.lockstep.network.ClientListener;
import dev.lockstep.network.NetworkCounters;
import dev.lockstep.network.PeerLinks;
import dev.lockstep.protocol.crypto.Signer;
import dev.lockstep.protocol.port.Actions;
import dev.lockstep.protocol.port.StartState;
import dev.lockstep.protocol.replica.Replica;
import dev.lockstep.protocol.view.View;
import dev.lockstep.storage.CheckpointStore;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads and parts of one replica, from the inside out, and the order in which they begin and
 * end. Whoever wants to know what there is in a replica reads this first.
 */
final class ReplicaAssembly {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaAssembly.class);
  private static final long END_SECONDS = 10;

  private final int self;
  private final ClusterConfig cluster;
  private final View view;
  private final ReplicaSettings settings;
  private final Signer signer;
  private final ClusterVerifier verifier;

  private final ReplicaThreads threads;
  private final ReplicaCounters counters;
  private final NetworkCounters networkCounters = new NetworkCounters();
  private final ProtocolLoop protocol;
  private final ReplicaMetrics metrics;
  private final StatusReport status;
  private final StorageCare care;
  private final VoteLog log;
  private final CheckpointStore store;

  /** Null if the service uses no store. */
  private final StoredState stored;

  private final CheckpointHost checkpoints;
  private final ServiceExecutor executor;
  private final ServiceWatch serviceWatch;
  private final SignatureWorker signatures;
  private final ClientRoutes routes = new ClientRoutes();
  private final ReplicaNetwork network;
  private final PeerLinks peers;
  private final GroupContacts contacts;
  private final ClientListener clients;
  private final LoopPorts ports;
  private final FailStop failStop;
  private final FreeSpace space;
  private final List<ReplicaHost> hosts;

  // What the start finds out.
  private StartState.Kind started;
  private ServiceTimer timer;
  private InetSocketAddress peerAddress;
  private InetSocketAddress clientAddress;

  /** Null if there is no admin endpoint. */
  private AdminServer admin;

  private final Closing closing;

  /**
   * Makes the parts, and opens what is on the disk; nothing runs yet.
   *
   * @throws IOException if the log or the checkpoints cannot be opened; nothing is left open then,
   *     whatever is thrown
   */
  ReplicaAssembly(ServiceReplica.Builder given) throws IOException {
    cluster = given.cluster;
    settings = given.settings;
    hosts = given.hosts;
    self = settings.id();
    view = cluster.view();
    signer = new ReplicaSigner(given.credentials);
    verifier = cluster.verifier();
    counters =
        new ReplicaCounters(
            cluster.everybody().mapToInt(ClusterConfig.Member::id).sorted().toArray());

    failStop = new FailStop(self, this::silence);
    closing = new Closing(failStop, Duration.ofSeconds(3 * END_SECONDS));
    threads = new ReplicaThreads(self, failStop);
    EventLoop loop = threads.protocolLoop();
    space = FreeSpace.of(settings, given.service);
    protocol = new ProtocolLoop(self, loop, view, counters, failStop, space, given.clock);
    metrics = new ReplicaMetrics(counters, networkCounters, protocol, space);

    care = new StorageCare(given, threads, protocol, space, counters, metrics.registry());
    try {
      log =
          ReplicaStorage.log(
              given,
              care.decisions(),
              ticket -> loop.execute(() -> protocol.onPersisted(ticket)),
              counters.latencies::onSynced,
              failStop::stop);
      store = ReplicaStorage.checkpoints(cluster, settings);
      stored = ReplicaStorage.state(given, store);
      checkpoints =
          new CheckpointHost(
              self,
              store,
              counters,
              threads.named("checkpoint"),
              threads.reader(),
              loop,
              protocol,
              new ReadBack(stored == null ? given.another : null),
              failStop::stop);
      if (stored != null) {
        checkpoints.attach(stored);
      }
      Executable decorated = given.decorator.apply(given.service);
      // No rollback undoes what a decorator or a replier has seen.
      boolean canRunAhead =
          decorated == given.service
              && given.replier == null
              && TentativeBatches.areAllowed(given.service, given.state);
      executor =
          new ServiceExecutor(
              self,
              decorated,
              stored == null ? given.state : stored,
              given.replier,
              view.limits().replyCacheBytes(),
              counters,
              threads.named("service"),
              results -> loop.execute(() -> protocol.onResults(results)),
              failStop::stop,
              System::nanoTime);
      serviceWatch = new ServiceWatch(given, log, stored, executor, failStop::stop);
      serviceWatch.bindTo(metrics.registry());
      signatures =
          new SignatureWorker(
              threads.named("signatures"),
              verifier,
              done -> loop.execute(() -> protocol.onChecked(done)),
              failStop::stop);

      network =
          new ReplicaNetwork(
              cluster,
              settings,
              given.credentials,
              threads.strangerLoops(),
              () -> protocol.view().id(),
              networkCounters);
      peers = care.links(network);
      MemberWatch members =
          new MemberWatch(self, protocol, serviceWatch.divergence()::isOutvoted, peers::isPoor);
      Health health = new Health(self, members, log, care.probe(), serviceWatch);
      status = new StatusReport(given, protocol, routes, executor, serviceWatch, health, failStop);
      contacts =
          new GroupContacts(
              self,
              cluster,
              new Contacts(cluster, network.trust(), verifier),
              peers,
              given.keptViews == null
                  ? records -> {}
                  : new ViewsKeeper(self, cluster, given.keptViews, threads.reader())::take);
      clients =
          network.clients(
              threads.clientLoops(),
              new ClientGate(
                  loop,
                  new RequestHandover(loop, protocol::onRequests),
                  protocol::onAsking,
                  protocol::onDirect,
                  new RequestIntake(
                      protocol::view,
                      cluster.domains().now(),
                      verifier,
                      given.requestVerifier,
                      counters),
                  routes,
                  counters,
                  ClientGate.unaskedOrNull(cluster)));
      if (given.requestVerifier == null) { // which is the application's code, and may take long
        clients.hostOn(loop);
      }
      ports =
          new LoopPorts(
              self,
              protocol,
              peers,
              contacts,
              routes,
              executor,
              canRunAhead,
              signer,
              verifier,
              signatures,
              log,
              checkpoints,
              threads.reader(),
              counters);
    } catch (Throwable e) {
      abandon();
      throw e;
    }
  }

  /** The parts cannot be made: those that are there end. */
  private void abandon() {
    failStop.closed();
    ending("repairs", care::end);
    if (signatures != null) {
      ending("signatures", signatures::end);
    }
    closeIndex();
    closeLog();
    threads.end(0);
    metrics.close();
  }

  /**
   * Takes up what is on the disk, starts the core, and listens; in this order. Once. Whoever gets
   * an exception has to {@link #release}.
   *
   * @throws IOException if an address cannot be bound, or the state not be read
   */
  void start(ServiceReplica.Builder given) throws IOException {
    try {
      given.approvals.prepare(given.service);
      executor.beforeEachBatch(batch -> given.approvals.enter(batch.instance(), batch.view()));
      timer = new ServiceTimer(given.service, this::tellDeadline);
      executor.setTimer(timer);
      executor.start();
      serviceWatch.begin(threads.strangerLoops());
      StartState state =
          GroupContacts.trusting(
              log.start(care.restore(log, store, stored, executor::restore)), given.views);
      started = state.kind();
      contacts.keep(state.records());
      Actions actions = given.interceptor.apply(ports);
      PeerQueries asked = new PeerQueries(protocol, peers);
      protocol.setDirect(
          new DirectQueryServer(
              given, protocol, executor, serviceWatch, status, actions, threads.reader(), counters),
          asked);
      Replica core =
          new Replica(
              CoreConfig.of(cluster, settings, stored != null),
              CoreConfig.rules(cluster),
              signer,
              verifier,
              actions);
      core.onDroppedVotes(log.droppedVotes());
      serviceWatch.startFrom(given, state, core, protocol.loop());
      new LogReplay(self, log, failStop)
          .run(
              state.checkpoint() == null ? 0 : state.checkpoint().instance(),
              (part, done) ->
                  protocol.loop().execute(() -> protocol.replay(core, ports, state, part, done)));
      serviceWatch.onReplayed(given);
      protocol.loop().submit(() -> protocol.start(core, ports, state)).get();
      executor.hand(List.of()); // a first state may have a deadline too
      tellDeadline();
      new Upkeep(self, cluster, settings, space, network.trust(), clients, status, threads.reader())
          .begin(protocol.loop());
      ReplicaWatch watch = new ReplicaWatch(given, stored, space, status, metrics.registry());
      watch.begin(protocol.loop(), threads.reader());
      metrics.watch(clients.certificates());
      status.begin(
          new Remarks(given, clients.certificates(), watch, care, serviceWatch),
          metrics.registry());
      care.begin(status, verifier);
      peerAddress = peers.start().join();
      protocol.loop().execute(contacts::connect);
      protocol.loop().scheduleWithFixedDelay(() -> followViews(core), 1, 1, TimeUnit.SECONDS);
      clientAddress = clients.start().join();
      if (settings.adminPort() != ReplicaSettings.NO_ADMIN) {
        admin =
            new AdminServer(
                failStop,
                threads.name("admin"),
                new InetSocketAddress(settings.adminHost(), settings.adminPort()),
                List.of(settings.adminHost(), cluster.member(self).host()),
                status::ask,
                status::group,
                serviceWatch::addTo,
                metrics::scrape,
                given.innermost() instanceof StateSize size ? size : null);
        admin.bindTo(metrics.registry());
      }
      hosts.stream().limit(1).forEach(host -> host.start(asked, threads.named("background")));
      if (given.meters != null) {
        metrics.mirror(new MeterMirror(given.meters, cluster.name(), self));
      }
    } catch (CompletionException e) {
      throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
    } catch (ExecutionException e) {
      throw new IllegalStateException("the replica cannot start", e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while starting", e);
    }
  }

  private void tellDeadline() {
    protocol.post(core -> core.onDeadline(timer.wanted()));
  }

  private void followViews(Replica core) {
    contacts.refresh(core.peers(), protocol.view());
    serviceWatch.versions().requireKnown(contacts.newest(), serviceWatch.inForce().get());
  }

  /** How the votes were found. */
  StartState.Kind started() {
    return started;
  }

  InetSocketAddress peerAddress() {
    return peerAddress;
  }

  InetSocketAddress clientAddress() {
    return clientAddress;
  }

  InetSocketAddress adminAddressOrNull() {
    return admin == null ? null : admin.address();
  }

  ReplicaMetrics metrics() {
    return metrics;
  }

  StatusReport status() {
    return status;
  }

  /** By what signatures are made and checked, in words. */
  String describeSignatures() {
    return verifier.describe();
  }

  /** Completes with the reason when the replica has stopped by itself, or was closed. */
  CompletableFuture<String> stopped() {
    return failStop.stopped();
  }

  /** Completes when it was removed from the group, and nobody needs it any more. */
  CompletableFuture<Void> retired() {
    return contacts.retired();
  }

  /** If this replica leads, another one does soon. Any thread. */
  void handOver() {
    protocol.handOver();
  }

  /** Tells where the other replicas are. Any thread. */
  void setPeers(ClusterConfig moved) {
    protocol.loop().execute(() -> contacts.update(moved));
  }

  /** The replica has failed: nobody is listened to any more. */
  private void silence() {
    if (peers != null && clients != null) {
      peers.close();
      clients.close();
    }
  }

  /**
   * Ends everything, and waits for it; so does whoever else closes the replica at the same time,
   * such as a shutdown hook. Any thread, also one that is interrupted. A thread of the replica
   * itself does not wait, since all is waiting for that one.
   */
  void release() {
    closing.run(threads.name("close"), this::releaseParts);
  }

  /**
   * From the outside in, so that nobody hands anything to a thread that is gone. What one part
   * throws keeps no other from ending.
   */
  private void releaseParts() {
    if (admin != null) {
      ending("admin endpoint", admin::close);
    }
    ending("clients' connections", clients::close);
    ending("connections", peers::close);
    ending("repairs", care::end);
    // What the protocol loop has begun is finished then.
    ending(
        "protocol loop",
        () -> protocol.loop().submit(() -> {}).awaitUninterruptibly(END_SECONDS, TimeUnit.SECONDS));
    ending("service", executor::end);
    serviceWatch.end();
    ending("signatures", signatures::end);
    ending("checkpoints", checkpoints::end);
    hosts.forEach(host -> ending("background tasks", host::stop));
    if (checkpoints.hasEnded()) {
      closeIndex();
      hosts.forEach(ReplicaHost::release);
      closeLog();
    } else {
      // It may still rename and delete files, and with the log the folder would be let go.
      LOG.error(
          "replica {}: its checkpoint thread does not stop, so its folder stays in"
              + " use until this process ends",
          self);
    }
    ending("threads", () -> threads.end(2));
    ending("metrics", metrics::close);
    LOG.info("replica {}: closed", self);
  }

  private interface End {
    void end() throws InterruptedException, IOException;
  }

  private void ending(String part, End of) {
    try {
      of.end();
    } catch (Throwable e) {
      LOG.error("replica {}: its {} cannot be stopped cleanly", self, part, e);
    }
  }

  private void closeIndex() {
    if (stored != null) {
      ending("index", stored.index()::close);
    }
  }

  private void closeLog() {
    if (log == null) {
      return;
    }
    try {
      log.close();
    } catch (Throwable e) {
      LOG.error("replica {}: the log cannot be closed cleanly", self, e);
    }
  }
}
