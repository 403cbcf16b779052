package dev.lockstep.storage;

import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.crypto.Verifier;
import dev.lockstep.protocol.ledger.ProvenViews;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.view.Domains;
import dev.lockstep.protocol.view.View;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Copies the state of a group from the directory of one replica to another directory: the newest
 * checkpoint that is whole, the decisions behind it with their certificates and effect digests, the
 * chain of views, and the record of the service. The copy ends before a view that is not certified
 * yet. No vote, promise or incarnation enters its log: those belong to one replica and one life.
 * The copy is a data directory of its own, checked by {@link LogVerifier} before this returns.
 *
 * <p>The source may be that of a running replica: it is only read, and nothing is asked of it.
 */
public final class StateCopy {
  /** A running replica drops segments; then what is read has to be read again. */
  private static final int ATTEMPTS = 5;

  /** The file in which the command line records which service wrote the data. */
  static final String SERVICE_RECORD = "service.yaml";

  /** What a new ext4 volume holds. */
  static final String LOST_AND_FOUND = "lost+found";

  /** Records that are written at a time. */
  private static final int BUNDLE = 256;

  /**
   * What was copied.
   *
   * @param checkpoint instance of the checkpoint, or 0 if there was none
   * @param checkpointBytes length of the service's state in it
   * @param lastDecision the instance after which the state is
   * @param signatures number of signatures that were checked
   */
  public record Result(long checkpoint, long checkpointBytes, long lastDecision, long signatures) {}

  /** Hears how far the pieces of a rolling checkpoint are copied. */
  public interface Progress {
    /** So many pieces of 1 MiB are there, and {@code reused} of them came from an earlier copy. */
    void onPieces(long done, long reused, long total);
  }

  /** The source had more than can be read from it. */
  public static final class Incomplete extends IOException {
    private Incomplete(String message) {
      super(message);
    }
  }

  private Consumer<String> onLossOrNull;
  private Progress progress = (done, reused, total) -> {};
  private PieceFiles earlierOrNull;
  private long until = Long.MAX_VALUE;
  private long preferred;
  private long avoided;
  private boolean keepsVotes;
  private Environment environment = Environment.SYSTEM;
  private CarriedValues carried = CarriedValues.NONE;

  /** A file of a checkpoint that could not be used. */
  private Path damagedOrNull;

  private final Path source;
  private final Digest cluster;
  private final Digest configuration;
  private final ProvenViews views;
  private final CodecLimits limits;

  /**
   * @param source data directory of a replica, or an earlier copy
   * @param configuration digest of the configuration under which the copy may be used
   * @param genesis first view, by which certificates are checked
   */
  public StateCopy(
      Path source, Domains domains, Digest configuration, View genesis, Verifier verifier) {
    this(source, configuration, new ProvenViews(genesis, domains, verifier, view -> {}));
  }

  /**
   * @param source data directory of a replica, or an earlier copy
   * @param configuration digest of the configuration under which the copy may be used
   * @param views by which certificates are checked; is extended by those in the source
   */
  public StateCopy(Path source, Digest configuration, ProvenViews views) {
    this.source = source;
    this.configuration = configuration;
    this.views = views;
    cluster = views.domains().founding();
    limits = views.first().codecLimits();
  }

  /** Runs the copy's log on these threads and clocks. */
  public StateCopy in(Environment other) {
    environment = other;
    return this;
  }

  /** Reports the progress of the copy. */
  public StateCopy reporting(Progress listener) {
    progress = listener;
    return this;
  }

  /** Links the pieces that an earlier copy in this data directory has, and leaves it unchanged. */
  public StateCopy reusing(Path earlier) {
    earlierOrNull = new PieceFiles(Disk.SYSTEM, earlier);
    return this;
  }

  /** Takes this checkpoint instead of the newest, while the source has it. */
  public StateCopy preferring(long checkpoint) {
    preferred = checkpoint;
    return this;
  }

  /** Does not take this checkpoint. */
  public StateCopy avoiding(long checkpoint) {
    avoided = checkpoint;
    return this;
  }

