package dev.lockstep.fabric.frontend;

import dev.lockstep.fabric.config.ChannelConfig;
import dev.lockstep.fabric.consortium.Directory;
import dev.lockstep.fabric.ledger.Ledger;
import dev.lockstep.fabric.node.Commands;
import dev.lockstep.fabric.node.ConsortiumClient;
import dev.lockstep.fabric.rpc.NodeLinks;
import dev.lockstep.fabric.takeover.History;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.hyperledger.fabric.protos.common.BlockHeader;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds out from the group which channels and nodes there are, and gets each channel's folder. */
@NullMarked
final class ChannelCatalog implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ChannelCatalog.class);
  static final int LOOK_SECONDS = 5;

  /** For the last block of a removed channel to reach the peers. */
  private static final int REMOVAL_GRACE_SECONDS = 2;

  /** The frontend. */
  interface Owner {
    /** Of its chain; 0 if the channel is not open. */
    long height(String channel);

    void onGroupHeight(String channel, long height);

    /**
     * Serves and follows a chain, and closes it in the end.
     *
     * @param takenOverAt the last block that another ordering service made; negative if none
     */
    void add(Ledger ledger, long takenOverAt) throws IOException;

    /** The nodes are known, so chains may be followed. */
    void onNodesKnown();

    /** A channel is no longer served. */
    void onRemoved();
  }

  private final Frontend.Settings settings;
  private final ConsortiumClient client;
  private final NodeLinks links;
  private final Owner owner;
  private final History history;
  private final ScheduledExecutorService looker;
  private final ExecutorService opener;
  private final Set<String> removed = ConcurrentHashMap.newKeySet();

  private final AtomicBoolean lookQueued = new AtomicBoolean();
  private volatile List<Commands.ChannelHeight> ofGroup = List.of();

  // On the looker's thread.
  private final Map<String, CompletableFuture<Void>> opening = new HashMap<>();
  private Directory directory = Directory.EMPTY;
  private boolean looked;

  ChannelCatalog(
      Frontend.Settings settings, ConsortiumClient client, NodeLinks links, Owner owner) {
    this.settings = settings;
    this.links = links;
    this.owner = owner;
    this.client = client;
    history = new History(settings.data());
    ThreadFactory threads =
        task -> {
          Thread thread = new Thread(task, "fabric-frontend-catalog");
          thread.setDaemon(true);
          return thread;
        };
    looker = Executors.newSingleThreadScheduledExecutor(threads);
    opener = Executors.newCachedThreadPool(threads);
  }

  /** Opens what the files suffice for, and begins to ask the group regularly. */
  void start() throws IOException {
    // Where nodes can be replaced, those in the files may have retired, and must not be believed.
    boolean fixedNodes = settings.cluster().managers().needed() == 0;
    if (fixedNodes) {
      owner.onNodesKnown();
    }
    for (Map.Entry<String, byte[]> each : settings.genesis().entrySet()) {
      if (fixedNodes || history.has(each.getKey())) {
        owner.add(ledger(each.getKey(), each.getValue()), -1);
      }
    }
    looker.scheduleWithFixedDelay(
        this::lookNow, fixedNodes ? LOOK_SECONDS : 0, LOOK_SECONDS, TimeUnit.SECONDS);
  }

  boolean isRemoved(String channel) {
    return removed.contains(channel);
  }

  /** Whether a channel that is not served here will be: it was copied, or is being fetched. */
  boolean isComing(String channel) {
    return ChannelConfig.isChannelId(channel)
        && !isRemoved(channel)
        && (history.expects(channel)
            || ofGroup.stream().anyMatch(each -> each.channel().equals(channel)));
  }

  /** Asks the group. Completes with its answer when all those channels are open. */
  CompletableFuture<List<Commands.ChannelHeight>> look() {
    try {
      return CompletableFuture.supplyAsync(this::lookNow, looker).thenCompose(opened -> opened);
    } catch (RejectedExecutionException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Whether a channel waits to be resumed after a restore. */
  CompletableFuture<Boolean> isAnyPaused() {
    return settings.cluster().restored().isEmpty()
        ? CompletableFuture.completedFuture(false)
        : client.isAnyPaused();
  }

  /** Asks the group, unless a question that has not been sent yet is queued already. */
  void lookSoon() {
    try {
      if (lookQueued.compareAndSet(false, true)) {
        looker.execute(() -> {
          lookQueued.set(false);
          lookNow();
        });
      }
    } catch (RejectedExecutionException e) {
      LOG.debug("the frontend is closed");
    }
  }

  private CompletableFuture<List<Commands.ChannelHeight>> lookNow() {
    try {
      // In this order, so that the directory knows each channel that was taken over.
      List<Commands.ChannelHeight> heights = client.heights();
      ofGroup = heights;
      heights.forEach(each -> owner.onGroupHeight(each.channel(), each.height()));
      directory = client.directory();
      links.update(directory);
      owner.onNodesKnown();
      noteRemovals();
      opening.values().removeIf(CompletableFuture::isDone);
      List<CompletableFuture<Void>> all = new ArrayList<>();
      Directory known = directory;
      for (Commands.ChannelHeight each : heights) {
        if (owner.height(each.channel()) == 0) {
          all.add(
              opening.computeIfAbsent(
                  each.channel(), id -> CompletableFuture.runAsync(() -> open(id, known), opener)));
        }
      }
      return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new))
          .thenApply(opened -> heights);
    } catch (IOException | RuntimeException e) {
      LOG.debug("the group was not asked for its channels: {}", e.getMessage());
      return CompletableFuture.failedFuture(e);
    }
  }

  private void noteRemovals() {
    removed.retainAll(directory.removed());
    if (!looked) {
      removed.addAll(directory.removed());
    } else if (!removed.containsAll(directory.removed())) {
      Set<String> due = directory.removed();
      looker.schedule(
          () -> {
            due.stream().filter(directory.removed()::contains).forEach(removed::add);
            owner.onRemoved();
          },
          REMOVAL_GRACE_SECONDS,
          TimeUnit.SECONDS);
    }
    looked = true;
  }

  /** Fails, to be tried again, if the group or the nodes do not provide what is needed. */
  private void open(String id, Directory known) {
    BlockHeader takenOver = known.takenOver().get(id);
    byte[] genesis;
    try {
      genesis = takenOver == null ? genesis(id) : null;
      if (takenOver != null && !history.has(id) && !history.fetch(id, takenOver, links.sources())) {
        throw new IOException("no node provides the history of channel " + id);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    try {
      if (genesis != null) {
        owner.add(ledger(id, genesis), -1);
      } else if (takenOver != null) {
        owner.add(history.open(id, takenOver), takenOver.getNumber());
      }
      LOG.info("channel {} is open", id);
    } catch (IOException e) {
      LOG.error("channel {} cannot be opened here: {}", id, e.getMessage());
    }
  }

  private Ledger ledger(String id, byte[] genesis) throws IOException {
    return Ledger.open(id, settings.data().resolve(id), genesis);
  }

  private byte[] genesis(String id) throws IOException {
    byte[] genesis = settings.genesis().get(id);
    if (genesis == null) {
      genesis = client.genesis(id);
    }
    if (genesis.length == 0) {
      throw new IOException("the group has no genesis block of channel " + id);
    }
    return genesis;
  }

  @Override
  public void close() {
    looker.shutdownNow();
    opener.shutdownNow();
  }
}
