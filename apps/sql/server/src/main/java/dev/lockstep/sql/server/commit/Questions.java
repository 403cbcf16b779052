package dev.lockstep.sql.server.commit;

import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.server.state.Database;
import dev.lockstep.sql.server.state.DatabaseBroken;
import dev.lockstep.sql.server.state.ReplicatedState;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Answers the commands that change no state, whether they are ordered or not. Service thread only.
 */
@NullMarked
final class Questions {
  private final Database database;

  Questions(Database database) {
    this.database = database;
  }

  /** A second locale or migration only asks whether there was a first. */
  boolean isQuestion(SqlCommand command) {
    return command instanceof SqlCommand.Properties
        || command instanceof SqlCommand.Migrate
        || (command instanceof SqlCommand.RecordLocale && database.state().locale.length > 0);
  }

  SqlReply answer(SqlCommand command, ReplicatedState state) {
    if (command instanceof SqlCommand.Properties) {
      try {
        Map<String, Object> properties = new HashMap<>(database.engine().properties());
        properties.put(SqlReply.PropertiesAre.SESSION_ISOLATION, state.sessionIsolation.name());
        properties.put(SqlReply.PropertiesAre.FRONT_ISOLATION, state.frontIsolation.name());
        return new SqlReply.PropertiesAre(properties);
      } catch (SQLException e) {
        throw new DatabaseBroken("the database does not describe itself", e);
      }
    }
    return isQuestion(command)
        ? new SqlReply.Done()
        : SqlReply.Failed.of("0A000", "this command must be ordered");
  }
}
