package dev.lockstep.sql.reader.release6.server;

import dev.lockstep.sql.reader.release6.message.Ability;
import dev.lockstep.sql.reader.release6.message.SessionScope;
import dev.lockstep.sql.reader.release6.message.SqlColumn;
import dev.lockstep.sql.reader.release6.message.SqlParameter;
import dev.lockstep.sql.reader.release6.message.SqlStatement;
import dev.lockstep.sql.reader.release6.server.determinism.Analyzer;
import dev.lockstep.sql.reader.release6.server.determinism.Definitions;
import dev.lockstep.sql.reader.release6.server.determinism.Plan;
import dev.lockstep.sql.reader.release6.server.determinism.Refusals;
import dev.lockstep.sql.reader.release6.server.determinism.RefusedSql;
import dev.lockstep.sql.reader.release6.server.determinism.StatementPolicy;
import dev.lockstep.sql.reader.release6.server.engine.DatabaseLocale;
import dev.lockstep.sql.reader.release6.server.engine.DatabaseSchema;
import dev.lockstep.sql.reader.release6.server.engine.Dialect;
import dev.lockstep.sql.reader.release6.server.engine.Engine;
import dev.lockstep.sql.reader.release6.server.engine.EngineControl;
import dev.lockstep.sql.reader.release6.server.engine.EngineTransaction;
import dev.lockstep.sql.reader.release6.server.engine.PostgresWorkspaces;
import dev.lockstep.sql.reader.release6.server.engine.Resolution;
import dev.lockstep.sql.reader.release6.server.engine.TableInfo;
import dev.lockstep.sql.reader.release6.server.version1.Planner;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;

/** An engine together with the plans of its statements. Safe for any number of threads. */
final class Database implements Analyzer.Source {
  private final Engine engine;
  private final Planner planner;
  private volatile List<TableInfo> tables = List.of();
  private volatile Set<String> schemas = Set.of();

  // Null under version 1 of the SQL rules.
  private volatile Sequences sequences;
  private volatile Analyzer analyzer;
  private volatile ReplicatedState state;

  private volatile int rulesVersion = 1;
  private volatile DatabaseLocale locale = DatabaseLocale.C;
  private final LockHistory locks = new LockHistory();
  private final RecentNotifications notifications = new RecentNotifications();

  /** Held while a statement uses the engine's sequences. */
  private final ReentrantLock sequenceLock = new ReentrantLock(true);

  Database(Engine engine) {
    this.engine = engine;
    planner = new Planner(engine.dialect(), this);
  }

  Engine engine() {
    return engine;
  }

  /** The tables, by schema and name. They change between transactions only. */
  List<TableInfo> tables() {
    return tables;
  }

  /** Tables have changed. */
  void refresh() {
    try {
      tables = engine.tables();
      schemas = engine.schemas();
      analyzer =
          sequences == null
              ? null
              : new Analyzer(engine.dialect(), engine.controlOrNull(), tables, this, rulesVersion);
    } catch (SQLException e) {
      throw new DatabaseBroken("the tables cannot be listed", e);
    }
    planner.forget();
  }

  /** Follows version 2 of the SQL rules from now on. No transaction is open. */
  void followVersion2(
      Sequences positions, ReplicatedState replicated, List<EngineControl.Change> earlier)
      throws SQLException {
    state = replicated;
    engine.controlOrNull().install(earlier);
    sequences = positions;
    rulesVersion = 2;
    refresh();
  }

  /** Follows version 3 from now on, after version 2. No transaction is open. */
  void followVersion3() throws SQLException {
    engine.controlOrNull().installVersion3();
    rulesVersion = 3;
    refresh();
  }

  /** Follows version 4 from now on, after version 3. No transaction is open. */
  void followVersion4() throws SQLException {
    engine.controlOrNull().installVersion4();
    rulesVersion = 4;
    refresh();
  }

  /** Follows version 5 from now on, after version 4. No transaction is open. */
  void followVersion5() throws SQLException {
    engine.controlOrNull().installVersion5();
    rulesVersion = 5;
    refresh();
  }

  boolean has(Ability ability) {
    return ability.isIn(rulesVersion, engine.dialect() == Dialect.POSTGRESQL);
  }

  int rulesVersion() {
    return rulesVersion;
  }

  DatabaseLocale locale() {
    return locale;
  }

  void setLocale(DatabaseLocale locale) {
    this.locale = locale;
  }

  /** The engine has rolled back to an earlier state under the same rules. */
  void returnTo(ReplicatedState earlier) {
    state = earlier;
    sequences = earlier.version2OrNull.sequences;
    refresh();
  }

  /** Empty before version 3. */
  LockHistory locks() {
    return locks;
  }

  RecentNotifications notifications() {
    return notifications;
  }

  /** Only with {@link Ability#COMMITTEE}, as is the next. */
  CommitHistory history() {
    return state.version5OrNull.history;
  }

  PostgresWorkspaces workspaces() {
    return engine.controlOrNull().workspaces();
  }

  /** Only under version 2, as are the next two. */
  Analyzer analyzer() {
    return analyzer;
  }

  Sequences sequences() {
    return sequences;
  }

  /** Under version 2. A transaction may read its definitions, which change only between them. */
  ReplicatedState state() {
    return state;
  }

