package dev.lockstep.simulator.machine;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.ledger.ProvenViews;
import dev.lockstep.protocol.port.Checkpoint;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.simulator.disk.Device;
import dev.lockstep.simulator.disk.Volume;
import dev.lockstep.simulator.plan.RunConfig;
import dev.lockstep.storage.CheckpointReader;
import dev.lockstep.storage.CheckpointStore;
import dev.lockstep.storage.Environment;
import dev.lockstep.storage.LogConfig;
import dev.lockstep.storage.LogListener;
import dev.lockstep.storage.LogMode;
import dev.lockstep.storage.LogReader;
import dev.lockstep.storage.ReplicaLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The data folder of one machine, as the world outside its processes sees it: what it holds, and
 * what can happen to it.
 */
@NullMarked
public final class DataFolder {
  private static final String NAME = "data";
  private static final List<Integer> SEGMENT_BYTES = List.of(4 << 10, 8 << 10, 32 << 10);
  private static final int FORCE_INTERVAL_MILLIS = 200;

  interface Access<T> {
    T run() throws IOException;
  }

  private final World world;
  private final int replica;
  private final Volume volume;
  private final Path path;
  private int boots;

  /** Bits have flipped, and no start has ended since. */
  private boolean isDamaged;

  /** The power has failed, and no start has ended since. */
  private boolean hasRebooted;

  DataFolder(World world, int replica) {
    this(world, replica, new Volume(world::now));
    access(() -> {
      ReplicaLog.create(path, RunConfig.CLUSTER, replica);
      return path;
    });
  }

  private DataFolder(World world, int replica, Volume volume) {
    this.world = world;
    this.replica = replica;
    this.volume = volume;
    path = volume.mount().resolve(NAME);
  }

  /** A folder on another disk with what this one holds now. */
  DataFolder copy() {
    return copyFor(replica);
  }

  /** The same as another replica's, once its log is {@linkplain #rewrite rewritten}. */
  DataFolder copyFor(int owner) {
    DataFolder copy = new DataFolder(world, owner, snapshot());
    copy.isDamaged = isDamaged;
    copy.hasRebooted = hasRebooted;
    return copy;
  }

