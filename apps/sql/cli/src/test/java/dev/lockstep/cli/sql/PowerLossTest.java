package dev.lockstep.cli.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.lockstep.testsupport.Await;
import dev.lockstep.testsupport.Sizes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * All replicas and their servers lose power under load. Each has a file system of its own, which is
 * shut down without writing its cache or its journal.
 */
@Tag("slow")
@Timeout(3000)
@EnabledIf("dev.lockstep.sql.server.engine.PostgresServer#isInstalled")
class PowerLossTest {
  private static final int ROUNDS = Sizes.of(2, 20);
  private static final int WRITERS = 4;

  /** EXT4_IOC_SHUTDOWN with EXT4_GOING_FLAGS_NOLOGFLUSH, for each folder. */
  private static final String CUT_POWER =
      "import fcntl, os, struct, sys\nfor each in sys.argv[1:]: fcntl.ioctl(os.open(each, 0), 0x8004587D, struct.pack('I', 2))";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private SqlProcesses shop;
  private final List<Path> mounted = new ArrayList<>();
  private final Set<Long> acknowledged = ConcurrentHashMap.newKeySet();
  private final AtomicLong next = new AtomicLong();

  private void run(String... command) throws Exception {
    Programs.run(folder, command);
  }

  private void mount() throws Exception {
    for (int id = 0; id < SqlProcesses.REPLICAS; id++) {
      run(
          "mount",
          "-o",
          "loop",
          folder.resolve("disk-" + id).toString(),
          shop.replica(id).toString());
      mounted.add(shop.replica(id));
    }
  }

  private void killAndUnmount() throws Exception {
    for (int id = 0; id < SqlProcesses.REPLICAS; id++) {
      shop.kill(id);
    }
    for (Path each : mounted) {
      ProcessHandle.allProcesses()
          .filter(process -> worksIn(process, each))
          .forEach(ProcessHandle::destroyForcibly);
      Await.until(
          each + " is unmounted",
          () ->
              new ProcessBuilder("umount", each.toString()).start().onExit().join().exitValue()
                  == 0);
    }
    mounted.clear();
  }

  private static boolean worksIn(ProcessHandle process, Path replica) {
    try {
      return Files.readSymbolicLink(Path.of("/proc/" + process.pid() + "/cwd")).startsWith(replica);
    } catch (IOException ended) {
      return false;
    }
  }

  @AfterEach
  void end() throws Exception {
    if (shop != null) {
      killAndUnmount();
    }
  }

  @Test
  void nothingAcknowledgedIsLostAndNoDatabaseIsRebuilt() throws Exception {
    assumeTrue(Files.isWritable(Path.of("/dev/loop-control")), "this needs root and loop devices");
    // With this option each start counts as one after a crash of the machine.
    shop = new SqlProcesses(folder, "-Dlockstep.lose-unsynced=true");
    for (int id = 0; id < SqlProcesses.REPLICAS; id++) {
      run(
          "mkfs.ext4",
          "-q",
          "-d",
          shop.replica(id).toString(),
          folder.resolve("disk-" + id).toString(),
          "8G");
    }
    mount();
    shop.startAll();
    shop.awaitHealth(() -> false);
    execute(
        "CREATE TABLE t (id bigint PRIMARY KEY); CREATE UNLOGGED TABLE twin (id bigint PRIMARY KEY);"
            + " CREATE TABLE other AS SELECT 1 AS n");
    Random random = new Random();
    for (int round = 0; round < ROUNDS; round++) {
      try (ExecutorService writers = Executors.newFixedThreadPool(WRITERS)) {
        AtomicBoolean isOver = new AtomicBoolean();
        try {
          for (int i = 0; i < WRITERS; i++) {
            writers.execute(() -> write(isOver));
          }
          int wanted = acknowledged.size() + 50 + random.nextInt(250);
          Await.until("commits", () -> acknowledged.size() >= wanted, acknowledged::size);
          run(
              Stream.concat(
                      Stream.of("python3", "-c", CUT_POWER), mounted.stream().map(Path::toString))
                  .toArray(String[]::new));
        } finally {
          isOver.set(true);
        }
        killAndUnmount();
        mount();
        shop.startAll();
        shop.awaitHealth(() -> false);
      }
      assertThat(ids("SELECT id FROM t NATURAL JOIN twin"))
          .as("after loss %d", round + 1)
          .containsAll(acknowledged);
    }
    shop.assertDatabasesAreEqual();
    System.out.printf(
        "[measured] %d power losses, %d acknowledged commits%n", ROUNDS, acknowledged.size());
    for (int id = 0; id < SqlProcesses.REPLICAS; id++) {
      assertThat(Files.readString(shop.log(id)))
          .doesNotContain("rebuilding its database", "gives other");
    }
  }

  /** Now and then it also rewrites a table. */
  private void write(AtomicBoolean isOver) {
    while (!isOver.get()) {
      try (Connection connection = shop.database().connect();
          Statement statement = connection.createStatement()) {
        while (!isOver.get()) {
          long id = next.incrementAndGet();
          statement.execute(
              "INSERT INTO t VALUES (%d); INSERT INTO twin VALUES (%1$d)".formatted(id));
          if (id % 40 == 0) {
            statement.execute("ALTER TABLE other ALTER n TYPE int USING n + 1");
          }
          connection.commit();
          acknowledged.add(id);
        }
      } catch (SQLException unknown) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
      }
    }
  }

  private void execute(String sql) throws SQLException {
    try (Connection connection = shop.database().connect();
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
      connection.commit();
    }
  }

  private Set<Long> ids(String query) throws SQLException {
    Set<Long> ids = new HashSet<>();
    try (Connection connection = shop.database().connect();
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(query)) {
      while (rows.next()) {
        ids.add(rows.getLong(1));
      }
    }
    return ids;
  }
}
