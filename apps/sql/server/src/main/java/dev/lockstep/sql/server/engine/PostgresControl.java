package dev.lockstep.sql.server.engine;

import dev.lockstep.sql.message.SessionScope;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The {@link EngineControl} of PostgreSQL. A trigger on every table records written rows when it is
 * asked to.
 */
@NullMarked
final class PostgresControl implements EngineControl {
  private static final String INSTALL =
      """
      CREATE UNLOGGED TABLE @.written (relation oid, sign int, content text) WITH (toast_tuple_target = 8160);
      CREATE UNLOGGED TABLE @.schema_lock ()
      """
          .replace("@", OWN_SCHEMA);

  /** Functions that are not immutable only because they follow settings that Lockstep fixes. */
  static final Set<String> FIXED_BY_SETTINGS =
      Set.of(
          """
          to_char to_date to_timestamp to_number date_trunc date_part extract timezone date time
          timetz timestamp timestamptz interval make_timestamptz overlaps concat concat_ws format
          length convert_from convert_to quote_literal quote_nullable array_to_string to_json
          to_jsonb row_to_json array_to_json json_build_object json_build_array jsonb_build_object
          jsonb_build_array to_tsvector to_tsquery plainto_tsquery phraseto_tsquery
          websearch_to_tsquery numeric money text name varchar pg_typeof\
          """
              .split("\\s+"));

  private static final String FUNCTIONS =
      """
      SELECT proname, CASE WHEN prorettype = 'trigger'::regtype THEN 'LOCAL'
          WHEN provolatile = 'v' THEN 'VOLATILE' WHEN prokind IN ('a', 'w') THEN 'AGGREGATE'
          WHEN proretset THEN 'ROWS' WHEN provolatile = 's' THEN 'LOCAL' ELSE 'PURE' END
      FROM pg_proc WHERE pronamespace = 'pg_catalog'::regnamespace\
      """;

  private static final Pattern OWN_CALL =
      Pattern.compile(OWN_SCHEMA + "\\.(?:\"([a-z_]+)\"(?:\\(\\))?)?");

  private static final Pattern RENAMES_LABEL = Pattern.compile("(?is)\\bRENAME\\b.*\\bVALUE\\b");

  /**
   * What transactions need of the schema.
   *
   * @param placedByOid see {@link EngineControl#placedByOid}
   */
  record Layout(
      Map<String, TableInfo> tables,
      DatabaseSchema schema,
      Set<String> partitioned,
      Map<String, String> roots,
      Map<String, String> placedByOid) {
    static final Layout EMPTY =
        new Layout(Map.of(), DatabaseSchema.empty(), Set.of(), Map.of(), Map.of());

    /**
     * The table through which rows are written that were read from this one, with their columns.
     */
    TableInfo destination(TableInfo table) {
      TableInfo whole = tables.get(placedByOid.getOrDefault(table.qualified(), ""));
      if (whole == null) {
        return table;
      }
      List<TableInfo.Column> columns =
          table.columns().stream()
              .flatMap(
                  own -> whole.columns().stream().filter(each -> each.name().equals(own.name())))
              .toList();
      return new TableInfo(whole.schema(), whole.name(), columns, whole.primaryKey());
    }

    String root(String table) {
      return roots.getOrDefault(table, table);
    }
  }

  private final PostgresEngine engine;
  private @Nullable JdbcConnection kept;

  /** What a migrated database has although the rules refuse it; it must not block other changes. */
  private volatile Set<String> inherited = Set.of();

  private final Map<String, FunctionKind> functions;
  private final Set<String> catalog;
  private volatile CatalogRows rows = new CatalogRows();
  private volatile Layout layout = Layout.EMPTY;
  private volatile Map<Long, Boolean> provedFunctions = Map.of();
  private volatile @Nullable PostgresHazards hazards;
  private volatile @Nullable PostgresStoredTypes storedTypes;

  private final PostgresWorkspaces workspaces;
  private volatile @Nullable PostgresLoadability loadability;
  private volatile PostgresNames names = PostgresNames.NONE;

