package dev.lockstep.apps.ledger;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import org.jspecify.annotations.NullMarked;

/**
 * A Merkle tree, read from its frontier downwards. Each full tile is loaded by the hash that its
 * parent has for it, so everything here is as trustworthy as the frontier.
 */
@NullMarked
record Tree(Frontier frontier, Loader loader) {
  static final Loader NO_TILES =
      (level, index, root) -> {
        throw new IllegalStateException("the frontier is enough");
      };

  /** Finds full tiles. */
  interface Loader {
    /**
     * Returns the tile with this root.
     *
     * @throws java.io.UncheckedIOException if it is not available
     */
    Tile load(int level, long index, byte[] root);

    /** Asks the other loader for the tiles that this one lacks. */
    default Loader or(Loader other) {
      return (level, index, root) -> {
        try {
          return load(level, index, root);
        } catch (UncheckedIOException gap) {
          return other.load(level, index, root);
        }
      };
    }
  }

  long size() {
    return frontier.size();
  }

  Tile tile(int level, long index) {
    Tile last = frontier.tile(level);
    return index == last.index
        ? last
        : loader.load(level, index, node((level + 1) * Tile.HEIGHT, index));
  }

  /** Works on a tile. */
  interface Visitor {
    void visit(Tile tile) throws IOException;
  }

  /** Visits the tiles that have grown since the tree had a size, level by level. */
  void visitFrom(long oldSize, Visitor visitor) throws IOException {
    for (int level = 0; level < Frontier.LEVELS; level++) {
      long items = size() >> (Tile.HEIGHT * level);
      long done = oldSize >> (Tile.HEIGHT * level);
      for (long index = done / Tile.WIDTH; done < items && index * Tile.WIDTH < items; index++) {
        visitor.visit(tile(level, index));
      }
    }
  }

  private byte[] node(int height, long index) {
    int within = height % Tile.HEIGHT;
    int perTile = Tile.WIDTH >> within;
    return tile(height / Tile.HEIGHT, index / perTile).node(within, (int) (index % perTile));
  }

  /** The root that the tree had at a size. */
  byte[] root(long size) {
    return size == 0 ? Merkle.sha256(new byte[0]) : subtree(0, size);
  }

  private byte[] subtree(long from, long count) {
    if (Long.bitCount(count) == 1) {
      return node(Long.numberOfTrailingZeros(count), from / count);
    }
    long left = Merkle.split(count);
    return Merkle.node(subtree(from, left), subtree(from + left, count - left));
  }

  /** The encoded frontier that the tree had at a size. */
  byte[] frontierAt(long size) {
    ByteBuffer out = ByteBuffer.allocate(Frontier.encodedBytes(size));
    for (int level = 0; out.hasRemaining(); level++) {
      int width = Tile.lastWidth(level, size);
      if (width > 0) {
        out.put(tile(level, Tile.lastIndex(level, size)).items(width));
      }
    }
    return out.array();
  }

  byte[] entry(long index) {
    return tile(0, index / Tile.WIDTH).item((int) (index % Tile.WIDTH));
  }

  /** From the leaf's sibling upwards. */
  List<byte[]> inclusionProof(long index) {
    List<byte[]> proof = new ArrayList<>();
    descend(index, (from, count) -> count == 1, proof);
    return proof;
  }

  /** For an earlier size of at least 1. */
  List<byte[]> consistencyProof(long oldSize) {
    List<byte[]> proof = new ArrayList<>();
    long from = descend(oldSize - 1, (start, count) -> start + count == oldSize, proof);
    if (from > 0) {
      proof.add(0, subtree(from, oldSize - from));
    }
    return proof;
  }

  /** Collects the siblings on the way to a leaf, and returns where the last subtree starts. */
  private long descend(long leaf, BiPredicate<Long, Long> isEnd, List<byte[]> siblings) {
    long from = 0;
    long count = size();
    while (!isEnd.test(from, count)) {
      long left = Merkle.split(count);
      if (leaf < from + left) {
        siblings.add(0, subtree(from + left, count - left));
        count = left;
      } else {
        siblings.add(0, subtree(from, left));
        from += left;
        count -= left;
      }
    }
    return from;
  }
}
