package dev.lockstep.sql.server.engine;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The {@link CommitMark}s of a database. Safe for any number of threads. */
@NullMarked
public final class PostgresMarks {
  /** The policy hides them from the application's functions, which cannot change settings. */
  static final String INSTALL =
      """
      CREATE TABLE @.marks (position int8, time int8, tag int8);
      ALTER TABLE @.marks ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
      CREATE POLICY own ON @.marks USING (current_setting('lockstep.marking', true) = 'on')
      """
          .replace("@", EngineControl.OWN_SCHEMA);

  private static final String TABLE = EngineControl.OWN_SCHEMA + ".marks";
  private static final String UNLOCK = "SET LOCAL lockstep.marking = 'on'";

  private final PostgresEngine engine;

  PostgresMarks(PostgresEngine engine) {
    this.engine = engine;
  }

  /** A hash of all that this release adds to a database. */
  public static int installation() {
    return PostgresControl.ownObjects(Integer.MAX_VALUE).hashCode();
  }

  /** Adds one to a transaction and commits that, in one round trip. */
  static void commit(JdbcConnection connection, CommitMark mark) throws SQLException {
    connection.runPrepared(
        "INSERT INTO "
            + TABLE
            + " SELECT ?, ?, ? WHERE pg_catalog.set_config('lockstep.marking', 'on', true) = 'on'; COMMIT",
        List.of(mark.position(), mark.timeMicros(), mark.tag()));
  }

  /** Adds one without any rows. */
  public void add(CommitMark mark) throws SQLException {
    alone(connection -> commit(connection, mark));
  }

  /** All of them in their order; none if the database is not Lockstep's. */
  public List<CommitMark> all() throws SQLException {
    List<CommitMark> marks = new ArrayList<>();
    try {
      alone(connection -> {
        connection.run(UNLOCK);
        PostgresCatalog.each(
            connection.jdbc(),
            "SELECT position, time, tag FROM " + TABLE + " ORDER BY 1",
            row -> marks.add(new CommitMark(row.getLong(1), row.getLong(2), row.getLong(3))));
      });
    } catch (SQLException e) {
      if (!"42P01".equals(e.getSQLState())) {
        throw e;
      }
    }
    return marks;
  }

  /**
   * Makes all commits durable, and removes the marks that no state from a position on needs. Only a
   * transaction that has written waits for the disk, so it rewrites one.
   */
  public void flush(long keptFrom) throws SQLException {
    alone(connection ->
        connection.run(
            """
            %1$s; SET LOCAL synchronous_commit = local;
            DELETE FROM %2$s WHERE position < (SELECT pg_catalog.max(position) FROM %2$s WHERE position <= %3$d);
            UPDATE %2$s SET tag = tag WHERE position = (SELECT pg_catalog.max(position) FROM %2$s); COMMIT
            """
                .formatted(UNLOCK, TABLE, keptFrom)));
  }

  private interface Work {
    void on(JdbcConnection connection) throws SQLException;
  }

  private void alone(Work work) throws SQLException {
    JdbcConnection connection = engine.take();
    try {
      work.on(connection);
    } finally {
      engine.giveBack(connection, connection.rollbackQuietly());
    }
  }
}
