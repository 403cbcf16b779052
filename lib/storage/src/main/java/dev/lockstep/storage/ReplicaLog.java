package dev.lockstep.storage;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.port.StartState;
import dev.lockstep.protocol.record.Record;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongSupplier;

/**
 * The vote file and decision log of one replica: an append-only sequence of records in segments of
 * a directory (RULES 25-27). The format is described in {@code docs/internals/storage.md}.
 *
 * <pre>
 *   log = ReplicaLog.open(directory, config, listener);
 *   replica.start(log.start(), ...);
 *   loop: events -> actions -> log.append(ticket, record)*; confirmed = log.flush();
 *         replica.onPersisted(confirmed) if that is more than before
 *   listener.onDurable(ticket), on another thread -> an event of the loop -> replica.onPersisted
 * </pre>
 *
 * <p>In {@link LogMode#DURABLE} a thread of the log writes and forces everything that was handed
 * over while it was busy ({@link GroupCommit}), and the listener hears of it. In the other modes
 * {@link #flush} writes on the owner's thread, and what it returns may be confirmed at once; only
 * what follows a record that is always synced has to wait for the log's thread and the listener
 * ({@link BackgroundForce}).
 *
 * <p>Threads: {@link #start}, {@link #append}, {@link #flush} and {@link #close} belong to one
 * owner thread; all else may be called by any. The owner must not be interrupted: the Java platform
 * answers that by closing the file, which is a failure.
 *
 * <p>After the first failure nothing is written or confirmed any more; {@link
 * LogListener#onFailure} tells.
 */
public final class ReplicaLog implements Closeable {
  /** A replica goes on delivering while its disk hangs. It must stop before its heap is full. */
  private static final long MAX_QUEUED_BYTES = Runtime.getRuntime().maxMemory() / 3;

  private final LogListener listener;
  private final DirectoryLock directoryLock;
  private final DecisionIndex index;
  private final boolean fresh;
  private volatile String loss;
  private final LogRepair repair;
  private final LogUpkeep upkeep;

  /** The last ordinal that may have been confirmed. */
  private final LongSupplier confirmed;

  private final ConcurrentSkipListMap<Long, Segment> segments = new ConcurrentSkipListMap<>();
  private final LogMonitor monitor;
  private final LogReads reads;
  private final LogTruncation truncation;
  private final SegmentCloser closer;
  private final LogThread thread;
  private final Environment environment;

  /** What the owner handed over since the last flush. */
  private List<LogMonitor.Item> bundle = new ArrayList<>();

  private boolean started;

  /**
   * Makes the vote file of a new replica: to be called once, by {@code init}, never to replace one
   * that was lost (RULES 27). Returns when it is on the disk itself.
   *
   * @param configuration digest of the configuration under which the replica is to run
   */
  public static void create(Path directory, Digest configuration, int replica) throws IOException {
    create(Disk.SYSTEM, directory, configuration, replica);
  }

  /** Whether a replica was made in this folder, or has run there and lost its vote file since. */
  public static boolean exists(Path directory) {
    return Files.exists(directory.resolve(LogHeader.NAME)) || CommandMarker.exists(directory);
  }

  static void create(Disk disk, Path directory, Digest configuration, int replica)
      throws IOException {
    PrivateFolder.ensure(directory);
    DirectoryLock held = DirectoryLock.take(directory);
    try {
      if (Files.exists(directory.resolve(LogHeader.NAME))) {
        throw new LogException(
            directory + " already holds a replica's log; choose another directory");
      }
      new LogHeader(
              configuration,
              replica,
              LogHeader.State.CREATED,
              LogMode.DURABLE,
              1,
              0,
              0,
              "never started")
          .write(disk, directory);
      Path parent = directory.toAbsolutePath().getParent();
      if (parent != null) {
        disk.syncDirectory(parent);
      }
    } finally {
      held.close();
    }
  }

  /** Whether a process has the log in this directory open. Changes nothing. */
  public static boolean isInUse(Path directory) throws IOException {
    if (!Files.exists(directory.resolve(DirectoryLock.NAME))) {
      return false;
    }
    try {
      DirectoryLock.take(directory).close();
      return false;
    } catch (LogException e) {
      return true;
    }
  }

  /**
   * Opens the log in a directory, repairs what a crash left, and takes it for this process. A
   * directory without a readable vote file is a loss, not an error.
   *
   * @throws LogException if the directory cannot be used, with a sentence that says why
   */
  public static ReplicaLog open(Path directory, LogConfig config, LogListener listener)
      throws IOException {
    return open(Disk.SYSTEM, directory, config, listener);
  }

  /** The same, but a damaged log is repaired from the source instead of being cut at the damage. */
  public static ReplicaLog open(
      Path directory, LogConfig config, LogListener listener, DecisionSource sourceOrNull)
      throws IOException {
    return open(Disk.SYSTEM, directory, config, listener, sourceOrNull);
  }

