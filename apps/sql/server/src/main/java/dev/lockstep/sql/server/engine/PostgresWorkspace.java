package dev.lockstep.sql.server.engine;

import dev.lockstep.sql.message.Certificate;
import dev.lockstep.sql.message.Drawn;
import dev.lockstep.sql.message.Notification;
import dev.lockstep.sql.message.SqlParameter;
import dev.lockstep.sql.message.SqlStatement;
import java.math.BigInteger;
import java.security.SecureRandom;
import java.sql.BatchUpdateException;
import java.sql.SQLException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/**
 * An engine transaction whose statements report all that they do. It keeps their locks, and can be
 * committed as it is. One thread at a time, but for {@link #cancel}.
 */
@NullMarked
public final class PostgresWorkspace {
  /**
   * What statements run under.
   *
   * @param plansForValues whether the planner looks at the values of parameters
   * @param isBulk whether written rows go to a table, for {@link #recorded}
   */
  public record Context(
      Map<String, String> settings,
      int lockMillis,
      long timeMicros,
      long seed,
      Map<String, Boolean> answers,
      boolean plansForValues,
      boolean isBulk) {
    /** For Lockstep's own statements and for definitions, which report nothing. */
    public static Context waiting(int lockMillis) {
      return new Context(Map.of(), lockMillis, 0, 0, Map.of(), false, true);
    }
  }

  /**
   * What a statement has done.
   *
   * @param tables the qualified names of those that it has written
   * @param notifications without their origin
   * @param statements see {@link PostgresSessionFunctions#EXECUTE_LATER}
   */
  public record Trace(
      RowChanges rows,
      Set<String> tables,
      List<Notification> notifications,
      List<String> lockCalls,
      List<String> statements) {
    /** Of a statement that has not needed its session. */
    public static Trace of(RowChanges rows, Set<String> tables) {
      return new Trace(rows, tables, List.of(), List.of(), List.of());
    }
  }

  private record Told(long at, char kind, String schema, String name, String content) {}

  /** What earlier statements may have reported before the count starts again. */
  private static final long CARRIED_BYTES_MAX = 64 << 10;

  private static final SecureRandom TAGS = new SecureRandom();

  /**
   * The driver reads no reports while it sends a batch. So that must fit into the socket, or both
   * sides would wait.
   */
  private static final long UNREAD_BYTES_MAX = 32 << 10;

  private static final String OWN = EngineControl.OWN_SCHEMA;
  private static final String ENTER =
      """
      SELECT pg_catalog.set_config('lockstep.recording', 'on', true), pg_catalog.set_config('lockstep.tag', ?, true),
        pg_catalog.set_config('lockstep.used', '0', true), pg_catalog.set_config('lockstep.ticks', '0', true), pg_catalog.set_config('lockstep.room', ?, true),
        pg_catalog.set_config('lockstep.row_max', ?, true), pg_catalog.set_config('lock_timeout', ?, true), pg_catalog.set_config('plan_cache_mode', ?, true),
        pg_catalog.set_config('lockstep.time', ?, true), pg_catalog.set_config('lockstep.statement_seed', pg_catalog.set_config('lockstep.seed', ?, true), true),
        pg_catalog.set_config('lockstep.calls', '', true), pg_catalog.set_config('lockstep.answers', pg_catalog.jsonb_object(?::text[], ?::text[])::text, true),
      """
          + PostgresSettings.ASSIGNMENTS;

  /** Only a function that names Lockstep's own table can have filled it. */
  private static final String LEAVE =
      "WITH forged AS (DELETE FROM "
          + OWN
          + ".written) SELECT pg_catalog.current_setting('lockstep.used')::bigint, pg_catalog.current_setting('search_path')";

  private static final String TABLES =
      """
      SELECT DISTINCT n.nspname, c.relname FROM pg_catalog.pg_locks l
      JOIN pg_catalog.pg_class c ON c.oid = l.relation JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace
      WHERE l.pid = pg_catalog.pg_backend_pid() AND c.relkind IN ('r', 'p') AND\
      """
          + PostgresEngine.OURS;

