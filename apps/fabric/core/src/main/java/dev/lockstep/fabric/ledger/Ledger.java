package dev.lockstep.fabric.ledger;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.hyperledger.fabric.protos.common.Block;

/**
 * The chain of one channel: on disk from block 0 on, the newest blocks in memory too. One thread at
 * a time appends; any number read and wait.
 */
public final class Ledger implements Closeable {
  /** Of the newest blocks, so much is in memory: those who follow the chain read no disk. */
  private static final long RECENT_BYTES = 16L << 20;

  /** After so many bytes, or so much time, what was appended is synced to the disk. */
  private static final long UNSYNCED_BYTES = 8L << 20;

  private static final long UNSYNCED_NANOS = 1_000_000_000L;

  private final String channel;
  private final BlockFile file;
  private final Map<Long, StoredBlock> recent = new ConcurrentHashMap<>();
  private final Set<Runnable> watchers = ConcurrentHashMap.newKeySet();
  private long recentBytes;
  private long oldestRecent;
  private long unsyncedBytes;
  private long syncedNanos = System.nanoTime();
  private volatile long height;
  private volatile Amendment amendment = block -> block;
  private boolean closed;

  /** Changes a block on its way to a reader, and not on the disk. */
  @FunctionalInterface
  public interface Amendment {
    StoredBlock apply(StoredBlock block) throws IOException;
  }

  private Ledger(String channel, BlockFile file) {
    this.channel = channel;
    this.file = file;
    height = file.height();
    oldestRecent = height;
  }

  /**
   * Opens the chain of a channel in a folder of its own, or begins one with the genesis block.
   *
   * @param genesis block 0, whose bytes are kept as they are
   * @throws IOException if the folder cannot be used, or holds another channel's chain
   */
  public static Ledger open(String channel, Path folder, byte[] genesis) throws IOException {
    if (genesis.length == 0) {
      throw new IOException("the genesis block of channel " + channel + " is empty");
    }
    BlockFile file = BlockFile.open(folder);
    try {
      if (file.height() == 1 && file.read(0).bytes().length == 0) {
        // Frontends of earlier releases stored an empty answer of the group as block 0.
        file.truncate(0);
      }
      StoredBlock first = new StoredBlock(0, genesis, true);
      if (file.height() == 0) {
        file.append(first);
        file.sync();
      } else if (!file.read(0).equals(first) && !content(file.read(0)).equals(content(first))) {
        throw new IOException(
            folder
                + " holds a chain that begins with another genesis block than that of channel "
                + channel
                + "; give it a folder of its own");
      }
      return new Ledger(channel, file);
    } catch (IOException | RuntimeException e) {
      file.close();
      throw e;
    }
  }

  /**
   * Opens a chain that was copied into the folder, whatever its genesis block is.
   *
   * @throws IOException if the folder cannot be used or holds no block
   */
  public static Ledger openExisting(String channel, Path folder) throws IOException {
    BlockFile file = BlockFile.open(folder);
    if (file.height() == 0) {
      file.close();
      throw new IOException(folder + " holds no block; move it away");
    }
    return new Ledger(channel, file);
  }

  public String channel() {
    return channel;
  }

  /** Number of the next block; at least 1, for the genesis block is always there. */
  public long height() {
    return height;
  }

  /**
   * Appends the next block and wakes who waits for it. It survives the end of the process from here
   * on, and that of the machine after {@link #sync}.
   *
   * @throws IOException if the disk fails; nothing may be appended after that
   */
  public synchronized void append(StoredBlock block) throws IOException {
    stage(block);
    publish();
  }

  /** Appends the next block, which no reader sees before {@link #commit}. */
  public synchronized void stage(StoredBlock block) throws IOException {
    file.append(block);
    recent.put(block.number(), block);
    recentBytes += block.bytes().length;
    while (recentBytes > RECENT_BYTES && oldestRecent < block.number()) {
      recentBytes -= recent.remove(oldestRecent++).bytes().length;
    }
    unsyncedBytes += block.bytes().length;
    if (unsyncedBytes >= UNSYNCED_BYTES || System.nanoTime() - syncedNanos > UNSYNCED_NANOS) {
      sync();
    }
  }

  /** Makes the staged blocks durable, and then shows them to readers. */
  public synchronized void commit() throws IOException {
    if (unsyncedBytes > 0) {
      file.syncBlocks();
    }
    publish();
  }

  private void publish() {
    height = file.height();
    watchers.forEach(Runnable::run);
  }

  /** Waits until everything appended is on the disk. */
  public synchronized void sync() throws IOException {
    if (unsyncedBytes > 0) {
      file.sync();
      unsyncedBytes = 0;
    }
    syncedNanos = System.nanoTime();
  }

  /**
   * The block with this number.
   *
   * @throws IllegalArgumentException if there is none yet
   * @throws IOException with one sentence, if it cannot be read
   */
  public StoredBlock block(long number) throws IOException {
    if (number < 0 || number >= height) {
      throw new IllegalArgumentException("no block " + number + " at height " + height);
    }
    StoredBlock inMemory = recent.get(number);
    return inMemory != null ? inMemory : file.read(number);
  }

  /** The same block as it is sent to others. */
  public StoredBlock served(long number) throws IOException {
    return amendment.apply(block(number));
  }

  /** Sets what {@link #served} does to blocks. */
  public void amendWith(Amendment amendment) {
    this.amendment = amendment;
  }

  /** The folder that holds the chain. */
  public Path folder() {
    return file.folder();
  }

  /**
   * Moves the blocks from this number on into a file of their own, so that they can be appended
   * again. Only before anybody reads.
   *
   * @return that file
   */
  public synchronized Path setAsideFrom(long number) throws IOException {
    Path copy = file.copyFrom(number);
    file.truncate(number);
    recent.clear();
    recentBytes = 0;
    oldestRecent = number;
    height = number;
    return copy;
  }

  /** Calls this after each append, on the appending thread; it must not block. */
  public void watch(Runnable watcher) {
    watchers.add(watcher);
  }

  public void unwatch(Runnable watcher) {
    watchers.remove(watcher);
  }

  @Override
  public synchronized void close() throws IOException {
    if (!closed) {
      closed = true;
      sync();
      file.close();
    }
  }

  /** No hash covers the metadata of a genesis block, and a takeover leaves it out. */
  private static Block content(StoredBlock genesis) throws IOException {
    return Block.parseFrom(genesis.bytes()).toBuilder().clearMetadata().build();
  }
}