  static ReplicaLog open(Disk disk, Path directory, LogConfig config, LogListener listener)
      throws IOException {
    return open(disk, directory, config, listener, null);
  }

  static ReplicaLog open(
      Disk disk,
      Path directory,
      LogConfig config,
      LogListener listener,
      DecisionSource sourceOrNull)
      throws IOException {
    PrivateFolder.ensure(directory);
    DirectoryLock held = DirectoryLock.take(directory);
    try {
      LogRepair repair = new LogRepair(disk, directory, config);
      repair.finish();
      LogRecovery recovery = new LogRecovery(disk, directory, config);
      try {
        return new ReplicaLog(
            disk, directory, config, listener, held, recovery, recovery.run(sourceOrNull == null));
      } catch (LogRepair.Needed damage) {
        boolean isLost = repair.run(damage, sourceOrNull);
        recovery = new LogRecovery(disk, directory, config);
        ReplicaLog log =
            new ReplicaLog(disk, directory, config, listener, held, recovery, recovery.run(true));
        log.loss = isLost ? directory + ": " + damage.getMessage() : log.loss;
        return log;
      }
    } catch (IOException | RuntimeException e) {
      held.close();
      throw e;
    }
  }

  private ReplicaLog(
      Disk disk,
      Path directory,
      LogConfig config,
      LogListener listener,
      DirectoryLock directoryLock,
      LogRecovery recovery,
      LogHeader header)
      throws IOException {
    this.listener = listener;
    this.directoryLock = directoryLock;
    environment = config.environment();
    index = recovery.index();
    fresh = recovery.isFresh();
    loss = recovery.loss();
    Segment last = null;
    for (Segment segment : recovery.segments()) {
      segments.put(segment.number(), segment);
      last = segment;
    }
    boolean durable = config.mode() == LogMode.DURABLE;
    monitor = new LogMonitor(recovery.lastOrdinal(), BackgroundForce.UNFORCED_BYTES);
    reads = new LogReads(segments, index, config.limits());
    LogForce force =
        new LogForce(
            disk,
            directory,
            segments,
            monitor,
            durable ? monitor::confirmForced : monitor::confirmForcedBarriers,
            listener,
            environment::nanoTime,
            recovery.lastOrdinal());
    LogAppender appender =
        new LogAppender(
            disk,
            directory,
            config,
            index,
            new AppenderHost(force),
            recovery.standing(),
            recovery.votes(),
            last,
            recovery.end(),
            recovery.lastNumber(),
            recovery.lastOrdinal());
    for (DecisionIndex.Position position : recovery.undecided()) {
      if (reads.read(position) instanceof Record.Wrote wrote) {
        appender.remember(wrote, position.segment(), position.offset());
      }
    }
    closer = new SegmentCloser(disk, environment, this::fail);
    truncation =
        new LogTruncation(
            disk, directory, segments, index, monitor, appender, force, closer, header);
    repair = new LogRepair(disk, directory, config);
    upkeep = new LogUpkeep(disk, directory, config, segments, appender, force, truncation);
    confirmed = durable ? force::synced : monitor::writtenOrdinal;
    thread =
        new LogThread(
            environment,
            monitor,
            alarm ->
                durable
                    ? new GroupCommit(monitor, appender, force, environment::nanoTime, alarm)
                    : new BackgroundForce(
                        config, monitor, appender, force, environment::nanoTime, alarm, this::fail),
            force,
            truncation,
            this::fail);
  }

  private final class AppenderHost implements LogAppender.Host {

    private final LogForce force;

    AppenderHost(LogForce force) {
      this.force = force;
    }

    @Override
    public long synced() {
      return force.synced();
    }

    @Override
    public long nonce() {
      return environment.randomLong();
    }

    @Override
    public void onBegun(Segment segment) {
      segments.put(segment.number(), segment);
      monitor.begun(segment);
      // The segment just before may be unsynced, and a lagging peer may still ask for it.
      Segment older = segments.get(segment.number() - 2);
      if (older != null) {
        closer.evict(older);
      }
    }

    @Override
    public void onWritten(Segment segment) {
      monitor.touched(segment);
    }
  }

  /** Why the votes count as lost, in one sentence, or null if they do not. */
  public String loss() {
    return loss;
  }

  public LogUpkeep upkeep() {
    return upkeep;
  }

  /** All that was found. See {@link #start(long)}. */
  public StartState start() throws IOException {
    return start(0);
  }

  /**
   * What was found, for the replica's start event; to be called once, before the first append.
   *
   * @param covered instance up to which a checkpoint makes the records of instances superfluous, or
   *     0; they are left out
   */
  public StartState start(long covered) throws IOException {
    return start(covered, 0);
  }

