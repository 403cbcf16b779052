package dev.lockstep.fabric.node;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Blocks that this node has executed but cannot sign yet. Holding them saves fetching them, which
 * needs f+1 other nodes that have signed them. A block that does not fit is dropped, and must be
 * fetched. Thread-safe.
 */
@NullMarked
final class HeldBlocks {
  /** The most memory that the blocks may take, over all channels. */
  static final long MAX_BYTES = 64L << 20;

  /** Estimates of the memory that a block and an envelope take in addition to their data. */
  private static final int BLOCK_OVERHEAD_BYTES = 512;

  private static final int ENVELOPE_OVERHEAD_BYTES = 64;

  private record Key(String channel, long number) {}

  private final Map<Key, OrderedBlock> blocks = new LinkedHashMap<>();
  private long bytes;

  /** Keeps the block if there is room for it. */
  synchronized void offer(OrderedBlock block) {
    long size = size(block);
    if (bytes + size <= MAX_BYTES
        && blocks.putIfAbsent(new Key(block.channel(), block.number()), block) == null) {
      bytes += size;
    }
  }

  /** Removes and returns a block, or returns null if it is not held. */
  synchronized @Nullable OrderedBlock remove(String channel, long number) {
    OrderedBlock block = blocks.remove(new Key(channel, number));
    if (block != null) {
      bytes -= size(block);
    }
    return block;
  }

  /** Removes all blocks, and returns them in the order in which they were offered. */
  synchronized List<OrderedBlock> removeAll() {
    List<OrderedBlock> all = List.copyOf(blocks.values());
    blocks.clear();
    bytes = 0;
    return all;
  }

  private static long size(OrderedBlock block) {
    return BLOCK_OVERHEAD_BYTES
        + (long) ENVELOPE_OVERHEAD_BYTES * block.data().size()
        + block.dataBytes();
  }
}
