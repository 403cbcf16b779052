package dev.lockstep.fabric.node;

import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.KnownViews;
import dev.lockstep.config.ReplicaSettings;
import dev.lockstep.crypto.ClientCredentials;
import dev.lockstep.crypto.ReplicaCredentials;
import dev.lockstep.fabric.RefusedException;
import dev.lockstep.fabric.RulesVersion;
import dev.lockstep.fabric.config.ChannelConfig;
import dev.lockstep.fabric.consortium.Directory;
import dev.lockstep.fabric.consortium.Founders;
import dev.lockstep.fabric.consortium.NodeRecord;
import dev.lockstep.fabric.consortium.NodeSet;
import dev.lockstep.fabric.consortium.Outcome;
import dev.lockstep.fabric.consortium.Proposal;
import dev.lockstep.fabric.follow.NodeIdentity;
import dev.lockstep.fabric.ledger.Ledger;
import dev.lockstep.fabric.msp.SigningIdentity;
import dev.lockstep.fabric.rpc.NodeLinks;
import dev.lockstep.fabric.rpc.NodeReaders;
import dev.lockstep.fabric.rpc.NodeServer;
import dev.lockstep.network.TlsIdentity;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.ServiceReplica;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.hyperledger.fabric.protos.common.Block;
import org.hyperledger.fabric.protos.common.BlockHeader;

/**
 * An ordering node: a replica that runs the {@link OrderingService}, and around it the blocks on
 * disk, their signatures, the server from which they are fetched, and the timer of batches.
 */
public final class FabricNode implements AutoCloseable {
  private final int id;
  private final Settings settings;
  private final NodeChannels channels;
  private final OrderingService service;
  private final ServiceReplica replica;
  private final ScheduledExecutorService executor;
  private final NodeReaders readers;
  private final NodeServer server;
  private final CompletableFuture<String> failed = new CompletableFuture<>();
  private final BatchTimer timers;
  private volatile Function<String, Ledger> frontendLedgers = channel -> null;

  // Null before the start.
  private volatile NodeLinks links;
  private volatile ServiceProxy proxy;
  private volatile Membership membership;
  private volatile ConsortiumClient consortium;
  private boolean closed;

  /**
   * What a node is told.
   *
   * @param replica its replica, which the credentials are of; its server shows them too
   * @param views how the group was seen to change
   * @param identity with which it signs blocks
   * @param genesis the genesis block of each channel, as bytes
   * @param data folder for its blocks
   * @param host where its server listens
   * @param port of its server; 0 for any free one
   */
  public record Settings(
      ClusterConfig cluster,
      ReplicaSettings replica,
      ReplicaCredentials credentials,
      KnownViews views,
      SigningIdentity identity,
      Map<String, byte[]> genesis,
      Path data,
      String host,
      int port) {}

  /**
   * Opens its blocks and starts its server and its replica.
   *
   * @throws IOException if its blocks or its log cannot be read or a port cannot be bound
   * @throws RefusedException if a genesis block will not do
   */
  public FabricNode(Settings settings) throws IOException, RefusedException {
    id = settings.replica.id();
    this.settings = settings;
    executor =
        Executors.newScheduledThreadPool(
            Math.max(2, Runtime.getRuntime().availableProcessors()),
            task -> {
              Thread thread = new Thread(task, "fabric-" + id + "-node");
              thread.setDaemon(true);
              return thread;
            });
    timers = new BatchTimer(id, settings.cluster.members().size(), executor);
    try {
      channels =
          new NodeChannels(
              id, settings.data, settings.identity, timers, executor, failed::complete);
      Map<String, Block> genesis = new TreeMap<>();
      for (Map.Entry<String, byte[]> each : settings.genesis.entrySet()) {
        genesis.put(each.getKey(), Block.parseFrom(each.getValue()));
        channels.open(each.getKey(), each.getValue());
      }
      service =
          new OrderingService(
              genesis, Founders.of(settings.cluster), Restore.allOf(settings.cluster), channels);
      readers = new NodeReaders(this::newestConfigOrNull);
      server =
          new NodeServer(
              settings.cluster,
              settings.views,
              new TlsIdentity(
                  settings.credentials.tlsKey(), List.of(settings.credentials.tlsCertificate())),
              settings.replica.revoked(),
              settings.host,
              settings.port,
              this::servedLedgerOrNull,
              readers,
              statement -> membership == null ? new byte[0] : membership.approve(statement),
              executor);
      replica =
          ServiceReplica.builder(settings.cluster, settings.replica, settings.credentials, service)
              .keepingViews(settings.views)
              .start();
    } catch (IOException | RefusedException | RuntimeException e) {
      release();
      throw e;
    }
    replica.whenStopped().thenAccept(failed::complete);
  }

