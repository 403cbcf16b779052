package dev.lockstep.sql.wire;

import dev.lockstep.sql.message.SqlDescription;
import dev.lockstep.sql.message.SqlResult;
import dev.lockstep.sql.message.SqlRows;
import dev.lockstep.sql.message.SqlStatement;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Runs one connection's statements: in the front, in its transaction, or as catalogue queries. */
@NullMarked
final class Statements {
  private static final Set<String> WITHOUT_ROWS =
      Set.of(
          "BEGIN",
          "START",
          "COMMIT",
          "END",
          "ROLLBACK",
          "ABORT",
          "SAVEPOINT",
          "RELEASE",
          "SET",
          "RESET",
          "DISCARD",
          "DEALLOCATE",
          "VACUUM",
          "ANALYZE",
          "ANALYSE",
          "COPY",
          "DECLARE",
          "MOVE",
          "CLOSE",
          "LISTEN",
          "UNLISTEN",
          "NOTIFY",
          "LOCK",
          "DO",
          "REFRESH");

  private static final List<String> SESSION_VIEWS =
      List.of("PG_LOCKS", "PG_CURSORS", "PG_PREPARED_STATEMENTS", "PG_STAT_ACTIVITY");

  /** The columns are null for a statement without rows. */
  record Description(List<PgType> parameters, @Nullable List<Result.Column> columns) {}

  private final Database database;
  private final Link link;
  private final Settings settings;
  private final Transactions transactions;
  private final Catalog catalog;
  private final PreparedStatements prepared;
  private final SettingCommands settingCommands;

  Statements(
      Database database,
      Link link,
      Settings settings,
      Transactions transactions,
      Catalog catalog,
      PreparedStatements prepared,
      int processId) {
    this.database = database;
    this.link = link;
    this.settings = settings;
    this.transactions = transactions;
    this.catalog = catalog;
    this.prepared = prepared;
    settingCommands = new SettingCommands(settings, transactions, catalog, processId);
  }

  Result execute(Sql sql, List<Argument> arguments) throws IOException, SQLException {
    transactions.requireUsable(sql);
    return switch (sql.word(0)) {
      case "BEGIN", "START" -> transactions.begin(sql);
      case "COMMIT", "END" -> transactions.finish(sql, true);
      case "ROLLBACK", "ABORT" -> transactions.finish(sql, false);
      case "SAVEPOINT" -> transactions.savepoint(sql);
      case "RELEASE" -> transactions.release(sql);
      case "SET" -> sql.has(1, "CONSTRAINTS") ? setConstraints(sql) : settingCommands.set(sql);
      case "DECLARE" ->
          transactions
              .cursors()
              .declare(sql, transactions.isOpen(), query -> inGroup(query, arguments));
      case "FETCH", "MOVE" -> transactions.cursors().fetch(sql);
      case "CLOSE" -> transactions.cursors().close(sql);
      case "PREPARE" ->
          throw Errors.unsupported(
              sql.has(1, "TRANSACTION")
                  ? "two-phase commit is not possible in a replicated database"
                  : "PREPARE is not supported; let the driver prepare the statement");
      case "LISTEN", "UNLISTEN" -> listen(sql);
      case "NOTIFY" -> {
        transactions.execute(Listening.notification(sql));
        yield Result.of("NOTIFY");
      }
      case "LOCK" -> transactions.lock(sql);
      case "DO" -> new DoBlock(transactions, this::withoutArguments).run(sql);
      case "CREATE", "ALTER", "DROP", "COMMENT", "REFRESH" -> {
        Result substitute = new Substitutes(transactions, link, this::withoutArguments).run(sql);
        yield substitute == null ? define(sql, arguments) : substitute;
      }
      case "RESET" -> settingCommands.reset(sql);
      case "SHOW" -> settingCommands.show(sql);
      case "DEALLOCATE" -> deallocate(sql);
      case "DISCARD" -> discard(sql);
      case "VACUUM", "ANALYZE", "ANALYSE" -> skip(sql.has(0, "VACUUM") ? "VACUUM" : "ANALYZE");
      case "COPY" -> copy(new Copy(sql, catalog, link, database.majorVersion()));
      default ->
          SettingCommands.isSetConfig(sql)
              ? settingCommands.setConfig(sql, arguments)
              : inGroup(sql, arguments);
    };
  }

  private Result listen(Sql sql) throws SQLException {
    return transactions.listening().change(sql);
  }

  private Result withoutArguments(Sql sql) throws IOException, SQLException {
    if (new Prepared(sql, List.of(), catalog).parameterCount() > 0) {
      throw Errors.of("42P02", "this statement takes no parameters");
    }
    return execute(sql, List.of());
  }

  /** A table that a query has filled is reported with the number of its rows. */
  private Result define(Sql sql, List<Argument> arguments) throws IOException, SQLException {
    int name = sql.has(1, "UNLOGGED") ? 3 : 2;
    int query = Verbs.tag(sql).equals("CREATE TABLE") ? Verbs.fillingAt(sql) : -1;
    if (query < 0 || sql.has(name, "IF NOT EXISTS")) {
      return inGroup(sql, arguments);
    }
    String table = sql.part(name, name + (sql.has(name + 1, ".") ? 3 : 1)).text();
    if (transactions.attempt(() -> inGroup(sql, arguments), "0A000"::equals)) {
      SqlRows count =
          transactions.execute(SqlStatement.of("SELECT count(*) FROM " + table)).rowsOrNull();
      return Result.of("SELECT " + count.rows().get(0)[0]);
    }
    // Not every replica can execute this query, but a committee can agree on its rows.
    int end = sql.size() - (sql.has(sql.size() - 2, "WITH DATA") ? 2 : 0);
    transactions.beginImplicit();
    Runner runner = this::withoutArguments;
    String filled =
        runner
            .runAll(
                sql.part(0, end).text()
                    + " WITH NO DATA; INSERT INTO "
                    + table
                    + " "
                    + sql.part(query, end).text())
            .tag();
    return Result.of(filled.replace("INSERT 0", "SELECT"));
  }

