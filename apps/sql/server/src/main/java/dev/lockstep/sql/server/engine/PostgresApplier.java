package dev.lockstep.sql.server.engine;

import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Commits rows that statements wrote on other replicas. It keeps a connection on which triggers are
 * off, because PostgreSQL forgets its plans whenever they are switched. One thread at a time.
 */
@NullMarked
public final class PostgresApplier {
  private static final String SETTINGS =
      "SET %1$s lock_timeout = 200; SET %1$s session_replication_role = replica";

  /** Types whose input is the same at all times. */
  private static final Pattern PLAIN =
      Pattern.compile(
          "(small|big)?int(eger)?|numeric.*|real|double precision|text|char.*|bytea|boolean|uuid|jsonb?");

  /** What is checked beside the constraints that the engine enforces without triggers. */
  public enum Check {
    NOTHING,
    /** Foreign keys and deferrable unique keys. */
    CONSTRAINTS,
    /** Also that each value reads back as it is, because a column may have another type now. */
    CONSTRAINTS_AND_VALUES
  }

  /** What came of it. Nothing is written unless it is committed. */
  public enum Outcome {
    COMMITTED,
    /** The rows do not fit the database as it is now. */
    CONFLICT,
    /** A deferred constraint does not hold. */
    VIOLATED
  }

  private final PostgresEngine engine;
  private final PostgresControl control;
  private @Nullable JdbcConnection kept;

  PostgresApplier(PostgresEngine engine, PostgresControl control) {
    this.engine = engine;
    this.control = control;
  }

  /**
   * Writes and commits the rows.
   *
   * @param mark null within the outer transaction, which has its own
   * @throws SQLException only for reasons of this replica, such as a lock
   */
  public Outcome commit(RowChanges changes, Check check, @Nullable CommitMark mark)
      throws SQLException {
    PostgresOuterTransaction outer = control.outer();
    JdbcConnection connection = outer == null ? kept() : outer.nested();
    try {
      if (outer != null) {
        connection.run(SETTINGS.formatted("LOCAL"));
      }
      new RowWriter(connection, control.layout()).write(changes);
      PostgresConstraints constraints = new PostgresConstraints(control.layout(), changes);
      if ((check == Check.CONSTRAINTS_AND_VALUES && !readBack(connection, changes))
          || (check != Check.NOTHING && !constraints.immediateHold(connection))) {
        return Outcome.CONFLICT;
      } else if (outer != null) {
        connection.run("SET LOCAL session_replication_role = origin");
        if (check != Check.NOTHING) {
          outer.defer(constraints);
        }
      } else if (check != Check.NOTHING && !constraints.deferredHold(connection)) {
        return Outcome.VIOLATED;
      }
      if (mark == null) {
        connection.commit();
      } else {
        PostgresMarks.commit(connection, mark);
      }
      return Outcome.COMMITTED;
    } catch (SQLException e) {
      if (!engine.isVerdict(e)) {
        throw e;
      }
      return Outcome.CONFLICT;
    } finally {
      connection.rollbackQuietly();
      if (outer != null) {
        connection.discard();
      }
    }
  }

  private synchronized JdbcConnection kept() throws SQLException {
    if (kept == null) {
      kept = new JdbcConnection(engine, engine.connect());
      kept.run(SETTINGS.formatted("SESSION"));
      kept.commit();
    }
    return kept;
  }

  private boolean readBack(JdbcConnection connection, RowChanges changes) throws SQLException {
    AtomicBoolean isSame = new AtomicBoolean(true);
    for (String name : changes.tables()) {
      TableInfo table = Objects.requireNonNull(control.layout().tables().get(name));
      changes.forEachBatch(
          table, 1, rows -> isSame.set(isSame.get() && readBack(connection, table, rows)));
    }
    return isSame.get();
  }

  private static boolean readBack(JdbcConnection connection, TableInfo table, List<Object[]> rows)
      throws SQLException {
    for (int i = 0; i < table.stored().size(); i++) {
      int column = i;
      String type = table.stored().get(i).typeName();
      if (!PLAIN.matcher(type).matches()) {
        try (PreparedStatement statement =
            connection
                .jdbc()
                .prepareStatement(
                    "SELECT FROM pg_catalog.unnest(?::pg_catalog.text[]) v WHERE ROW(v::%s)::pg_catalog.text <> ROW(v)::pg_catalog.text LIMIT 1"
                        .formatted(type))) {
          statement.setObject(
              1,
              rows.stream()
                  .map(row -> (String) row[column])
                  .filter(Objects::nonNull)
                  .toArray(String[]::new));
          if (statement.executeQuery().next()) {
            return false;
          }
        }
      }
    }
    return true;
  }

  synchronized void close() {
    if (kept != null) {
      kept.discard();
      kept = null;
    }
  }
}