  PostgresControl(PostgresEngine engine) {
    this.engine = engine;
    workspaces = new PostgresWorkspaces(engine, this);
    functions = new ConcurrentHashMap<>();
    catalog = ConcurrentHashMap.newKeySet();
  }

  /** It knows the schema as another one does, until its own {@link #refresh}. */
  PostgresControl(PostgresEngine engine, PostgresControl origin) {
    this.engine = engine;
    workspaces = new PostgresWorkspaces(engine, this);
    functions = origin.functions;
    catalog = origin.catalog;
    inherited = origin.inherited;
    rows = origin.rows;
    layout = origin.layout;
    provedFunctions = origin.provedFunctions;
    hazards = origin.hazards;
    storedTypes = origin.storedTypes;
    loadability = origin.loadability;
    names = origin.names;
  }

  Layout layout() {
    return layout;
  }

  /** Of the schema at the last {@link #refresh}. */
  PostgresHazards hazards() {
    return Objects.requireNonNull(hazards);
  }

  CatalogRows rows() {
    return rows;
  }

  @Override
  public void forgetCatalog() {
    rows = new CatalogRows();
  }

  /** The database is emptied. */
  void forget() {
    forgetCatalog();

    layout = Layout.EMPTY;
    close();
  }

  interface Work<T> {
    T on(JdbcConnection connection) throws SQLException;
  }

  /** In one transaction, with only the catalogue in the search path. */
  private <T> T transaction(Work<T> work) throws SQLException {
    return transactionInDefaultSchema(connection -> {
      connection.runPrepared("SET LOCAL search_path = pg_catalog");
      return work.on(connection);
    });
  }

  /** The connection stays open, because planning a catalogue query costs more than running it. */
  synchronized <T> T transactionInDefaultSchema(Work<T> work) throws SQLException {
    PostgresOuterTransaction outer = outer();
    if (outer != null) {
      JdbcConnection nested = outer.nested();
      try {
        return work.on(nested);
      } catch (SQLException | RuntimeException | Error e) {
        nested.rollbackQuietly();
        throw e;
      } finally {
        nested.discard();
      }
    }
    JdbcConnection connection = kept == null ? new JdbcConnection(engine, engine.connect()) : kept;
    kept = connection;
    try {
      T result = work.on(connection);
      connection.jdbc().commit();
      return result;
    } finally {
      if (!connection.rollbackQuietly()) {
        close();
      }
    }
  }

  synchronized void close() {
    workspaces.applier().close();
    if (kept != null) {
      kept.discard();
      kept = null;
    }
  }

  /** Defines Lockstep's own objects in a major version. */
  static String ownObjects(int major) {
    return String.join(
        "; ",
        INSTALL,
        PostgresMarks.INSTALL,
        PostgresSeededFunctions.install(major),
        PostgresLoadability.INSTALL,
        PostgresSettings.INSTALL,
        PostgresSessionFunctions.INSTALL);
  }

  /** Adds them to an empty database. */
  void install() throws SQLException {
    transaction(connection -> {
      connection.run(ownObjects(connection.jdbc().getMetaData().getDatabaseMajorVersion()));
      return true;
    });
    readFunctions();
  }

  /** Those of the engine and of Lockstep, which no definition changes. */
  void readFunctions() throws SQLException {
    transaction(connection -> {
      PostgresCatalog.each(
          connection.jdbc(),
          FUNCTIONS,
          row -> {
            FunctionKind kind = FunctionKind.valueOf(row.getString(2));
            boolean fixed =
                kind == FunctionKind.LOCAL && FIXED_BY_SETTINGS.contains(row.getString(1));
            functions.merge(
                row.getString(1),
                fixed ? FunctionKind.PURE : kind,
                (one, other) -> one.compareTo(other) > 0 ? one : other);
          });
      PostgresCatalog.each(
          connection.jdbc(),
          "SELECT relname FROM pg_class WHERE relnamespace = 'pg_catalog'::regnamespace",
          row -> catalog.add(row.getString(1)));

      provedFunctions = PostgresTrees.functions(connection.jdbc());
      return catalog.add("information_schema");
    });
  }

