package dev.lockstep.apps.ledger;

import dev.lockstep.config.Trust;
import dev.lockstep.crypto.SignedNote;
import dev.lockstep.crypto.VerificationException;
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
   * Passes on all entries in their order, each opened and with its command.
   *
   * @param trust may be of any age, because the mirror has the certified views that followed
   * @param progress is told how many entries are read
   * @throws VerificationException if the trusted group has not signed the checkpoint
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
      TreeHead head = verify(note, trust, folder);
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

  /** Members that the trust does not know yet count if the mirror's views lead to them. */
  private static TreeHead verify(SignedNote note, Trust trust, MirrorFolder folder)
      throws IOException {
    try {
      return TreeHead.verify(note, trust);
    } catch (VerificationException e) {
      if (!note.text().startsWith(trust.prefix())) {
        throw e;
      }
      Trust extended = folder.withViews(trust);
      int signedIn = extended.signingView(note).orElse(0);
      if (signedIn <= trust.viewAt(Long.MAX_VALUE).id()) {
        throw e;
      }
      return TreeHead.verify(note, extended.atView(signedIn));
    }
  }

  private static void split(
      List<Entry> run, byte[] concatenated, BiConsumer<Entry, byte[]> entries) {
    ByteBuffer in = ByteBuffer.wrap(concatenated);
    for (Entry stored : run) {
      Entry entry = stored;
      if (stored.isBlinded()) {
        byte[] header = new byte[Opening.BYTES];
        in.get(header);
        entry = Opening.openWithSeed(stored, header);
      }
      byte[] command = new byte[entry.commandLength()];
      in.get(command);
      entries.accept(entry, command);
    }
  }
}
