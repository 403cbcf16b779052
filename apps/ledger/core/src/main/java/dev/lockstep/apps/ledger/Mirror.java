package dev.lockstep.apps.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.config.Trust;
import dev.lockstep.crypto.SignedNote;
import dev.lockstep.crypto.VerificationException;
import dev.lockstep.protocol.bytes.Digest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies a group's ledger into a folder of checked tiles, which any static web server can serve.
 */
@NullMarked
public final class Mirror {
  private static final Logger LOG = LoggerFactory.getLogger(Mirror.class);
  private static final Duration PATIENCE = Duration.ofSeconds(20);
  private static final Pattern ORIGIN = Pattern.compile("lockstep/\\p{XDigit}{64}/");

  private final LedgerClient client;
  private final Path folder;
  private final List<Path> serviceFolders;

  /** What this object has last published; null until it has checked all files. */
  private @Nullable TreeHead published;

  private int repaired;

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
   * Brings the folder up to date. The first call checks every file, and repairs what is damaged.
   * Several writers take turns.
   *
   * @param withCommands also copies the commands, which an {@link Audit} needs. The folder becomes
   *     private, and must not be a public mirror
   * @param progress is told how many entries are copied
   * @throws ForkException if the ledger does not extend the folder's checkpoint; both notes are
   *     then in files named {@code evidence-*}
   */
  public TreeHead update(boolean withCommands, LongConsumer progress) throws IOException {
    Files.createDirectories(folder);
    List<Archive> archives = serviceFolders.stream().map(each -> Archive.in(each, false)).toList();
    Sources sources =
        new Sources(
            () -> Stream.<Store>concat(archives.stream(), client.stores().stream()).toList(),
            PATIENCE);
    MirrorLock lock = MirrorLock.acquire(folder, PATIENCE);
    try (lock;
        MirrorFolder out = new MirrorFolder(folder, true)) {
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

  /** How many damaged or missing parts of the folder this object has repaired. */
  public int repaired() {
    return repaired;
  }

  private TreeHead update(
      MirrorFolder out, Sources sources, boolean withCommands, LongConsumer progress)
      throws IOException {
    LedgerClient.Signed signed = client.covering(client.size());
    TreeHead head = signed.head();
    TreeHead old = stored(out);
    if (withCommands) {
      out.makePrivate();
    }
    Sources own = new Sources(out);
    Tree tree =
        new Tree(
            signed.tree().frontier(),
            (level, index, root) -> {
              try {
                return own.load(level, index, root);
              } catch (UncheckedIOException notHere) {
                return sources.load(level, index, root);
              }
            });
    if (old != null && !old.isPrefixOf(tree)) {
      throw new ForkException(old, head);
    }
    if (out.checkpointText() == null && !out.holdsOnlyTilesOf(tree)) {
      throw new IOException(
          folder
              + " has no checkpoint, and tiles that are not this ledger's. It may mirror another"
              + " group, or this one before a restore; keep it as it is, and choose a new folder");
    }
    long oldSize = old == null ? 0 : old.size();
    boolean checksAll = published == null || (withCommands && !hasCommands(out, tree, oldSize));
    tree.visitFrom(
        checksAll ? 0 : oldSize,
        tile -> {
          long end = (tile.index * Tile.WIDTH + tile.width()) << (Tile.HEIGHT * tile.level);
          for (Map.Entry<Path, byte[]> file : out.faultsOf(tile).entrySet()) {
            repaired += end <= oldSize || Files.exists(file.getKey()) ? 1 : 0;
            out.write(file.getKey(), file.getValue());
          }
          if (tile.level == 0) {
            for (List<Entry> run : withCommands ? Sources.runs(tile) : List.<List<Entry>>of()) {
              repaired += copyCommands(run, own, sources, out) && end <= oldSize ? 1 : 0;
            }
            progress.accept(end);
          }
        });
    if (checksAll || !head.equals(old)) {
      if (withCommands) {
        out.writeViews(client.trust());
      }
      out.commit(head);
      out.deleteSuperseded(oldSize, head.size());
    }
    published = head;
    return head;
  }

  /** Returns false if the folder had them. */
  private static boolean copyCommands(
      List<Entry> run, Sources own, Sources others, MirrorFolder out) throws IOException {
    try {
      own.commands(run);
      return false;
    } catch (UncheckedIOException notHere) {
      out.commands.writeCommands(run.get(0).commandOffset(), others.commands(run));
      return true;
    }
  }

  /**
   * The folder's checkpoint if the group has signed it. A damaged one is no evidence of anything.
   */
  private @Nullable TreeHead stored(MirrorFolder out) throws IOException {
    String text = out.checkpointText();
    if (published != null && published.note().toString().equals(text)) {
      return published;
    }
    Trust trust = client.trust();
    if (text == null || !text.contains(trust.prefix())) {
      if ((text != null && ORIGIN.matcher(text).find()) || out.hasViewsOfAnother(trust)) {
        throw new IOException(
            folder
                + " mirrors another group, or this one before a restore; keep it as it is, and"
                + " choose a new folder");
      } else if (text != null) {
        throw new IOException(
            folder.resolve("checkpoint")
                + " is damaged. If the folder mirrors this ledger, delete that file; otherwise"
                + " choose a new folder");
      }
      return null;
    }
    try {
      SignedNote note = SignedNote.parse(text);
      if (trust.signingView(note).isPresent()) {
        return TreeHead.of(note);
      }
    } catch (VerificationException malformed) {
      LOG.debug("the checkpoint of {} is malformed", folder, malformed);
    }
    repaired++;
    return null;
  }

  private static boolean hasCommands(MirrorFolder out, Tree tree, long size) throws IOException {
    if (size == 0) {
      return true;
    }
    Entry last = Entry.decode(tree.entry(size - 1));
    return out.commandBytes() >= last.commandOffset() + last.commandLength();
  }
}
