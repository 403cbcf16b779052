package dev.lockstep.benchmarks.scenario;

import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.Durability;
import dev.lockstep.services.map.MapListService;
import dev.lockstep.testkit.process.ProcessCluster;
import dev.lockstep.testkit.workload.MapWorkload;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * All replicas of a durable cluster killed at a random moment under load, again and again; after
 * each time everything that was acknowledged must be there.
 *
 * @param folder for the cluster's files; empty or not there yet
 * @param rounds how often
 * @param forms what else is done to them
 * @param seed of what is chosen at random
 */
@NullMarked
public record Torture(Path folder, int rounds, Set<Form> forms, long seed) {
  /** What else may happen in a round. */
  public enum Form {
    /** One replica's disk is emptied. */
    WIPE_ONE,
    /** Some bytes are changed in the files of one replica. */
    FLIP_BYTES,
    /** What no replica had synced is lost, as when the power fails. */
    LOSE_UNSYNCED,
    /** One replica lies while the others come back: always the same, since it counts as faulty. */
    WITH_LIAR,
    /** The service keeps its state in a store on disk. */
    STORE_ON_DISK,
    /** Data decays on all replicas: in turn while they run, after a kill and after a clean stop. */
    DECAY
  }

  private static final List<String> LIES = List.of("equivocate", "double-vote", "false-replies");

  private static final int CLIENTS = 10;
  private static final Duration PATIENCE = Duration.ofSeconds(120);
  private static final int LEAST_MILLIS = 300;
  private static final int MOST_MILLIS = 2500;
  private static final int FLIPPED_MOST = 8;
  private static final int SCRUB_SPEED = 40;

  /** So short that most kills find some replica in a checkpoint. */
  private static final int STORE_CHECKPOINT_PERIOD = 40;

  /**
   * How one round went.
   *
   * @param operations completed by clients in the round
   * @param acknowledged appends of the round
   * @param backMillis from the start of the processes until all replicas took part again
   */
  public record Round(
      int round,
      int operations,
      long acknowledged,
      long backMillis,
      String damage,
      Optional<String> problem) {}

  /** Plays all rounds, or until one goes wrong. */
  public List<Round> run(Consumer<Round> each) throws IOException, InterruptedException {
    SplittableRandom random = new SplittableRandom(seed);
    List<Round> played = new ArrayList<>();
    try (ProcessCluster cluster =
        builder()
            .durability(Durability.DURABLE)
            .javaOptions(
                "-Dlockstep.lose-unsynced=" + forms.contains(Form.LOSE_UNSYNCED),
                "-Dlockstep.scrub-speed=" + (forms.contains(Form.DECAY) ? SCRUB_SPEED : 1),
                "-Xmx512m",
                "-XX:+UseSerialGC",
                // They live for seconds: what the second compiler makes of them comes too late.
                "-XX:TieredStopAtLevel=1",
                "-DLOCKSTEP_LOG=INFO",
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=info")
            .start()) {
      List<ServiceProxy> proxies = Stream.generate(cluster::newClient).limit(CLIENTS).toList();
      ServiceProxy reader = cluster.newClient();
      List<MapWorkload> earlier = new ArrayList<>();
      for (int number = 1; number <= rounds; number++) {
        MapWorkload load = new MapWorkload("round-" + number, proxies);
        Round round = play(number, cluster, load, reader, earlier, random);
        played.add(round);
        each.accept(round);
        if (round.problem.isPresent()) {
          return played;
        }
        earlier.add(load);
      }
    }
    return played;
  }

  private ProcessCluster.Builder builder() {
    return forms.contains(Form.STORE_ON_DISK)
        ? ProcessCluster.builder(folder, StoredMapList.class)
            .storeOnDisk()
            .checkpointPeriod(STORE_CHECKPOINT_PERIOD)
        : ProcessCluster.builder(folder, MapListService.class);
  }

  private Round play(
      int number,
      ProcessCluster cluster,
      MapWorkload load,
      ServiceProxy reader,
      List<MapWorkload> earlier,
      SplittableRandom random)
      throws IOException, InterruptedException {
    try (MapWorkload running = load.start()) {
      TimeUnit.MILLISECONDS.sleep(random.nextInt(LEAST_MILLIS, MOST_MILLIS));
      String damage;
      try {
        damage =
            forms.contains(Form.DECAY)
                ? stopAndDecay(number, cluster, random)
                : killAndDamage(cluster, random);
      } catch (IOException e) {
        return new Round(
            number, 0, 0, 0, "incomplete", Optional.of(String.valueOf(e.getMessage())));
      }
      long started = System.nanoTime();
      int liar = forms.contains(Form.WITH_LIAR) ? Math.floorMod(seed, cluster.size()) : -1;
      List<Integer> correct = new ArrayList<>();
      for (int id : shuffled(cluster.size(), random)) {
        if (id == liar) {
          String lie = LIES.get(random.nextInt(LIES.size()));
          cluster.startMisbehaving(id, lie);
          damage = "replica " + id + " lies (" + lie + ")";
        } else {
          cluster.start(id);
          correct.add(id);
        }
      }
      long back = 0;
      Optional<String> problem = Optional.empty();
      try {
        for (int id : correct) {
          cluster.awaitHealthy(id, PATIENCE);
        }
        back = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - started);
        for (int id : correct) {
          cluster.awaitCaughtUp(id, PATIENCE);
        }
        if (forms.contains(Form.DECAY)) {
          DiskDecay.awaitRepairs(cluster, PATIENCE);
        }
      } catch (IOException e) {
        problem = Optional.of(String.valueOf(e.getMessage()));
      }
      running.stop();
      if (problem.isEmpty()) {
        problem = running.verdict(reader);
      }
      // The round before again, and in the last round all of them.
      int from = number == rounds ? 0 : Math.max(0, earlier.size() - 1);
      for (int i = from; i < earlier.size() && problem.isEmpty(); i++) {
        problem = earlier.get(i).loss(reader);
      }
      return new Round(
          number, running.completions().count(), running.acknowledged(), back, damage, problem);
    }
  }

