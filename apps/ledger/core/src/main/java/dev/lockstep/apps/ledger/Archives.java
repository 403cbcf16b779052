package dev.lockstep.apps.ledger;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/** Checks and copies the archive that belongs to a checkpoint, for backups. */
@NullMarked
public final class Archives {
  private Archives() {}

  /**
   * Checks that a service's folder has everything up to a snapshot of its {@link Ledger}.
   *
   * @throws IOException with one sentence if something is missing or damaged
   */
  public static void check(InputStream snapshot, Path serviceFolder) throws IOException {
    try (Archive archive = Archive.in(serviceFolder, false)) {
      run(snapshot, archive, archive, serviceFolder);
    }
  }

  /**
   * Copies exactly that to the folder of another service, durably. Fails as {@link #check} does.
   */
  public static void copy(InputStream snapshot, Path from, Path to) throws IOException {
    try (Archive source = Archive.in(from, false);
        Archive target = Archive.in(to, true)) {
      run(snapshot, source, target, from);
      target.sync();
    }
  }

  private static void run(InputStream snapshot, Archive source, Archive target, Path from)
      throws IOException {
    Journal.State state = Journal.State.read(snapshot);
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
