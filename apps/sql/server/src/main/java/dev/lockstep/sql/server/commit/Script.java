package dev.lockstep.sql.server.commit;

import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.server.determinism.RefusedSql;
import dev.lockstep.sql.server.engine.Engine;
import dev.lockstep.sql.server.engine.PostgresApplier;
import dev.lockstep.sql.server.engine.PostgresOuterTransaction;
import dev.lockstep.sql.server.engine.PostgresWorkspace;
import dev.lockstep.sql.server.engine.RowChanges;
import dev.lockstep.sql.server.state.Database;
import dev.lockstep.sql.server.state.DatabaseBroken;
import dev.lockstep.sql.server.state.Failures;
import dev.lockstep.sql.server.state.ReplicatedState;
import dev.lockstep.sql.server.state.Sequences;
import dev.lockstep.sql.server.statement.LoggedStatement;
import dev.lockstep.sql.server.statement.StatementEffect;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Commits effects among which are definitions or large changes. Every replica executes those and
 * writes the rows between them, in one engine transaction. Service thread only, while no other
 * statement runs.
 */
@NullMarked
record Script(Database database, List<StatementEffect> effects, PostgresApplier.Check check) {
  /** Longer than {@code VACUUM} takes to give way. */
  private static final int PATIENCE_MILLIS = 2_000;

  /**
   * Returns why it is not committed, if it is not.
   *
   * @param clearing frees the locks of all other transactions. The committee's engines have shown
   *     that none is in the way, so it is needed only where that has changed
   */
  @Nullable SqlReply commit(Runnable clearing) {
    try {
      try {
        return attempt(PATIENCE_MILLIS);
      } catch (SQLException e) {
        if (database.engine().kindOf(e) != Engine.FailureKind.LOCKED
            && !database.engine().isLockTableFull(e)) {
          throw e;
        }
        clearing.run();
        return attempt(0);
      }
    } catch (SQLException | RuntimeException | StackOverflowError e) {
      throw new DatabaseBroken("a definition or a large change failed", e);
    }
  }

  /** Throws what other replicas need not meet. Nothing has changed unless it returns null. */
  private @Nullable SqlReply attempt(int lockMillis) throws SQLException {
    ReplicatedState state = database.state();
    int definitions = state.definitions().size();
    Sequences sequences = state.sequences.copy();
    PostgresOuterTransaction outer = database.engine().control().beginOuter(lockMillis);
    boolean isCommitted = false;
    try {
      if (!executeAll(lockMillis)) {
        return Publication.PASSED;
      }
      outer.commit();
      isCommitted = true;
      state.forgetUndone(definitions);
      return null;
    } catch (RefusedSql e) {
      return new SqlReply.Failed(e.failure());
    } catch (SQLException e) {
      if (!database.engine().isVerdict(e)) {
        throw e;
      }
      return new SqlReply.Failed(Failures.of(database, e));
    } catch (DatabaseBroken | Database.Disturbed e) {
      if (e.getCause() instanceof SQLException failure) {
        throw failure;
      }
      throw e;
    } finally {
      if (!isCommitted) {
        outer.rollback();
        state.keepDefinitions(definitions);
        state.sequences.returnTo(sequences);
        database.refresh();
      }
    }
  }

  /** Returns whether all have come to what they did on the committee. */
  private boolean executeAll(int lockMillis) throws SQLException, RefusedSql {
    RowChanges rows = new RowChanges();
    for (StatementEffect effect : effects) {
      LoggedStatement statement = effect.statement();
      if (statement != null) {
        if (!write(rows) || !execute(statement, lockMillis)) {
          return false;
        }
        rows = new RowChanges();
      }
      rows.addRows(effect.changes());
      database.sequences().set(effect.changes().sequences());
    }
    return write(rows);
  }

  private boolean write(RowChanges rows) throws SQLException {
    return rows.tables().isEmpty()
        || database.workspaces().applier().commit(rows, check) == PostgresApplier.Outcome.COMMITTED;
  }

  private boolean execute(LoggedStatement statement, int lockMillis)
      throws SQLException, RefusedSql {
    if (statement.kind() == LoggedStatement.Kind.DEFINITION) {
      statement.prepare(database).make();
      database.onDefined();
      return true;
    }
    PostgresWorkspace engine = database.workspaces().pin();
    try {
      boolean isSame = statement.execute(database, engine, lockMillis);
      engine.commit();
      return isSame;
    } finally {
      engine.rollback();
    }
  }
}
