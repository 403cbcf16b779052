package dev.lockstep.apps.ledger;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * Up to 256 consecutive items of one level of the tree, with the complete subtrees above them. The
 * items of level 0 are entries. Those of a higher level are the roots of full tiles below.
 */
@NullMarked
final class Tile {
  static final int HEIGHT = 8;
  static final int WIDTH = 1 << HEIGHT;

  final int level;
  final long index;
  private final byte[] data;

  /** As a binary heap: the root at 1, the items' hashes from {@link #WIDTH} on. */
  private final byte[][] nodes = new byte[2 * WIDTH][];

  private int width;

  Tile(int level, long index) {
    this.level = level;
    this.index = index;
    data = new byte[WIDTH * itemBytes(level)];
  }

  /** A tile with the next items of the buffer. */
  static Tile read(int level, long index, int width, ByteBuffer in) {
    Tile tile = new Tile(level, index);
    for (int i = 0; i < width; i++) {
      byte[] item = new byte[itemBytes(level)];
      in.get(item);
      tile.add(item);
    }
    return tile;
  }

  static int itemBytes(int level) {
    return level == 0 ? Entry.BYTES : Merkle.HASH_BYTES;
  }

  /** The index of the unfinished tile of a level, in a tree of this size. */
  static long lastIndex(int level, long size) {
    return size >> (HEIGHT * level) >> HEIGHT;
  }

  /** The width of that tile, which may be 0. */
  static int lastWidth(int level, long size) {
    return (int) ((size >> (HEIGHT * level)) % WIDTH);
  }

  void add(byte[] item) {
    System.arraycopy(item, 0, data, width * item.length, item.length);
    int at = WIDTH + width++;
    nodes[at] = level == 0 ? Merkle.leaf(item, 0, item.length) : item;
    for (; at > 1 && at % 2 == 1; at /= 2) {
      nodes[at / 2] = Merkle.node(nodes[at - 1], nodes[at]);
    }
  }

  int width() {
    return width;
  }

  /** The root of the complete subtree over 2^height items. */
  byte[] node(int height, int position) {
    return nodes[(WIDTH >> height) + position];
  }

  /** Of a full tile. */
  byte[] root() {
    return nodes[1];
  }

  byte[] item(int position) {
    return Arrays.copyOfRange(data, position * itemBytes(level), (position + 1) * itemBytes(level));
  }

  /** The first items, concatenated. */
  byte[] items(int count) {
    return Arrays.copyOf(data, count * itemBytes(level));
  }

  /** Of a tile of level 0. */
  List<Entry> entries() {
    return IntStream.range(0, width).mapToObj(i -> Entry.decode(item(i))).toList();
  }
}
