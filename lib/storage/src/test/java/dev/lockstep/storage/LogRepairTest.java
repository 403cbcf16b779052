package dev.lockstep.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.port.StartState;
import dev.lockstep.protocol.record.Record;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A start on a damaged log gets everything back, or knows that its votes are lost. */
class LogRepairTest {
  private static final LogConfig CONFIG = LogFixture.DURABLE.withSegmentBytes(4096);
  private static final int LAST = 16;
  private static final Record PROMISE = new Record.Promised(7);
  private static final Record OPEN_VOTE = LogFixture.wrote(LAST + 1, 20);

  /** Real files, without the time that syncing them takes. */
  private static class QuickDisk implements Disk {
    @Override
    public void syncDirectory(Path directory) throws IOException {}
  }

  @TempDir private Path folder;
  private int copies;
  private boolean peerHasThem = true;

  private final DecisionSource peer =
      new DecisionSource() {
        @Override
        public void onDamage(String what, DamagedLog log) {}

        @Override
        public List<Record.Decided> fetch(long from, long to, boolean isNeeded) {
          return peerHasThem ? List.of(LogFixture.decided(from, 20)) : List.of();
        }
      };

  /** The folder "stopped" has no open vote. "killed" has one, which its summary does not cover. */
  @BeforeEach
  void write() throws Exception {
    Path log = folder.resolve("log");
    ReplicaLog.create(log, LogFixture.CLUSTER, 2);
    List<Record> records = LogFixture.history(LAST, 20);
    records.add(records.size() - 3, PROMISE);
    append(log, records).close();
    LogFixture.copy(log, folder.resolve("stopped"));
    try (ReplicaLog running = append(log, List.of(OPEN_VOTE))) {
      running.upkeep().summarize();
      LogFixture.copy(log, folder.resolve("killed"));
    }
  }

  private static ReplicaLog append(Path directory, List<Record> records) throws Exception {
    TestListener listener = new TestListener();
    ReplicaLog log = ReplicaLog.open(directory, CONFIG, listener);
    log.start();
    for (int i = 0; i < records.size(); i++) {
      log.append(i + 1, records.get(i));
    }
    log.flush();
    listener.awaitDurable(records.size());
    return log;
  }

  private Path copy(String name) throws IOException {
    return LogFixture.copy(folder.resolve(name), folder.resolve("copy-" + copies++));
  }

  private StartState start(Disk disk, Path directory, LogConfig config) throws IOException {
    try (ReplicaLog log = ReplicaLog.open(disk, directory, config, new TestListener(), peer)) {
      return log.start();
    }
  }

  private StartState start(Path directory) throws IOException {
    return start(new QuickDisk(), directory, CONFIG);
  }

  private static void assertWhole(StartState state) {
    assertThat(state.kind()).isEqualTo(StartState.Kind.INTACT);
    assertThat(state.records())
        .contains(PROMISE)
        .filteredOn(Record.Decided.class::isInstance)
        .isEqualTo(
            LongStream.rangeClosed(1, LAST)
                .mapToObj(each -> LogFixture.decided(each, 20))
                .toList());
  }

