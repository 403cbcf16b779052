package dev.lockstep.apps.ledger;

import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/** Checks and copies the archive that belongs to a checkpoint, for backups. */
@NullMarked
public final class Archives {
  private Archives() {}

  /**
   * Checks that a service's folder has everything up to a snapshot of its {@link Ledger}. An empty
   * stream stands for a backup without a checkpoint.
   *
   * @throws IOException with one sentence if something is missing or damaged
   */
  public static void check(InputStream snapshot, Path serviceFolder) throws IOException {
    try (Archive archive = Archive.in(serviceFolder, false)) {
      run(stateIn(snapshot), archive, archive, serviceFolder);
    }
  }

  /**
   * Copies exactly that to the folder of another service, durably, with the record of what the
   * replica has signed. Fails as {@link #check} does.
   */
  public static void copy(InputStream snapshot, Path from, Path to) throws IOException {
    try (Archive source = Archive.in(from, false);
        Archive target = Archive.in(to, true)) {
      Journal.State state = stateIn(snapshot);
      SignedFile.Content signed = new SignedFile(from).read();
      if (signed != null) {
        copyTiles(signed.tree(), state.size(), source, target);
        new SignedFile(to).write(signed);
      }
      run(state, source, target, from);
      target.sync();
    }
  }

  private static Journal.State stateIn(InputStream snapshot) throws IOException {
    PushbackInputStream in = new PushbackInputStream(snapshot);
    int first = in.read();
    if (first < 0) {
      return Journal.State.EMPTY;
    }
    in.unread(first);
    return Journal.State.read(in);
  }

  /**
   * Copies the signed tiles after the checkpoint, with which a restored replica compares its
   * replay.
   */
  private static void copyTiles(Journal.State signed, long from, Archive source, Archive target)
      throws IOException {
    Tree tree = new Tree(new Frontier(signed.size(), signed.frontier()), new Sources(source));
    for (int level = 0; level < Frontier.LEVELS; level++) {
      for (long at = Tile.lastIndex(level, from); at < Tile.lastIndex(level, tree.size()); at++) {
        try {
          target.write(tree.tile(level, at));
        } catch (UncheckedIOException gap) {
          // A power failure may have lost it. The replay makes it again.
        }
      }
    }
  }

  private static void run(Journal.State state, Archive source, Archive target, Path from)
      throws IOException {
    try {
      new Repair(new Frontier(state.size(), state.frontier()), target, new Sources(source)).run();
    } catch (UncheckedIOException e) {
      throw new IOException(
          from + " is incomplete: " + Objects.requireNonNull(e.getCause()).getMessage(), e);
    } catch (Repair.WriteFailure e) {
      throw new IOException(e.getMessage(), e);
    }
  }
}