  /** The catalogue's rows are those of the snapshot, but its functions tell the present. */
  private static final String REWRITTEN =
      """
      SELECT FROM pg_catalog.pg_locks l LEFT JOIN pg_catalog.pg_class c ON c.oid = l.relation
      WHERE l.pid = pg_catalog.pg_backend_pid() AND l.relation >= 16384
      AND coalesce(c.relfilenode, 0) <> pg_catalog.pg_relation_filenode(l.relation)
      AND (pg_catalog.pg_identify_object('pg_catalog.pg_class'::regclass, l.relation, 0)).type = 'table'\
      """;

  /** The rest of the lock table is for the few more that executing it as a script may take. */
  private static final String TOO_MANY_LOCKS =
      """
      SELECT room FROM (SELECT pg_catalog.current_setting('max_locks_per_transaction')::int8
        * pg_catalog.current_setting('max_connections')::int8 * 3 / 4) settings (room)
      WHERE room < (SELECT pg_catalog.count(DISTINCT coalesce(relation, objid)) FROM pg_catalog.pg_locks
        WHERE pid = pg_catalog.pg_backend_pid() AND locktype IN ('relation', 'object') AND coalesce(relation, objid) >= 16384)\
      """;

  /** A question about statements. */
  public interface Question<T> {
    T ask(EngineTransaction transaction) throws SQLException;
  }

  private PostgresControl control;

  /** The one for which its statements were prepared. */
  private PostgresControl.Layout layout;

  private final PostgresTransaction transaction;
  private final JdbcConnection connection;
  private final int process;
  private final String tag = Long.toHexString(TAGS.nextLong()) + Long.toHexString(TAGS.nextLong());
  private final List<Told> told = new ArrayList<>();

  /** Statements that travel with the next {@link #enter}. */
  private final StringBuilder pending = new StringBuilder();

  private @Nullable Context entered;

  /** Those that {@link #lockAsWriter} has locked since the last rollback. */
  private final Set<String> lockedAsWriter = new HashSet<>();

  private boolean mayHaveSnapshot;
  private @Nullable RowSink sink;
  private long rowBytesMax = Long.MAX_VALUE;

  PostgresWorkspace(
      PostgresWorkspaces view, PostgresTransaction transaction, boolean readsCommitted)
      throws SQLException {
    control = view.control();
    layout = control.layout();
    this.transaction = transaction;
    connection = transaction.connection();
    process = connection.jdbc().unwrap(PGConnection.class).getBackendPID();
    connection.listen(this::hear);
    if (readsCommitted) {
      pending.append("SET TRANSACTION ISOLATION LEVEL READ COMMITTED; ");
    }
  }

  /** From now on the rows of bulk statements go there, however many they are. */
  public void reportTo(RowSink rows) {
    sink = rows;
  }

  /** Before the first {@link #enter}: a longer row in a bulk statement fails with 53200. */
  public void limitRows(long bytes) {
    rowBytesMax = bytes;
  }

  private void report() throws SQLException {
    if (sink != null) {
      transaction.control().readWritten(sink);
    }
  }

  /** Where statements are executed, between {@link #enter} and {@link #trace}. */
  public EngineTransaction transaction() {
    return transaction;
  }

  /** The number by which {@link PostgresWorkspaces#blocked} knows it. */
  public int process() {
    return process;
  }

  /**
   * The next statement runs in this schema: the committed one, or one that {@link #fork} has led
   * to.
   */
  @SuppressWarnings("ReferenceEquality") // each definition makes another
  public void follow(PostgresWorkspaces view) {
    control = view.control();
    if (layout != control.layout()) {
      layout = control.layout();
      transaction.follow(view.engine());
      if (!control.rows().isPartial()) {
        connection.remember();
      }
    }
  }

  /**
   * An engine in which definitions are part of this transaction. It knows the schema as the view
   * does. After {@link #enter}.
   */
  public Engine fork(PostgresWorkspaces view, int lockMillis) {
    entered = null;

    transaction.forgetSchema();
    return new PostgresEngine(view.engine(), connection.jdbc(), lockMillis);
  }