  /** After a restore, and while the log is replayed, the stored chain is ahead of the state. */
  private ChannelConfig newestConfigOrNull(String channel) {
    ChannelConfig ofState = service.configOrNull(channel);
    ChannelConfig ofChain = channels.config(channel);
    return ofState == null || (ofChain != null && ofChain.sequence() > ofState.sequence())
        ? ofChain
        : ofState;
  }

  /** The directory may be older than the view for the same reasons. */
  private List<NodeIdentity> nodesInView() {
    View view = proxy.view();
    return links.nodes().signers().stream()
        .filter(node -> view.anyOrNull(node.node()) != null)
        .toList();
  }

  private Ledger servedLedgerOrNull(String name) {
    return name.endsWith(NodeLinks.OF_FRONTEND)
        ? frontendLedgers.apply(name.substring(0, name.length() - NodeLinks.OF_FRONTEND.length()))
        : channels.ledger(name);
  }

  public int id() {
    return id;
  }

  /** Its replica. */
  public ServiceReplica replica() {
    return replica;
  }

  /** The group's limit for one request. */
  public int requestBytes() {
    return settings.cluster.limits().requestBytes();
  }

  /** Where its server listens. */
  public int port() {
    return server.port();
  }

  /** Completes with a sentence when this node must not go on. */
  public CompletableFuture<String> whenFailed() {
    return failed.copy();
  }

  /**
   * Takes up what a node does by itself: asks for overdue batches, and fetches what it lacks.
   *
   * @param cluster as its clients see it
   * @param client of the group, with an identity of this node's own
   * @param configured the nodes until the group's directory names them
   * @param configuredRules the version until the group records one
   * @param record what this node registers
   */
  public synchronized void start(
      ClusterConfig cluster,
      ClientCredentials client,
      NodeSet configured,
      RulesVersion configuredRules,
      NodeRecord record) {
    links = new NodeLinks(cluster, client, settings.identity, configured, id);
    channels.start(links);
    proxy = ServiceProxy.builder(cluster, client).views(settings.views).build();
    Supplier<RulesVersion> rules = () -> RulesVersion.inForce(proxy.view(), configuredRules);
    consortium = new ConsortiumClient(proxy, cluster.clusterDigest(), rules);
    readers.allow(this::nodesInView);
    service.admit(() -> links.nodes().signers());
    service.tickBy(rules);
    timers.start(proxy, rules);
    membership =
        new Membership(
            id,
            cluster,
            settings.credentials,
            record,
            channels,
            links,
            proxy,
            consortium,
            service::isKnownToAll);
    membership.start();
  }

  /**
   * Connects the frontend in the same process.
   *
   * @param ledgers its chains, from which other frontends may borrow signatures
   * @param onChange called when channels or nodes may have changed; must not block
   */
  public void attach(Function<String, Ledger> ledgers, Runnable onChange) {
    frontendLedgers = ledgers;
    channels.watch(onChange);
  }

  /** What this node shares with the frontend in the same process. */
  public KnownEnvelopes knownEnvelopes() {
    return service.knownEnvelopes();
  }

  /** The channels that are served, as far as this node has executed. */
  public List<String> channels() {
    return channels.names().stream()
        .filter(name -> !channels.directory().removed().contains(name))
        .toList();
  }

  /** The height of a chain on this node's disk; 0 if it is not there yet. */
  public long height(String channel) {
    return channels.height(channel);
  }

  /** The nodes as far as this one has executed. After the start. */
  public NodeSet nodes() {
    return links.nodes();
  }

  /** Whether this node votes, as far as it has executed. */
  public boolean isMember() {
    Directory.Node self = channels.directory().nodes().get(id);
    return self == null ? settings.cluster.view().contains(id) : self.role().isMember();
  }

  /** A client of the group with this node's identity. After the start. */
  public ConsortiumClient consortium() {
    return consortium;
  }

  /** See {@link KeptChains#requireContinued}. After the start. */
  public void requireContinued(String channel, BlockHeader tip) throws IOException {
    KeptChains.requireContinued(consortium(), List.of(settings.data), channel, tip);
  }

  /** Approves a proposal as this node. After the start. */
  public Outcome propose(Proposal proposal) throws IOException {
    return consortium().propose(id, settings.credentials, proposal);
  }

  /** Stores what is ordered here, and ends. */
  @Override
  public void close() {
    release();
  }

  private synchronized void release() {
    if (closed) {
      return;
    }
    closed = true;
    if (server != null) {
      server.close();
    }
    timers.close();
    if (membership != null) {
      membership.close();
    }
    if (proxy != null) {
      proxy.close();
    }
    if (replica != null) {
      replica.close();
    }
    if (links != null) {
      links.close();
    }
    if (channels != null) {
      channels.finishWriting();
    }
    executor.shutdown();
    try {
      if (!executor.awaitTermination(2, TimeUnit.SECONDS)) {
        executor.shutdownNow();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    if (channels != null) {
      channels.close();
    }
  }
}
