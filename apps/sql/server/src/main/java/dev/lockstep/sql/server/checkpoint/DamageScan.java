package dev.lockstep.sql.server.checkpoint;

import dev.lockstep.sql.server.engine.Engine;
import dev.lockstep.sql.server.engine.EngineTransaction;
import dev.lockstep.sql.server.engine.TableInfo;
import dev.lockstep.sql.server.engine.TableReader;
import dev.lockstep.sql.server.state.Database;
import dev.lockstep.sql.server.state.DatabaseBroken;
import dev.lockstep.sql.server.state.StoredTable;
import dev.lockstep.sql.server.state.TableSums;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the engine's tables in the background, and compares each with the {@link TableSums} of its
 * stored rows. It holds a snapshot for one table, and that table's lock for one step.
 */
@NullMarked
public final class DamageScan {
  private static final Logger LOG = LoggerFactory.getLogger(DamageScan.class);
  private static final Duration PERIOD = Duration.ofDays(1);

  /** Times the replica's number plus one, so that they scan in turn. */
  private static final Duration FIRST = Duration.ofMinutes(10);

  private final int self;
  private final Database database;
  private final KeptDatabase kept;
  private final Consumer<DatabaseBroken> onDamaged;

  private final Semaphore wishes = new Semaphore(0);

  private record Start(
      StoredTable table, List<Long> sums, long rebuilds, EngineTransaction snapshot) {}

  public DamageScan(
      int self, Database database, KeptDatabase kept, Consumer<DatabaseBroken> onDamaged) {
    this.self = self;
    this.database = database;
    this.kept = kept;
    this.onDamaged = onDamaged;
  }

  /** Scans again and again, until the thread is interrupted. */
  public void watch() {
    try {
      for (Duration pause = FIRST.multipliedBy(self % 64 + 1L); ; pause = PERIOD) {
        if (wishes.tryAcquire(pause.toMillis(), TimeUnit.MILLISECONDS)) {
          wishes.drainPermits();
        }
        scan();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Has {@link #watch} begin a scan now, or after the present one. Any thread. */
  public void ask() {
    wishes.release();
  }

  /** Reads all tables once. It rests for as long as it has read. */
  public void scan() throws InterruptedException {
    for (TableInfo table : database.tables()) {
      try {
        // An operator's VACUUM FULL can move the rows between two steps.
        boolean isSuspect = differs(table);
        if (isSuspect && differs(table)) {
          throw new SQLException("it has other rows than were committed", Engine.DAMAGED);
        }
      } catch (SQLException e) {
        if (database.engine().isDamage(e)) {
          onDamaged.accept(new DatabaseBroken("table " + table.qualified() + " is damaged", e));
          return;
        }
        LOG.info(
            "replica {}: table {} was not scanned: {}", self, table.qualified(), e.getMessage());
      }
    }
  }

  /** False also if a definition or a rebuild has come between. */
  private boolean differs(TableInfo info) throws SQLException, InterruptedException {
    Start start =
        kept.look((rows, rebuilds) -> {
          StoredTable table = rows.tables().get(info.qualified());
          return table == null || !database.tables().contains(info)
              ? null
              : new Start(
                  table,
                  rows.sumsOf(table),
                  rebuilds,
                  database.engine().begin("", Engine.Patience.LONG));
        });
    if (start == null) {
      return false;
    }
    TableSums found = new TableSums(start.table);
    try {
      TableReader reader = start.snapshot.control().reader(info);
      for (boolean hasMore = true; hasMore; ) {
        long since = System.nanoTime();
        hasMore = reader.step(row -> found.add(start.table, start.table.keyOf(row), row, 1));
        start.snapshot.rewind();
        Thread.sleep(Duration.ofNanos(System.nanoTime() - since));
      }
    } finally {
      start.snapshot.rollback();
    }
    return !found.of(start.table).equals(start.sums)
        && Boolean.TRUE.equals(
            kept.look((rows, rebuilds) ->
                rebuilds == start.rebuilds
                    && start.table.equals(rows.tables().get(info.qualified()))));
  }
}
