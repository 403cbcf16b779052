package dev.lockstep.apps.ledger;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** The unfinished tile of each level: enough to compute the root and to append. */
@NullMarked
final class Frontier {
  static final int LEVELS = 7;
  private static final long MAX_SIZE = (1L << (Tile.HEIGHT * LEVELS)) - 1;

  private final Tile[] tiles = new Tile[LEVELS];
  private long size;

  /** Of an empty tree. */
  Frontier() {
    this(0, new byte[0]);
  }

  /** From {@link #encodedBytes} bytes that {@link #encode} wrote. */
  Frontier(long size, byte[] encoded) {
    this.size = size;
    ByteBuffer in = ByteBuffer.wrap(encoded);
    Arrays.setAll(
        tiles,
        level -> Tile.read(level, Tile.lastIndex(level, size), Tile.lastWidth(level, size), in));
  }

  static boolean isSize(long size) {
    return size >= 0 && size <= MAX_SIZE;
  }

  static int encodedBytes(long size) {
    return IntStream.range(0, LEVELS)
        .map(at -> Tile.lastWidth(at, size) * Tile.itemBytes(at))
        .sum();
  }

  long size() {
    return size;
  }

  Tile tile(int level) {
    return tiles[level];
  }

  /** Appends an entry, and passes on the tiles that it fills. */
  void append(byte[] entry, Consumer<Tile> filled) {
    size++;
    tiles[0].add(entry);
    for (int level = 0; level < LEVELS - 1 && tiles[level].width() == Tile.WIDTH; level++) {
      Tile full = tiles[level];
      tiles[level] = new Tile(level, full.index + 1);
      tiles[level + 1].add(full.root());
      filled.accept(full);
    }
  }

  byte[] encode() {
    return new Tree(this, Tree.NO_TILES).frontierAt(size);
  }

  byte[] root() {
    return new Tree(this, Tree.NO_TILES).root(size);
  }
}