  private Result setConstraints(Sql sql) throws SQLException {
    if (!transactions.isReadOnly()) {
      transactions.execute(SqlStatement.of(sql.text()));
    }
    return Result.of("SET CONSTRAINTS");
  }

  /** A statement that {@link Batch#takes}, as the group gets it. */
  SqlStatement forBatch(Sql sql, List<Argument> arguments) throws SQLException {
    transactions.requireUsable(sql);
    requireSupported(sql);
    return bind(sql, arguments, false);
  }

  private static void requireSupported(Sql given) throws SQLException {
    for (String view : SESSION_VIEWS) {
      if (given.contains(view)) {
        throw Errors.unsupported(
            view.toLowerCase(Locale.ROOT)
                + " shows one replica's own sessions, and not this connection");
      }
    }
    if (given.contains("WHERE CURRENT OF")) {
      throw Errors.unsupported("WHERE CURRENT OF is not supported; name the row by its key");
    }
  }

  private Result inGroup(Sql given, List<Argument> arguments) throws SQLException {
    requireSupported(given);
    Sql sql = Verbs.defines(given) ? given : settingCommands.withTimeoutsSet(given, arguments);
    SqlResult result =
        CatalogQueries.isOne(sql, database.catalogues())
            ? SqlResult.ofRows(catalog.query(bind(sql, arguments, true)))
            : transactions.execute(bind(sql, arguments, false));
    SqlRows rows = result.rowsOrNull();
    if (rows == null) {
      return Result.of(Verbs.tag(sql) + (Verbs.defines(sql) ? "" : " " + result.updateCount()));
    }
    return new Result(
        Verbs.tag(sql) + " " + rows.rows().size(),
        catalog.columns(rows.columns()),
        new ArrayList<>(rows.rows()));
  }

  private SqlStatement bind(Sql sql, List<Argument> arguments, boolean isCatalog)
      throws SQLException {
    // A view or a default must not keep this connection's values.
    Sql local = Verbs.defines(sql) ? sql : settingCommands.withValues(sql);
    return isCatalog
        ? Prepared.bind(CatalogQueries.forGroup(local, database.oids()), arguments, database.oids())
        : Prepared.bind(local, arguments, null);
  }

  Description describe(Prepared statement) throws SQLException {
    Sql sql = statement.sql;
    transactions.requireUsable(sql);
    SqlDescription described = null;
    List<Result.Column> columns = null;
    if (sql.has(0, "SHOW")) {
      columns = settingCommands.show(sql).columns();
    } else if (sql.has(0, "FETCH")) {
      columns = transactions.cursors().columns(sql.value(sql.size() - 1));
    } else if (SettingCommands.isSetConfig(sql)) {
      columns = settingCommands.setConfigResult("").columns();
    } else if (Verbs.isAdvisory(sql)) {
      columns =
          List.of(
              new Result.Column(
                  sql.value(1),
                  catalog.builtIn(sql.word(1).matches(".*(TRY_.*|UNLOCK)") ? "bool" : "void"),
                  -1));
    } else if (sql.size() > 0 && !WITHOUT_ROWS.contains(sql.word(0)) && !Verbs.defines(sql)) {
      described =
          catalog.describe(
              bind(
                      SettingCommands.withoutTimeouts(sql),
                      statement.withoutValues(),
                      CatalogQueries.isOne(sql, database.catalogues()))
                  .sql());
      columns =
          described.columnsOrNull() == null ? null : catalog.columns(described.columnsOrNull());
    }
    return new Description(statement.parameterTypes(described), columns);
  }

  private Result copy(Copy copy) throws IOException, SQLException {
    return copy.isIn()
        ? copy.in(transactions, database.transactionBytes() / 2)
        : copy.out(inGroup(copy.query(), List.of()));
  }

  private Result skip(String command) throws IOException {
    link.notice(
        "NOTICE", "00000", command + " does nothing here; each replica maintains its own database");
    return Result.of(command);
  }

  private Result deallocate(Sql sql) throws SQLException {
    int name = sql.has(1, "PREPARE") ? 2 : 1;
    if (sql.has(name, "ALL")) {
      prepared.clear();
      return Result.of("DEALLOCATE ALL");
    }
    prepared.get(sql.value(name));
    prepared.remove(sql.value(name));
    return Result.of("DEALLOCATE");
  }

  private Result discard(Sql sql) throws SQLException {
    if (sql.has(1, "ALL")) {
      if (transactions.isOpen()) {
        throw Errors.of("25001", "DISCARD ALL cannot run inside a transaction block");
      }
      prepared.clear();
      settings.resetAll();
      transactions.cursors().closeAfter(0);
      transactions.renewSession();
    } else if (!sql.word(1).matches("PLANS|SEQUENCES|TEMP|TEMPORARY")) {
      throw sql.syntaxError(1);
    }
    return Result.of("DISCARD " + sql.word(1));
  }
}
