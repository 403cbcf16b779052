package dev.lockstep.sql.reader.release6.server.engine;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.h2.engine.SessionLocal;
import org.h2.mvstore.db.MVTable;
import org.h2.schema.Sequence;
import org.h2.table.Table;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Version 2 of the SQL rules on H2. H2 cannot roll a schema change back, so each is first made in
 * an empty copy of the schema, where it must leave tables that can be dumped and loaded.
 */
@NullMarked
final class H2Control implements EngineControl {
  private static final int FUNCTIONS_CACHED_MAX = 10_000;

  /**
   * What transactions need of the schema.
   *
   * @param byMap the tables by the name of the map that holds their rows
   * @param related the tables that have a foreign key or are the target of one
   */
  record Layout(
      Map<String, TableInfo> tables,
      Map<String, TableInfo> byMap,
      Set<String> related,
      Map<String, Sequence> sequences) {}

  private final H2Engine engine;
  private final Map<String, FunctionKind> functions = new ConcurrentHashMap<>();
  private final List<Change> history = new ArrayList<>();
  private @Nullable H2Engine rehearsal;
  private boolean version3;
  private volatile Layout layout = new Layout(Map.of(), Map.of(), Set.of(), Map.of());

  H2Control(H2Engine engine) {
    this.engine = engine;
  }

  static SessionLocal sessionOf(Connection connection) {
    return (SessionLocal) ((org.h2.jdbc.JdbcConnection) connection).getSession();
  }

  Layout layout() {
    return layout;
  }

  /** The database is emptied or closed. */
  void forget() {
    version3 = false;
    history.clear();
    dropRehearsal();
  }

  private void dropRehearsal() {
    if (rehearsal != null) {
      rehearsal.close();
      rehearsal = null;
    }
  }

  @Override
  public void install(List<Change> earlier) throws SQLException {
    history.addAll(earlier);
    engine.followVersion2(true);
    install(engine);
  }

  @Override
  public void installVersion3() throws SQLException {
    version3 = true;
    try (Connection connection = engine.administrate();
        Statement statement = connection.createStatement()) {
      statement.execute(
          "CREATE ALIAS " + H2_ROW_KEY + " FOR '" + H2Functions.class.getName() + ".rowKey'");
    }
  }

  private static void install(H2Engine into) throws SQLException {
    try (Connection connection = into.administrate();
        Statement statement = connection.createStatement()) {
      statement.execute(
          "CREATE ALIAS " + H2_UUID + " FOR '" + H2Functions.class.getName() + ".randomUuid'");
      statement.execute(
          "CREATE ALIAS " + H2_SEED_ROW + " FOR '" + H2Functions.class.getName() + ".seedRow'");
    }
  }

  @Override
  public void define(Change change, String withoutRows) throws SQLException {
    Change empty =
        new Change(
            change.schema(),
            withoutRows,
            null,
            change.positions(),
            change.timeMicros(),
            change.seed());
    H2Engine copy = rehearsal();
    boolean rehearsed = false;
    try {
      Set<String> views = inspect(copy, H2Catalog::workingViews);
      Set<String> dated = inspect(copy, H2ImpliedDates::in);
      execute(copy, empty);
      rehearsed = true;
      checkViews(copy, views);
      checkDump(copy);
      if (version3) {
        checkDates(copy, dated);
      }
      executeWhole(change);
    } catch (SQLException | RuntimeException e) {
      if (rehearsed
          || !inspect(copy, H2Catalog::outline).equals(inspect(engine, H2Catalog::outline))) {
        dropRehearsal();
      }
      throw e;
    }
    history.add(empty);
  }

  @Override
  public void redefine(Change change) throws SQLException {
    execute(engine, change);
    history.add(change);
    dropRehearsal();
  }

  private H2Engine rehearsal() throws SQLException {
    if (rehearsal == null) {
      H2Engine copy = H2Engine.inMemory("rehearsal-" + UUID.randomUUID());
      try {
        copy.clear();
        install(copy);
        for (Change each : history) {
          execute(copy, each);
        }
      } catch (SQLException | RuntimeException e) {
        copy.close();
        throw e;
      }
      rehearsal = copy;
    }
    return rehearsal;
  }

  private static Set<String> inspect(H2Engine of, Function<SessionLocal, Set<String>> question)
      throws SQLException {
    try (Connection connection = of.connect()) {
      return new TreeSet<>(question.apply(sessionOf(connection)));
    }
  }

  /** H2 keeps the old names in a view, which works only as long as a session has it compiled. */
  private static void checkViews(H2Engine copy, Set<String> worked) throws SQLException {
    if (worked.isEmpty()) {
      return;
    }
    worked.retainAll(inspect(copy, H2Catalog::outline));
    worked.removeAll(inspect(copy, H2Catalog::workingViews));
    if (!worked.isEmpty()) {
      throw new SQLException(
          "this change would break the view "
              + worked.iterator().next()
              + "; drop the view first, and create it again afterwards",
          "0A000");
    }
  }

