package dev.lockstep.fabric.rpc;

import dev.lockstep.config.ClusterConfig;
import dev.lockstep.crypto.ClientCredentials;
import dev.lockstep.fabric.consortium.Directory;
import dev.lockstep.fabric.consortium.NodeSet;
import dev.lockstep.fabric.follow.ChainFollower;
import dev.lockstep.fabric.follow.NodeSource;
import dev.lockstep.fabric.msp.SigningIdentity;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * The connections to the nodes' block servers, and the followers of chains that use them. When the
 * set of nodes changes, each follower is replaced by one for the new set. Thread-safe.
 */
@NullMarked
public final class NodeLinks implements AutoCloseable {

  /** Appended to a channel's name to ask a node for the blocks of the frontend in its process. */
  public static final String OF_FRONTEND = "/frontend";

  /**
   * A node may register anew at any time, and each change restarts the followers. After a burst of
   * such changes there is a pause before each, so that a faulty node cannot stop delivery.
   */
  private static final int BURST = 32;

  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final ClusterConfig cluster;
  private final ClientCredentials client;
  private final SigningIdentity signer;
  private final NodeSet configured;
  private final int self;
  private final Map<Integer, GrpcNodeSource> sources = new LinkedHashMap<>();
  private final List<Following> followers = new ArrayList<>();
  private volatile NodeSet nodes;
  private NodeSet wanted;
  private long nextChangeNanos = System.nanoTime() - BURST * PAUSE_NANOS;
  private boolean retryScheduled;
  private boolean closed;

  /** Makes the follower of one chain. */
  @FunctionalInterface
  public interface FollowerFactory {
    ChainFollower follow(List<NodeSource> sources, NodeSet nodes);
  }

  private static final class Following {
    private final FollowerFactory factory;
    private ChainFollower follower;
    private boolean restarting;

    Following(FollowerFactory factory, ChainFollower follower) {
      this.factory = factory;
      this.follower = follower;
    }
  }

  /**
   * @param self the node that gets no connection; -1 for a frontend
   */
  public NodeLinks(
      ClusterConfig cluster,
      ClientCredentials client,
      SigningIdentity signer,
      NodeSet configured,
      int self) {
    this.signer = signer;
    this.cluster = cluster;
    this.client = client;
    this.configured = configured;
    this.self = self;
    nodes = configured;
    wanted = configured;
    connect(configured, Map.of());
  }

  private record FrontendOf(GrpcNodeSource host) implements NodeSource {
    @Override
    public int node() {
      return host.node();
    }

    @Override
    public Stream open(String channel, long from, boolean headersOnly, Listener listener) {
      return host.open(channel + OF_FRONTEND, from, headersOnly, listener);
    }
  }

  private static Map<Integer, NodeSet.Server> allServers(NodeSet set) {
    Map<Integer, NodeSet.Server> all = new LinkedHashMap<>(set.servers());
    all.putAll(set.retired());
    return all;
  }

  private void connect(NodeSet next, Map<Integer, NodeSet.Server> before) {
    Map<Integer, GrpcNodeSource> old = new HashMap<>(sources);
    sources.clear();
    allServers(next)
        .forEach((node, server) -> {
          if (node != self) {
            GrpcNodeSource kept = server.equals(before.get(node)) ? old.remove(node) : null;
            sources.put(
                node,
                kept != null ? kept : new GrpcNodeSource(cluster, client, signer, node, server));
          }
        });
    old.values().forEach(GrpcNodeSource::close);
  }

  public NodeSet nodes() {
    return nodes;
  }

  /** The other nodes that have not retired. */
  public synchronized List<GrpcNodeSource> sources() {
    return sources.values().stream().filter(each -> !isRetired(each)).toList();
  }

  /** Who may have signatures that the present nodes lack: their frontends, and retired nodes. */
  public synchronized List<NodeSource> lenders() {
    return sources.values().stream()
        .<NodeSource>map(each -> isRetired(each) ? each : new FrontendOf(each))
        .toList();
  }

  private boolean isRetired(NodeSource source) {
    return nodes.retired().containsKey(source.node());
  }

  /** Follows a chain until this is closed. */
  public synchronized void follow(FollowerFactory factory) {
    if (!closed) {
      followers.add(new Following(factory, factory.follow(List.copyOf(sources()), nodes)));
    }
  }

  /** Takes up the nodes of a directory. */
  public synchronized void update(Directory directory) {
    wanted = configured.with(directory, cluster);
    applyWanted();
  }

  private synchronized void retry() {
    retryScheduled = false;
    applyWanted();
  }

  /** Counts a change of addresses or certificates, or else arranges to try it again. */
  private boolean mayChangeNow() {
    long now = System.nanoTime();
    long wait = nextChangeNanos - now;
    if (wait <= 0) {
      nextChangeNanos = now + Math.max(wait, -BURST * PAUSE_NANOS) + PAUSE_NANOS;
    } else if (!retryScheduled) {
      retryScheduled = true;
      CompletableFuture.delayedExecutor(wait, TimeUnit.NANOSECONDS).execute(this::retry);
    }
    return wait <= 0;
  }

  private void applyWanted() {
    NodeSet next = wanted;
    if (closed || next.isSameAs(nodes)) {
      return;
    }
    boolean sameNodes =
        next.members().equals(nodes.members())
            && next.servers().keySet().equals(nodes.servers().keySet());
    if (sameNodes && !mayChangeNow()) {
      return;
    }
    Map<Integer, NodeSet.Server> before = allServers(nodes);
    nodes = next;
    for (Following each : followers) {
      if (!each.restarting) {
        each.restarting = true;
        // The old follower must have handed over its last block before the new one starts.
        each.follower.closeThen(() -> restart(each));
      }
    }
    connect(next, before);
  }

  private synchronized void restart(Following following) {
    following.restarting = false;
    if (!closed) {
      following.follower = following.factory.follow(List.copyOf(sources()), nodes);
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    followers.forEach(each -> each.follower.close());
    sources.values().forEach(GrpcNodeSource::close);
  }
}
