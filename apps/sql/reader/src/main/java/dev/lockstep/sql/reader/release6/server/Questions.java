package dev.lockstep.sql.reader.release6.server;

import dev.lockstep.sql.reader.release6.message.Ability;
import dev.lockstep.sql.reader.release6.message.SqlCommand;
import dev.lockstep.sql.reader.release6.message.SqlFailure;
import dev.lockstep.sql.reader.release6.message.SqlReply;
import dev.lockstep.sql.reader.release6.server.determinism.Plan;
import dev.lockstep.sql.reader.release6.server.determinism.Refusals;
import dev.lockstep.sql.reader.release6.server.engine.Engine;
import dev.lockstep.sql.reader.release6.server.engine.EngineTransaction;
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
  private final OpenTransactions open;

  Questions(Database database, Speculation speculation, OpenTransactions open) {
    this.database = database;
    this.speculation = speculation;
    this.open = open;
  }

  /** A second upgrade only asks whether there was a first. */
  boolean isQuestion(SqlCommand command) {
    return command instanceof SqlCommand.BeginRead
        || command instanceof SqlCommand.Properties
        || command instanceof SqlCommand.Rules
        || (command.isUpgrade() && command.rulesVersion() <= database.rulesVersion())
        || command instanceof SqlCommand.CheckLock;
  }

  SqlReply answer(SqlCommand command, UUID client, ReplicatedState state) {
    if (command instanceof SqlCommand.BeginRead begin) {
      Plan.Circumstances circumstances =
          database.has(Ability.RECORDED_ROWS)
              ? new Plan.Circumstances(state.version2OrNull.changedMicros, begin.transaction())
              : new Plan.Circumstances(0, 0);
      return state.grantOrNull() != null
          ? SchemaLease.refusal(begin)
          : beginRead(
              new TransactionKey(client, begin.transaction()),
              begin.schema(),
              state,
              circumstances);
    } else if (command instanceof SqlCommand.CheckLock check) {
      OpenTransactions.Open writing = open.get(new TransactionKey(client, check.transaction()));
      boolean stale =
          database
              .locks()
              .wasReleasedSince(check.key(), writing == null ? check.version() : writing.version());
      return stale ? new SqlReply.Failed(SqlFailure.conflict()) : new SqlReply.Done();
    } else if (command instanceof SqlCommand.Properties) {
      try {
        Map<String, Object> properties = new HashMap<>(database.engine().properties());
        if (database.has(Ability.SESSION_SCOPES) && state.version4OrNull.wasNew) {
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

  SqlReply beginRead(
      TransactionKey key, String schema, ReplicatedState state, Plan.Circumstances circumstances) {
    if (!database.hasSchema(schema)) {
      return new SqlReply.Failed(Refusals.noSchema(schema).failure());
    }
    if (open.get(key) != null) {
      return SqlReply.Failed.of("25001", "the transaction has begun already");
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
    EngineTransaction transaction = database.begin(schema, Engine.Patience.SHORT);

    speculation.begin(
        new SpeculativeTransaction.Beginning(
            key, transaction, schema, circumstances, true, state.version, 0));
    return new SqlReply.ReadBegun(state.version);
  }
}
