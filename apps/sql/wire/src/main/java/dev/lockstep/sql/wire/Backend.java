package dev.lockstep.sql.wire;

import dev.lockstep.sql.client.SqlSession;
import dev.lockstep.sql.message.SqlStatement;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** One client after its login: the simple and the extended query protocol. */
@NullMarked
final class Backend implements AutoCloseable {
  private static final int PORTALS_MAX = 100;

  /** A statement with its arguments, and the rows that are left of it. */
  private static final class Portal {
    final Prepared statement;
    final List<Argument> arguments;
    final Formats formats;
    final long bytes;
    @Nullable Result result;
    int sent;

    Portal(Prepared statement, List<Argument> arguments, Formats formats, int messageBytes) {
      this.statement = statement;
      this.arguments = arguments;
      this.formats = formats;
      bytes = statement.bytes + 2L * messageBytes;
    }
  }

  private final Link link;
  private final Settings settings;

  private final SqlSession catalogSession;
  private final Catalog catalog;
  private final Transactions transactions;
  private final Statements statements;
  private final PreparedStatements prepared;
  private final Kept<Portal> portals;
  private final Batch batch;
  private volatile boolean isExecuting;

  Backend(Database database, Link link, Settings settings, int processId) throws SQLException {
    this.link = link;
    this.settings = settings;
    prepared = new PreparedStatements(link.memory());
    portals = new Kept<>(link.memory());
    catalogSession = database.client().openSession();

    transactions =
        new Transactions(
            database.client().openSession(), settings, link, database.timeoutMillis(), processId);
    catalog = new Catalog(database, catalogSession, settings, transactions);
    statements =
        new Statements(database, link, settings, transactions, catalog, prepared, processId);
    batch = new Batch(link, transactions);
    link.filterNotices(settings::shows);
  }

  /** Serves until the client leaves. An exception is fatal for the connection. */
  void run() throws IOException, SQLException {
    settings.set(Settings.TIME_ZONE, catalog.zone(), false);
    ready();
    boolean awaitsSync = false;
    for (FrontendMessage message = next(); message.type() != 'X'; message = next()) {
      boolean endsRound =
          message.type() == 'S'
              || (!awaitsSync && (message.type() == 'Q' || message.type() == 'F'));
      try {
        if (endsRound || !awaitsSync) {
          handle(message);
        }
      } catch (SQLException e) {
        if (Errors.isFatal(e) || transactions.isClosed()) {
          throw e;
        }
        link.report('E', Errors.fields("ERROR", e));
        transactions.onError();
        link.flush();
        awaitsSync = true;
      }
      if (endsRound) {
        awaitsSync = false;
        ready();
      }
    }
  }

  private void ready() throws IOException, SQLException {
    if (!transactions.isOpen()) {
      portals.clear();
    }
    settings.report(link);
    link.begin('Z').int8(transactions.status()).send();
    link.flush();
    transactions.listening().setIdle(!transactions.isOpen());
  }

  private FrontendMessage next() throws IOException, SQLException {
    link.release();
    try {
      return link.nextWithin(
          transactions.status() == 'I'
              ? 0
              : transactions.withinDeadline(
                  settings.millis("idle_in_transaction_session_timeout")));
    } catch (SocketTimeoutException e) {
      transactions.withinDeadline(0);
      throw Errors.of("25P03", "terminating connection due to idle-in-transaction timeout");
    } finally {
      transactions.listening().setIdle(false);
    }
  }

  private void handle(FrontendMessage message) throws IOException, SQLException {
    if (!Batch.mayOvertake(message)) {
      runBatch();
    }
    try {
      dispatch(message);
    } catch (SQLException e) {
      // A failure of an earlier statement comes first.
      runBatch();
      throw e;
    }
  }

  private void runBatch() throws IOException, SQLException {
    isExecuting = !batch.isEmpty();
    try {
      batch.run();
    } finally {
      isExecuting = false;
    }
  }