  private List<Long> candidates(CheckpointStore store) throws IOException {
    return store.instances().stream()
        .filter(each -> each != avoided)
        .sorted(Comparator.comparing(each -> each != preferred))
        .toList();
  }

  /** Leaves out the decisions after this instance, which must not be before the checkpoint. */
  public StateCopy until(long instance) {
    until = instance;
    return this;
  }

  /** Also keeps the votes after the last decision, from which {@link CarriedValues} chooses. */
  public StateCopy keepingVotes() {
    keepsVotes = true;
    return this;
  }

  /** Has the replica of a restore start with votes for these values. */
  public StateCopy carrying(CarriedValues values) {
    carried = values;
    return this;
  }

  /** Copies as much as can be read. The listener hears what {@link Incomplete} would have said. */
  public StateCopy allowingLoss(Consumer<String> listener) {
    onLossOrNull = listener;
    return this;
  }

  /**
   * Makes the copy.
   *
   * @param replica whose data directory the copy becomes
   * @throws IOException with one sentence: if the target holds anything, the source has nothing to
   *     copy, or what was copied is not in order
   */
  public Result to(Path target, int replica) throws IOException {
    if (!isUnused(target)) {
      throw new LogException(target + " already holds a replica's data; move it away first");
    }
    for (int attempt = 1; ; attempt++) {
      try {
        return copy(target, replica);
      } catch (NoSuchFileException e) {
        if (attempt == ATTEMPTS) {
          throw new LogException(
              source + " changes faster than it can be read; stop that replica first", e);
        }
      }
    }
  }

  /**
   * As {@link #to}, for a source that must have been written under this configuration. A restore
   * copies from an earlier generation, but a backup never does.
   */
  public Result backUpTo(Path target, int replica) throws IOException {
    LogHeader header = LogHeader.read(Disk.SYSTEM, source);
    if (header != null
        && header.state() != LogHeader.State.CREATED
        && !header.configuration().equals(configuration)) {
      throw new LogException(
          source + ": " + LogVerifier.otherConfiguration(header.configuration(), configuration));
    }
    return to(target, replica);
  }

  /** Whether a copy could be made there: nothing is there, or only what {@code init} makes. */
  public static boolean isUnused(Path target) throws IOException {
    if (!Files.exists(target)) {
      return true;
    }
    LogHeader header = LogHeader.read(Disk.SYSTEM, target);
    for (String name : Disk.SYSTEM.list(target)) {
      boolean made =
          name.equals(DirectoryLock.NAME)
              || name.equals(SERVICE_RECORD)
              || isBesideState(name)
              || name.equals(LogHeader.NAME) && header != null;
      if (!made) {
        return false;
      }
    }
    return header == null || header.state() == LogHeader.State.CREATED;
  }

  private static boolean isBesideState(String name) {
    return name.equals(LOST_AND_FOUND) || name.equals(RestoreRequest.UNFINISHED);
  }

  /** A directory of a replica that never started, and nothing else. */
  private void begin(Path target, int replica) throws IOException {
    LogHeader header = LogHeader.read(Disk.SYSTEM, target);
    if (header != null && !header.configuration().equals(configuration)) {
      // What 'init' made, for the generation before.
      Files.delete(target.resolve(LogHeader.NAME));
      header = null;
    }
    if (header == null) {
      ReplicaLog.create(target, configuration, replica);
    }
  }

