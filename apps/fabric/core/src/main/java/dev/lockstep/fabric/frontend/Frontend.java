package dev.lockstep.fabric.frontend;

import com.google.protobuf.ByteString;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.KnownViews;
import dev.lockstep.crypto.ClientCredentials;
import dev.lockstep.fabric.RulesVersion;
import dev.lockstep.fabric.config.ChannelConfig;
import dev.lockstep.fabric.consortium.NodeSet;
import dev.lockstep.fabric.deliver.Budget;
import dev.lockstep.fabric.deliver.DeliverService;
import dev.lockstep.fabric.follow.ChainFollower;
import dev.lockstep.fabric.ledger.Ledger;
import dev.lockstep.fabric.msp.SigningIdentity;
import dev.lockstep.fabric.node.Commands.Verdict;
import dev.lockstep.fabric.node.ConsortiumClient;
import dev.lockstep.fabric.node.KnownEnvelopes;
import dev.lockstep.fabric.rpc.NodeLinks;
import dev.lockstep.protocol.bytes.Digest;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A frontend: the endpoint to which peers and clients of Fabric connect. It keeps the chains of all
 * channels in its folder, complete with the signatures of a quorum; an empty folder is filled from
 * the nodes first. Thread-safe.
 */
public final class Frontend implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Frontend.class);
  private static final int PROGRESS_SECONDS = 5;
  private static final long SENDING_BYTES = Budget.withinHeap(256L << 20);

  private final ScheduledExecutorService executor;
  private final Map<String, FrontendChannel> channels = new ConcurrentSkipListMap<>();
  private final NodeLinks links;
  private final ChannelCatalog catalog;
  private final TrafficMetrics metrics = new TrafficMetrics(channels::containsKey);

  /** Whether the channels are followed. Guarded by this. */
  private boolean following;

  private final ServiceProxy proxy;
  private final DeliverService deliver;
  private final KnownEnvelopes envelopes;
  private final CopyFilter copies;
  private final Settings settings;
  private volatile FrontendServer server;
  private final CompletableFuture<String> failed = new CompletableFuture<>();
  private boolean closed;

  /**
   * What a frontend is told.
   *
   * @param client its identity in the group
   * @param identity with which it signs new configurations; of an organisation of orderers
   * @param genesis the genesis block of each channel, as bytes
   * @param views how the group was seen to change
   * @param nodes until the group's directory names them; the first one is asked for whole blocks
   *     first
   * @param rules the version until the group records one
   * @param data the folder for its chains
   * @param listen where it listens; port 0 for any free one
   * @param tlsCertificate PEM; null, with the key, if nothing is protected
   * @param tlsClientRoots PEM; the authorities whose clients are let in; null if clients need no
   *     certificate
   */
  public record Settings(
      ClusterConfig cluster,
      ClientCredentials client,
      SigningIdentity identity,
      Map<String, byte[]> genesis,
      KnownViews views,
      NodeSet nodes,
      RulesVersion rules,
      Path data,
      InetSocketAddress listen,
      byte[] tlsCertificate,
      byte[] tlsKey,
      byte[] tlsClientRoots) {}

  /**
   * Opens its chains and begins to follow them.
   *
   * @throws IOException if a folder will not do
   */
  public Frontend(Settings settings) throws IOException {
    this(settings, new KnownEnvelopes(false));
  }

  /** The same in the process of a node, which shares what it knows of envelopes. */
  public Frontend(Settings settings, KnownEnvelopes envelopes) throws IOException {
    this.envelopes = envelopes;
    this.settings = settings;
    ClusterConfig cluster = settings.cluster;
    executor =
        Executors.newScheduledThreadPool(
            Math.max(2, Runtime.getRuntime().availableProcessors()),
            task -> {
              Thread thread = new Thread(task, "fabric-frontend");
              thread.setDaemon(true);
              return thread;
            });
    try {
      proxy = ServiceProxy.builder(cluster, settings.client).views(settings.views).build();
      Budget sending = new Budget(SENDING_BYTES);
      metrics.publish(List.of(sending.capacity()));
      deliver =
          new DeliverService(
              this::ledgerOrNull,
              new ChannelReaders(this::servedOrNull),
              executor,
              sending,
              FrontendServer.MOST_STREAMS);
      deliver.reportTo(metrics);
      links = new NodeLinks(cluster, settings.client, settings.identity, settings.nodes, -1);
      Supplier<RulesVersion> rules = () -> RulesVersion.inForce(proxy.view(), settings.rules);
      catalog =
          new ChannelCatalog(
              settings,
              new ConsortiumClient(proxy, cluster.clusterDigest(), rules),
              links,
              new Chains());
      Orders orders =
          new Orders(
              this::servedOrNull,
              catalog::isComing,
              new SignatureChecks(executor),
              new Submitter(proxy, cluster.limits().requestBytes(), rules),
              settings.identity,
              () -> links.nodes().signers(),
              envelopes);
      copies =
          new CopyFilter(
              this::configOrNull,
              envelopes,
              () -> CopyFilter.Seats.of(links.nodes(), settings.identity.serialized()),
              orders::take,
              executor,
              System::nanoTime);
      catalog.start();
      // Ends the streams of channels that are no longer current.
      executor.scheduleWithFixedDelay(
          deliver::review,
          ChannelCatalog.LOOK_SECONDS,
          ChannelCatalog.LOOK_SECONDS,
          TimeUnit.SECONDS);
    } catch (IOException | RuntimeException e) {
      release();
      throw e;
    }
  }

  /** What the catalog finds. */
  private final class Chains implements ChannelCatalog.Owner {
    @Override
    public long height(String channel) {
      FrontendChannel known = channels.get(channel);
      return known == null ? 0 : known.ledger().height();
    }

    @Override
    public void onGroupHeight(String channel, long height) {
      FrontendChannel known = channels.get(channel);
      if (known != null) {
        known.onGroupHeight(height);
      }
    }

    @Override
    public void add(Ledger ledger, long takenOverAt) throws IOException {
      synchronized (Frontend.this) {
        FrontendChannel channel = null;
        try {
          channel =
              closed
                  ? null
                  : new FrontendChannel(
                      ledger, takenOverAt, Frontend.this::onConfig, links::lenders);
        } finally {
          if (channel == null) {
            ledger.close();
          }
        }
        if (channel != null) {
          if (!envelopes.hasNode()) {
            channel.onMessages(each -> envelopes.onOrdered(Digest.hash(each.toByteArray())));
          }
          channels.put(ledger.channel(), channel);
          if (following) {
            follow(channel);
          }
        }
      }
    }

    @Override
    public void onNodesKnown() {
      synchronized (Frontend.this) {
        if (!following) {
          following = true;
          channels.values().forEach(Frontend.this::follow);
        }
      }
    }

    @Override
    public void onRemoved() {
      deliver.review();
    }
  }

  private void follow(FrontendChannel channel) {
    links.follow((sources, nodes) ->
        new ChainFollower(
            channel.ledger().channel(),
            sources,
            nodes.signers(),
            nodes::isQuorum,
            channel,
            executor,
            failed::complete));
  }

  /** Asks the group for its channels and nodes now, rather than within a few seconds. */
  public void refresh() {
    catalog.lookSoon();
  }

  /** How many of n nodes, of which f may be faulty, must have signed a block. */
  public static int quorum(int n, int f) {
    return NodeSet.quorum(n, f);
  }

  /**
   * Completes when all chains here are as long as the group said that they are when it was asked.
   * Until then it may answer that blocks are not there which the group has.
   */
  public CompletableFuture<Void> whenCaughtUp() {
    // After a restore the blocks may be missing everywhere, until the operators resume the
    // channels.
    return catalog
        .isAnyPaused()
        .thenCompose(
            paused -> paused ? CompletableFuture.completedFuture(null) : whenAsLongAsTheGroup());
  }

  private CompletableFuture<Void> whenAsLongAsTheGroup() {
    return catalog
        .look()
        .thenCompose(heights ->
            CompletableFuture.allOf(
                heights.stream()
                    .filter(each -> channels.containsKey(each.channel()))
                    .map(each -> catchUp(channels.get(each.channel()), each.height()))
                    .toArray(CompletableFuture<?>[]::new)));
  }

  /** {@code up} and {@code roll} wait while these lines show progress. */
  private CompletableFuture<?> catchUp(FrontendChannel channel, long height) {
    CompletableFuture<?> done = channel.whenCaughtUp(height);
    Future<?> lines =
        executor.scheduleWithFixedDelay(
            () ->
                LOG.info(
                    "channel {}: has {} of {} blocks",
                    channel.ledger().channel(),
                    channel.ledger().height(),
                    height),
            PROGRESS_SECONDS,
            PROGRESS_SECONDS,
            TimeUnit.SECONDS);
    return done.whenComplete((any, failure) -> lines.cancel(false));
  }

  private void onConfig() {
    deliver.review();
  }

  private ChannelConfig configOrNull(String channel) {
    FrontendChannel served = servedOrNull(channel);
    return served == null ? null : served.config();
  }

  private FrontendChannel servedOrNull(String channel) {
    return catalog.isRemoved(channel) ? null : channels.get(channel);
  }

  /** The height of each channel that is served. */
  public Map<String, Long> heights() {
    Map<String, Long> heights = new TreeMap<>();
    channels.forEach((id, channel) -> heights.put(id, channel.ledger().height()));
    heights.keySet().removeIf(catalog::isRemoved);
    return heights;
  }

  /** The metrics of Broadcast and Deliver, in the text format of Prometheus. */
  public String trafficMetrics() {
    return metrics.scrape();
  }

  /** Whether {@link #serve} was called. */
  public boolean isServing() {
    return server != null;
  }

  /** The chain of a channel as far as it is here; null if there is none. */
  public Ledger ledgerOrNull(String channel) {
    FrontendChannel known = servedOrNull(channel);
    return known == null ? null : known.ledger();
  }

  private List<ChannelConfig> configs() {
    return channels.values().stream().map(FrontendChannel::config).toList();
  }

  /**
   * Begins to serve clients. Whoever does that before {@link #whenCaughtUp} tells peers that blocks
   * are not there which they have already.
   *
   * @throws IOException if the port cannot be bound, or the TLS files are of no use
   */
  public synchronized void serve() throws IOException {
    Optional<FrontendServer.Tls> tls =
        settings.tlsCertificate == null
            ? Optional.empty()
            : Optional.of(
                new FrontendServer.Tls(
                    settings.tlsCertificate,
                    settings.tlsKey,
                    Optional.ofNullable(settings.tlsClientRoots)));
    server =
        new FrontendServer(
            settings.listen,
            tls,
            this::configs,
            settings.cluster.limits().requestBytes(),
            () -> {
              Function<ByteString, CompletableFuture<Verdict>> stream = copies.openStream();
              return envelope -> metrics.broadcast(envelope, stream);
            },
            deliver,
            executor);
    metrics.publish(server.capacities());
  }

  /** Where it listens, when it serves. */
  public synchronized int port() {
    return server.port();
  }

  /** Completes with a sentence when this frontend must not go on. */
  public CompletableFuture<String> whenFailed() {
    return failed.copy();
  }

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
    if (catalog != null) {
      catalog.close();
    }
    if (links != null) {
      links.close();
    }
    if (proxy != null) {
      proxy.close();
    }
    executor.shutdown();
    try {
      if (!executor.awaitTermination(2, TimeUnit.SECONDS)) {
        executor.shutdownNow();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    for (FrontendChannel channel : channels.values()) {
      try {
        channel.ledger().close();
      } catch (IOException e) {
        LOG.error("the blocks of channel {} cannot be closed", channel.ledger().channel(), e);
      }
    }
  }
}