  private static List<Integer> shuffled(int size, SplittableRandom random) {
    List<Integer> ids = new ArrayList<>();
    for (int id = 0; id < size; id++) {
      ids.add(id);
    }
    Collections.shuffle(ids, new java.util.Random(random.nextLong()));
    return ids;
  }

  private static String stopAndDecay(int round, ProcessCluster cluster, SplittableRandom random)
      throws IOException, InterruptedException {
    DiskDecay decay = new DiskDecay(cluster, random);
    if (round % 3 == 2) {
      String done = decay.strike(true);
      DiskDecay.awaitRepairs(cluster, PATIENCE);
      cluster.killAll();
      return done;
    } else if (round % 3 == 1) {
      shuffled(cluster.size(), random).forEach(cluster::stop);
    }
    cluster.killAll();
    return decay.strike(false);
  }

  private String killAndDamage(ProcessCluster cluster, SplittableRandom random) throws IOException {
    cluster.killAll();
    boolean wipeOne = forms.contains(Form.WIPE_ONE);
    boolean flipBytes = forms.contains(Form.FLIP_BYTES);
    if (!wipeOne && !flipBytes) {
      return forms.contains(Form.LOSE_UNSYNCED) ? "what was not synced" : "none";
    }
    int victim = random.nextInt(cluster.size());
    // One replica may fail in any way, so only one is damaged, in one way.
    if (wipeOne && (!flipBytes || random.nextBoolean())) {
      cluster.wipe(victim);
      return "replica " + victim + " wiped";
    }
    return flip(cluster.directory().replica(victim).resolve("data"), random)
        + " of replica "
        + victim;
  }

  private static String flip(Path data, SplittableRandom random) throws IOException {
    List<Path> files = new ArrayList<>();
    try (Stream<Path> all = Files.walk(data)) {
      for (Path file : all.sorted().toList()) {
        // What was set aside as damaged is read by nobody any more, and each start replaces the
        // running command.
        if (Files.isRegularFile(file)
            && Files.size(file) > 0
            && !file.endsWith("running-command")
            && !file.toString().endsWith(".damaged")) {
          files.add(file);
        }
      }
    }
    Path file = files.get(random.nextInt(files.size()));
    int count = 1 + random.nextInt(FLIPPED_MOST);
    try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
      for (int i = 0; i < count; i++) {
        long at = random.nextLong(bytes.length());
        bytes.seek(at);
        int old = bytes.read();
        bytes.seek(at);
        bytes.write(old ^ (1 + random.nextInt(255)));
      }
    }
    return count + " bytes changed in " + data.relativize(file);
  }
}