  static <T> T access(Access<T> access) {
    try {
      return access.run();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  int replica() {
    return replica;
  }

  /** The folder for a process. */
  Path mount(Device device) {
    return volume.mount(device).resolve(NAME);
  }

  /** The folder for calls that take no time. */
  public Path path() {
    return path;
  }

  LogConfig logConfig() {
    RunConfig config = world.config();
    LogMode relaxed = (config.seed() & 2) == 0 ? LogMode.MEMORY : LogMode.ASYNC;
    return new LogConfig(
        RunConfig.CLUSTER,
        RunConfig.CLUSTER,
        replica,
        config.durable() ? LogMode.DURABLE : relaxed,
        config.view().codecLimits(),
        SEGMENT_BYTES.get(Math.floorMod(config.seed(), SEGMENT_BYTES.size())),
        FORCE_INTERVAL_MILLIS,
        "boot " + boots,
        Environment.SYSTEM);
  }

  /** A process is about to start. */
  void catchUp() {
    volume.catchUp();
  }

  // ---- what it holds

  private LogReader reader() {
    return new LogReader(path, world.config().view().codecLimits());
  }

  /** All that can be read of the log. */
  List<LogReader.Entry> entries() {
    List<LogReader.Entry> entries = new ArrayList<>();
    LogReader.Visitor visitor =
        new LogReader.Visitor() {
          @Override
          public void onEntry(LogReader.Entry entry) {
            entries.add(entry);
          }

          @Override
          public void onProblem(String problem) {
            // The replica's own start judges that.
          }
        };
    return access(() -> {
      if (Files.exists(path)) {
        reader().read(visitor);
      }
      return entries;
    });
  }

  /** The records of the log, each once. */
  public List<Record> records() {
    List<LogReader.Entry> entries = entries();
    return entries.stream()
        .filter(each ->
            each.form() != LogReader.Form.REPEATED || each.segment() == entries.get(0).segment())
        .map(LogReader.Entry::record)
        .filter(Objects::nonNull)
        .toList();
  }

  /** Up to this ordinal, damage costs no votes. */
  long settled() {
    return access(reader()::settled);
  }

  /** The instances of the published checkpoints, ascending. */
  public List<Long> checkpoints() {
    return files(".ckpt").stream()
        .map(each -> Long.valueOf(each.getFileName().toString().replaceAll("\\D", "")))
        .toList();
  }

  private List<Path> files(String suffix) {
    return access(() -> {
      if (!Files.exists(path)) {
        return List.of();
      }
      try (Stream<Path> files = Files.list(path)) {
        return files.filter(each -> each.toString().endsWith(suffix)).toList();
      }
    });
  }

  /** The oldest published checkpoint at or after this instance, or 0. */
  long oldestCheckpointFrom(long instance) {
    return checkpoints().stream().filter(each -> each >= instance).findFirst().orElse(0L);
  }

  /** Null if it is not there. */
  @Nullable Checkpoint checkpoint(long instance) {
    return access(
            () -> {
              try (CheckpointReader reader =
                  CheckpointStore.read(path, RunConfig.CLUSTER, instance)) {
                return Optional.ofNullable(reader)
                    .map(CheckpointReader::manifest)
                    .map(each ->
                        new Checkpoint(instance, each.head(), each.totalBytes(), each.pieces()));
              }
            })
        .orElse(null);
  }

  /** The hash of a checkpoint that is there. */
  Digest stateHash(long instance) {
    return access(() -> {
      try (CheckpointReader reader = CheckpointStore.read(path, RunConfig.CLUSTER, instance)) {
        return reader.manifest().stateHash();
      }
    });
  }

  /** The views that its log proves. */
  ProvenViews views() {
    return world.proofs().extend(access(reader()::certifiedViews));
  }

  /** A piece of the content of a checkpoint that is there. */
  Bytes piece(long instance, int piece) {
    return access(() -> {
      try (CheckpointReader reader = CheckpointStore.read(path, RunConfig.CLUSTER, instance)) {
        return new Bytes(reader.piece(piece));
      }
    });
  }

  // ---- what happens to it while no process runs

  /** Without a source of chance, nothing survives that is not synced. */
  void cutPower(@Nullable SplittableRandom random) {
    volume.cutPower(random);
    hasRebooted = true;
    // After a reboot, nothing tells damage to the last synced record from a torn write.
    boots += isDamaged && world.config().durable() ? 0 : 1;
  }

  /** The disk is replaced by an empty one. */
  void lose() {
    volume.replaceWith(new Volume(world::now));
    isDamaged = false;
  }

  /** All that it holds now, as a snapshot of the machine would. */
  public Volume snapshot() {
    return volume.snapshot();
  }

  void putBack(Volume copy) {
    volume.replaceWith(copy);
    isDamaged = false;
  }

  /** Whether it has no checkpoint and no record. */
  boolean isEmpty() {
    return files(".ckpt").isEmpty() && files(".seg").isEmpty();
  }

  /** Whether neither damage nor a loss of unsynced data has happened since the last start. */
  boolean isSound() {
    return !isDamaged && !hasRebooted;
  }

  /** Whether its log lacks a decision after the newest checkpoint, as it does during a transfer. */
  boolean hasGap() {
    long newest = checkpoints().stream().reduce(0L, Math::max);
    LongSummaryStatistics after =
        records().stream()
            .filter(Record.Decided.class::isInstance)
            .mapToLong(each -> ((Record.Decided) each).batch().instance())
            .filter(each -> each > newest)
            .distinct()
            .summaryStatistics();
    return after.getCount() > 0 && after.getMax() > newest + after.getCount();
  }

  public boolean isDamaged() {
    return isDamaged;
  }

  void onRepaired() {
    hasRebooted = false;
    isDamaged = false;
  }

  /** Changes a byte to another one, and never to the zero that an unwritten place holds. */
  private void flip(Path file, long position) {
    access(() -> {
      try (FileChannel channel =
          FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
        ByteBuffer one = ByteBuffer.allocate(1);
        channel.read(one, position);
        return channel.write(
            ByteBuffer.wrap(new byte[] {(byte) ((one.get(0) & 0xff) % 255 + 1)}), position);
      }
    });
    volume.syncAll();
    isDamaged = true;
  }

  /** Bits flip in these records, which {@link #entries} has given. */
  void damage(List<LogReader.Entry> records, SplittableRandom random) {
    List<Path> segments = files(".seg");
    for (LogReader.Entry record : records) {
      Path file =
          segments.stream()
              .filter(each ->
                  Long.parseLong(each.getFileName().toString().replaceAll("\\D", ""))
                      == record.segment())
              .findFirst()
              .orElseThrow();
      flip(file, record.offset() + random.nextInt(record.bytes()));
    }
  }

  /**
   * Bits flip in any record of the log. Returns false if there is none, or after a power cut, when
   * damage at the end would pass for a torn write.
   */
  boolean rot(SplittableRandom random) {
    List<LogReader.Entry> entries = hasRebooted ? List.of() : entries();
    if (!entries.isEmpty()) {
      damage(List.of(entries.get(random.nextInt(entries.size()))), random);
    }
    return !entries.isEmpty();
  }

  /**
   * Bits flip in the newest checkpoint. Returns false, and nothing happens, if there is no older
   * one from which the log goes on: losing that too would be a loss of all.
   */
  boolean rotCheckpoint(SplittableRandom random) {
    List<Long> all = checkpoints();
    if (all.size() < 2 || isDamaged) {
      return false;
    }
    long older = all.get(all.size() - 2);
    long newest = all.get(all.size() - 1);
    long between =
        records().stream()
            .filter(Record.Decided.class::isInstance)
            .mapToLong(each -> ((Record.Decided) each).batch().instance())
            .filter(each -> each > older && each <= newest)
            .distinct()
            .count();
    if (between == newest - older) {
      Path file = files(".ckpt").get(all.size() - 1);
      flip(file, random.nextLong(access(() -> Files.size(file))));
    }
    return between == newest - older;
  }

  /** The names of the pieces that its rolling checkpoints share. */
  List<String> sharedPieces() {
    Path folder = path.resolve("pieces");
    return access(() -> {
      if (!Files.exists(folder)) {
        return List.of();
      }
      try (Stream<Path> files = Files.list(folder)) {
        return files
            .map(each -> each.getFileName().toString())
            .filter(each -> !each.contains("."))
            .toList();
      }
    });
  }

  void damagePiece(String name, SplittableRandom random) {
    Path file = path.resolve("pieces").resolve(name);
    flip(file, random.nextLong(Math.max(1, access(() -> Files.size(file)))));
  }

  /** Drops the records that a mutant's start does not find. Returns all, or null if none goes. */
  @Nullable List<Record> forget(Flaw flaw) {
    if (flaw == Flaw.NONE || (hasRebooted && !world.config().durable()) || !Files.exists(path)) {
      return null;
    }
    List<Record> all = records();
    List<Record> kept = flaw.remembered(all);
    LogReader.Header header = access(() -> Optional.ofNullable(reader().header())).orElse(null);
    if (kept.size() == all.size()
        || isDamaged
        || header == null
        || (header.lost() && all.stream().noneMatch(Record.Muted.class::isInstance))) {
      return null;
    }
    rewrite(kept);
    return all;
  }

  /** Drops all other records of the log. */
  void keep(Predicate<Record> kept) {
    rewrite(records().stream().filter(kept).toList());
  }

  /** Its log holds these records and no others. */
  void rewrite(List<Record> records) {
    LogListener unheard =
        new LogListener() {
          @Override
          public void onDurable(long ticket) {
            // Closing the log waits for all of them.
          }

          @Override
          public void onFailure(Throwable cause) {
            throw new IllegalStateException(cause);
          }
        };
    volume.catchUp();
    access(() -> {
      for (String suffix : List.of(".seg", ".header", ".summary")) {
        for (Path file : files(suffix)) {
          Files.delete(file);
        }
      }
      ReplicaLog.create(path, RunConfig.CLUSTER, replica);
      try (ReplicaLog log =
          ReplicaLog.open(path, logConfig().in(new InlineEnvironment(world)), unheard)) {
        log.start();
        for (int i = 0; i < records.size(); i++) {
          log.append(i + 1L, records.get(i));
        }
      }
      return path;
    });
  }
}
