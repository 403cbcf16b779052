package dev.lockstep.cli.sql.script;

import dev.lockstep.sql.jdbc.LockstepDriver;
import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.NullMarked;

/** The kind of database that a script runs on. */
@NullMarked
record ScriptTarget(boolean replicated) {
  static ScriptTarget of(Connection connection) throws SQLException {
    return new ScriptTarget(LockstepDriver.isReplicated(connection));
  }
}
