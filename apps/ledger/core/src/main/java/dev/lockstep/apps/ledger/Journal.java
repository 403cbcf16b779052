package dev.lockstep.apps.ledger;

import dev.lockstep.api.ServiceHost;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A replica's copy of the ledger. The frontier is replicated state. The archive is not: a
 * background task checks it against the frontier, and fetches what it lacks from the peers.
 *
 * <p>Nothing is archived while the state is unverified, because a forged one could overwrite good
 * data. Methods belong to the executing thread, unless they say otherwise.
 */
@NullMarked
final class Journal implements AutoCloseable {
  static final int VERSION = 1;

  /** The auditors follow the quota. */
  static final int VERSION_WITH_AUDITORS = 2;

  /** The {@link ReserveShares} follow the auditors. */
  static final int VERSION_WITH_SHARES = 3;

  private static final long FIRST_RETRY_MILLIS = 250;
  private static final long LAST_RETRY_MILLIS = 8_000;
  private static final long RECHECK_MILLIS = TimeUnit.DAYS.toMillis(1);
  private static final long STALLED_REPLAY_MILLIS = 5_000;

  /** The replicated state, as it starts a snapshot. */
  record State(long size, long commandBytes, byte[] frontier, int version) {
    static final State EMPTY = new State(0, 0, new byte[0], VERSION);

    void writeTo(OutputStream stream) throws IOException {
      DataOutputStream out = new DataOutputStream(stream);
      out.writeByte(version);
      out.writeLong(size);
      out.writeLong(commandBytes);
      out.write(frontier);
    }

    static State read(InputStream stream) throws IOException {
      DataInputStream in = new DataInputStream(stream);
      int version = in.readUnsignedByte();
      long size = in.readLong();
      long commandBytes = in.readLong();
      if (version < VERSION
          || version > VERSION_WITH_SHARES
          || !Frontier.isSize(size)
          || commandBytes < 0) {
        throw new IOException("this is not the snapshot of a ledger, or one of a newer release");
      }
      byte[] frontier = new byte[Frontier.encodedBytes(size)];
      in.readFully(frontier);
      return new State(size, commandBytes, frontier, version);
    }
  }

  private final ServiceHost host;
  private final Archive archive;
  private final Sources local;

  // Changed only under the lock.
  private Frontier frontier = new Frontier();
  private long commandBytes;
  private boolean verified = true;
  private boolean checkWanted = true;
  private @Nullable SignedHistory signed;
  private @Nullable SignerError conflict;

  private volatile long usedBytes;
  private volatile boolean complete;
  private volatile @Nullable Repair repair;
  private volatile @Nullable String whyNotSigning;

  Journal(ServiceHost host) {
    this.host = host;
    archive = new Archive(() -> Archive.folderIn(host.directory()), true);
    local = new Sources(archive);
  }

  long size() {
    return frontier.size();
  }

  long commandBytes() {
    return commandBytes;
  }

  /** What counts against the quota. Any thread. */
  long usedBytes() {
    return usedBytes;
  }

  /** Opened at the first use, when the replica has locked its folder and accepted its log. */
  private synchronized SignedHistory signed() {
    if (signed == null) {
      signed = new SignedHistory(host, archive);
    }
    return signed;
  }

  /**
   * Returns true if the tree of this size may be signed, and is durably remembered. It remembers
   * the whole ledger, so one sync serves all sizes up to the present one.
   */
  synchronized boolean prepareToSign(long size) {
    if (!verified || !signed().isExtended()) {
      return false;
    }
    if (size > signed().size()) {
      signed().remember(state(VERSION));
    }
    return true;
  }

  /** Appends the entries of a batch, if it has any, with their concatenated commands. */
  synchronized void append(long instance, List<byte[]> entries, byte[] commands) {
    boolean wasReplaying = isReplayingSigned();
    try {
      checkAndAppend(instance, entries, commands);
    } catch (SignerError e) {
      conflict = e;
      throw e;
    } finally {
      if (wasReplaying && !isReplayingSigned()) {
        notifyAll();
      }
    }
  }

  private boolean isReplayingSigned() {
    return verified && conflict == null && (size() < signed().size() || signed().isUnrecorded());
  }

