package dev.lockstep.sql.server.state;

import dev.lockstep.sql.message.SessionScope;
import dev.lockstep.sql.message.SqlColumn;
import dev.lockstep.sql.message.SqlParameter;
import dev.lockstep.sql.server.determinism.Analyzer;
import dev.lockstep.sql.server.determinism.Refusals;
import dev.lockstep.sql.server.determinism.RefusedSql;
import dev.lockstep.sql.server.engine.DatabaseLocale;
import dev.lockstep.sql.server.engine.DatabaseSchema;
import dev.lockstep.sql.server.engine.Engine;
import dev.lockstep.sql.server.engine.EngineControl;
import dev.lockstep.sql.server.engine.EngineTransaction;
import dev.lockstep.sql.server.engine.PostgresWorkspace;
import dev.lockstep.sql.server.engine.PostgresWorkspaces;
import dev.lockstep.sql.server.engine.Resolution;
import dev.lockstep.sql.server.engine.TableInfo;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;

/** An engine together with the plans of its statements. Safe for any number of threads. */
public final class Database implements Analyzer.Source {
  /**
   * Asks the engine about statements for a thread whose transaction may hold locks. Another session
   * could wait for those without end.
   */
  public static final ScopedValue<Asker> ASKER = ScopedValue.newInstance();

  /** See {@link #ASKER}. */
  public interface Asker {
    <T> T ask(String schema, PostgresWorkspace.Question<T> question) throws SQLException;
  }

  /** An analysis has met a lock or was cancelled, and says nothing of its statement. */
  public static final class Disturbed extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final SQLException failure;

    Disturbed(SQLException failure) {
      super(failure);
      this.failure = failure;
    }

    public SQLException failure() {
      return failure;
    }
  }

  private final Engine engine;
  private volatile List<TableInfo> tables = List.of();
  private volatile Set<String> schemas = Set.of();

  private volatile Analyzer analyzer;
  private volatile ReplicatedState state;

  private volatile DatabaseLocale locale = DatabaseLocale.C;

  private final RecentNotifications notifications = new RecentNotifications();

  /** Held while a statement uses the engine's sequences. */
  private final ReentrantLock sequenceLock;

  public Database(Engine engine) {
    this.engine = engine;
    sequenceLock = new ReentrantLock(true);
  }

  /**
   * The database as a transaction has it that changes the schema; see {@link
   * PostgresWorkspace#fork}.
   */
  public Database(Database origin, Engine fork) {
    engine = fork;
    sequenceLock = origin.sequenceLock;
    tables = origin.tables;
    schemas = origin.schemas;
    analyzer = origin.analyzer;
    state = origin.state;
  }

  public Engine engine() {
    return engine;
  }

  /** The tables, by schema and name. They change between transactions only. */
  public List<TableInfo> tables() {
    return tables;
  }

  /** Tables have changed. */
  public void refresh() {
    engine.control().forgetCatalog();
    onDefined();
  }

  /** The same if only one definition has changed them. */
  public void onDefined() {
    try {
      tables = engine.tables();
      schemas = engine.schemas();
      analyzer = new Analyzer(engine.control(), tables, this);
    } catch (SQLException e) {
      throw new DatabaseBroken("the tables cannot be listed", e);
    }
  }

  public DatabaseLocale locale() {
    return locale;
  }

  public void setLocale(DatabaseLocale locale) {
    this.locale = locale;
  }

  /** Empties the engine for a state. No transaction is open. */
  public void clear(ReplicatedState next) throws SQLException {
    engine.clear();
    state = next;
    refresh();
  }

  /** The engine need not have this state yet. */
  public void setState(ReplicatedState next) {
    state = next;
  }

  /** The engine has the state already. No transaction is open. */
  public void resume() throws SQLException {
    engine.resume();
    refresh();
  }

  public Sequences sequences() {
    return state.sequences;
  }

  public RecentNotifications notifications() {
    return notifications;
  }

  public CommitHistory history() {
    return state.history;
  }

  public PostgresWorkspaces workspaces() {
    return engine.control().workspaces();
  }

  public Analyzer analyzer() {
    return analyzer;
  }

  /** A transaction may read its definitions, which change only between them. */
  public ReplicatedState state() {
    return state;
  }

  public ReentrantLock sequenceLock() {
    return sequenceLock;
  }

  public EngineTransaction begin(String schema, Engine.Patience patience) {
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
          ? SessionScope.parse(schema).text().equals(schema)
          : schema.isEmpty() || schemas.contains(schema);
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  /** Refuses a schema that is not there. */
  public void checkSchema(String schema) throws RefusedSql {
    if (!hasSchema(schema)) {
      throw Refusals.noSchema(schema);
    }
  }

  @Override
  public TableInfo findOrNull(String schema, String name) {
    if (SessionScope.isOne(schema) && hasSchema(schema)) {
      for (String each : SessionScope.parse(schema).path()) {
        TableInfo found = findOrNull(each, name);
        if (found != null || engine.control().isView(DatabaseSchema.name(each, name))) {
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
  public EngineControl.FunctionKind function(String name) {
    try {
      return engine.control().function(name);
    } catch (SQLException e) {
      throw new DatabaseBroken("a function cannot be looked up", e);
    }
  }

  private <T> T ask(String schema, PostgresWorkspace.Question<T> question) throws SQLException {
    try {
      if (ASKER.isBound()) {
        return ASKER.get().ask(schema, question);
      }
      EngineTransaction transaction =
          begin(schema, Engine.Patience.LONG); // VACUUM may hold a table
      try {
        return question.ask(transaction);
      } finally {
        transaction.rollback();
      }
    } catch (SQLException e) {
      // Analyses are cached and decide how logged statements are executed, so they must not depend
      // on luck.
      throw switch (engine.kindOf(e)) {
        case STATEMENT -> e;
        case FATAL -> throw new DatabaseBroken("a statement cannot be analyzed", e);
        case CONFLICT, LOCKED, CANCELLED, EXHAUSTED -> throw new Disturbed(e);
      };
    }
  }

  @Override
  public Resolution resolve(String schema, String sql, List<SqlParameter> parameters)
      throws RefusedSql {
    try {
      return ask(schema, transaction -> transaction.control().resolve(sql, parameters));
    } catch (SQLException e) {
      throw Refusals.byEngine(e);
    }
  }

  @Override
  public List<SqlColumn> columnsOrNull(String schema, String sql) {
    try {
      return Objects.requireNonNullElse(
          ask(schema, transaction -> transaction.describe(sql)).columnsOrNull(), List.of());
    } catch (SQLException e) {
      return null;
    }
  }
}