  @Override
  public PostgresWorkspaces workspaces() {
    return workspaces;
  }

  @Override
  public PostgresOuterTransaction beginOuter(int lockMillis) throws SQLException {
    return engine.beginOuter(lockMillis);
  }

  @Nullable PostgresOuterTransaction outer() {
    return engine.outerOrNull();
  }

  @Override
  public Map<String, String> objects() throws SQLException {
    return transaction(connection -> PostgresObjects.read(connection.jdbc(), rows));
  }

  @Override
  public List<TableShape> shapes() throws SQLException {
    return transaction(connection ->
        TableShape.read(connection.jdbc(), rows, layout, Objects.requireNonNull(storedTypes)));
  }

  PostgresNames names() {
    return names;
  }

  @Override
  public boolean isView(String name) {
    return names.views().contains(name);
  }

  @Override
  public boolean affectsRows(Map<String, String> settings) {
    return SessionScope.hasZone(settings)
        || (names.hasIntervals() && settings.containsKey("intervalstyle"));
  }

  @Override
  public int majorVersion() throws SQLException {
    try (Connection connection = engine.connect()) {
      int major = connection.getMetaData().getDatabaseMajorVersion();
      if (!PostgresInstallation.isSupported(major)) {
        throw new SQLException(
            "the server runs PostgreSQL "
                + major
                + ", but Lockstep needs "
                + PostgresInstallation.SUPPORTED,
            "0A000");
      }
      return major;
    }
  }

  @Override
  public DatabaseLocale locale() throws SQLException {
    return transaction(connection -> DatabaseLocale.ofPostgres(connection.jdbc()));
  }

  @Override
  public Map<String, String> placedByOid() {
    return layout.placedByOid();
  }

  @Override
  public void probe(Change change) throws SQLException {
    transaction(connection -> {
      enter(connection, change);
      refuseTimeTexts(connection, Objects.requireNonNull(change.probe()));
      leave(connection, change);
      return change;
    });
  }

  private static void enter(JdbcConnection connection, Change change) throws SQLException {
    String schema = change.schema().isEmpty() ? Dialect.DEFAULT_SCHEMA : change.schema();
    PostgresCatalog.position(connection.jdbc(), change.positions());
    connection.run(PostgresTransactionControl.context(change.timeMicros(), change.seed()));
    connection.run("SET LOCAL search_path = " + PostgresSettings.path(schema));
    if (SessionScope.isOne(schema)) {
      PostgresSettings.apply(connection, SessionScope.settingsOf(schema));
    }
  }

  private static void leave(JdbcConnection connection, Change change) throws SQLException {
    if (SessionScope.isOne(change.schema())) {
      PostgresSettings.apply(connection, Map.of());
    }
  }

  @Override
  public void define(Change change) throws SQLException {
    execute(change, true);
  }

  @Override
  public void redefine(Change change) throws SQLException {
    execute(change, false);
  }

  private void execute(Change change, boolean checked) throws SQLException {

    rows =
        transaction(connection -> {
          PostgresOuterTransaction outer = outer();
          if (outer != null) {
            outer.checkApplied();
          }
          enter(connection, change);
          executeWithBodies(connection, change.sql());
          leave(connection, change);
          return checked ? check(connection, change) : new CatalogRows();
        });
    engine.onDefined(change.isLocal());
  }

  /** Refuses a change that was just made; else returns the catalogue after it. */
  private CatalogRows check(JdbcConnection connection, Change change) throws SQLException {
    connection.run("SET LOCAL search_path = pg_catalog");
    Connection jdbc = connection.jdbc();
    CatalogRows now = change.isLocal() ? rows.after(jdbc) : new CatalogRows();
    PostgresCatalog.check(jdbc, now, inherited);
    new PostgresHazards(jdbc, now, provedFunctions).refuseNewSince(hazards(), change.sql());
    if (RENAMES_LABEL.matcher(change.sql()).find()) {
      PostgresCatalog.recheckRows(jdbc, now, any -> true);
    }
    Objects.requireNonNull(storedTypes).recheckChanged(jdbc, now);
    Objects.requireNonNull(loadability).recheckChanged(connection, now);
    return now;
  }

