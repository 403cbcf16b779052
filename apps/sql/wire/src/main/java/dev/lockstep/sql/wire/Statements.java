package dev.lockstep.sql.wire;

import dev.lockstep.sql.message.SqlDescription;
import dev.lockstep.sql.message.SqlResult;
import dev.lockstep.sql.message.SqlRows;
import dev.lockstep.sql.message.SqlStatement;
import java.io.IOException;
import java.sql.BatchUpdateException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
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
          "COPY");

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
    settingCommands =
        new SettingCommands(settings, transactions, link, catalog.builtIn("text"), processId);
  }

  Result execute(Sql sql, List<Argument> arguments) throws IOException, SQLException {
    transactions.requireUsable(sql);
    return switch (sql.word(0)) {
      case "BEGIN", "START" -> transactions.begin(sql);
      case "COMMIT", "END" -> transactions.finish(sql, true);
      case "ROLLBACK", "ABORT" -> transactions.finish(sql, false);
      case "SAVEPOINT" -> transactions.savepoint(sql);
      case "RELEASE" -> transactions.release(sql);
      case "SET" -> settingCommands.set(sql);
      case "RESET" -> settingCommands.reset(sql);
      case "SHOW" -> settingCommands.show(sql);
      case "DEALLOCATE" -> deallocate(sql);
      case "DISCARD" -> discard(sql);
      case "VACUUM", "ANALYZE", "ANALYSE" -> skip(sql.has(0, "VACUUM") ? "VACUUM" : "ANALYZE");
      case "COPY" -> copy(new Copy(sql, catalog, link, settings.zone()));
      default ->
          SettingCommands.isSetConfig(sql)
              ? settingCommands.setConfig(sql, arguments)
              : inGroup(sql, arguments);
    };
  }

  private Result inGroup(Sql sql, List<Argument> arguments) throws SQLException {
    SqlResult result =
        CatalogQueries.isOne(sql)
            ? SqlResult.ofRows(catalog.query(bind(sql, arguments, true)))
            : transactions.execute(sql, bind(sql, arguments, false));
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
          catalog.describe(bind(sql, statement.withoutValues(), CatalogQueries.isOne(sql)).sql());
      columns =
          described.columnsOrNull() == null ? null : catalog.columns(described.columnsOrNull());
    }
    return new Description(statement.parameterTypes(described), columns);
  }

  private Result copy(Copy copy) throws IOException, SQLException {
    if (!copy.isIn()) {
      return copy.out(inGroup(copy.query(), List.of()));
    }
    try {
      List<SqlStatement> inserts =
          copy.in(Math.min(database.transactionBytes(), database.messageBytes()));
      transactions.executeBatch(inserts);
      return Result.of("COPY " + inserts.size());
    } catch (SQLException e) {
      if (e instanceof BatchUpdateException batch && Errors.state(e).matches("2[23].*")) {
        throw Errors.of(
            Errors.state(e),
            e.getMessage() + "\n  Where: COPY, row " + (batch.getUpdateCounts().length + 1));
      }
      throw Errors.state(e).equals("54000")
          ? Errors.of(
              "54000",
              "COPY is one transaction, and these rows are too large for one; load them in parts, or with 'lockstep sql import'")
          : e;
    }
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
      transactions.renewSession();
    } else if (!sql.word(1).matches("PLANS|SEQUENCES|TEMP|TEMPORARY")) {
      throw sql.syntaxError(1);
    }
    return Result.of("DISCARD " + sql.word(1));
  }
}