  /** Asks under the fixed settings, and keeps no lock. */
  public <T> T ask(String schema, int lockMillis, PostgresWorkspaces view, Question<T> question)
      throws SQLException {
    follow(view);
    mayHaveSnapshot = true;
    connection.run(
        pending
            + "SAVEPOINT question; SET LOCAL lock_timeout = "
            + lockMillis
            + "; SET LOCAL search_path = "
            + PostgresSettings.path(schema.isEmpty() ? Dialect.DEFAULT_SCHEMA : schema));
    pending.setLength(0);
    try {
      PostgresSettings.apply(connection, Map.of());
      return question.ask(transaction);
    } finally {
      connection.run("ROLLBACK TO question; RELEASE question");
    }
  }

  /** Sets the savepoint of a depth, with the next {@link #enter}. */
  public void savepoint(int depth) {
    pending.append("SAVEPOINT s_").append(depth).append("; ");
  }

  /** The text that sets it after a statement. */
  public static String thenSavepoint(int depth) {
    return "; SAVEPOINT s_" + depth;
  }

  /** Releases the savepoint of a depth and those above it, with the next {@link #enter}. */
  public void release(int depth) {
    pending.append("RELEASE s_").append(depth).append("; ");
  }

  /** Undoes what was done since the savepoint of a depth. */
  public void rollBackTo(int depth) throws SQLException {
    entered = null;
    lockedAsWriter.clear();
    transaction.rollbackTo(String.valueOf(depth));
  }

  /** Undoes everything, but keeps the snapshot of {@link PostgresWorkspaces#pin}. */
  public void rewind() throws SQLException {
    entered = null;
    lockedAsWriter.clear();
    transaction.rewind();
  }

  /** Prepares for a statement, in one round trip at most. */
  public void enter(String schema, Context context) throws SQLException {
    boolean hasToldMuch =
        !told.isEmpty()
            && told.get(told.size() - 1).at + told.get(told.size() - 1).content.length()
                > CARRIED_BYTES_MAX;
    told.clear();
    mayHaveSnapshot = true;
    if (!pending.isEmpty() || !context.equals(entered) || hasToldMuch) {
      List<Object> values =
          new ArrayList<>(
              List.of(
                  context.isBulk ? "" : tag,
                  "" + Certificate.ROW_BYTES_MAX,
                  "" + rowBytesMax,
                  "" + context.lockMillis,
                  context.plansForValues ? "force_custom_plan" : "force_generic_plan",
                  Instant.EPOCH.plus(context.timeMicros, ChronoUnit.MICROS).toString(),
                  context.timeMicros + " " + context.seed,
                  context.answers.keySet().toArray(new String[0]),
                  context.answers.values().stream().map(String::valueOf).toArray(String[]::new)));
      values.addAll(PostgresSettings.values(context.settings));
      String sql = pending + ENTER;
      pending.setLength(0);
      connection.runPrepared(sql, values);
      entered = context;
    }
    transaction.useSchemaIfOther(schema);
  }

  private void hear(ServerErrorMessage message) {
    String text = message.getMessage();
    if (text != null && text.startsWith(tag)) {
      long at = Long.parseLong(text.substring(tag.length() + 1));
      forgetFrom(at);
      char kind = text.charAt(tag.length());
      String schema = Objects.toString(message.getSchema(), "");
      String name = Objects.toString(message.getTable(), "");
      if (kind == PostgresSessionFunctions.ROWS) {
        Optional.ofNullable(message.getHint())
            .filter(row -> !row.isEmpty())
            .ifPresent(row -> told.add(new Told(at, '-', schema, name, row)));
        Optional.ofNullable(message.getDetail())
            .filter(row -> !row.isEmpty())
            .ifPresent(row -> told.add(new Told(at, '+', schema, name, row)));
      } else {
        told.add(new Told(at, kind, schema, name, Objects.toString(message.getDetail(), "")));
      }
    }
  }

  private void forgetFrom(long at) {
    while (!told.isEmpty() && told.get(told.size() - 1).at >= at) {
      told.remove(told.size() - 1);
    }
  }