  private void dispatch(FrontendMessage message) throws IOException, SQLException {
    switch (message.type()) {
      case 'Q' -> query(message);
      case 'P' -> parse(message);
      case 'B' -> bind(message);
      case 'D' -> describe(message);
      case 'E' -> execute(message, false);
      case 'C' -> close(message);
      case 'S' -> transactions.endImplicit();
      case 'H' -> link.flush();
      case 'F' ->
          throw Errors.unsupported("fast-path function calls and large objects are not supported");
      // The rest of a COPY that has failed.
      case 'd', 'c', 'f' -> {}
      default -> throw Errors.malformed("invalid frontend message type " + (int) message.type());
    }
  }

  private void query(FrontendMessage message) throws IOException, SQLException {
    List<Sql> all = Substitutes.withoutTemporaryFunction(Sql.split(message.string()));
    message.end();
    if (all.isEmpty()) {
      link.begin('I').send();
    }
    for (int i = 0; i < all.size(); i++) {
      if (!all.get(i).has(0, "PREPARE")
          && new Prepared(all.get(i), List.of(), catalog).parameterCount() > 0) {
        throw Errors.of("42P02", "a simple query has no parameters");
      } else if (all.size() > 1) {
        transactions.beginImplicit();
      }
      Result result = cancellably(all.get(i), List.of());
      if (i == all.size() - 1) {
        transactions.endImplicit();
      }
      if (result.columns() != null) {
        Result.describe(link, result.columns(), Formats.TEXT);
        result.sendRows(link, 0, result.rows().size(), Formats.TEXT, catalog);
      }
      link.begin('C').string(result.tag()).send();
    }
  }

  private Result cancellably(Sql sql, List<Argument> arguments) throws IOException, SQLException {
    isExecuting = true;
    try {
      return statements.execute(sql, arguments);
    } finally {
      isExecuting = false;
    }
  }

  private void parse(FrontendMessage message) throws IOException, SQLException {
    String name = message.string();
    List<Sql> all = Sql.split(message.string());
    List<@Nullable PgType> types = new ArrayList<>();
    for (int left = message.int16(); left > 0; left--) {
      types.add(catalog.declared(message.int32()));
    }
    message.end();
    if (all.size() > 1) {
      throw Errors.of("42601", "cannot insert multiple commands into a prepared statement");
    }
    prepared.add(
        name, new Prepared(all.isEmpty() ? new Sql(List.of()) : all.get(0), types, catalog));
    link.begin('1').send();
  }