  private static void checkDates(H2Engine copy, Set<String> before) throws SQLException {
    Set<String> added = inspect(copy, H2ImpliedDates::in);
    added.removeAll(before);
    if (!added.isEmpty()) {
      throw new SQLException(
          added.iterator().next()
              + " would complete a time of day with the current date, which differs when a"
              + " checkpoint is loaded; add the time to a date instead",
          "0A000");
    }
  }

  private static void execute(H2Engine on, Change change) throws SQLException {
    try (Connection connection = on.connect();
        Statement statement = connection.createStatement()) {
      SessionLocal session = sessionOf(connection);
      connection.setSchema(
          change.schema().isEmpty() ? Dialect.H2.defaultSchema() : change.schema());
      H2CorrectedIndex.uninstall(session.getDatabase());
      H2Catalog.position(H2Catalog.sequences(session.getDatabase()), change.positions());
      H2Internals.executeFrozen(statement, change);
      connection.commit();
      H2Lengths.limit(connection);
    } finally {
      on.dropIdle();
    }
  }

  /**
   * When rows violate a constraint, H2 keeps an added column or its copy of the table. When they do
   * not fit a new type, the column has lost its default and its identity.
   */
  private void executeWhole(Change change) throws SQLException {
    try (Connection connection = engine.connect();
        Statement statement = connection.createStatement()) {
      Set<String> before = new HashSet<>(H2Catalog.drops(sessionOf(connection)));
      Runnable restoreColumns = H2Catalog.saveColumns(sessionOf(connection).getDatabase());
      try {
        execute(engine, change);
      } catch (SQLException e) {
        restoreColumns.run();
        for (String drop : H2Catalog.drops(sessionOf(connection))) {
          if (!before.contains(drop)) {
            statement.execute(drop);
          }
        }
        throw e;
      }
    }
  }

  private static void checkDump(H2Engine copy) throws SQLException {
    try (Connection connection = copy.connect()) {
      for (TableInfo table : copy.tables()) {
        try {
          connection.prepareStatement(table.select(Dialect.H2)).close();
        } catch (SQLException e) {
          throw new SQLException(
              "after this change, table "
                  + table.qualified()
                  + " could not be written to a checkpoint: "
                  + e.getMessage(),
              "0A000",
              e);
        }
      }
    }
  }

  @Override
  public DatabaseSchema refresh(List<TableInfo> tables) throws SQLException {
    try (Connection connection = engine.connect()) {
      org.h2.engine.Database database = sessionOf(connection).getDatabase();
      H2CorrectedIndex.install(database);
      engine.dropIdle(); // Their plans may hold the indexes as they were.
      DatabaseSchema schema = H2Catalog.schema(database);
      Map<String, TableInfo> byName = new HashMap<>();
      tables.forEach(table -> byName.put(table.qualified(), table));
      Map<String, TableInfo> byMap = new HashMap<>();
      for (Table table : H2Catalog.relations(database)) {
        TableInfo info = byName.get(H2Catalog.name(table));
        if (table instanceof MVTable stored && info != null) {
          byMap.put(stored.getMapName(), info);
        }
      }
      Set<String> related = new HashSet<>();
      for (DatabaseSchema.Reference reference : schema.references()) {
        related.add(reference.child());
        related.add(reference.parent());
      }
      layout = new Layout(byName, byMap, related, H2Catalog.sequences(database));
      return schema;
    }
  }

  @Override
  public Map<String, SequenceState> sequences() throws SQLException {
    Map<String, SequenceState> states = new TreeMap<>();
    try (Connection connection = engine.connect()) {
      H2Catalog.sequences(sessionOf(connection).getDatabase())
          .forEach((name, sequence) -> states.put(name, H2Catalog.state(sequence)));
    }
    return states;
  }

  @Override
  public FunctionKind function(String name) throws SQLException {
    String upper = name.toUpperCase(Locale.ROOT);
    FunctionKind kind = H2FunctionList.listed(upper);
    if (upper.startsWith("LOCKSTEP_")) {
      return FunctionKind.NONE;
    }
    kind = kind == null ? functions.get(upper) : kind;
    if (kind == null) {
      try (Connection connection = engine.connect()) {
        kind =
            H2FunctionList.isKnown(connection, upper) ? FunctionKind.VOLATILE : FunctionKind.NONE;
      }
      if (functions.size() < FUNCTIONS_CACHED_MAX) {
        functions.put(upper, kind);
      }
    }
    return kind;
  }

  @Override
  public boolean isCatalog(String name) {
    return name.equals("INFORMATION_SCHEMA");
  }

  @Override
  public String withoutOwnFunctions(String text) {
    return text.contains("LOCKSTEP_")
        ? text.replaceAll("(\"PUBLIC\"\\.\"|PUBLIC\\.)LOCKSTEP_([A-Z_]+)\"?\\(", "$2(")
        : text;
  }
}
