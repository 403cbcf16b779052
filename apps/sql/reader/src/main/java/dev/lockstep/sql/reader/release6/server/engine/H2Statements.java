package dev.lockstep.sql.reader.release6.server.engine;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.sql.SQLException;
import org.jspecify.annotations.NullMarked;

/**
 * Runs a client's statement under the {@link AllocationMeter}, and drops its plan if it was large
 * or has failed. A cached plan of H2 keeps its constants and the last results of its subqueries.
 * After a failure, a recursive query would even answer with the rows of its last round.
 */
@NullMarked
final class H2Statements {
  private static final long LARGE_BYTES = 1 << 20;
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private H2Statements() {}

  static <T> T run(JdbcConnection connection, String sql, AllocationMeter.Call<T> call)
      throws SQLException {
    long before = THREADS.getCurrentThreadAllocatedBytes();
    boolean failed = true;
    try {
      T result = AllocationMeter.metered(call);
      failed = false;
      return result;
    } finally {
      if (failed || THREADS.getCurrentThreadAllocatedBytes() - before > LARGE_BYTES) {
        connection.forget(sql);
        H2Internals.dropPlans(H2Control.sessionOf(connection.jdbc()));
      }
    }
  }
}