  /** The tables that were written since {@link #enter}, even if that has been undone. */
  public Set<String> written() {
    return told.stream()
        .filter(each -> each.kind == '+' || each.kind == '-')
        .map(each -> control.layout().root(DatabaseSchema.name(each.schema, each.name)))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /**
   * The same with the table of the row for which a statement has had no room, which may be its
   * first.
   */
  public Set<String> written(SQLException failure) {
    Set<String> tables = new TreeSet<>(written());
    if (control.layout().tables().containsKey(tableOf(failure))) {
      tables.add(control.layout().root(tableOf(failure)));
    }
    return tables;
  }

  /**
   * Takes the lock that a change of these tables begins with. It needs no {@link #enter}, and takes
   * no snapshot.
   */
  public void lockAsWriter(Set<String> tables, int lockMillis) throws SQLException {
    if (!lockedAsWriter.containsAll(tables)) {
      String sql =
          "%sSET LOCAL lock_timeout = %d; LOCK TABLE ONLY %s IN ROW EXCLUSIVE MODE"
              .formatted(pending, lockMillis, String.join(", ONLY ", new TreeSet<>(tables)));
      pending.setLength(0);
      entered = null;
      connection.run(sql);
      lockedAsWriter.addAll(tables);
    }
  }

  /** False as long as it has only taken locks. */
  public boolean mayHaveSnapshot() {
    return mayHaveSnapshot;
  }

  /** Waits until no other transaction has written rows of these tables, and keeps it so. */
  public void lock(Set<String> tables) throws SQLException {
    lock(tables, "SHARE");
  }

  private void lock(Set<String> tables, String mode) throws SQLException {
    if (!tables.isEmpty()) {
      connection.run(
          "LOCK TABLE " + String.join(", ", new TreeSet<>(tables)) + " IN " + mode + " MODE");
    }
  }

  /**
   * The same for tables that it writes itself. Two such transactions would wait for each other with
   * shared locks.
   */
  public void lockForWriting(Set<String> tables) throws SQLException {
    lock(tables, "EXCLUSIVE");
  }

  /** Waits until no other transaction has changed the schema, and keeps it so. */
  public void lockSchema(boolean changesIt) throws SQLException {
    lock(Set.of(OWN + ".schema_lock"), changesIt ? "EXCLUSIVE" : "ROW SHARE");
  }

  /** The same for a change, without waiting. After false, it must return to a savepoint. */
  public boolean lockSchemaIfFree() throws SQLException {
    try {
      connection.run("LOCK TABLE " + OWN + ".schema_lock IN EXCLUSIVE MODE NOWAIT");
      return true;
    } catch (SQLException e) {
      if (!"55P03".equals(e.getSQLState())) {
        throw e;
      }
      return false;
    }
  }

  /** Fails unless a server like this one can take all its locks again, once it has no others. */
  public void requireRoomForLocks() throws SQLException {
    PostgresCatalog.each(
        connection.jdbc(),
        TOO_MANY_LOCKS,
        row -> {
          throw new SQLException(
              "the transaction locks more than %d objects; do it in parts, or raise max_locks_per_transaction on all servers"
                  .formatted(row.getLong(1)),
              "54000");
        });
  }

  /**
   * Whether it has used a table that was made, emptied or rewritten since its snapshot, which shows
   * no rows of that.
   */
  public boolean hasUsedNewerTable() throws SQLException {
    AtomicBoolean found = new AtomicBoolean();
    PostgresCatalog.each(connection.jdbc(), REWRITTEN, row -> found.set(true));
    return found.get();
  }

  /**
   * What was done since {@link #enter}.
   *
   * @param ranCode whether a function or a trigger of the application may have run
   */
  public Trace trace(boolean ranCode) throws SQLException {
    if (ranCode) {
      PostgresCatalog.each(
          connection.jdbc(), LEAVE, row -> leave(row.getLong(1), row.getString(2)));
    }
    RowChanges rows = new RowChanges();
    Trace trace =
        new Trace(rows, rows.tables(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    for (Told each : told) {
      switch (each.kind) {
        case 'N' -> trace.notifications.add(new Notification(each.name, each.content, 0));
        case 'L' -> trace.lockCalls.add(each.content);
        case 'S' -> trace.statements.add(each.content);
        default ->
            PostgresTransactionControl.count(
                control,
                trace.rows::count,
                DatabaseSchema.name(each.schema, each.name),
                each.content,
                each.kind == '+' ? 1 : -1);
      }
    }

    return trace;
  }

  /**
   * In place of {@link #trace}, the rows of a bulk statement. A function could forge them, so the
   * engine's transaction must not be committed in place of them.
   */
  public PostgresTransactionControl.Recording recorded(int bytesMax) throws SQLException {
    useFixedSettings();
    entered = null;
    report();
    return transaction.control().stopRecording(bytesMax);
  }

  /** How many rows a statement has written, and what stands for them. */
  public record Sum(long rows, PostgresTransactionControl.Recording recording) {}

  /**
   * Executes a change that returns its count and its checksum. That is much faster than the trigger
   * behind {@link #recorded}.
   */
  public Sum executeSumming(String sql, List<SqlParameter> values) throws SQLException {
    if (sink == null) {
      connection.run("SET LOCAL lockstep.recording = 'off'");
    }
    Object[] row =
        transaction.execute(sql, values, 0, SqlStatement.Keys.NONE).rowsOrNull().rows().getFirst();
    useFixedSettings();
    entered = null;
    report();
    transaction.control().forgetWritten();
    Set<String> written = lockedAsWriter();

    return new Sum(
        Long.parseLong((String) row[0]),
        new PostgresTransactionControl.Recording(
            new BigInteger((String) row[1]).longValue(), new RowChanges(), written, false));
  }

  /** The tables that its statements have set out to write, also if no row came of it. */
  public Set<String> lockedAsWriter() throws SQLException {
    Set<String> tables = new TreeSet<>();
    PostgresCatalog.each(
        connection.jdbc(),
        TABLES + " AND l.mode = 'RowExclusiveLock'",
        each -> tables.add(DatabaseSchema.name(each.getString(1), each.getString(2))));
    // An older snapshot may have other names, and then its statement fails.
    tables.retainAll(control.layout().tables().keySet());
    return tables;
  }

  private void leave(long used, String path) throws SQLException {
    forgetFrom(used);
    if (told.stream().anyMatch(each -> each.kind == 'S' && !each.schema.equals(path))) {
      throw new SQLException(
          "a function that ends with EXECUTE cannot have a search_path of its own", "0A000");
    }
  }

  private void useFixedSettings() throws SQLException {
    if (entered != null && !entered.settings.isEmpty()) {
      PostgresSettings.apply(connection, Map.of());
      entered = null;
    }
  }

  /** The {@linkplain PostgresWorkspaces#root roots} of the tables that its statements have used. */
  public Set<String> tables() throws SQLException {
    return roots(TABLES);
  }

  /** The same for those that others cannot write until it ends. */
  public Set<String> tablesClosedToWriters() throws SQLException {
    return roots(
        TABLES
            + " AND l.mode IN ('ShareLock', 'ShareRowExclusiveLock', 'ExclusiveLock', 'AccessExclusiveLock')");
  }

  private Set<String> roots(String query) throws SQLException {
    Set<String> tables = new TreeSet<>();
    PostgresCatalog.each(
        connection.jdbc(),
        query,
        row ->
            tables.add(
                control.layout().root(DatabaseSchema.name(row.getString(1), row.getString(2)))));
    return tables;
  }

  /**
   * Whether its session still answers. The server frees a transaction's locks unasked only when it
   * ends the session, which then never answers again.
   */
  public boolean isAlive() {
    try {
      return connection.jdbc().isValid(PostgresEngine.ALIVE_SECONDS);
    } catch (SQLException e) {
      return false;
    }
  }

  /**
   * Executes a change that returns no rows with each list of values, in few round trips.
   *
   * @return how many rows each has changed; null if it has done nothing, because the statement is
   *     of another kind
   */
  public long @Nullable [] executeTogether(String sql, List<List<SqlParameter>> values)
      throws SQLException {
    if (!PostgresTransaction.isPlainChange(sql)) {
      return null;
    }
    long[] counts = new long[values.size()];
    for (int from = 0, to; from < values.size(); from = to) {
      long bytes = 0;
      for (to = from;
          to < values.size()
              && (to == from || bytes + bytesOf(sql, values.get(to)) <= UNREAD_BYTES_MAX);
          to++) {
        bytes += bytesOf(sql, values.get(to));
      }
      try {
        System.arraycopy(
            connection.executeBatch(sql, values.subList(from, to)), 0, counts, from, to - from);
      } catch (BatchUpdateException e) {
        throw Objects.requireNonNullElse(e.getNextException(), e);
      }
    }
    if (Arrays.stream(counts).anyMatch(count -> count < 0)) {
      throw new SQLException(
          "the address of the database makes its driver rewrite batches", "0A000");
    }
    return counts;
  }

  private static long bytesOf(String sql, List<SqlParameter> values) {
    return sql.length()
        + RowBatches.bytesOf(values.stream().map(SqlParameter::valueOrNull).toArray());
  }

  /**
   * Executes the next statement without a transaction around it, and without {@link #enter}. It
   * must only read.
   */
  public void skipTransaction() throws SQLException {
    connection.jdbc().setAutoCommit(true);
  }

  /** Checks the deferred constraints now. */
  public void checkDeferred() throws SQLException {
    connection.execute("SET CONSTRAINTS ALL IMMEDIATE", List.of(), 0, SqlStatement.Keys.NONE);
  }

  /**
   * Gives {@code currval} and {@code lastval} a session's values. It moves the engine's sequences.
   */
  public void recall(Drawn drawn) throws SQLException {
    connection.run("DISCARD SEQUENCES");
    for (Map.Entry<String, Long> each : drawn.values().entrySet()) {
      boolean isLast = each.getKey().equals(drawn.last());
      connection.runPrepared(
          "SELECT pg_catalog.setval(?::regclass, ?, ?)",
          List.of(each.getKey(), each.getValue(), !isLast));
      if (isLast) {
        connection.runPrepared("SELECT pg_catalog.nextval(?::regclass)", List.of(each.getKey()));
      }
    }
  }

  /**
   * What {@code currval} gives for sequences that a statement has moved, and which of them {@code
   * lastval} means.
   */
  public Drawn drawn(Set<String> moved) throws SQLException {
    Map<String, Long> values = new TreeMap<>();
    String last = "";
    for (String sequence : new TreeSet<>(moved)) {
      Object[] row =
          connection
              .execute(
                  "SELECT %1$s.drawn(?), %1$s.drawn(NULL)".formatted(OWN),
                  List.of(SqlParameter.of(sequence)),
                  0,
                  SqlStatement.Keys.NONE)
              .rowsOrNull()
              .rows()
              .get(0);
      if (row[0] instanceof Long value) {
        values.put(sequence, value);
        last = value.equals(row[1]) ? sequence : last;
      }
    }
    return new Drawn(values, last);
  }

  /**
   * The advisory lock call for which a statement was interrupted; empty if it has failed otherwise.
   */
  public static String question(SQLException failure) {
    String message = interruption(failure);
    return message.startsWith(PostgresSessionFunctions.ASKS)
        ? message.substring(PostgresSessionFunctions.ASKS.length())
        : "";
  }

  /**
   * The table whose constraint a statement has violated; no table's name if the engine does not
   * say.
   */
  public static String tableOf(SQLException failure) {
    ServerErrorMessage told =
        failure instanceof PSQLException own ? own.getServerErrorMessage() : null;
    return told == null || told.getSchema() == null || told.getTable() == null
        ? ""
        : DatabaseSchema.name(told.getSchema(), told.getTable());
  }

  /** Whether a statement was interrupted because it had too much to report. */
  public static boolean isTooLarge(SQLException failure) {
    return interruption(failure).equals(PostgresSessionFunctions.TOO_LARGE);
  }

  private static String interruption(SQLException failure) {
    ServerErrorMessage told =
        failure instanceof PSQLException own ? own.getServerErrorMessage() : null;
    return told != null && PostgresSessionFunctions.INTERRUPTION.equals(told.getSQLState())
        ? String.valueOf(told.getMessage())
        : "";
  }

  /** Ends whatever its session does now. Any thread. */
  public void cancel() {
    connection.cancel();
  }

  /**
   * Commits all that was done.
   *
   * @param mark null within the outer transaction, which has its own
   */
  public void commit(@Nullable CommitMark mark) throws SQLException {
    transaction.commit(mark);
  }

  /** Undoes it, unless it is committed. */
  public void rollback() {
    transaction.rollback();
  }
}
