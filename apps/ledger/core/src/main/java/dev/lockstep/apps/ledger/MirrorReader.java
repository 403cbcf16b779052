package dev.lockstep.apps.ledger;

import dev.lockstep.config.Trust;
import dev.lockstep.crypto.SignedNote;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;

/** Reads a private mirror, and checks each of its files against its signed checkpoint. */
@NullMarked
public final class MirrorReader {
  private MirrorReader() {}

  /**
   * Passes on all entries in their order, each with its command.
   *
   * @param progress is told how many entries are read
   * @throws dev.lockstep.crypto.VerificationException if the trusted group has not signed the
   *     checkpoint
   * @throws UncheckedIOException for a missing or damaged file
   */
  public static TreeHead read(
      Path mirror, Trust trust, BiConsumer<Entry, byte[]> entries, LongConsumer progress)
      throws IOException {
    try (MirrorFolder folder = new MirrorFolder(mirror, false)) {
      SignedNote note = folder.checkpoint();
      if (note == null) {
        throw new IOException(mirror + " is not a mirror: it has no checkpoint");
      }
      TreeHead head = TreeHead.verify(note, trust);
      Sources sources = new Sources(folder);
      sources
          .tree(head)
          .visitFrom(
              0,
              tile -> {
                Set<Path> wrong = folder.faultsOf(tile).keySet();
                if (!wrong.isEmpty()) {
                  throw new UncheckedIOException(
                      new IOException(wrong.iterator().next() + " is missing or damaged"));
                } else if (tile.level == 0) {
                  Sources.runs(tile).forEach(run -> split(run, sources.commands(run), entries));
                  progress.accept(tile.index * Tile.WIDTH + tile.width());
                }
              });
      return head;
    }
  }

  private static void split(
      List<Entry> run, byte[] concatenated, BiConsumer<Entry, byte[]> entries) {
    ByteBuffer in = ByteBuffer.wrap(concatenated);
    for (Entry entry : run) {
      byte[] command = new byte[entry.commandLength()];
      in.get(command);
      entries.accept(entry, command);
    }
  }
}
