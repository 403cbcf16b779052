package dev.lockstep.fabric.frontend;

import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.crypto.ClientCredentials;
import dev.lockstep.fabric.RulesVersion;
import dev.lockstep.fabric.config.ChannelConfig;
import dev.lockstep.fabric.deliver.Budget;
import dev.lockstep.fabric.deliver.DeliverService;
import dev.lockstep.fabric.follow.ChainFollower;
import dev.lockstep.fabric.follow.NodeIdentity;
import dev.lockstep.fabric.follow.NodeSource;
import dev.lockstep.fabric.ledger.Ledger;
import dev.lockstep.fabric.msp.SigningIdentity;
import dev.lockstep.fabric.node.Commands;
import dev.lockstep.fabric.rpc.GrpcNodeSource;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A frontend: the endpoint to which peers and clients of Fabric connect. It keeps the chains of all
 * channels in its folder, complete with the signatures of a quorum; an empty folder is filled from
 * the nodes first. Thread-safe.
 */
public final class Frontend implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Frontend.class);
  private static final long SENDING_BYTES = 256L << 20;
  private static final int MOST_STREAMS = 4_096;

  /** How often the group is asked whether channels were added. */
  private static final int LOOK_SECONDS = 5;

  private final ScheduledExecutorService executor;
  private final Map<String, FrontendChannel> channels = new ConcurrentSkipListMap<>();
  private final List<GrpcNodeSource> sources = new ArrayList<>();

  /** Guarded by this. */
  private final List<ChainFollower> followers = new ArrayList<>();

  private final ServiceProxy proxy;
  private final DeliverService deliver;
  private final Orders orders;
  private final Settings settings;
  private FrontendServer server;
  private final CompletableFuture<String> failed = new CompletableFuture<>();
  private boolean closed;

  /**
   * What a frontend is told.
   *
   * @param client its identity in the group
   * @param identity with which it signs new configurations; of an organisation of orderers
   * @param genesis the genesis block of each channel, as bytes
   * @param nodes where the nodes serve blocks; the first one is asked for whole blocks first
   * @param signers who signs the blocks of which node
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
      Map<Integer, InetSocketAddress> nodes,
      List<NodeIdentity> signers,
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
      proxy = ServiceProxy.builder(cluster, settings.client).build();
      deliver =
          new DeliverService(
              this::ledgerOrNull,
              new ChannelReaders(channels::get),
              executor,
              new Budget(SENDING_BYTES),
              MOST_STREAMS);
      settings.nodes.forEach(
          (node, address) ->
              sources.add(
                  new GrpcNodeSource(
                      cluster, settings.client, node, address.getHostString(), address.getPort())));
      for (Map.Entry<String, byte[]> each : settings.genesis.entrySet()) {
        openChannel(each.getKey(), each.getValue());
      }
      orders =
          new Orders(
              channels::get,
              new SignatureChecks(executor),
              new Submitter(proxy, cluster.limits().requestBytes()),
              settings.identity,
              () -> settings.signers);
      executor.scheduleWithFixedDelay(
          this::lookForChannels, LOOK_SECONDS, LOOK_SECONDS, TimeUnit.SECONDS);
      // Ends the streams of channels that are no longer current.
      executor.scheduleWithFixedDelay(
          deliver::review, LOOK_SECONDS, LOOK_SECONDS, TimeUnit.SECONDS);
    } catch (IOException | RuntimeException e) {
      release();
      throw e;
    }
  }

  /** Opens the chain of a channel, and follows it from here on. */
  private synchronized void openChannel(String id, byte[] genesis) throws IOException {
    if (closed || channels.containsKey(id)) {
      return;
    }
    FrontendChannel channel =
        new FrontendChannel(Ledger.open(id, settings.data.resolve(id), genesis), this::onConfig);
    channels.put(id, channel);
    followers.add(
        new ChainFollower(
            id,
            List.<NodeSource>copyOf(sources),
            settings.signers,
            quorum(settings.cluster.members().size(), settings.cluster.faults()),
            channel,
            executor,
            failed::complete));
  }

  /**
   * Asks the group where its channels stand, and opens those that were added.
   *
   * @return what the group said, when all of them are here
   */
  private CompletableFuture<List<Commands.ChannelHeight>> lookForChannels() {
    return proxy
        .invokeUnorderedAsync(Commands.heights())
        .thenComposeAsync(
            reply -> {
              try {
                List<Commands.ChannelHeight> heights = Commands.readHeights(reply);
                heights.stream()
                    .filter(each -> channels.containsKey(each.channel()))
                    .forEach(each -> channels.get(each.channel()).onGroupHeight(each.height()));
                CompletableFuture<?>[] added =
                    heights.stream()
                        .map(Commands.ChannelHeight::channel)
                        .filter(id -> !channels.containsKey(id))
                        .map(this::fetchChannel)
                        .toArray(CompletableFuture<?>[]::new);
                return CompletableFuture.allOf(added).thenApply(all -> heights);
              } catch (dev.lockstep.services.command.RefusedException e) {
                return CompletableFuture.failedFuture(e);
              }
            },
            executor);
  }

  /** Fails, to be tried again, if the group's answer is not the channel's genesis block. */
  private CompletableFuture<Void> fetchChannel(String id) {
    return proxy
        .invokeUnorderedAsync(Commands.genesis(id, RulesVersion.V1))
        .thenCompose(
            genesis ->
                genesis.length > 0
                    ? CompletableFuture.completedFuture(genesis)
                    : proxy.invokeUnorderedAsync(Commands.genesis(id)))
        .thenAcceptAsync(
            genesis -> {
              if (genesis.length == 0) {
                throw new IllegalStateException("the group has no genesis block of channel " + id);
              }
              try {
                openChannel(id, genesis);
                LOG.info("channel {} was added", id);
              } catch (IOException e) {
                LOG.error("channel {} was added, and cannot be opened here", id, e);
              }
            },
            executor);
  }

  /** How many of n nodes, of which f may be faulty, must have signed a block. */
  public static int quorum(int n, int f) {
    return (n + f + 2) / 2;
  }

  /**
   * Completes when all chains here are as long as the group said that they are when it was asked.
   * Until then it may answer that blocks are not there which the group has.
   */
  public CompletableFuture<Void> whenCaughtUp() {
    return lookForChannels()
        .thenCompose(
            heights ->
                CompletableFuture.allOf(
                    heights.stream()
                        .filter(each -> channels.containsKey(each.channel()))
                        .map(each -> channels.get(each.channel()).whenCaughtUp(each.height()))
                        .toArray(CompletableFuture<?>[]::new)));
  }

  private void onConfig() {
    deliver.review();
  }

  /** The chain of a channel as far as it is here; null if there is none. */
  public Ledger ledgerOrNull(String channel) {
    FrontendChannel known = channels.get(channel);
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
    server = new FrontendServer(settings.listen, tls, this::configs, orders, deliver, executor);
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
    followers.forEach(ChainFollower::close);
    sources.forEach(GrpcNodeSource::close);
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
