package dev.lockstep.fabric.takeover;

import dev.lockstep.crypto.DurableMove;
import dev.lockstep.fabric.block.BlockHeaders;
import dev.lockstep.fabric.follow.NodeSource;
import dev.lockstep.fabric.ledger.Ledger;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.hyperledger.fabric.protos.common.Block;
import org.hyperledger.fabric.protos.common.BlockHeader;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the blocks that another ordering service made into a node's or frontend's folder of
 * blocks. They are copied aside, and become the channel's folder only when they end in a header
 * that the group vouches for. One source is therefore enough, and a faulty one costs only time.
 *
 * @param data the folder that holds one folder for each channel
 */
@NullMarked
public record History(Path data) {
  private static final Logger LOG = LoggerFactory.getLogger(History.class);
  private static final int PROGRESS_BLOCKS = 10_000;
  private static final Duration FIRST_PATIENCE = Duration.ofSeconds(10);

  /** Whether the channel has its folder. */
  public boolean has(String channel) {
    return Files.exists(data.resolve(channel));
  }

  /** Where {@link #stage} leaves a chain. No channel's name begins with a dot. */
  public Path staged(String channel) {
    return data.resolve(".takeover").resolve(channel);
  }

  /** Notes, for a frontend, that a channel is about to be taken over. */
  public void expect(String channel) throws IOException {
    Files.createDirectories(expected(channel));
  }

  public boolean expects(String channel) {
    return Files.exists(expected(channel));
  }

  private Path expected(String channel) {
    return data.resolve(".expected").resolve(channel);
  }

  /** Where chains are staged that the node appends to its own. */
  public History afterRestore() {
    return new History(data.resolve(".restore"));
  }

  /** Deletes a staged chain. */
  public void discard(String channel) throws IOException {
    Path aside = data.resolve(".discarded").resolve(channel);
    delete(aside);
    move(staged(channel), aside);
    delete(aside);
  }

  /** Copies a chain that is to be taken over, or what it has gained since the last call. */
  public ChainCopy.Tip stage(String channel, BlockSource source, LongConsumer progress)
      throws IOException {
    // Under another name meanwhile, so that a running node does not adopt it.
    Path partial = data.resolve(".copying").resolve(channel);
    if (Files.exists(staged(channel))) {
      delete(partial);
      move(staged(channel), partial);
    }
    ChainCopy.Tip tip = ChainCopy.copy(source, channel, partial, progress);
    move(partial, staged(channel));
    return tip;
  }

  /** Makes the staged chain the channel's, if there is one that ends in this header. */
  public boolean adopt(String channel, BlockHeader tip) throws IOException {
    if (!Files.exists(staged(channel))) {
      return false;
    }
    try (Ledger ledger = Ledger.openExisting(channel, staged(channel))) {
      if (ledger.height() != tip.getNumber() + 1 || !contains(ledger, tip)) {
        return false;
      }
    }
    move(staged(channel), data.resolve(channel));
    return true;
  }

  /**
   * Opens the folder of a channel that was taken over.
   *
   * @param tip the last block that the previous ordering service made
   */
  public Ledger open(String channel, BlockHeader tip) throws IOException {
    Ledger ledger = Ledger.openExisting(channel, data.resolve(channel));
    if (!contains(ledger, tip)) {
      ledger.close();
      throw new IOException(
          data.resolve(channel)
              + " does not hold the chain that was taken over; move it away and start again");
    }
    return ledger;
  }

  private static boolean contains(Ledger ledger, BlockHeader header) throws IOException {
    return ledger.height() > header.getNumber()
        && isSame(Block.parseFrom(ledger.block(header.getNumber()).bytes()).getHeader(), header);
  }

  private static boolean isSame(BlockHeader one, BlockHeader other) {
    return BlockHeaders.hash(one).equals(BlockHeaders.hash(other));
  }

  /**
   * Fetches the chain up to this header from the first node that provides it at a fair {@link
   * Pace}. If all that have it are too slow, they are asked again with more patience.
   *
   * @return false if no node provided it
   */
  public boolean fetch(String channel, BlockHeader tip, List<? extends NodeSource> nodes)
      throws IOException {
    return fetch(channel, tip, nodes, FIRST_PATIENCE);
  }

  boolean fetch(
      String channel, BlockHeader tip, List<? extends NodeSource> nodes, Duration patience)
      throws IOException {
    Path partial = data.resolve(".fetching").resolve(channel);
    boolean anyTooSlow = false;
    for (NodeSource node : nodes) {
      delete(partial);
      Pace pace = new Pace(patience);
      try {
        copy(channel, tip, node, pace, partial);
      } catch (InterruptedIOException e) {
        throw e;
      } catch (IOException | RuntimeException e) {
        LOG.info("channel {}: no history from node {}: {}", channel, node.node(), e.getMessage());
        anyTooSlow |= pace.isTooSlow();
        continue;
      }
      move(partial, data.resolve(channel));
      LOG.info("channel {}: fetched the history up to block {}", channel, tip.getNumber());
      return true;
    }
    delete(partial);
    return anyTooSlow && fetch(channel, tip, nodes, patience.multipliedBy(4));
  }

  private static void copy(String channel, BlockHeader tip, NodeSource node, Pace pace, Path to)
      throws IOException {
    BlockSource source =
        (from, sink) -> {
          DeliverReader reader = new DeliverReader(pace);
          NodeSource.Stream stream = node.open(channel, from, false, reader);
          reader.read("node " + node.node(), stream, tip.getNumber() + 1 - from, sink);
        };
    ChainCopy.Tip copied = ChainCopy.copy(source, channel, to, number -> log(channel, number, tip));
    if (!isSame(copied.header(), tip)) {
      throw new IOException("it sent another chain than the group's");
    }
  }

  private static void log(String channel, long number, BlockHeader tip) {
    if (number % PROGRESS_BLOCKS == 0) {
      LOG.info("channel {}: fetched block {} of {}", channel, number, tip.getNumber());
    }
  }

  private static void move(Path from, Path to) throws IOException {
    Files.createDirectories(to.resolveSibling(""));
    DurableMove.replace(from, to);
  }

  private static void delete(Path folder) throws IOException {
    if (Files.isDirectory(folder)) {
      try (Stream<Path> files = Files.list(folder)) {
        for (Path file : files.toList()) {
          Files.delete(file);
        }
      }
      Files.delete(folder);
    }
  }
}
