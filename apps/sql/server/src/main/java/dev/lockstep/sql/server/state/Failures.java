package dev.lockstep.sql.server.state;

import dev.lockstep.sql.message.SqlFailure;
import dev.lockstep.sql.server.engine.Engine;
import java.sql.SQLException;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/** What a client is told of the engine's failures. */
@NullMarked
public final class Failures {
  private Failures() {}

  public static SqlFailure of(Database database, SQLException e) {
    return database.engine().kindOf(e) == Engine.FailureKind.CONFLICT
        ? SqlFailure.conflict()
        : new SqlFailure(
            Objects.requireNonNullElse(e.getSQLState(), "HY000"),
            e.getErrorCode(),
            String.valueOf(e.getMessage()));
  }

  /** Of a statement that has brought the engine's driver down. */
  public static SqlFailure internal(Throwable e) {
    return new SqlFailure("XX000", 0, "the statement cannot be done: " + e);
  }
}