  private static void overwrite(Path file, int from, int length, int value) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    Arrays.fill(
        bytes, Math.min(from, bytes.length), Math.min(bytes.length, from + length), (byte) value);
    Files.write(file, bytes);
  }

  private Path damagedAtRandom(String name, Random random) throws IOException {
    Path directory = copy(name);
    List<Path> segments = LogFixture.segments(directory);
    Path file = segments.get(random.nextInt(segments.size()));
    int at = random.nextInt(4096);
    switch (random.nextInt(6)) {
      case 0 -> Files.delete(file);
      case 1 -> {
        Files.delete(file);
        Files.createDirectory(file);
      }
      case 2 -> Files.write(file, Arrays.copyOf(Files.readAllBytes(file), at));
      case 3 -> overwrite(file, at / 512 * 512, 512, 0);
      default -> overwrite(file, at, 1, random.nextInt());
    }
    return directory;
  }

  @Test
  @Tag("integration")
  void noDamageAfterACleanStopCostsAnything() throws IOException {
    Random random = new Random(1);
    for (int i = 0; i < Integer.getInteger("damages", 40); i++) {
      Path directory = damagedAtRandom("stopped", random);
      assertWhole(start(directory));
      assertWhole(start(directory));
    }
  }

  @Test
  @Tag("integration")
  void anOpenVoteIsKeptOrKnownToBeLost() throws IOException {
    Random random = new Random(2);
    Set<StartState.Kind> kinds = new HashSet<>();
    for (int i = 0; i < Integer.getInteger("damages", 40); i++) {
      Path directory = damagedAtRandom("killed", random);
      StartState state = start(new QuickDisk(), directory, CONFIG.withBootId("boot-" + i % 2));
      kinds.add(state.kind());
      if (state.kind() == StartState.Kind.LOST) {
        assertThat(start(directory).kind()).isEqualTo(StartState.Kind.LOST);
      } else {
        assertWhole(state);
        assertThat(state.records()).contains(OPEN_VOTE);
      }
    }
    assertThat(kinds).containsExactlyInAnyOrder(StartState.Kind.INTACT, StartState.Kind.LOST);
  }

  @Test
  void aLogWithAGapKnowsItsDroppedVotesAndGivesAllItHas() throws IOException {
    Path directory = copy("stopped");
    Files.delete(LogFixture.segments(directory).get(1));
    peerHasThem = false;
    start(directory);
    try (ReplicaLog log = ReplicaLog.open(directory, CONFIG, new TestListener(), peer)) {
      assertThat(log.start().kind()).isEqualTo(StartState.Kind.INTACT);
      assertThat(log.droppedVotes()).isEqualTo(LAST);
      assertThat(log.firstDecision()).isGreaterThan(2);
      assertThat(log.decisionOrNull(2)).isEqualTo(LogFixture.decided(2, 20));
    }
  }

  @Test
  void aLogWithDroppedVotesHasAVersionThatEarlierReleasesRefuse() throws IOException {
    Path directory = copy("stopped");
    Path header = directory.resolve(LogHeader.NAME);
    assertThat(Files.readAllBytes(header)[11]).isEqualTo((byte) 1);
    Files.delete(LogFixture.segments(directory).get(1));
    start(directory);
    assertThat(Files.readAllBytes(header)[11]).isEqualTo((byte) 2);
  }

  @Test
  void withoutASummaryTheVotesAreLostAndLaterDecisionsAreKept() throws IOException {
    Path directory = copy("stopped");
    Files.delete(directory.resolve(LogSummary.NAME));
    overwrite(LogFixture.segments(directory).get(0), 1000, 50, 1);
    StartState state = start(directory);
    assertThat(state.kind()).isEqualTo(StartState.Kind.LOST);
    assertThat(state.records()).contains(LogFixture.decided(LAST, 20));
  }

  @Test
  void aRepairThatIsKilledAtAnyStepIsFinishedByTheNextStart() throws IOException {
    AtomicInteger left = new AtomicInteger(-1);
    Disk dying =
        new QuickDisk() {
          private void step() throws IOException {
            if (left.decrementAndGet() < 0) {
              throw new IOException("killed");
            }
          }

          @Override
          public void rename(Path from, Path to) throws IOException {
            step();
            super.rename(from, to);
          }

          @Override
          public void delete(Path path) throws IOException {
            step();
            super.delete(path);
          }
        };
    for (int steps = 0; left.get() < 0; steps++) {
      Path directory = copy("killed");
      overwrite(LogFixture.segments(directory).get(0), 1000, 500, 1);
      left.set(steps);
      try {
        start(dying, directory, CONFIG);
      } catch (IOException e) {
        assertThat(e).hasMessage("killed");
      }
      StartState state = start(directory);
      assertWhole(state);
      assertThat(state.records()).contains(OPEN_VOTE);
    }
  }

  @ParameterizedTest
  @EnumSource(LogMode.class)
  @Tag("integration")
  void nothingIsConfirmedAfterTheFileWasReplacedAndAnOlderCopyIsALoss(LogMode mode)
      throws Exception {
    Path directory = folder.resolve("replaced");
    Path segment = directory.resolve(Segment.name(1));
    ReplicaLog.create(directory, LogFixture.CLUSTER, 2);
    TestListener listener = new TestListener();
    try (ReplicaLog log = ReplicaLog.open(directory, CONFIG.withMode(mode), listener)) {
      log.start();
      for (int ticket = 1; ticket <= 2; ticket++) {
        log.append(ticket, LogFixture.locked(ticket));
        if (log.flush() < ticket) {
          listener.awaitDurable(ticket);
        }
        Files.copy(segment, folder.resolve("with-" + ticket));
      }
      Files.move(folder.resolve("with-1"), segment, StandardCopyOption.ATOMIC_MOVE);
      log.append(3, LogFixture.locked(3));
      assertThat(log.flush()).isLessThan(3);
      assertThat(listener.awaitFailure()).hasMessageContaining("was replaced");
      assertThat(listener.durable()).isLessThan(3);
    }
    assertThat(start(directory).kind()).isEqualTo(StartState.Kind.LOST);
  }
}