  ReentrantLock sequenceLock() {
    return sequenceLock;
  }

  /** The text of a failure, for a reply. Under version 1 it stays as older releases have it. */
  String messageOf(SQLException failure) {
    return has(Ability.RECORDED_ROWS)
        ? OriginalNames.message(failure)
        : String.valueOf(failure.getMessage());
  }

  Planner planner() {
    return planner;
  }

  /** By version 1 of the SQL rules. */
  Plan plan(String schema, String sql) throws RefusedSql {
    return planner.plan(schema, sql);
  }

  /**
   * Makes the tables of a state, without rows. It may be forged: it is taken up before others have
   * vouched for it.
   *
   * @throws RefusedSql for what no client could have defined
   */
  void defineAnew(List<ReplicatedState.Definition> definitions) throws SQLException, RefusedSql {
    rulesVersion = 1;
    sequences = null;
    engine.clear();
    for (ReplicatedState.Definition each : definitions) {
      if (Definitions.hasQuery(each.sql())) {
        refresh();
      }
      Plan plan = plan(each.schema(), each.sql());
      if (plan.kind() != StatementPolicy.Kind.DEFINE) {
        throw Refusals.of("0A000", "one of its definitions is none");
      }
      engine.define(each.schema(), Definitions.withoutRows(plan.sql()));
    }
    refresh();
  }

  void checkValues(SqlStatement statement) throws RefusedSql {
    planner.checkValues(statement.sql(), statement.parameters());
  }

  EngineTransaction begin(String schema, Engine.Patience patience) {
    try {
      return engine.begin(schema, patience);
    } catch (SQLException e) {
      throw new DatabaseBroken("no transaction can be begun", e);
    }
  }

  /** Whether names can be sought in a schema; the empty one is the engine's default. */
  boolean hasSchema(String schema) {
    try {
      return SessionScope.isOne(schema)
          ? has(Ability.SESSION_SCOPES) && SessionScope.parse(schema).text().equals(schema)
          : schema.isEmpty() || schemas.contains(schema);
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  /** Refuses a schema that is not there. */
  void checkSchema(String schema) throws RefusedSql {
    if (!hasSchema(schema)) {
      throw Refusals.noSchema(schema);
    }
  }

  @Override
  public TableInfo findOrNull(String schema, String name) {
    if (SessionScope.isOne(schema) && hasSchema(schema)) {
      for (String each : SessionScope.parse(schema).path()) {
        TableInfo found = findOrNull(each, name);
        if (found != null || engine.controlOrNull().isView(DatabaseSchema.name(each, name))) {
          return found;
        }
      }
    }
    for (TableInfo table : tables) {
      if (table.name().equals(name) && table.schema().equals(schema)) {
        return table;
      }
    }
    return null;
  }

  @Override
  public int resultColumns(String schema, String sql) throws RefusedSql {
    return columns(schema, sql).size();
  }

  @Override
  public EngineControl.FunctionKind function(String name) {
    try {
      return engine.controlOrNull().function(name);
    } catch (SQLException e) {
      throw new DatabaseBroken("a function cannot be looked up", e);
    }
  }

  @Override
  public List<SqlColumn> columnsOrNull(String schema, String sql) throws RefusedSql {
    try {
      return describe(schema, sql);
    } catch (SQLException e) {
      return null;
    }
  }

  @Override
  public Resolution resolve(String schema, String sql, List<SqlParameter> parameters)
      throws RefusedSql {
    EngineTransaction transaction = begin(schema, Engine.Patience.LONG); // VACUUM may hold a table
    try {
      return transaction.control().resolve(sql, parameters);
    } catch (SQLException e) {
      // The answer decides how a logged command is executed, so it must not depend on luck.
      if (engine.kindOf(e) != Engine.FailureKind.STATEMENT) {
        throw new DatabaseBroken("a statement cannot be resolved", e);
      }
      throw Refusals.byEngine(e);
    } finally {
      transaction.rollback();
    }
  }

  /** Of a statement's result; none for a change. */
  List<SqlColumn> columns(String schema, String sql) throws RefusedSql {
    try {
      return describe(schema, sql);
    } catch (SQLException e) {
      throw Refusals.byEngine(e);
    }
  }

  /**
   * @throws SQLException only if every replica rejects the statement, because analyses are cached
   *     and decide how logged commands are executed
   * @throws RefusedSql if H2 is refused memory, which happens ahead of the order
   */
  private List<SqlColumn> describe(String schema, String sql) throws SQLException, RefusedSql {
    EngineTransaction transaction = begin(schema, Engine.Patience.LONG); // VACUUM may hold a table
    try {
      var columns = transaction.describe(sql).columnsOrNull();
      return columns == null ? List.of() : columns;
    } catch (SQLException e) {
      Engine.FailureKind kind = engine.kindOf(e);
      if (kind == Engine.FailureKind.STATEMENT) {
        throw e;
      } else if (kind == Engine.FailureKind.EXHAUSTED && engine.dialect() == Dialect.H2) {
        throw Refusals.byEngine(e);
      }
      throw new DatabaseBroken("a statement cannot be described", e);
    } finally {
      transaction.rollback();
    }
  }
}
