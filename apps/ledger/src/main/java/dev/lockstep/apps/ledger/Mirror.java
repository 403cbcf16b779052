package dev.lockstep.apps.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.crypto.SignedNote;
import dev.lockstep.protocol.bytes.Digest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Copies a group's ledger into a folder of checked tiles, which any static web server can serve.
 */
@NullMarked
public final class Mirror {
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  private final LedgerClient client;
  private final Path folder;
  private final List<Path> serviceFolders;

  /**
   * A mirror in a folder that is new, or holds an earlier state of this ledger.
   *
   * @param serviceFolders of replicas on this machine, whose archives are read beside the network
   */
  public Mirror(LedgerClient client, Path folder, List<Path> serviceFolders) {
    this.client = client;
    this.folder = folder.toAbsolutePath();
    this.serviceFolders = List.copyOf(serviceFolders);
  }

  /**
   * Brings the folder up to date.
   *
   * @param withCommands also copies the commands, which an {@link Audit} needs
   * @param progress is told how many entries are copied
   * @throws ForkException if the ledger does not extend the folder's checkpoint; both notes are
   *     then in files named {@code evidence-*}
   */
  public TreeHead update(boolean withCommands, LongConsumer progress) throws IOException {
    List<Archive> archives = serviceFolders.stream().map(each -> Archive.in(each, false)).toList();
    Sources sources =
        new Sources(
            () -> Stream.<Store>concat(archives.stream(), client.stores().stream()).toList(),
            PATIENCE);
    try (MirrorFolder out = new MirrorFolder(folder, true)) {
      try {
        return update(out, sources, withCommands, progress);
      } catch (ForkException e) {
        for (String note : e.evidence()) {
          byte[] bytes = note.getBytes(UTF_8);
          out.write(folder.resolve("evidence-" + Digest.hash(bytes)), bytes);
        }
        throw e;
      }
    } finally {
      for (Archive archive : archives) {
        archive.close();
      }
    }
  }

  private TreeHead update(
      MirrorFolder out, Sources sources, boolean withCommands, LongConsumer progress)
      throws IOException {
    SignedNote stored = out.checkpoint();
    TreeHead old = stored == null ? null : TreeHead.of(stored);
    LedgerClient.Signed signed = client.covering(client.size());
    TreeHead head = signed.head();
    Tree tree = new Tree(signed.tree().frontier(), sources);
    if (old != null && !old.note().lines().get(0).equals(head.note().lines().get(0))) {
      throw new IOException(
          folder + " mirrors another group, or this one before a restore; choose a new folder");
    } else if (old != null && !old.isPrefixOf(tree)) {
      throw new ForkException(old, head);
    }
    long oldSize = old == null ? 0 : old.size();
    long from = withCommands && !hasCommands(out, tree, oldSize) ? 0 : oldSize;
    for (int level = 0; level < Frontier.LEVELS; level++) {
      long items = tree.size() >> (Tile.HEIGHT * level);
      long done = from >> (Tile.HEIGHT * level);
      for (long index = done / Tile.WIDTH; done < items && index * Tile.WIDTH < items; index++) {
        Tile tile = tree.tile(level, index);
        if (level == 0) {
          for (List<Entry> run : withCommands ? Sources.runs(tile) : List.<List<Entry>>of()) {
            out.commands.writeCommands(run.get(0).commandOffset(), sources.commands(run));
          }
          progress.accept(index * Tile.WIDTH + tile.width());
        }
        out.write(tile);
      }
    }
    if (!head.equals(old)) {
      out.commit(head);
      out.deleteSuperseded(oldSize, head.size());
    }
    return head;
  }

  private static boolean hasCommands(MirrorFolder out, Tree tree, long size) throws IOException {
    if (size == 0) {
      return true;
    }
    Entry last = Entry.decode(tree.entry(size - 1));
    return out.commandBytes() >= last.commandOffset() + last.commandLength();
  }
}
