package dev.lockstep.cli.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.testsupport.Await;
import dev.lockstep.testsupport.Sizes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashSet;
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
  private ReplicaDisks disks;
  private final Set<Long> acknowledged = ConcurrentHashMap.newKeySet();
  private final AtomicLong next = new AtomicLong();

  @AfterEach
  void end() {
    if (disks != null) {
      disks.killAndUnmount();
    }
  }

  @Test
  void nothingAcknowledgedIsLostAndNoDatabaseIsRebuilt() throws Exception {
    // With this option each start counts as one after a crash of the machine.
    shop = new SqlProcesses(folder, "-Dlockstep.lose-unsynced=true");
    disks = new ReplicaDisks(folder, shop, "8G");
    disks.mountAndStart();
    shop.commit(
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
          Programs.run(
              folder,
              Stream.concat(
                      Stream.of("python3", "-c", CUT_POWER),
                      disks.mounted().stream().map(Path::toString))
                  .toArray(String[]::new));
        } finally {
          isOver.set(true);
        }
        disks.killAndUnmount();
        disks.mountAndStart();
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
