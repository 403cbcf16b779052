package dev.lockstep.apps.ledger;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Checks an archive against a tree, and fills in what is missing or damaged from other sources. */
@NullMarked
final class Repair {
  /** The archive cannot be written. Not to be confused with a source that cannot be read. */
  static final class WriteFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    WriteFailure(IOException cause) {
      super("the ledger's archive cannot be written: " + cause.getMessage(), cause);
    }
  }

  private static final int MAX_SHOWN_RANGES = 3;

  private final Archive archive;
  private final Sources local;
  private final Sources others;
  private final Tree tree;

  /** The tiles of entries that are not confirmed yet, with their commands. Guarded by this. */
  private final BitSet open = new BitSet();

  private volatile boolean foundGap;

  /** The frontier must not change. */
  Repair(Frontier frontier, Archive archive, Sources others) {
    this.archive = archive;
    this.others = others;
    local = new Sources(archive);
    tree = new Tree(frontier, this::load);
    open.set(0, Math.toIntExact((tree.size() + Tile.WIDTH - 1) / Tile.WIDTH));
  }

  /**
   * Works through the whole tree, also past a gap. A later call retries the gaps.
   *
   * @throws UncheckedIOException if no source has what is missing, or the thread is interrupted
   */
  void run() {
    UncheckedIOException first = null;
    for (int index = nextOpen(0); index >= 0; index = nextOpen(index + 1)) {
      if (Thread.currentThread().isInterrupted()) {
        throw new UncheckedIOException(new InterruptedIOException("interrupted"));
      }
      UncheckedIOException gap = check(index);
      first = first == null ? gap : first;
    }
    if (first != null) {
      throw first;
    }
  }

  /** Checks a tile of entries and its commands. Returns the reason if a part is still missing. */
  private @Nullable UncheckedIOException check(int index) {
    Tile tile;
    try {
      tile = tree.tile(0, index);
    } catch (UncheckedIOException e) {
      return e;
    }
    UncheckedIOException gap = null;
    for (List<Entry> run : Sources.runs(tile)) {
      try {
        checkCommands(run);
      } catch (UncheckedIOException e) {
        gap = e;
      }
    }
    if (gap == null) {
      confirm(index);
    }
    return gap;
  }

  private synchronized int nextOpen(int from) {
    return open.nextSetBit(from);
  }

  private synchronized void confirm(int index) {
    open.clear(index);
  }

  private Tile load(int level, long index, byte[] root) {
    try {
      return local.load(level, index, root);
    } catch (UncheckedIOException gap) {
      foundGap = true;
    }
    Tile tile = others.load(level, index, root);
    try {
      archive.write(tile);
    } catch (IOException e) {
      throw new WriteFailure(e);
    }
    return tile;
  }

  private void checkCommands(List<Entry> run) {
    try {
      local.commands(run);
      return;
    } catch (UncheckedIOException gap) {
      foundGap = true;
    }
    byte[] commands = others.commands(run);
    try {
      archive.writeCommands(run.get(0).commandOffset(), commands);
    } catch (IOException e) {
      throw new WriteFailure(e);
    }
  }

  /** Any thread. */
  synchronized List<String> warnings() {
    List<String> ranges = new ArrayList<>();
    int from = open.nextSetBit(0);
    while (from >= 0 && ranges.size() < MAX_SHOWN_RANGES) {
      int to = open.nextClearBit(from);
      long end = Math.min((long) to * Tile.WIDTH, tree.size());
      ranges.add((long) from * Tile.WIDTH + " to " + (end - 1));
      from = open.nextSetBit(to);
    }
    String all = String.join(", ", ranges) + (from >= 0 ? " and more" : "");
    String text =
        foundGap
            ? "its ledger archive lacks some of the entries " + all + ", and is fetching them"
            : "it has yet to check the entries " + all + " of its ledger archive";
    return ranges.isEmpty() ? List.of() : List.of(text);
  }
}
