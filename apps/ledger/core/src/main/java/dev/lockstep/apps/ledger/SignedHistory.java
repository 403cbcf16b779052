package dev.lockstep.apps.ledger;

import dev.lockstep.api.ServiceHost;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a replica has signed, and whether its ledger extends that. The checks throw a {@link
 * SignerError}, so they must see verified states only. Not thread-safe.
 *
 * <p>It keeps a frontier and not just a root, because a frontier authenticates the archive. A
 * replay therefore stops at the first entry that differs, before it overwrites anything, and a
 * damaged tile is not mistaken for a conflict.
 */
@NullMarked
final class SignedHistory {
  private static final Logger LOG = LoggerFactory.getLogger(Ledger.class);

  private final SignedFile file;
  private final Archive archive;
  private final Sources local;
  private final int restores;
  private Journal.State signed = Journal.State.EMPTY;
  private boolean extended;

  /** Releases before 0.5 kept no file, and may have signed everything that they executed. */
  private boolean unrecorded;

  // Caches of the signed tree.
  private @Nullable Tree tree;
  private long unreadableTile = -1;

  /** For a ledger that is still empty. */
  SignedHistory(ServiceHost host, Archive archive) {
    this.archive = archive;
    local = new Sources(archive);
    List<Long> cuts = host.allRestores();
    restores = cuts.size();
    SignedFile.Content found;
    try {
      file = new SignedFile(host.directory());
      found = file.read();
    } catch (IOException e) {
      throw SignerError.unusableFile(e);
    } catch (UncheckedIOException e) {
      throw SignerError.unusableFile(new IOException(e.getMessage(), e));
    }
    if (found == null) {
      unrecorded = host.attests();
    } else {
      signed = found.tree();
      // Writing it again also repairs a copy, and syncs what a killed process left unsynced.
      remember(found.restores() < restores ? upTo(cuts.get(found.restores())) : signed);
    }
    extended = size() == 0;
  }

  /** The part that a restore kept. A running replica signs more while its backup is copied. */
  private Journal.State upTo(long instance) {
    long size = size();
    long commandBytes = signed.commandBytes();
    try {
      for (; size > 0; size--) {
        Entry last = Entry.decode(tree().entry(size - 1));
        if (last.context().instance() <= instance) {
          break;
        }
        commandBytes = last.commandOffset();
      }
      return new Journal.State(size, commandBytes, tree().frontierAt(size), Journal.VERSION);
    } catch (UncheckedIOException gap) {
      // Nothing was signed under the new origin yet, and a backup may be the last one there is.
      LOG.warn("the restored ledger is not compared with the signed one: {}", gap.getMessage());
      return Journal.State.EMPTY;
    }
  }

  long size() {
    return signed.size();
  }

  Path path() {
    return file.path();
  }

  /** Whether the ledger is known to start with the signed entries. Only then may it be signed. */
  boolean isExtended() {
    return extended;
  }

  /** Whether the replica may have signed entries of which there is no record. */
  boolean isUnrecorded() {
    return unrecorded;
  }

  /** Durably counts this tree as signed. */
  void remember(Journal.State state) {
    try {
      file.write(new SignedFile.Content(restores, state));
    } catch (IOException e) {
      throw SignerError.unusableFile(e);
    }
    signed = state;
    tree = null;
    unrecorded = false;
  }

  /** Checks all entries of an instance, which start at an index, before they are archived. */
  void checkEntries(long instance, long first, List<byte[]> entries) {
    if (extended && !unrecorded) {
      return;
    }
    long index = first;
    for (byte[] entry : entries) {
      byte[] known = entry(index);
      if (known != null
          ? !Arrays.equals(known, entry)
          : unrecorded && archive.hasOtherEntry(index, entry)) {
        throw SignerError.conflict(
            "entry %d (instance %d) differs from its first execution".formatted(index, instance));
      }
      index++;
    }
    byte[] next = entry(index);
    boolean commandsMayFollow = entries.size() == 1 && Entry.decode(entries.get(0)).isDeadline();
    if (next != null && !commandsMayFollow && Entry.decode(next).context().instance() <= instance) {
      throw SignerError.conflict(
          "entry %d (instance %d) is no longer made".formatted(index, instance));
    }
  }

  /** Commands are all that an archive has of the entries after its last full tile. */
  void checkCommands(long instance, long offset, byte[] commands) {
    if (unrecorded && archive.hasOtherCommands(offset, commands)) {
      throw SignerError.conflict(
          "instance " + instance + " records other commands than the archive has in their place");
    }
  }

  /** The ledger has one more entry. The root also covers entries that could not be compared. */
  void onAppended(Frontier ledger) {
    if (!extended && ledger.size() == size()) {
      checkRoot(size(), ledger.root());
    }
  }

  /** The ledger was replaced by a checkpoint or by a transferred state. */
  void onReplaced(Frontier ledger, long commandBytes) {
    extended = false;
    unreadableTile = -1;
    long common = Math.min(ledger.size(), size());
    if (common == size() && commandBytes < signed.commandBytes()) {
      throw differing(common); // its next command would overwrite a signed one
    }
    try {
      checkRoot(common, new Tree(ledger, local).root(common));
    } catch (UncheckedIOException gap) {
      // A shorter ledger is compared as it grows, and a longer one with the tiles of peers.
    }
  }

  /** Checks the ledger's root at a size up to the signed one. */
  void checkRoot(long size, byte[] root) {
    if (!Arrays.equals(root, tree().root(size))) {
      throw differing(size);
    }
    extended = size == size();
  }

  private static SignerError differing(long size) {
    return SignerError.conflict(
        "the first " + size + " entries are not the ones that this replica signed");
  }

  /** Returns null if the entry is not signed, or if its tile is missing or damaged. */
  private byte @Nullable [] entry(long index) {
    if (index >= size() || index / Tile.WIDTH == unreadableTile) {
      return null;
    }
    try {
      return tree().entry(index);
    } catch (UncheckedIOException gap) {
      unreadableTile = index / Tile.WIDTH;
      return null;
    }
  }

  private Tree tree() {
    if (tree == null) {
      tree = new Tree(new Frontier(size(), signed.frontier()), local);
    }
    return tree;
  }
}
