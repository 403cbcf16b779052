package dev.lockstep.sql.reader.release6.server;

import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.reader.release6.message.SqlCommand;
import dev.lockstep.sql.reader.release6.message.WrittenRows;
import dev.lockstep.sql.reader.release6.server.engine.Engine;
import dev.lockstep.sql.reader.release6.server.engine.EngineTransaction;
import dev.lockstep.sql.reader.release6.server.engine.RowChanges;
import java.sql.SQLException;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** The rows that a commit carries in place of some of its steps. Service thread only. */
@NullMarked
final class AgreedRows {
  private final Database database;
  private final Map<Integer, WrittenRows> written;
  private final Map<Integer, RowChanges> changes = new TreeMap<>();

  AgreedRows(Database database, SqlCommand.Commit commit) {
    this.database = database;
    written = commit.written();
    for (int i = 0; i < commit.claims().size() && !written.isEmpty(); i++) {
      WrittenRows rows = written.get(i);
      try {
        if (rows != null && rows.belongTo(commit.claims().get(i))) {
          changes.put(i, RowChanges.decode(rows.rows()));
        }
      } catch (RefusedException e) {
        break; // not valid
      }
    }
  }

  /** Whether they are the rows whose digests the claims hold. */
  boolean areValid() {
    return changes.size() == written.size();
  }

  boolean isEmpty() {
    return written.isEmpty();
  }

  boolean needExclusiveAccess(EngineTransaction transaction) {
    return changes.values().stream()
        .anyMatch(each -> transaction.control().needsExclusiveAccess(each));
  }

  /** Whether others have drawn from a sequence that this transaction would move back over them. */
  boolean haveStaleSequences() {
    return changes.values().stream()
        .flatMap(each -> each.sequencesBefore().entrySet().stream())
        .anyMatch(each -> !database.sequences().isStill(each.getKey(), each.getValue()));
  }

  /** See {@link dev.lockstep.sql.reader.release6.server.engine.TransactionControl#conflicts}. */
  boolean conflict(EngineTransaction unchanged) throws SQLException {
    if (isEmpty()) {
      return false;
    }
    EngineTransaction latest = database.begin("", Engine.Patience.SHORT);
    try {
      for (RowChanges each : changes.values()) {
        if (unchanged.control().conflicts(each, latest.control())) {
          return true;
        }
      }
      return false;
    } finally {
      latest.rollback();
    }
  }

  /** Applies the rows of the step with an index; returns false if the commit carries none. */
  boolean apply(int index, TransactionRun run) throws SQLException {
    RowChanges rows = changes.get(index);
    if (rows != null) {
      if (!run.isFailed()) {
        run.runner().apply(rows, Objects.requireNonNull(written.get(index)).rows());
      }
      run.skip();
    }
    return rows != null;
  }

  boolean satisfyDeferred(EngineTransaction transaction) throws SQLException {
    for (RowChanges each : changes.values()) {
      if (!transaction.control().satisfiesDeferred(each)) {
        return false;
      }
    }
    return true;
  }
}
