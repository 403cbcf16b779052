package dev.lockstep.sql.reader.release6.server;

import dev.lockstep.sql.reader.release6.message.Ability;
import dev.lockstep.sql.reader.release6.message.SqlStatement;
import dev.lockstep.sql.reader.release6.server.determinism.DefinitionRules;
import dev.lockstep.sql.reader.release6.server.determinism.Definitions;
import dev.lockstep.sql.reader.release6.server.determinism.IdSource;
import dev.lockstep.sql.reader.release6.server.determinism.Plan;
import dev.lockstep.sql.reader.release6.server.determinism.Refusals;
import dev.lockstep.sql.reader.release6.server.determinism.RefusedSql;
import dev.lockstep.sql.reader.release6.server.determinism.StatementPolicy;
import dev.lockstep.sql.reader.release6.server.engine.DatabaseSchema;
import dev.lockstep.sql.reader.release6.server.engine.Engine;
import dev.lockstep.sql.reader.release6.server.engine.EngineControl;
import dev.lockstep.sql.reader.release6.server.engine.EngineTransaction;
import dev.lockstep.sql.reader.release6.server.engine.SequenceState;
import dev.lockstep.sql.reader.release6.server.version1.Counters;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Changes the schema, switches to later versions of the SQL rules, and makes the schema of a
 * checkpoint again. Service thread only; where the engine is changed, no transaction is open.
 */
@NullMarked
final class SchemaChanges {
  private final Database database;
  private final ReplicatedState state;

  /** A definition that has been checked as far as its text allows. */
  interface Prepared {
    /** Makes it and remembers it; if it fails, nothing has changed. */
    void make() throws SQLException, RefusedSql;
  }

  SchemaChanges(Database database, ReplicatedState state) {
    this.database = database;
    this.state = state;
  }

  private EngineControl control() {
    return database.engine().controlOrNull();
  }