  /**
   * Holds a checkpoint back while signed entries are replayed. A changed service may have changed
   * its state before any result shows it, and the previous version would then start from that
   * state. It stops waiting when the replay stalls, which may in turn wait for the checkpoint. Not
   * on the executing thread.
   *
   * @throws IOException if the replay found a conflict
   */
  synchronized void awaitReplay() throws IOException {
    try {
      long seen = -1;
      while (isReplayingSigned() && seen < size()) {
        seen = size();
        wait(STALLED_REPLAY_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while the ledger is replayed", e);
    }
    if (conflict != null) {
      throw new IOException(conflict.getMessage());
    }
  }

  private void checkAndAppend(long instance, List<byte[]> entries, byte[] commands) {
    SignedHistory history = signed();
    if (verified) {
      history.checkEntries(instance, frontier.size(), entries);
      history.checkCommands(instance, commandBytes, commands);
    }
    if (entries.isEmpty()) {
      return;
    }
    List<Tile> filled = new ArrayList<>();
    for (byte[] entry : entries) {
      frontier.append(entry, filled::add);
      if (verified) {
        history.onAppended(frontier);
      }
    }
    try {
      if (verified) {
        archive.writeCommands(commandBytes, commands);
        for (Tile tile : filled) {
          archive.write(tile);
        }
      }
    } catch (IOException | UncheckedIOException e) {
      // An exception would count as the command's result. This error stops the replica.
      throw new InternalError("the ledger's archive cannot be written: " + e.getMessage(), e);
    }
    setCommandBytes(commandBytes + commands.length);
  }

  private void setCommandBytes(long bytes) {
    commandBytes = bytes;
    usedBytes = frontier.size() * Entry.BYTES + bytes;
  }

  synchronized State state(int version) {
    return new State(frontier.size(), commandBytes, frontier.encode(), version);
  }

  synchronized void restore(State state) {
    frontier = new Frontier(state.size(), state.frontier());
    setCommandBytes(state.commandBytes());
    onReplaced();
  }

  synchronized void setVerified(boolean isVerified) {
    verified = isVerified;
    onReplaced();
  }

  private void onReplaced() {
    if (verified) {
      signed().onReplaced(frontier, commandBytes);
    }
    wantCheck();
  }

  private synchronized void wantCheck() {
    complete = false;
    checkWanted = true;
    notifyAll();
  }

  /** Any thread. */
  void sync() throws IOException {
    archive.sync();
  }

  /** Reads from the tree; returns null if a tile is missing or damaged. */
  byte @Nullable [] read(Function<Tree, byte[]> reading) {
    try {
      return reading.apply(new Tree(frontier, local));
    } catch (UncheckedIOException gap) {
      if (complete) {
        wantCheck();
      }
      return null;
    }
  }

  /** A range of the commands as the archive has it, or null. */
  byte @Nullable [] commands(long offset, long length) {
    if (offset < 0
        || length < 0
        || length > RemoteStore.MAX_PIECE_BYTES
        || offset > commandBytes - length) {
      return null;
    }
    try {
      return archive.commands(offset, (int) length);
    } catch (IOException gap) {
      return null;
    }
  }

  /** The answer to {@link Operation#OPENINGS} for one who may see these clients' calls, or null. */
  byte @Nullable [] openings(long run, Predicate<UUID> clients) {
    if (run < 0 || run > size() / Openings.RUN) {
      return null;
    }
    long first = run * Openings.RUN;
    int count = (int) Math.min(Openings.RUN, size() - first);
    return read(tree -> {
      Tile tile = tree.tile(0, first / Tile.WIDTH);
      ByteBuffer all = ByteBuffer.allocate(count * Opening.BYTES);
      for (int i = 0; i < count; i++) {
        Entry entry = Entry.decode(tile.item((int) (first % Tile.WIDTH) + i));
        if (entry.isBlinded() && clients.test(entry.context().client())) {
          // A gap must not look like a refusal, so its header becomes one that does not fit.
          byte[] header = commands(entry.commandOffset(), Opening.BYTES);
          all.put(
              i * Opening.BYTES,
              Opening.ofHeader(entry, header == null ? new byte[Opening.BYTES] : header, 0)
                  .encode());
        }
      }
      return all.array();
    });
  }

  /**
   * The answer to {@link Operation#OWN_COMMAND}, or null. Its header has the batch's seed, and
   * stays here.
   */
  byte @Nullable [] ownCommand(long index, UUID client) {
    byte[] leaf = index < 0 || index >= size() ? null : read(tree -> tree.entry(index));
    Entry entry = leaf == null ? null : Entry.decode(leaf);
    return entry != null && entry.isBlinded() && entry.context().client().equals(client)
        ? commands(entry.commandOffset() + Opening.BYTES, entry.commandLength() - Opening.BYTES)
        : null;
  }

  /** Whether the archive is checked, has no gaps, and reaches this size. */
  boolean hasAll(long size) {
    return complete && frontier.size() >= size;
  }

  /** Any thread. */
  List<String> warnings() {
    String reason = whyNotSigning;
    if (reason != null) {
      return List.of(reason);
    }
    Repair running = repair;
    return running == null ? List.of() : running.warnings();
  }

  /** The background task. It ends when it is interrupted. */
  void keepComplete() {
    Sources peers =
        new Sources(
            () ->
                host.peers().stream().<Store>map(id -> new RemoteStore(id, host::askPeer)).toList(),
            Duration.ZERO);
    try (archive) {
      while (true) {
        Frontier checked = awaitCheck();
        Repair next = new Repair(checked, archive, peers);
        repair = next;
        // In this order, because a repair would replace signed tiles by those of another history.
        if (finish(() -> compareWithSigned(checked, peers)) && isCurrent() && finish(next::run)) {
          archive.sync();
          onChecked();
        }
      }
    } catch (InterruptedException | ClosedByInterruptException e) {
      Thread.currentThread().interrupt();
    } catch (IOException e) {
      throw new Repair.WriteFailure(e);
    }
  }

  private synchronized Frontier awaitCheck() throws InterruptedException {
    while (!checkWanted || !verified) {
      long since = System.nanoTime();
      wait(RECHECK_MILLIS);
      checkWanted |= TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - since) > RECHECK_MILLIS / 2;
    }
    checkWanted = false;
    if (signed().isUnrecorded()) {
      signed().remember(state(VERSION));
      notifyAll();
    }
    return new Frontier(frontier.size(), frontier.encode());
  }

  /** Whether the state was not replaced since {@link #awaitCheck}. */
  private synchronized boolean isCurrent() {
    return !checkWanted;
  }

  /**
   * Compares a state that skipped the signed size. Its frontier authenticates the peers' tiles, so
   * they cannot fake a conflict.
   *
   * @throws UncheckedIOException if no peer has the tiles
   */
  private void compareWithSigned(Frontier checked, Sources peers) {
    long size;
    synchronized (this) {
      size = signed().size();
      if (signed().isExtended() || checked.size() < size) {
        whyNotSigning = null;
        return;
      }
    }
    byte[] root;
    try {
      root = new Tree(checked, new Sources(archive).or(peers)).root(size);
    } catch (UncheckedIOException gap) {
      whyNotSigning =
          ("it signs nothing until a peer sends entry %d of the ledger, the last one that it signed;"
                  + " if no replica has that entry, stop this one and delete %s")
              .formatted(size - 1, signed().path());
      throw gap;
    }
    synchronized (this) {
      whyNotSigning = null;
      if (isCurrent()) {
        signed().checkRoot(size, root);
      }
    }
  }

  /** Retries the gaps. Returns false when a new check is due, which finds the open ones again. */
  private boolean finish(Runnable running) throws InterruptedException {
    long began = System.nanoTime();
    for (long pause = FIRST_RETRY_MILLIS; ; pause = Math.min(2 * pause, LAST_RETRY_MILLIS)) {
      try {
        running.run();
        return true;
      } catch (UncheckedIOException noPeerHasIt) {
        if (isCheckDueAfter(pause, began)) {
          return false;
        }
      }
    }
  }

  private synchronized boolean isCheckDueAfter(long pauseMillis, long lastCheck)
      throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(pauseMillis);
    while (!checkWanted && end - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
    }
    checkWanted |= TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - lastCheck) > RECHECK_MILLIS;
    return checkWanted;
  }

  private synchronized void onChecked() {
    complete = !checkWanted;
    repair = null;
  }

  @Override
  public void close() throws IOException {
    archive.close();
  }
}
