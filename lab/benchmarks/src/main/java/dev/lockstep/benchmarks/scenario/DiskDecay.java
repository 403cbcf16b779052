package dev.lockstep.benchmarks.scenario;

import dev.lockstep.protocol.record.Record;
import dev.lockstep.storage.LogReader;
import dev.lockstep.testkit.process.ProcessCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Damages the stored data of all replicas of a cluster, so that one good copy of everything is
 * left.
 */
@NullMarked
final class DiskDecay {
  /** Of decisions, and of shared pieces. */
  private static final int VICTIMS = 3;

  private final ProcessCluster cluster;
  private final SplittableRandom random;
  private final Map<String, Integer> done = new TreeMap<>();

  /** It may lose its votes, so it keeps nobody's good copy. */
  private final int unlucky;

  DiskDecay(ProcessCluster cluster, SplittableRandom random) {
    this.cluster = cluster;
    this.random = random;
    unlucky = random.nextInt(cluster.size());
  }

  /** Returns what was done, in words. */
  String strike(boolean areRunning) throws IOException {
    damageDecisions();
    damagePieces();
    for (int id = 0; id < cluster.size(); id++) {
      List<Path> checkpoints = files(data(id), ".*\\.ckpt");
      if (checkpoints.size() > 1) {
        spoilOne("checkpoints", checkpoints);
      }
      spoilOne("index tables", files(data(id).resolve("index/live"), ".*\\.sst"));
    }
    List<Path> segments = log(unlucky).segments();
    // A replica stops if the file that it writes goes away.
    spoilOne("segments", segments.subList(0, segments.size() - (areRunning ? 1 : 0)));
    return (areRunning ? "running, " : "stopped, ") + done;
  }

  private Path data(int id) {
    return cluster.directory().replica(id).resolve("data");
  }

  private LogReader log(int id) {
    return new LogReader(data(id), cluster.config().view().codecLimits());
  }

  private int keeper() {
    return (unlucky + 1 + random.nextInt(cluster.size() - 1)) % cluster.size();
  }

  private void damageDecisions() throws IOException {
    List<NavigableMap<Long, List<Place>>> logs = new ArrayList<>();
    for (int id = 0; id < cluster.size(); id++) {
      logs.add(settledRecords(id));
    }
    // Recent ones, which a start is most likely to need.
    long instance =
        logs.stream().mapToLong(log -> log.isEmpty() ? 0 : log.lastKey()).min().orElse(0)
            - cluster.config().view().window();
    for (int i = 0; i < VICTIMS; i++, instance -= 1 + random.nextInt(10)) {
      int keeper = keeper();
      for (int id = 0; id < cluster.size() && logs.get(keeper).containsKey(instance); id++) {
        for (Place place :
            id == keeper ? List.<Place>of() : logs.get(id).getOrDefault(instance, List.of())) {
          flip(
              data(id).resolve("log-%010d.seg".formatted(place.segment)),
              place.offset + random.nextInt(place.bytes));
          done.merge("records", 1, Integer::sum);
        }
      }
    }
  }

  private record Place(long segment, long offset, int bytes) {}

  private NavigableMap<Long, List<Place>> settledRecords(int id) throws IOException {
    NavigableMap<Long, List<Place>> places = new TreeMap<>();
    long settled = log(id).settled();
    try {
      log(id)
          .read(
              new LogReader.Visitor() {
                @Override
                public void onEntry(LogReader.Entry entry) {
                  long instance =
                      entry.record() instanceof Record.Decided decided
                          ? decided.batch().instance()
                          : entry.record() instanceof Record.Wrote wrote ? wrote.instance() : 0;
                  if (instance > 0 && entry.ordinal() <= settled) {
                    places
                        .computeIfAbsent(instance, any -> new ArrayList<>())
                        .add(new Place(entry.segment(), entry.offset(), entry.bytes()));
                  }
                }

                @Override
                public void onProblem(String problem) {
                  // The torn end.
                }
              });
    } catch (NoSuchFileException truncatedMeanwhile) {
      places.clear();
    }
    return places;
  }

  private void damagePieces() throws IOException {
    List<Path> shared =
        new ArrayList<>(
            files(data(0).resolve("pieces"), "\\w+").stream().map(data(0)::relativize).toList());
    shared.removeIf(piece ->
        IntStream.range(0, cluster.size()).anyMatch(id -> !Files.exists(data(id).resolve(piece))));
    for (int i = 0; i < VICTIMS && !shared.isEmpty(); i++) {
      Path piece = shared.remove(random.nextInt(shared.size()));
      int keeper = keeper();
      for (int id = 0; id < cluster.size(); id++) {
        spoilOne("pieces", id == keeper ? List.of() : List.of(data(id).resolve(piece)));
      }
    }
  }

  private static List<Path> files(Path folder, String names) throws IOException {
    try (Stream<Path> all = Files.list(folder)) {
      return all.filter(file -> file.getFileName().toString().matches(names)).sorted().toList();
    } catch (NoSuchFileException none) {
      return List.of();
    }
  }

  /**
   * Changes a byte, deletes the file, or puts a folder there, which fails reads as a bad sector
   * does.
   */
  private void spoilOne(String kind, List<Path> files) throws IOException {
    Path file = files.isEmpty() ? null : files.get(random.nextInt(files.size()));
    if (file == null || !Files.isRegularFile(file)) {
      return;
    }
    int way = random.nextInt(3);
    if (way == 0) {
      flip(file, random.nextLong(Math.max(1, file.toFile().length())));
    } else if (Files.deleteIfExists(file) && way == 1) {
      file.toFile().mkdir(); // unless the replica has repaired it already
    }
    done.merge(kind, 1, Integer::sum);
  }

  private static void flip(Path file, long at) throws IOException {
    try (FileChannel bytes =
        FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      ByteBuffer one = ByteBuffer.allocate(1);
      bytes.read(one, at);
      bytes.write(ByteBuffer.wrap(new byte[] {(byte) ~one.get(0)}), at);
    } catch (NoSuchFileException droppedMeanwhile) {
      // Nothing is left to damage.
    }
  }

  /** Waits until each replica has made a whole check of its data, and has no damage left. */
  static void awaitRepairs(ProcessCluster cluster, Duration within)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + within.toNanos();
    double[] before = new double[cluster.size()];
    for (int id = 0; id < before.length; id++) {
      before[id] = metric(cluster, id, "checks_total", deadline);
    }
    for (int id = 0; id < before.length; id++) {
      while (metric(cluster, id, "checks_total", deadline) < before[id] + 2
          || metric(cluster, id, "damaged_files", deadline) > 0) {
        TimeUnit.MILLISECONDS.sleep(300);
      }
    }
  }

  private static double metric(ProcessCluster cluster, int id, String name, long deadline)
      throws IOException, InterruptedException {
    while (cluster.replica(id).isRunning() && System.nanoTime() - deadline < 0) {
      try {
        return cluster.replica(id).metric("lockstep_storage_" + name, "");
      } catch (IllegalStateException slowToAnswer) {
        TimeUnit.MILLISECONDS.sleep(300);
      }
    }
    throw new IOException("replica " + id + " has not repaired its data");
  }
}