  /** Null if the statement is no definition. */
  @Nullable Prepared prepare(String schema, String sql, Plan.Circumstances circumstances)
      throws RefusedSql {
    Plan plan =
        database.has(Ability.RECORDED_ROWS)
            ? database.analyzer().analyze(schema, sql).plain()
            : database.plan(schema, sql);
    if (plan.kind() != StatementPolicy.Kind.DEFINE) {
      return null;
    }
    String text = plan.definition(circumstances);
    if (!state.hasRoomFor(schema, text)) {
      throw Refusals.of(
          "54000",
          "the group remembers all definitions, and there were too many; move to a new cluster");
    }
    if (database.has(Ability.RECORDED_ROWS)) {
      DefinitionRules.Definition definition = database.analyzer().definitions().plan(schema, text);
      for (DefinitionRules.Obstacle obstacle : definition.obstacles()) {
        refuseIfMet(obstacle);
      }
      return () -> make(schema, text, definition, circumstances);
    }
    database.plan(schema, Definitions.withoutRows(text)); // as whoever takes up a state will
    return () -> {
      database.engine().define(schema, text);
      state.define(schema, Definitions.withoutRows(text));
    };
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

  private void make(
      String schema,
      String text,
      DefinitionRules.Definition definition,
      Plan.Circumstances circumstances)
      throws SQLException, RefusedSql {
    Map<String, SequenceState> before = database.sequences().states();
    String original = Definitions.withoutRows(text);
    String stored = Definitions.withoutRows(definition.sql());
    database.analyzer().definitions().checkStored(stored);
    boolean positioned = database.analyzer().definitions().mayDependOnPositions(text);
    Function<@Nullable String, EngineControl.Change> change =
        probe ->
            new EngineControl.Change(
                schema,
                definition.sql(),
                probe,
                before,
                circumstances.timestampMicros(),
                circumstances.seed());
    for (String probe : definition.probes()) {
      control().probe(change.apply(probe));
    }
    Map<String, String> objects = objects();
    control().define(change.apply(null), stored);
    try {
      database.sequences().adopt(control().sequences(), state.commands);
    } catch (SQLException e) {
      throw new DatabaseBroken("the sequences cannot be read", e);
    }
    before
        .entrySet()
        .removeIf(
            each -> !positioned || database.sequences().isStill(each.getKey(), each.getValue()));
    state.define(schema, original);
    state.version2OrNull.definitions.add(
        new Version2State.EngineDefinition(stored.equals(original) ? "" : stored, before));
    if (database.has(Ability.PROVED_STATEMENTS)) {
      state.version3OrNull.definitions.add(circumstances);
    }
    if (database.has(Ability.SCHEMA_LEASE)) {
      state.note(Footprint.between(objects, objects()));
      // A lease may still return to a savepoint, so it forgets at its commit.
      if (state.grantOrNull() == null) {
        state.forgetUndone(state.definitions().size() - 1);
      }
    }
  }

  private Map<String, String> objects() {
    try {
      return database.has(Ability.SCHEMA_LEASE) ? control().objects() : Map.of();
    } catch (SQLException e) {
      throw new DatabaseBroken("the schema cannot be read", e);
    }
  }

  /** After {@link Prepared#make}, whether it has failed or not. */
  void settle() {
    database.refresh();
    if (!database.has(Ability.RECORDED_ROWS)) {
      new Counters(database.engine(), state.counters).forgetChanged();
    }
  }

  /** Switches the group to version 2 of the rules. */
  void upgrade(long nowMicros) {
    Version2State version2 = new Version2State(database.engine().dialect());
    version2.changedMicros = nowMicros;
    try {
      followVersion2(version2);
      Map<String, SequenceState> positions = control().sequences();
      state.counters.forEach((source, counter) -> carryOver(source, counter, positions));
      version2.sequences.adopt(positions, state.commands);
    } catch (SQLException | RefusedSql e) {
      throw new DatabaseBroken("the database cannot follow version 2 of the SQL rules", e);
    }
    state.counters.clear();
    state.version2OrNull = version2;
  }

  /** Switches the group from version 2 to version 3. */
  void upgradeTo3(Members members) {
    try {
      database.followVersion3();
    } catch (SQLException e) {
      throw new DatabaseBroken("the database cannot follow version 3 of the SQL rules", e);
    }
    state.version3OrNull = new Version3State(members);
  }

  /** Switches the group from version 3 to version 4. */
  void upgradeTo4(byte[] locale) {
    state.version4OrNull = new Version4State(locale, state.definitions().isEmpty());
    state.version4OrNull.requireLocale(database.locale());
    try {
      database.followVersion4();
    } catch (SQLException e) {
      throw new DatabaseBroken("the database cannot follow version 4 of the SQL rules", e);
    }
  }

  /** Switches the group from version 4 to version 5. */
  void upgradeTo5() {
    state.version5OrNull = new Version5State();
    try {
      database.followVersion5();
    } catch (SQLException e) {
      throw new DatabaseBroken("the database cannot follow version 5 of the SQL rules", e);
    }
  }

  private void followVersion2(Version2State version2) throws SQLException, RefusedSql {
    List<EngineControl.Change> earlier =
        state.definitions().stream()
            .limit(state.definitions().size() - version2.definitions.size())
            .map(each -> new EngineControl.Change(each.schema(), each.sql(), null, Map.of(), 0, 0))
            .toList();
    database.followVersion2(version2.sequences, state, earlier);
    for (String change : database.analyzer().definitions().upgradeDefaults()) {
      control().redefine(new EngineControl.Change("", change, null, Map.of(), 0, 0));
      version2.upgradedDefaults.add(change);
    }
    database.refresh();
  }

  /** Version 1 may have two counters for one sequence; the one that is further ahead counts. */
  private void carryOver(
      String source, Counters.Counter counter, Map<String, SequenceState> positions) {
    IdSource id = IdSource.parseOrNull(source);
    String name = DatabaseSchema.name(id.schema(), id.name());
    String sequence =
        id.columnOrNull() == null ? name : database.analyzer().sequenceOf(name, id.columnOrNull());
    SequenceState now = sequence == null ? null : positions.get(sequence);
    Long next = now == null ? null : now.next();
    if (now != null
        && next != null
        && Long.compare(counter.next(), next) == Long.signum(now.increment())) {
      Long last = now.wrap(counter.next() - counter.increment());
      positions.put(sequence, last == null ? now.exhausted() : now.at(last, true));
    }
  }

  /**
   * Makes the tables of the state, without rows.
   *
   * @throws RefusedSql for what no client could have defined
   */
  void makeAgain() throws SQLException, RefusedSql {
    List<ReplicatedState.Definition> all = state.definitions();
    Version2State version2 = state.version2OrNull;
    int older = all.size() - (version2 == null ? 0 : version2.definitions.size());
    List<Plan.Circumstances> timed =
        state.version3OrNull == null ? List.of() : state.version3OrNull.definitions;
    int untimed = all.size() - timed.size();
    boolean isTooMany =
        state.version4OrNull != null && state.version4OrNull.definitions.size() > timed.size();
    if (older < 0 || untimed < older || isTooMany || (version2 != null && control() == null)) {
      throw Refusals.of("0A000", "its definitions do not fit this database");
    }
    database.defineAnew(all.subList(0, older));
    if (version2 != null) {
      followVersion2(version2);
      if (state.version4OrNull != null) {
        state.version4OrNull.requireLocale(database.locale());
        control().installVersion4();
      }
      if (state.version5OrNull != null) {
        control().installVersion5();
      }
      for (int i = older; i < all.size(); i++) {
        Version2State.EngineDefinition each = version2.definitions.get(i - older);
        String sql = each.sql().isEmpty() ? all.get(i).sql() : each.sql();
        database.analyzer().definitions().checkStored(sql);
        String schema = all.get(i).schema();
        Redefinition again =
            with ->
                control()
                    .redefine(
                        new EngineControl.Change(
                            schema,
                            Definitions.withoutRows(sql),
                            null,
                            each.positions(),
                            with.timestampMicros(),
                            with.seed()));
        if (i >= untimed) {
          again.make(timed.get(i - untimed));
        } else {
          makeWithoutTime(again, version2.changedMicros);
        }
      }
      if (state.version3OrNull == null) {
        database.refresh();
      } else {
        database.followVersion3();
      }
      if (state.version4OrNull != null) {
        database.followVersion4();
      }
      if (state.version5OrNull != null) {
        database.followVersion5();
      }
    }
  }

  private interface Redefinition {
    void make(Plan.Circumstances circumstances) throws SQLException, RefusedSql;
  }

  /**
   * Version 2 did not keep the time of a definition. It matters only because PostgreSQL evaluates
   * the default of a new column even for no rows, so any time will do at which that succeeds.
   */
  private void makeWithoutTime(Redefinition definition, long lastChangeMicros)
      throws SQLException, RefusedSql {
    try {
      definition.make(new Plan.Circumstances(0, 0));
    } catch (SQLException e) {
      if (database.engine().kindOf(e) != Engine.FailureKind.STATEMENT) {
        throw e;
      }
      definition.make(new Plan.Circumstances(lastChangeMicros, 0));
    }
  }
}