  /** A dump defines functions before the tables that their bodies use. */
  private static void executeWithBodies(JdbcConnection connection, String sql) throws SQLException {
    connection.run("SAVEPOINT lockstep_bodies");
    try {
      connection.run(sql);
    } catch (SQLException e) {
      if (!Set.of("42P01", "42883", "42704").contains(String.valueOf(e.getSQLState()))) {
        throw e;
      }
      connection.run("ROLLBACK TO lockstep_bodies; SET LOCAL check_function_bodies = off");
      connection.run(sql);
    }
  }

  private void refuseTimeTexts(JdbcConnection connection, String probe) throws SQLException {
    connection.run("SAVEPOINT lockstep_probe");
    try {
      connection.run(probe);
    } catch (SQLException e) {
      if ("22007".equals(e.getSQLState())) {
        throw new SQLException(
            "a time such as 'now' or 'today' in a definition is fixed by each replica's own clock; write CURRENT_TIMESTAMP or CURRENT_DATE",
            "0A000",
            e);
      } else if (!engine.isVerdict(e)) {
        throw e; // the probe has not finished, and may refuse the definition on other replicas
      }
    }
    connection.run("ROLLBACK TO lockstep_probe");
  }

  @Override
  public DatabaseSchema refresh(List<TableInfo> tables) throws SQLException {
    return transaction(connection -> {
      PostgresLoadability.adjustTriggers(connection, rows);
      loadability = new PostgresLoadability(connection.jdbc(), rows);
      names = PostgresNames.read(connection.jdbc(), rows);
      for (Map.Entry<String, Boolean> each :
          PostgresCatalog.unrecorded(connection.jdbc(), rows).entrySet()) {
        connection.run(
            each.getValue()
                ? "CREATE TRIGGER "
                    + OWN_SCHEMA
                    + " AFTER INSERT OR UPDATE OR DELETE ON "
                    + each.getKey()
                    + " FOR EACH ROW WHEN (current_setting('lockstep.recording', true) = 'on') EXECUTE FUNCTION "
                    + OWN_SCHEMA
                    + ".record()"
                : "ALTER TABLE " + each.getKey() + " ENABLE TRIGGER " + OWN_SCHEMA);
      }
      workspaces.refresh(connection.jdbc(), rows);
      // A definition adds none.
      if (!rows.isPartial() || !inherited.isEmpty()) {
        inherited = PostgresCatalog.forbidden(connection.jdbc());
      }
      Map<String, TableInfo> byName = new HashMap<>();
      DatabaseSchema schema = PostgresCatalog.schema(connection.jdbc(), rows);
      Predicate<TableInfo> isDeferrable = schema.hasDeferrableKey();
      for (TableInfo table : tables) {
        List<String> key = isDeferrable.test(table) ? List.of() : table.primaryKey();
        byName.put(
            table.qualified(), new TableInfo(table.schema(), table.name(), table.columns(), key));
      }
      hazards = new PostgresHazards(connection.jdbc(), rows, provedFunctions);
      storedTypes = new PostgresStoredTypes(connection.jdbc(), rows);
      layout =
          new Layout(
              byName,
              schema,
              PostgresCatalog.names(connection.jdbc(), rows, 'p'),
              schema.roots(),
              hazards().placedByOid(schema));
      return schema;
    });
  }

  @Override
  public Map<String, SequenceState> sequences(Map<String, SequenceState> before)
      throws SQLException {
    return transaction(connection -> PostgresCatalog.sequences(connection.jdbc(), rows, before));
  }

  @Override
  public Map<Long, String> sequencesByFile() {
    return names.sequences();
  }

  @Override
  public FunctionKind function(String name) {
    return functions.getOrDefault(name, FunctionKind.NONE);
  }

  @Override
  public boolean isCatalog(String name) {
    return catalog.contains(name);
  }

  @Override
  public String withoutOwnFunctions(String text) {
    return OWN_CALL
        .matcher(text)
        .replaceAll(call -> call.group(1) == null ? "" : call.group(1).toUpperCase(Locale.ROOT));
  }
}
