package dev.lockstep.sql.server.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;

@Timeout(60)
@Tag("integration")
@EnabledIf("dev.lockstep.sql.server.engine.PostgresServer#isInstalled")
class SizedCursorTest {
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private PostgresServer server;
  private Connection connection;

  @BeforeEach
  void connect() throws Exception {
    server = PostgresServer.scratch();
    connection = DriverManager.getConnection(server.address());
    connection.setAutoCommit(false);
  }

  @AfterEach
  void close() throws SQLException {
    connection.close();
    server.close();
  }

  @Test
  void everyRowComesOnceAndInOrder() throws SQLException {
    for (int count : new int[] {0, 1, 1000, 2501}) {
      SizedCursor cursor =
          new SizedCursor(
              connection, "SELECT r FROM generate_series(1, %d) r ORDER BY r".formatted(count));
      List<Integer> read = new ArrayList<>();
      for (ResultSet row = cursor.next(); row != null; row = cursor.next()) {
        read.add(row.getInt(1));
      }

      assertThat(read).isEqualTo(IntStream.rangeClosed(1, count).boxed().toList());
    }
  }

  @Test
  void longRowsAfterShortOnesAreFetchedOneAtATime() throws SQLException {
    SizedCursor cursor =
        new SizedCursor(
            connection,
            "SELECT repeat('x', CASE WHEN n > 1500 THEN 2000000 ELSE 1 END) FROM generate_series(1, 1520) n");

    for (int row = 1; row <= 1520; row++) {
      long before = THREADS.getCurrentThreadAllocatedBytes();
      assertThat(cursor.next()).isNotNull();
      assertThat(THREADS.getCurrentThreadAllocatedBytes() - before).isLessThan(10_000_000);
    }
    assertThat(cursor.next()).isNull();
  }
}