  /**
   * The same, with the WROTE records of those of the last {@code window} covered instances that
   * have no decision here. A state transfer has passed them, and peers may need their values.
   */
  public StartState start(long covered, int window) throws IOException {
    if (started) {
      throw new IllegalStateException("the log was started already");
    }
    if (Math.min(covered, index.first() - 1) > droppedVotes()) {
      repair.forgetDroppedVotes(); // a truncation would have dropped them too
    }
    List<Record> records = fresh ? List.of() : reads.replay(covered, window);
    started = true;
    thread.start();
    return new StartState(
        loss != null
            ? StartState.Kind.LOST
            : fresh ? StartState.Kind.FRESH : StartState.Kind.INTACT,
        records);
  }

  /**
   * The instance up to which a repair has dropped the votes, or 0. The replica must be silent below
   * it.
   */
  public long droppedVotes() throws IOException {
    return repair.droppedVotes();
  }

  /**
   * Hands a record over; nothing happens before {@link #flush}. Tickets ascend. Owner thread.
   *
   * <p>After a failure this does nothing.
   */
  public void append(long ticket, Record record) {
    bundle.add(new LogMonitor.Item(ticket, record));
  }

  /**
   * To be called at the end of each bundle of events. Returns the highest ticket that is confirmed
   * now, 0 if none is; the listener tells about further ones. Owner thread.
   */
  public long flush() {
    if (!started) {
      throw new IllegalStateException("start() comes before flush()");
    }
    List<LogMonitor.Item> items = bundle;
    if (items.isEmpty()) {
      return monitor.confirmed();
    }
    bundle = new ArrayList<>();
    if (monitor.queuedBytes() > MAX_QUEUED_BYTES) {
      fail(
          new IOException(
              "the disk hangs or is too slow: "
                  + (monitor.queuedBytes() >> 20)
                  + " MiB of records wait for it"));
    }
    return thread.flush(items);
  }

  /**
   * Makes each start a loss until the next MUTED record. Returns when that is on the disk. Owner
   * thread.
   */
  public void loseVotes() {
    try {
      truncation.markLost(confirmed.getAsLong() + 1);
    } catch (IOException e) {
      fail(e);
    }
  }

  /** The highest ticket that is as durable as the mode demands. */
  public long confirmedTicket() {
    return monitor.confirmed();
  }

  /** The failure that ended the log, or null. */
  public Throwable failure() {
    return monitor.failure();
  }

  private void fail(Throwable cause) {
    if (monitor.fail(cause)) {
      if (cause instanceof SegmentPresence.Gone) {
        try {
          truncation.markConfirmed(confirmed.getAsLong());
        } catch (IOException e) {
          cause.addSuppressed(e);
        }
      }
      listener.onFailure(cause);
    }
  }

  /**
   * Drops the segments that hold only records of instances below this one. To be called only once a
   * checkpoint at {@code instance - 1} or later is complete on the disk (RULES 26). Any thread; the
   * result is complete when the files are gone.
   */
  public CompletableFuture<Void> truncateBelow(long instance) {
    CompletableFuture<Void> done = monitor.wantTruncation(instance);
    thread.wake();
    return done;
  }

  /** First decision of the unbroken run that was written last; one behind the last if none. */
  public long firstDecision() {
    return index.first();
  }

  /** Last decision of that run. */
  public long lastDecision() {
    return index.last();
  }

  /** The last decision that follows this instance without a gap; itself if there is none. */
  public long lastDecisionAfter(long instance) {
    return index.lastAfter(instance);
  }

  /** The first decision from which all up to this instance are here; the next one if none is. */
  public long firstDecisionUpTo(long instance) {
    return index.firstUpTo(instance);
  }

  /**
   * Decisions of a range of instances, in order and without a gap, read from the disk: at least one
   * if it is there, then as many as fit. Empty if the log does not reach back so far, or not yet so
   * far. Any thread.
   *
   * @param mostBytes about how much memory they take together
   */
  public List<Record.Decided> readDecisions(long from, long to, long mostBytes) throws IOException {
    return reads.decisions(from, to, mostBytes);
  }

  /**
   * One decision, also from before a gap, or null. It may be a peer's last good copy. Any thread.
   */
  public Record.Decided decisionOrNull(long instance) throws IOException {
    DecisionIndex.Position position = index.find(instance);
    return position != null && reads.read(position) instanceof Record.Decided decided
        ? decided
        : null;
  }

  /**
   * Ends the log in order: all that was handed over is written, synced and confirmed, and the mark
   * of a clean shutdown is set. After a failure it only lets go of the files. Owner thread.
   */
  @Override
  public void close() throws IOException {
    if (started) {
      flush();
    }
    if (!monitor.close()) {
      return;
    }
    try {
      if (started) {
        join();
      }
      if (failure() == null) {
        truncation.markClean();
        upkeep.summarize();
      }
    } finally {
      upkeep.close();
      for (Segment segment : segments.values()) {
        segment.release();
      }
      directoryLock.close();
    }
  }

  private void join() throws IOException {
    try {
      thread.finish();
      closer.finish();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LogException("interrupted while the log was being closed", e);
    }
  }
}
