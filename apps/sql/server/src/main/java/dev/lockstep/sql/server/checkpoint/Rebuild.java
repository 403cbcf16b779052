package dev.lockstep.sql.server.checkpoint;

import dev.lockstep.api.SortedStore;
import dev.lockstep.sql.server.determinism.RefusedSql;
import dev.lockstep.sql.server.engine.Engine;
import dev.lockstep.sql.server.engine.EngineTransaction;
import dev.lockstep.sql.server.engine.TableInfo;
import dev.lockstep.sql.server.engine.TableShape;
import dev.lockstep.sql.server.state.Database;
import dev.lockstep.sql.server.state.SchemaChanges;
import dev.lockstep.sql.server.state.StoredRows;
import dev.lockstep.sql.server.state.StoredTable;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fills the engine from the replicated state and the store. Service thread only. */
@NullMarked
final class Rebuild {
  private static final Logger LOG = LoggerFactory.getLogger(Rebuild.class);
  private static final long NEWS_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final int self;
  private final Database database;
  private final SortedStore store;
  private long toldAt = System.nanoTime();
  private long rows;

  Rebuild(int self, Database database, SortedStore store) {
    this.self = self;
    this.database = database;
    this.store = store;
  }

  /** Replaces all that the engine has. The state may be forged. */
  void all() throws SQLException, RefusedSql {
    new SchemaChanges(database, database.state()).makeAgain();
    List<TableShape> shapes = database.engine().control().shapes();
    if (shapes.size() != database.state().rows.tables().size()) {
      throw new SQLException("the state has tables that its definitions do not make", "22000");
    } else if (!shapes.isEmpty()) {
      load(shapes, database.engine().loader());
    }
  }

  /** PostgreSQL empties unlogged tables when it recovers from a crash. */
  void unlogged() throws SQLException {
    List<TableShape> emptied = new ArrayList<>();
    List<TableShape> shapes = database.engine().control().shapes();
    EngineTransaction transaction = database.begin("", Engine.Patience.LONG);
    try {
      for (TableShape each : shapes) {
        if (each.isUnlogged() && transaction.control().reader(each.table()).first().isEmpty()) {
          emptied.add(each);
        }
      }
    } finally {
      transaction.rollback();
    }
    if (!emptied.isEmpty()) {
      load(emptied, database.engine().partialLoader());
    }
  }

  private void load(List<TableShape> shapes, Engine.Loader loader) throws SQLException {
    try (loader) {
      for (TableShape shape : shapes) {
        TableInfo info = shape.table();
        StoredTable table = database.state().rows.tables().get(info.qualified());
        if (table == null
            || table.width() != shape.numbers().size()
            || !table.key().equals(shape.key())) {
          throw new SQLException(
              "the state has other columns for " + info.name() + " than its definitions", "22000");
        }
        StoredRows.forEach(
            store,
            table,
            row -> {
              loader.add(info, row);
              tell();
            });
      }
      loader.finish();
    }
  }

  private void tell() {
    if (++rows % 1024 == 0 && System.nanoTime() - toldAt > NEWS_NANOS) {
      toldAt = System.nanoTime();
      LOG.info("replica {}: loaded {} of {} rows into its database", self, rows, store.size());
    }
  }
}
