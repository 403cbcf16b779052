package dev.lockstep.fabric.node;

import com.google.protobuf.ByteString;
import dev.lockstep.fabric.block.Blocks;
import dev.lockstep.fabric.config.ChannelConfig;
import dev.lockstep.fabric.consortium.Directory;
import dev.lockstep.fabric.follow.CertifiedBlock;
import dev.lockstep.fabric.follow.ChainFollower;
import dev.lockstep.fabric.ledger.Ledger;
import dev.lockstep.fabric.msp.SigningIdentity;
import dev.lockstep.fabric.rpc.NodeLinks;
import dev.lockstep.fabric.takeover.BlockFolders;
import dev.lockstep.fabric.takeover.History;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.hyperledger.fabric.protos.common.BlockHeader;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's chains on disk. It stores what the service decides, and fetches from the other nodes
 * what this node did not execute.
 */
@NullMarked
final class NodeChannels implements OrderingService.Listener, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(NodeChannels.class);
  private static final int RETRY_SECONDS = 1;

  private final int id;
  private final Path data;
  private final History history;
  private final BatchTimer timers;
  private final ScheduledExecutorService executor;
  private final Consumer<String> onFatal;
  private final BlockWriter writer;

  /** The channels that the writer knows. */
  private final Map<String, Ledger> ledgers = new ConcurrentHashMap<>();

  /** Below which height blocks are missing here and must be fetched. */
  private final Map<String, Long> missingBelow = new ConcurrentHashMap<>();

  /** Channels that were taken over and whose history is not here yet, with its last header. */
  private final Map<String, BlockHeader> onboarding = new ConcurrentHashMap<>();

  private final ScheduledExecutorService fetcher;
  private volatile Directory directory = Directory.EMPTY;
  private volatile List<String> paused = List.of();
  private volatile Runnable watcher = () -> {};
  private volatile @Nullable NodeLinks links;

  NodeChannels(
      int id,
      Path data,
      SigningIdentity identity,
      BatchTimer timers,
      ScheduledExecutorService executor,
      Consumer<String> onFatal)
      throws IOException {
    this.id = id;
    this.data = data;
    this.timers = timers;
    this.executor = executor;
    this.onFatal = onFatal;
    history = new History(data);
    writer =
        new BlockWriter(
            "fabric-" + id,
            List.of(),
            identity,
            Math.max(1, Runtime.getRuntime().availableProcessors() / 2),
            (channel, height) -> missingBelow.merge(channel, height, Math::max),
            onFatal);
    fetcher =
        Executors.newSingleThreadScheduledExecutor(task -> {
          Thread thread = new Thread(task, "fabric-" + id + "-history");
          thread.setDaemon(true);
          return thread;
        });
  }

  /** Opens the chain that begins with this block. */
  void open(String channel, byte[] genesis) throws IOException {
    add(Ledger.open(channel, data.resolve(channel), genesis));
  }

  private synchronized void add(Ledger ledger) throws IOException {
    try {
      writer.add(ledger);
    } catch (IOException e) {
      ledger.close();
      throw e;
    }
    ledgers.put(ledger.channel(), ledger);
    if (links != null) {
      follow(links, ledger.channel());
    }
  }

  /** Begins to fetch what is missing. */
  synchronized void start(NodeLinks others) {
    links = others;
    others.update(directory);
    ledgers.keySet().forEach(channel -> follow(others, channel));
    fetcher.scheduleWithFixedDelay(() -> fetchHistory(others), 0, RETRY_SECONDS, TimeUnit.SECONDS);
    fetcher.scheduleWithFixedDelay(
        () -> ledgers.keySet().forEach(this::takeLaterBlocks), 0, RETRY_SECONDS, TimeUnit.SECONDS);
  }

  private void follow(NodeLinks others, String channel) {
    others.follow((sources, nodes) ->
        new ChainFollower(
            channel,
            sources,
            nodes.signers(),
            nodes::includesCorrect,
            new Missing(channel),
            executor,
            onFatal));
  }

  @Nullable Ledger ledger(String channel) {
    return ledgers.get(channel);
  }

  /** The configuration at the end of the stored chain; null if there is none. */
  @Nullable ChannelConfig config(String channel) {
    return ledgers.containsKey(channel) ? writer.config(channel) : null;
  }

  /** The height of the stored chain; 0 if there is none. */
  long height(String channel) {
    Ledger ledger = ledgers.get(channel);
    return ledger == null ? 0 : ledger.height();
  }

  /** The channels that are stored here, or will be. Some may have been removed. */
  List<String> names() {
    return Stream.concat(ledgers.keySet().stream(), onboarding.keySet().stream())
        .distinct()
        .sorted()
        .toList();
  }

  /** From this node's last verified state. */
  Directory directory() {
    return directory;
  }

  /** Calls this on the service's thread after each change of the directory. */
  void watch(Runnable onChange) {
    watcher = onChange;
  }

  // ---- what the service decides -------------------------------------------------------------

  @Override
  public void onBlock(OrderedBlock block) {
    timers.onCut(block.channel());
    if (ledgers.containsKey(block.channel())) {
      writer.onOrdered(block);
    } else {
      missingBelow.merge(block.channel(), block.number() + 1, Math::max);
    }
  }

  @Override
  public void onWaiting(String channel, long dueMicros, int leader) {
    timers.onWaiting(channel, dueMicros, leader);
  }

  @Override
  public void onJoined(String channel, ByteString genesis) {
    try {
      if (!ledgers.containsKey(channel)) {
        open(channel, genesis.toByteArray());
      }
    } catch (IOException e) {
      fail(channel, e);
    }
  }

  @Override
  public void onTakenOver(String channel, BlockHeader tip) {
    if (onboarding.containsKey(channel) || ledgers.containsKey(channel)) {
      return;
    }
    try {
      if (history.has(channel) || history.adopt(channel, tip)) {
        add(history.open(channel, tip));
      } else {
        onboarding.put(channel, tip);
      }
    } catch (IOException e) {
      fail(channel, e);
    }
  }

  private void fetchHistory(NodeLinks others) {
    onboarding.forEach((channel, tip) -> {
      try {
        if (history.adopt(channel, tip) || history.fetch(channel, tip, others.sources())) {
          add(history.open(channel, tip));
          onboarding.remove(channel);
        }
      } catch (IOException | RuntimeException e) {
        if (!fetcher.isShutdown()) {
          fail(channel, e);
        }
      }
    });
  }

  /** Signs and stores the blocks that {@code fabric resume} has verified and left here. */
  private void takeLaterBlocks(String channel) {
    History later = history.afterRestore();
    if (!Files.exists(later.staged(channel))) {
      return;
    }
    try {
      BlockFolders.open(later.staged(channel), channel)
          .read(
              0,
              block -> {
                if (block.getHeader().getNumber() > 0) {
                  writer.onFetched(
                      new OrderedBlock(
                          channel,
                          block.getHeader(),
                          block.getData().getDataList(),
                          Blocks.lastConfigNumber(block)));
                }
              });
      writer.awaitStored();
      later.discard(channel);
    } catch (IOException | RuntimeException e) {
      LOG.warn("node {}: will read the copy of channel {} again: {}", id, channel, e.toString());
    }
  }

  @Override
  public void onPaused(List<String> channels) {
    paused = channels;
    channels.forEach(timers::onCut);
  }

  private void fail(String channel, Exception e) {
    writer.fail("the blocks of channel " + channel + " cannot be stored: " + e.getMessage());
  }

  @Override
  public void onDirectory(Directory now) {
    synchronized (this) {
      directory = now;
      if (links != null) {
        links.update(now);
      }
    }
    watcher.run();
  }

  @Override
  public void onRestored(List<OrderingService.ChannelTip> tips) {
    for (OrderingService.ChannelTip tip : tips) {
      timers.onCut(tip.channel()); // onWaiting follows if a batch waits in the new state
      if (ledgers.containsKey(tip.channel())) {
        writer.onRestored(tip.channel(), tip.header());
      } else {
        missingBelow.merge(tip.channel(), tip.header().getNumber() + 1, Math::max);
      }
    }
  }

  @Override
  public void awaitStored() throws IOException {
    writer.awaitStored();
  }

  /** Fetches from the others what this node did not execute. */
  private final class Missing implements ChainFollower.Target {
    private final String channel;

    private Missing(String channel) {
      this.channel = channel;
    }

    @Override
    public long next() {
      return writer.next(channel);
    }

    @Override
    public boolean isWanted() {
      // In a pause, the nodes complete each other's blocks from after the backup.
      return paused.contains(channel) || missingBelow.getOrDefault(channel, 0L) > next();
    }

    @Override
    public void take(CertifiedBlock block) {
      BlockHeader header = block.header();
      if (writer.onFetched(new OrderedBlock(channel, header, block.data(), block.lastConfig()))) {
        LOG.debug("node {}: fetched block {} of channel {}", id, header.getNumber(), channel);
      }
    }
  }

  /** Stops fetching, and stores what waits. After the service. */
  void finishWriting() {
    fetcher.shutdownNow();
    writer.close();
  }

  /** Closes the files. After everything that reads them. */
  @Override
  public void close() {
    for (Ledger ledger : ledgers.values()) {
      try {
        ledger.close();
      } catch (IOException e) {
        LOG.error("node {}: the blocks of channel {} cannot be closed", id, ledger.channel(), e);
      }
    }
  }
}
