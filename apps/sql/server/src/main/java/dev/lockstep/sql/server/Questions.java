package dev.lockstep.sql.server;

import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlFailure;
import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.server.determinism.Plan;
import dev.lockstep.sql.server.determinism.Refusals;
import dev.lockstep.sql.server.engine.Engine;
import dev.lockstep.sql.server.engine.EngineTransaction;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/**
 * Answers the commands that change no state, whether they are ordered or not. Service thread only.
 */
@NullMarked
final class Questions {
  private final Database database;
  private final Speculation speculation;

  Questions(Database database, Speculation speculation) {
    this.database = database;
    this.speculation = speculation;
  }

  /** A second locale or migration only asks whether there was a first. */
  boolean isQuestion(SqlCommand command) {
    return command instanceof SqlCommand.BeginRead
        || command instanceof SqlCommand.Properties
        || command instanceof SqlCommand.Migrate
        || (command instanceof SqlCommand.RecordLocale && database.state().locale.length > 0)
        || command instanceof SqlCommand.CheckLock;
  }

  SqlReply answer(SqlCommand command, UUID client, ReplicatedState state) {
    if (command instanceof SqlCommand.BeginRead begin) {
      Plan.Circumstances circumstances =
          new Plan.Circumstances(state.changedMicros, begin.transaction());
      return beginRead(
          new TransactionKey(client, begin.transaction()), begin.schema(), state, circumstances);
    } else if (command instanceof SqlCommand.CheckLock check) {
      return database.locks().wasReleasedSince(check.key(), check.version())
          ? new SqlReply.Failed(SqlFailure.conflict())
          : new SqlReply.Done();
    } else if (command instanceof SqlCommand.Properties) {
      try {
        Map<String, Object> properties = new HashMap<>(database.engine().properties());
        if (state.hasPostgresDefaults) {
          properties.put(SqlReply.PropertiesAre.POSTGRES_DEFAULTS, true);
        }
        return new SqlReply.PropertiesAre(properties);
      } catch (SQLException e) {
        throw new DatabaseBroken("the database does not describe itself", e);
      }
    }
    return isQuestion(command)
        ? new SqlReply.Done()
        : SqlReply.Failed.of("0A000", "this command must be ordered");
  }

  private SqlReply beginRead(
      TransactionKey key, String schema, ReplicatedState state, Plan.Circumstances circumstances) {
    if (!database.hasSchema(schema)) {
      return new SqlReply.Failed(Refusals.noSchema(schema).failure());
    }

    if (speculation.wasOver(key) || speculation.reads(key, state.version)) {
      return new SqlReply.ReadBegun(state.version);
    }
    speculation.endRead(key);
    if (!speculation.makesRoomForRead(key.client())) {
      // Other replicas may have room, and replies must be equal.
      speculation.refuseRead(key, state.version);
      return new SqlReply.ReadBegun(state.version);
    }
    EngineTransaction transaction = database.begin(schema, Engine.Patience.LONG);

    speculation.begin(
        new SpeculativeTransaction.Beginning(
            key, transaction, schema, circumstances, state.version));
    return new SqlReply.ReadBegun(state.version);
  }
}
