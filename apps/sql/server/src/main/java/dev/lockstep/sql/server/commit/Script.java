package dev.lockstep.sql.server.commit;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.server.checkpoint.ScriptJournal;
import dev.lockstep.sql.server.checkpoint.ScriptRows;
import dev.lockstep.sql.server.checkpoint.Storage;
import dev.lockstep.sql.server.determinism.RefusedSql;
import dev.lockstep.sql.server.engine.CommitMark;
import dev.lockstep.sql.server.engine.Engine;
import dev.lockstep.sql.server.engine.PostgresApplier;
import dev.lockstep.sql.server.engine.PostgresOuterTransaction;
import dev.lockstep.sql.server.engine.PostgresWorkspace;
import dev.lockstep.sql.server.engine.RowChanges;
import dev.lockstep.sql.server.engine.RowSink;
import dev.lockstep.sql.server.engine.TableShape;
import dev.lockstep.sql.server.state.Database;
import dev.lockstep.sql.server.state.DatabaseBroken;
import dev.lockstep.sql.server.state.Failures;
import dev.lockstep.sql.server.state.ReplicatedState;
import dev.lockstep.sql.server.state.SchemaChanges;
import dev.lockstep.sql.server.state.Sequences;
import dev.lockstep.sql.server.statement.LoggedStatement;
import dev.lockstep.sql.server.statement.StatementEffect;
import java.io.IOException;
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
record Script(
    Database database,
    Storage storage,
    List<StatementEffect> effects,
    PostgresApplier.Check check) {
  /** Longer than {@code VACUUM} takes to give way. */
  private static final int PATIENCE_MILLIS = 2_000;

  /**
   * Returns why it is not committed, if it is not.
   *
   * @param clearing frees the locks of all other transactions. The committee's engines have shown
   *     that none is in the way, so it is needed only where that has changed
   */
  @Nullable SqlReply commit(CommitMark mark, Runnable clearing) {
    try {
      try {
        return attempt(mark, PATIENCE_MILLIS);
      } catch (SQLException e) {
        if (database.engine().kindOf(e) != Engine.FailureKind.LOCKED
            && !database.engine().isLockTableFull(e)) {
          throw e;
        }
        clearing.run();
        return attempt(mark, 0);
      }
    } catch (SQLException | IOException | RuntimeException | StackOverflowError e) {
      throw new DatabaseBroken("a definition or a large change failed", e);
    }
  }

  /** Changes the replicated state as an earlier commit of it did. False if its journal is gone. */
  boolean repeat(long position) {
    if (!ScriptJournal.isWhole(storage, position)) {
      return false;
    }
    ReplicatedState state = database.state();
    int definitions = state.definitions().size();
    try {
      state.add(new ByteReader(ScriptJournal.apply(storage, position, state.rows)));
    } catch (RefusedException e) {
      throw new DatabaseBroken("the journal of a script cannot be read", e);
    }
    state.forgetUndone(definitions);
    return true;
  }

  /** Throws what other replicas need not meet. Nothing has changed unless it returns null. */
  private @Nullable SqlReply attempt(CommitMark mark, int lockMillis)
      throws SQLException, IOException {
    ReplicatedState state = database.state();
    int definitions = state.definitions().size();
    Sequences sequences = state.sequences.copy();
    PostgresOuterTransaction outer = database.engine().control().beginOuter(lockMillis);
    boolean isCommitted = false;
    try (ScriptJournal journal = new ScriptJournal(storage, mark.position())) {
      ScriptRows stored = new ScriptRows(database, storage, journal);
      SqlReply failure =
          executeAll(stored, lockMillis)
              ? storage.refusalOf(state.rows, stored.growth())
              : Publication.PASSED;
      if (failure != null) {
        return failure;
      }
      journal.finish(state.encodeSince(definitions));
      outer.commit(mark);
      isCommitted = true;
      ScriptJournal.apply(storage, mark.position(), state.rows);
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
  private boolean executeAll(ScriptRows stored, int lockMillis) throws SQLException, RefusedSql {
    List<TableShape> shapes = List.of();
    if (effects.stream().anyMatch(effect -> effect.logs(LoggedStatement.Kind.DEFINITION))) {
      shapes = database.engine().control().shapes();
    }
    RowChanges rows = new RowChanges();
    for (StatementEffect effect : effects) {
      LoggedStatement statement = effect.statement();
      if (statement != null) {
        if (!write(rows, stored)) {
          return false;
        } else if (statement.kind() == LoggedStatement.Kind.DEFINITION) {
          SchemaChanges.Prepared definition = statement.prepare(database);
          definition.make();
          database.onDefined();
          shapes = stored.onDefined(shapes, definition.empties());
        } else if (!stored.addAll(sink -> execute(statement, sink, lockMillis))) {
          return false;
        }
        rows = new RowChanges();
      }
      rows.addRows(effect.changes());
      database.sequences().set(effect.changes().sequences());
    }
    return write(rows, stored);
  }

  private boolean write(RowChanges rows, ScriptRows stored) throws SQLException {
    boolean isWritten =
        rows.tables().isEmpty()
            || database.workspaces().applier().commit(rows, check, null)
                == PostgresApplier.Outcome.COMMITTED;
    if (isWritten) {
      stored.add(rows);
    }
    return isWritten;
  }

  private boolean execute(LoggedStatement statement, RowSink sink, int lockMillis)
      throws SQLException, RefusedSql {
    PostgresWorkspace engine = database.workspaces().pin();
    try {
      engine.reportTo(sink);
      boolean isSame = statement.execute(database, engine, lockMillis);
      engine.commit(null);
      return isSame;
    } finally {
      engine.rollback();
    }
  }
}
