package dev.lockstep.sql.server.statement;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.message.SessionScope;
import dev.lockstep.sql.message.SqlStatement;
import dev.lockstep.sql.message.SqlStep;
import dev.lockstep.sql.message.StepBytes;
import dev.lockstep.sql.server.determinism.Plan;
import dev.lockstep.sql.server.determinism.Refusals;
import dev.lockstep.sql.server.determinism.RefusedSql;
import dev.lockstep.sql.server.determinism.Trait;
import dev.lockstep.sql.server.engine.PostgresTransactionControl;
import dev.lockstep.sql.server.engine.PostgresWorkspace;
import dev.lockstep.sql.server.state.Database;
import dev.lockstep.sql.server.state.SchemaChanges;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * A statement in an effect, for which no rows can stand.
 *
 * @param ids the values that were drawn for a change
 * @param checksum of the rows that a change has written on its committee
 */
@NullMarked
public record LoggedStatement(
    Kind kind,
    String schema,
    SqlStep step,
    List<Long> ids,
    Plan.Circumstances circumstances,
    long checksum) {

  /** Why it is logged. */
  public enum Kind {

    /** {@code SET CONSTRAINTS}, under which later ones run. */
    SETTING,
    DEFINITION,
    /** It has written too many rows. */
    CHANGE
  }

  /** For all but a change. */
  public static LoggedStatement of(
      Kind kind, String schema, String sql, Plan.Circumstances circumstances) {
    return new LoggedStatement(
        kind,
        schema,
        new SqlStep.Execute(SqlStatement.of(sql), List.of()),
        List.of(),
        circumstances,
        0);
  }

  String sql() {
    return step.statements().getFirst().sql();
  }

  /** Checks a definition against the schema of a database. */
  public SchemaChanges.Prepared prepare(Database database) throws RefusedSql {
    database.checkSchema(schema);
    SchemaChanges.Prepared prepared =
        new SchemaChanges(database, database.state()).prepare(schema, sql(), circumstances);
    if (prepared == null) {
      throw Refusals.of("08P01", "an effect has another statement in place of a definition");
    }
    return prepared;
  }

  /** Executes any other; returns whether it has written the rows that it wrote on its committee. */
  public boolean execute(Database database, PostgresWorkspace engine, int lockMillis)
      throws SQLException, RefusedSql {
    if (kind != Kind.CHANGE) {
      engine.enter(schema, PostgresWorkspace.Context.waiting(lockMillis));
      engine.transaction().execute(sql(), List.of(), 0, SqlStatement.Keys.NONE);
      return true;
    }
    AnalyzedStep analyzed = AnalyzedStep.byText(database, schema, step);
    Map<String, String> settings = SessionScope.settingsOf(schema);
    engine.enter(
        schema,
        new PostgresWorkspace.Context(
            settings,
            lockMillis,
            circumstances.timestampMicros(),
            circumstances.seed(),
            Map.of(),
            false,
            true));
    Execution execution = new Execution(database, engine.transaction(), analyzed, settings);
    List<Long> drawn = analyzed.has(Trait.DRAWS) ? ids : null;
    PostgresTransactionControl.Recording summed =
        execution.summed(engine, drawn, new ArrayList<>());
    if (summed != null) {
      return summed.checksum() == checksum;
    } else if (!(analyzed.batch()
        && execution.reportedTogether(engine, drawn, new ArrayList<>()))) {
      execution.reported(drawn, "", new ArrayList<>());
    }
    return engine.recorded(0).checksum() == checksum;
  }

  void write(ByteWriter out) {
    out.u8(kind.ordinal()).text(schema).bytes(StepBytes.of(step)).i32(ids.size());
    ids.forEach(out::i64);
    out.i64(circumstances.timestampMicros()).i64(circumstances.seed()).i64(checksum);
  }

  static LoggedStatement read(ByteReader in) throws RefusedException {
    Kind kind = in.constant(Kind.values());
    String schema = in.string(Integer.MAX_VALUE);
    SqlStep step = StepBytes.read(in.bytes(Integer.MAX_VALUE));
    List<Long> ids = new ArrayList<>();
    for (int i = in.count(Long.BYTES); i > 0; i--) {
      ids.add(in.i64());
    }
    return new LoggedStatement(
        kind, schema, step, ids, new Plan.Circumstances(in.i64(), in.i64()), in.i64());
  }
}
