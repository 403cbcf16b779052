package dev.lockstep.apps.ledger;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;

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

  private final Archive archive;
  private final Sources local;
  private final Sources others;
  private final Tree tree;
  private volatile long checked;
  private volatile boolean foundGap;

  /** The frontier must not change. */
  Repair(Frontier frontier, Archive archive, Sources others) {
    this.archive = archive;
    this.others = others;
    local = new Sources(archive);
    tree = new Tree(frontier, this::load);
  }

  /**
   * Works until the archive has all of the tree. A later call continues where this one failed.
   *
   * @throws UncheckedIOException if no source has what is missing, or the thread is interrupted
   */
  void run() {
    while (checked < tree.size()) {
      if (Thread.currentThread().isInterrupted()) {
        throw new UncheckedIOException(new InterruptedIOException("interrupted"));
      }
      Tile tile = tree.tile(0, checked / Tile.WIDTH);
      Sources.runs(tile).forEach(this::checkCommands);
      checked = tile.index * Tile.WIDTH + tile.width();
    }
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
  List<String> warnings() {
    String text =
        foundGap
            ? "its ledger archive lacks some of the entries %d to %d, and is fetching them"
            : "it has yet to check the entries %d to %d of its ledger archive";
    long next = checked;
    return next < tree.size() ? List.of(text.formatted(next, tree.size() - 1)) : List.of();
  }
}
