package dev.lockstep.apps.ledger;

import dev.lockstep.protocol.bytes.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Reads checked parts of a ledger from stores that may be wrong, slow or absent. It stays with a
 * store while that serves well. Not thread-safe.
 */
@NullMarked
final class Sources implements Tree.Loader {
  private static final int MAX_CACHED_TILES = 32;
  private static final int RUN_BYTES = 512 << 10;
  private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private interface Attempt<T> {
    /** Returns null if the store's answer is wrong. */
    @Nullable T from(Store store) throws IOException;
  }

  private final Supplier<List<Store>> stores;
  private final Duration patience;

  /** By their roots, least recently used first. */
  private final Map<Bytes, Tile> cache = new LinkedHashMap<>(16, 0.75f, true);

  private int preferred = ThreadLocalRandom.current().nextInt();

  /** Each store is tried once, and then again for as long as {@code patience}. */
  Sources(Supplier<List<Store>> stores, Duration patience) {
    this.stores = stores;
    this.patience = patience;
  }

  Sources(Store store) {
    this(() -> List.of(store), Duration.ZERO);
  }

  @Override
  public Tile load(int level, long index, byte[] root) {
    Tile tile = cache.get(new Bytes(root));
    if (tile == null || tile.level != level || tile.index != index) {
      tile = first(() -> "tile " + level + "/" + index, store -> tile(store, level, index, root));
      cache.put(new Bytes(root), tile);
      if (cache.size() > MAX_CACHED_TILES) {
        cache.remove(cache.keySet().iterator().next());
      }
    }
    return tile;
  }

  private static @Nullable Tile tile(Store store, int level, long index, byte[] root)
      throws IOException {
    byte[] items = store.tile(level, index);
    if (items.length != Tile.WIDTH * Tile.itemBytes(level)) {
      return null;
    }
    Tile tile = Tile.read(level, index, Tile.WIDTH, ByteBuffer.wrap(items));
    return Arrays.equals(tile.root(), root) ? tile : null;
  }

  /** The tree with this head. */
  Tree tree(TreeHead head) {
    long size = head.size();
    Attempt<Frontier> attempt =
        store -> {
          byte[] encoded = size == 0 ? new byte[0] : store.frontier(size);
          Frontier found =
              encoded.length == Frontier.encodedBytes(size) ? new Frontier(size, encoded) : null;
          return found != null && Arrays.equals(found.root(), head.root().array()) ? found : null;
        };
    return new Tree(first(() -> "the last tiles of " + size + " entries", attempt), this);
  }

  /** Splits a tile's entries into runs whose commands are read together. */
  static List<List<Entry>> runs(Tile tile) {
    List<List<Entry>> runs = new ArrayList<>();
    long start = 0;
    for (Entry entry : tile.entries()) {
      if (runs.isEmpty() || entry.commandOffset() + entry.commandLength() - start > RUN_BYTES) {
        runs.add(new ArrayList<>());
        start = entry.commandOffset();
      }
      runs.get(runs.size() - 1).add(entry);
    }
    return runs;
  }

  /** The concatenated commands of a run. */
  byte[] commands(List<Entry> run) {
    long start = run.get(0).commandOffset();
    int length = run.stream().mapToInt(Entry::commandLength).sum();
    return first(
        () -> "the commands from byte " + start,
        store -> {
          byte[] bytes = length == 0 ? new byte[0] : store.commands(start, length);
          boolean right =
              bytes.length == length && run.stream().allMatch(e -> isIn(e, bytes, start));
          return right ? bytes : null;
        });
  }

  private static boolean isIn(Entry entry, byte[] bytes, long start) {
    if (entry.isBlinded()) {
      Opening opening = Opening.ofHeader(entry, bytes, (int) (entry.commandOffset() - start));
      return opening.fits(entry) && isIn(opening.open(entry), bytes, start);
    }
    return entry.kind() == Entry.Kind.APPEND
        || Arrays.equals(
            entry.commandHash().array(),
            Merkle.sha256(bytes, (int) (entry.commandOffset() - start), entry.commandLength()));
  }

  private <T> T first(Supplier<String> what, Attempt<T> attempt) {
    long deadline = System.nanoTime() + patience.toNanos();
    String problem = "nobody can be asked";
    while (true) {
      List<Store> all = stores.get();
      for (int i = 0; i < all.size(); i++) {
        long start = System.nanoTime();
        try {
          T found = attempt.from(all.get(Math.floorMod(preferred, all.size())));
          if (found != null) {
            preferred += System.nanoTime() - start > SLOW_NANOS ? 1 : 0;
            return found;
          }
          problem = "missing, or not matching its hash";
        } catch (IOException e) {
          problem = String.valueOf(e.getMessage());
        }
        preferred++;
      }
      if (System.nanoTime() - deadline >= 0 || Thread.currentThread().isInterrupted()) {
        throw new UncheckedIOException(
            new IOException(what.get() + " of the ledger cannot be read: " + problem));
      }
      LockSupport.parkNanos(PAUSE_NANOS);
    }
  }
}