  private void bind(FrontendMessage message) throws IOException, SQLException {
    String name = message.string();
    Prepared statement = prepared.get(message.string());
    Formats formats = Formats.read(message);
    int count = message.int16();
    formats.require(count);
    if (count != statement.parameterCount()) {
      // PostgreSQL's state for this is 08P01, which here would end the connection.
      throw Errors.of(
          "42P02",
          "bind message supplies "
              + count
              + " parameters, but the statement requires "
              + statement.parameterCount());
    }
    List<Argument> arguments = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      int length = message.int32();
      arguments.add(
          statement.argument(i, length == -1 ? null : message.bytes(length), formats.isBinary(i)));
    }
    Portal portal =
        new Portal(statement, arguments, Formats.read(message), message.body().capacity());
    message.end();
    if (!name.isEmpty() && portals.has(name)) {
      throw Errors.of("42P03", "cursor \"" + name + "\" already exists");
    } else if (!name.isEmpty() && portals.size() >= PORTALS_MAX) {
      throw Errors.of("54000", "a connection may have at most " + PORTALS_MAX + " open portals");
    }
    portals.put(name, portal, portal.bytes);
    link.begin('2').send();
  }

  private Portal portal(String name) throws SQLException {
    Portal found = portals.get(name);
    if (found == null) {
      throw Errors.of("34000", "portal \"" + name + "\" does not exist");
    }
    return found;
  }

  private static boolean namesStatement(FrontendMessage message) throws SQLException {
    message.requireBody();
    byte kind = message.body().get();
    if (kind != 'S' && kind != 'P') {
      throw Errors.malformed("a message names neither a statement nor a portal");
    }
    return kind == 'S';
  }

  private void describe(FrontendMessage message) throws IOException, SQLException {
    boolean isStatement = namesStatement(message);
    String name = message.string();
    message.end();
    if (isStatement) {
      Prepared statement = prepared.get(name);
      Statements.Description description = statements.describe(statement);
      Link.Outgoing parameters = link.begin('t').int16(description.parameters().size());
      description.parameters().forEach(type -> parameters.int32(type.oid()));
      parameters.send();
      describe(statement, description.columns(), Formats.TEXT);
      return;
    } else if (transactions.cursors().has(name)) {
      Result.describe(link, transactions.cursors().columns(name), Formats.TEXT);
      return;
    }
    Portal portal = portal(name);
    FrontendMessage next = link.peek();
    if (next.type() == 'E' && next.string().equals(name)) {
      // The result has the columns, which saves asking the group for them.
      execute(link.next(), true);
    } else {
      describe(
          portal.statement,
          portal.result != null
              ? portal.result.columns()
              : statements.describe(portal.statement).columns(),
          portal.formats);
    }
  }

  private void describe(Prepared statement, @Nullable List<Result.Column> columns, Formats formats)
      throws IOException, SQLException {
    statement.described(columns);
    Result.describe(link, columns, formats);
  }

  private void execute(FrontendMessage message, boolean describes)
      throws IOException, SQLException {
    String name = message.string();
    Portal portal = portal(name);
    int most = message.int32();
    message.end();
    Sql sql = portal.statement.sql;
    boolean isBatched =
        name.isEmpty()
            && portal.result == null
            && Batch.takes(sql)
            && (!batch.isEmpty() || Batch.mayOvertake(link.peek()));
    long size = isBatched ? portal.bytes - portal.statement.bytes + sql.text().length() : 0;
    if (!isBatched || !batch.hasRoom(size)) {
      runBatch();
    }
    if (isBatched) {
      SqlStatement statement = statements.forBatch(sql, portal.arguments);
      transactions.beginImplicit();
      if (describes) {
        describe(portal.statement, null, portal.formats);
      }
      portal.result = Result.of(Verbs.tag(sql) + " 0");
      batch.add(statement, Verbs.tag(sql), size);
      return;
    }
    // COPY sends its own messages, which must follow the description.
    boolean hasNoColumns = sql.size() == 0 || sql.has(0, "COPY");
    if (describes && hasNoColumns) {
      describe(portal.statement, null, portal.formats);
    }
    if (sql.size() == 0) {
      link.begin('I').send();
      return;
    }
    Result result = portal.result;
    if (result == null) {
      result = start(portal, describes);
      portal.result = result;
      portals.recount(name, portal.bytes + result.bytes());
    }
    if (describes && !hasNoColumns) {
      describe(portal.statement, result.columns(), portal.formats);
    }
    int from = portal.sent;
    portal.sent =
        most <= 0 ? result.rows().size() : (int) Math.min(result.rows().size(), (long) from + most);
    result.sendRows(link, from, portal.sent, portal.formats, catalog);
    if (portal.sent < result.rows().size()) {
      link.begin('s').send();
    } else {
      link.begin('C')
          .string(
              result.columns() != null && result.tag().startsWith("SELECT ")
                  ? "SELECT " + (portal.sent - from)
                  : result.tag())
          .send();
    }
  }

  /**
   * A statement that Sync follows runs with auto-commit, which is cheaper. A write does not if
   * sending its rows could still fail.
   */
  private Result start(Portal portal, boolean describes) throws IOException, SQLException {
    Sql sql = portal.statement.sql;
    boolean mayFailLater =
        (!describes || portal.formats.codes().contains(true)) && sql.contains("RETURNING");
    if (!transactions.isOpen() && (mayFailLater || link.peek().type() != 'S')) {
      transactions.beginImplicit();
    }
    Result result = cancellably(sql, portal.arguments);
    if (!describes) {
      portal.statement.requireDescribed(result.columns());
    }
    return result;
  }

  private void close(FrontendMessage message) throws IOException, SQLException {
    if (namesStatement(message)) {
      prepared.remove(message.string());
    } else {
      portals.remove(message.string());
    }
    message.end();
    link.begin('3').send();
  }

  /** Cancels the statement that is running, if any. For any thread. */
  void cancel() throws SQLException {
    if (isExecuting) {
      transactions.cancel();
      catalogSession.cancel();
    }
  }

  @Override
  public void close() throws SQLException {
    prepared.clear();
    portals.clear();
    transactions.cursors().closeAfter(0);
    try (catalogSession) {
      transactions.close();
    }
  }
}
