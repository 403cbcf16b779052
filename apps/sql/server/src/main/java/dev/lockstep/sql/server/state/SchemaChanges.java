package dev.lockstep.sql.server.state;

import dev.lockstep.sql.message.SqlStatement;
import dev.lockstep.sql.server.determinism.DefinitionRules;
import dev.lockstep.sql.server.determinism.Definitions;
import dev.lockstep.sql.server.determinism.Lexer;
import dev.lockstep.sql.server.determinism.Plan;
import dev.lockstep.sql.server.determinism.Refusals;
import dev.lockstep.sql.server.determinism.RefusedSql;
import dev.lockstep.sql.server.determinism.StatementPolicy;
import dev.lockstep.sql.server.engine.Engine;
import dev.lockstep.sql.server.engine.EngineControl;
import dev.lockstep.sql.server.engine.EngineTransaction;
import dev.lockstep.sql.server.engine.SequenceState;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Changes the schema, and makes the schema of a checkpoint again. One thread at a time. */
@NullMarked
public final class SchemaChanges {
  private final Database database;
  private final ReplicatedState state;

  /** A definition that has been checked as far as its text allows. */
  public final class Prepared {
    private final String schema;
    private final String text;
    private final DefinitionRules.Definition definition;
    private final Plan.Circumstances circumstances;

    private Prepared(
        String schema,
        String text,
        DefinitionRules.Definition definition,
        Plan.Circumstances circumstances) {
      this.schema = schema;
      this.text = text;
      this.definition = definition;
      this.circumstances = circumstances;
    }

    /**
     * Makes it in the engine only, after setting these sequences there. If it fails, nothing has
     * changed.
     */
    public void execute(Map<String, SequenceState> positions) throws SQLException, RefusedSql {
      database.analyzer().definitions().checkStored(Definitions.withoutRows(definition.sql()));
      boolean isLocal = definition.isLocal();
      Function<@Nullable String, EngineControl.Change> change =
          probe ->
              new EngineControl.Change(
                  schema,
                  definition.sql(),
                  probe,
                  positions,
                  circumstances.timestampMicros(),
                  circumstances.seed(),
                  isLocal);
      for (String probe : definition.probes()) {
        control().probe(change.apply(probe));
      }
      control().define(change.apply(null));
    }

    /** No other definition changes how many rows a table has. */
    public boolean empties() throws RefusedSql {
      return Lexer.tokens(text).getFirst().is("TRUNCATE");
    }

    /** Also remembers it. On the service's thread. */
    public void make() throws SQLException, RefusedSql {
      Map<String, SequenceState> before = database.sequences().states();
      String original = Definitions.withoutRows(text);
      String stored = Definitions.withoutRows(definition.sql());
      boolean positioned = database.analyzer().definitions().mayDependOnPositions(text);
      Map<String, String> objects = objects();
      execute(before);
      try {
        database.sequences().adopt(control().sequences(before), state.commands);
      } catch (SQLException e) {
        throw new DatabaseBroken("the sequences cannot be read", e);
      }
      before
          .entrySet()
          .removeIf(
              each -> !positioned || database.sequences().isStill(each.getKey(), each.getValue()));
      state.define(
          new Definition(
              schema, original, stored.equals(original) ? "" : stored, before, circumstances),
          Footprint.between(objects, objects()));
    }
  }

  public SchemaChanges(Database database, ReplicatedState state) {
    this.database = database;
    this.state = state;
  }

  private EngineControl control() {
    return database.engine().control();
  }

  /** Null if the statement is no definition. */
  public @Nullable Prepared prepare(String schema, String sql, Plan.Circumstances circumstances)
      throws RefusedSql {
    Plan plan = database.analyzer().analyze(schema, sql).plain();
    if (plan.kind() != StatementPolicy.Kind.DEFINE) {
      return null;
    }
    String text = plan.sql();
    if (!state.hasRoomFor(schema, text)) {
      throw Refusals.of(
          "54000",
          "the group remembers all definitions, and there were too many; move to a new cluster");
    }
    DefinitionRules.Definition definition = database.analyzer().definitions().plan(schema, text);
    for (DefinitionRules.Obstacle obstacle : definition.obstacles()) {
      refuseIfMet(obstacle);
    }
    return new Prepared(schema, text, definition, circumstances);
  }

  private void refuseIfMet(DefinitionRules.Obstacle obstacle) throws RefusedSql {
    EngineTransaction reader = database.begin("", Engine.Patience.SHORT);
    try {
      if (!reader
          .execute(obstacle.query(), List.of(), 1, SqlStatement.Keys.NONE)
          .rowsOrNull()
          .rows()
          .isEmpty()) {
        throw Refusals.of("0A000", obstacle.message());
      }
    } catch (SQLException e) {
      throw new DatabaseBroken("a table cannot be read", e);
    } finally {
      reader.rollback();
    }
  }

  private Map<String, String> objects() {
    try {
      return control().objects();
    } catch (SQLException e) {
      throw new DatabaseBroken("the schema cannot be read", e);
    }
  }

  /**
   * Empties the database, and makes the tables of the state without rows. The state may be forged:
   * it is taken up before others have vouched for it.
   *
   * @throws RefusedSql for what no client could have defined
   */
  public void makeAgain() throws SQLException, RefusedSql {
    state.requireLocale(database.locale());
    database.clear(state);
    for (Definition each : state.definitions()) {
      database.analyzer().definitions().checkStored(each.forEngine());
      control()
          .redefine(
              new EngineControl.Change(
                  each.schema(),
                  Definitions.withoutRows(each.forEngine()),
                  null,
                  each.positions(),
                  each.circumstances().timestampMicros(),
                  each.circumstances().seed(),
                  false));
    }
    database.refresh();
  }
}