  /** After the log was closed: nothing of a copy that failed is left, and it can be tried again. */
  private void undo(Path target, int replica) throws IOException {
    for (String name : Disk.SYSTEM.list(target)) {
      if (!isBesideState(name)) {
        try (Stream<Path> files = Files.walk(target.resolve(name))) {
          for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
            Files.delete(file);
          }
        }
      }
    }
    ReplicaLog.create(target, configuration, replica);
  }

  private Result copy(Path target, int replica) throws IOException {
    boolean existed = Files.exists(target);
    begin(target, replica);
    // The lock of the log guards the checkpoints too. Whose is another process's is not touched.
    Writer log = new Writer(target, replica);
    try {
      Result made = fill(target, replica, log);
      log.close();
      return made;
    } catch (IOException | RuntimeException e) {
      try {
        log.close();
      } catch (IOException closing) {
        e.addSuppressed(closing);
      }
      undo(target, replica);
      if (!existed) {
        empty(target);
      }
      throw e;
    }
  }

  private static void empty(Path target) throws IOException {
    Files.deleteIfExists(target.resolve(LogHeader.NAME));
    Files.deleteIfExists(target.resolve(DirectoryLock.NAME));
    Files.delete(target);
  }

  private Result fill(Path target, int replica, Writer log) throws IOException {
    CheckpointStore from = new CheckpointStore(Disk.SYSTEM, source, cluster);
    CheckpointStore to = CheckpointStore.open(target, cluster);
    // First, because it takes long and a running replica truncates its log meanwhile.
    PieceCopy pieces = new PieceCopy(from, to, earlierOrNull, progress);
    pieces.run(() -> candidates(from));
    damagedOrNull = pieces.lacking();
    LogReader reader = new LogReader(source, limits);
    views.extend(reader.certifiedViews());
    views.chain().forEach(view -> log.append(new Record.Certified(view)));
    copyServiceRecord(target);
    List<Long> published = from.instances();
    long checkpoint = 0;
    long bytes = 0;
    try (CheckpointReader newest = newest(from, to)) {
      if (newest != null) {
        checkpoint = newest.manifest().instance();
        bytes = newest.manifest().totalBytes();
        copy(newest, to);
      }
    }
    log.next = checkpoint + 1;
    // An end that was cut off or zeroed looks like the end of the log.
    log.highest = LogSummary.read(Disk.SYSTEM, source, limits).decided();
    reader.read(log);
    if (log.problem != null) {
      log.problem = null;
      reader.read(log); // a running replica may have been starting a segment
    }
    carried.votesOf(replica, views).forEach(log::append);
    log.finish();
    requireWhole(log, published, from);
    if (keepsVotes) {
      log.votes.write(target, log.next);
    }
    if (log.next == 1) {
      throw new LogException.Empty(
          source + " holds neither an intact checkpoint nor a log that starts at instance 1");
    }
    // The checkpoint's own digest shows how far the service got, if it failed in the next instance.
    EffectFiles.copy(source, target, checkpoint, log.next - 1);
    LogVerifier.Report report = LogVerifier.verify(target, configuration, views);
    if (!report.isInOrder()) {
      throw new LogException(
          "what was copied from "
              + source
              + " failed verification ("
              + report.summary()
              + "); take it from another replica");
    }
    return new Result(checkpoint, bytes, log.next - 1, report.signatures());
  }

  /** The copy must reach every decision and checkpoint of which the source has a trace. */
  private void requireWhole(Writer log, List<Long> checkpoints, CheckpointStore from)
      throws IOException {
    long reached = checkpoints.stream().reduce(log.highest, Math::max);
    if (log.isAtUncertifiedView
        || log.next > until
        || (log.problem == null && log.next > reached)) {
      return;
    } else if (!from.instances().equals(checkpoints)) {
      throw new NoSuchFileException("its log was truncated meanwhile");
    }
    String loss =
        "%s can be read only up to instance %d: %s"
            .formatted(
                source,
                log.next - 1,
                log.problem != null
                    ? log.problem
                    : "it reached instance "
                        + reached
                        + ", but "
                        + (damagedOrNull == null ? "a checkpoint or a segment" : damagedOrNull)
                        + " is missing or damaged");
    if (onLossOrNull == null) {
      throw new Incomplete(loss);
    }
    onLossOrNull.accept(loss);
  }

  private void copyServiceRecord(Path target) throws IOException {
    Path record = source.resolve(SERVICE_RECORD);
    if (Files.exists(record)) {
      try (DiskFile file = Disk.SYSTEM.create(target.resolve(SERVICE_RECORD))) {
        file.write(ByteBuffer.wrap(Files.readAllBytes(record)), 0);
        file.force();
      }
    }
  }

  private CheckpointReader newest(CheckpointStore store, CheckpointStore to) throws IOException {
    for (long instance : candidates(store)) {
      CheckpointReader reader = store.open(instance);
      if (reader != null) {
        if ((reader.isShared() ? to.hasPiecesOf(reader) : CheckpointStore.isWhole(reader))
            && CheckpointViews.areProven(reader.manifest().head(), views)) {
          return reader;
        }
        reader.close();
      }
      damagedOrNull = damagedOrNull == null ? store.path(instance) : damagedOrNull;
    }
    return null;
  }

  private void copy(CheckpointReader from, CheckpointStore to) throws IOException {
    try (CheckpointWriter writer =
            to.withPieceSize(from.manifest().pieceSize()).begin(from.manifest().instance());
        InputStream content = from.content()) {
      if (from.isShared()) {
        // The last piece is copied, because it may be a short one.
        List<Digest> pieces = from.manifest().pieces();
        if (!pieces.isEmpty()) {
          writer.append(pieces.subList(0, pieces.size() - 1));
          writer.content().write(to.files().get(pieces.get(pieces.size() - 1)));
        }
      } else {
        content.transferTo(writer.content());
      }
      writer.complete(CheckpointViews.withRestoredView(from.manifest().head(), views));
      writer.publish();
    }
  }

  /** Takes the unbroken run of decisions from one instance on. */
  private final class Writer implements LogReader.Visitor, AutoCloseable {
    private final ReplicaLog log;
    private final List<Throwable> failures = new ArrayList<>();
    private final UndecidedVotes votes = new UndecidedVotes(views.first().window());
    private long next;
    private long ticket;
    private int unwritten;
    private long highest;
    private boolean isAtUncertifiedView;

    /**
     * The first one behind the last decision that was taken, or null. It may hide further
     * decisions.
     */
    private String problem;

    Writer(Path target, int replica) throws IOException {
      LogListener listener =
          new LogListener() {
            @Override
            public void onDurable(long confirmed) {
              // The end of the log says it of everything.
            }

            @Override
            public void onFailure(Throwable cause) {
              synchronized (failures) {
                failures.add(cause);
              }
            }
          };
      log =
          ReplicaLog.open(
              target,
              LogConfig.of(cluster, configuration, replica, LogMode.MEMORY, limits).in(environment),
              listener);
      log.start();
    }

    @Override
    public void onEntry(LogReader.Entry entry) throws IOException {
      if (!(entry.record() instanceof Record.Decided decided)) {
        votes.onRecord(entry.record(), next);
        return;
      }
      long instance = decided.batch().instance();
      if (!decided.certificate().digest().equals(decided.batch().digest())) {
        onProblem(
            "the decision at byte "
                + entry.offset()
                + " of "
                + Segment.name(entry.segment())
                + " does not fit its certificate");
        return;
      }
      highest = Math.max(highest, instance);
      problem = instance <= next ? null : problem;
      if (instance == next) {
        isAtUncertifiedView = decided.batch().header().view() > views.newest().id();
        if (next > until || isAtUncertifiedView) {
          return;
        }
        next++;
        append(decided);
        if (++unwritten == BUNDLE) {
          finish();
        }
      }
    }

    void append(Record record) {
      log.append(++ticket, record);
    }

    @Override
    public void onProblem(String found) {
      problem = problem == null ? found : problem;
    }

    @Override
    public void onTorn(String found) {
      // The end of a log that is being written. Anywhere else, the next segment shows the gap.
    }

    void finish() throws IOException {
      log.flush();
      unwritten = 0;
      synchronized (failures) {
        if (!failures.isEmpty()) {
          throw new LogException(
              "the copy cannot be written: " + failures.get(0).getMessage(), failures.get(0));
        }
      }
    }

    @Override
    public void close() throws IOException {
      log.close();
    }
  }
}
