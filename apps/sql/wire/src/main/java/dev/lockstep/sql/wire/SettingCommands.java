package dev.lockstep.sql.wire;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * {@code SET}, {@code RESET}, {@code SHOW} and the functions for settings, which the front answers
 * itself.
 */
@NullMarked
final class SettingCommands {
  private final Settings settings;
  private final Transactions transactions;
  private final Catalog catalog;
  private final PgType text;
  private final int processId;

  SettingCommands(Settings settings, Transactions transactions, Catalog catalog, int processId) {
    this.settings = settings;
    this.transactions = transactions;
    this.catalog = catalog;
    text = catalog.builtIn("text");
    this.processId = processId;
  }

  Result set(Sql sql) throws SQLException {
    if (sql.has(1, "TRANSACTION")) {
      transactions.setModes(sql, 2);
      return Result.of("SET");
    } else if (sql.has(1, "SESSION CHARACTERISTICS AS TRANSACTION")) {
      Optional<Boolean> readOnly = Transactions.accessMode(sql, 5);
      Optional<String> level = Transactions.level(sql);
      if (level.isPresent()) {
        settings.set(Settings.DEFAULT_ISOLATION, level.get(), false);
      }
      if (readOnly.isPresent()) {
        settings.set("default_transaction_read_only", readOnly.get().toString(), false);
      }
      return Result.of("SET");
    }
    int at = sql.has(1, "LOCAL") || sql.has(1, "SESSION") ? 2 : 1;
    String name = name(sql, at);
    if (sql.has(at, "TIME ZONE INTERVAL")) {
      sql.requireEnd(at + (sql.has(at + 4, "HOUR TO MINUTE") ? 7 : 4));
      change(name, "INTERVAL " + Sql.literal(sql.value(at + 3)), sql.has(1, "LOCAL"));
      return Result.of("SET");
    }
    at += sql.has(at, "TIME ZONE") ? 2 : 1;
    while (sql.has(at, ".")) {
      at += 2;
    }
    at += sql.has(at, "TO") || sql.has(at, "=") ? 1 : 0;
    boolean isDefault =
        sql.has(at, "DEFAULT") || (name.equals(Settings.TIME_ZONE) && sql.has(at, "LOCAL"));
    StringBuilder value = new StringBuilder();
    do {
      String part = sql.value(at);
      boolean isQuoted =
          name.equals(Settings.SEARCH_PATH)
              && !sql.is(at, Sql.Kind.SYMBOL)
              && !part.matches("[a-z_][a-z0-9_]*");
      value.append(
          isQuoted ? '"' + part.replace("\"", "\"\"") + '"' : sql.has(at, ",") ? ", " : part);
    } while (++at < sql.size());
    change(name, isDefault ? null : value.toString(), sql.has(1, "LOCAL"));
    return Result.of("SET");
  }

  private void change(String name, @Nullable String value, boolean isLocal) throws SQLException {
    if (name.equalsIgnoreCase(Settings.ISOLATION) && value != null) {
      transactions.setLevel(value);
      return;
    }
    Settings.State before = settings.state();
    try {
      settings.set(name, value, isLocal);
      if (name.equalsIgnoreCase(Settings.TIME_ZONE)) {
        settings.set(name, catalog.zone(), isLocal);
      }
    } catch (SQLException e) {
      settings.restore(before);
      throw e;
    }
  }

  private static String name(Sql sql, int at) throws SQLException {
    if (sql.has(at + 1, ".") || sql.has(at - 1, ".")) {
      return sql.value(at) + (sql.has(at + 1, ".") ? "." + name(sql, at + 2) : "");
    } else if (sql.has(at, "TRANSACTION ISOLATION LEVEL")) {
      return "transaction_isolation";
    }
    return switch (sql.word(at)) {
      case "TIME" -> Settings.TIME_ZONE;
      case "SCHEMA" -> Settings.SEARCH_PATH;
      case "NAMES" -> "client_encoding";
      default -> sql.value(at);
    };
  }

  Result reset(Sql sql) throws SQLException {
    if (sql.has(1, "ALL")) {
      settings.resetAll();
    } else {
      settings.set(name(sql, 1), null, false);
    }
    return Result.of("RESET");
  }

  Result show(Sql sql) throws SQLException {
    return single("SHOW", settings.spelling(name(sql, 1)), get(name(sql, 1)));
  }

  private String get(String name) throws SQLException {
    return name.equalsIgnoreCase("transaction_read_only")
        ? (transactions.isReadOnly() ? "on" : "off")
        : settings.get(name);
  }

  /** Whether the statement is one call of {@code set_config} with constants or parameters. */
  static boolean isSetConfig(Sql sql) {
    int name = sql.size() - 8;
    return sql.has(0, "SELECT") && sql.has(name, "SET_CONFIG (") && sql.startOfName(name) == 1;
  }

  Result setConfig(Sql sql, List<Argument> arguments) throws SQLException {
    return setConfigResult(setConfig(sql, sql.size() - 8, arguments));
  }

  /**
   * Makes the calls of {@code set_config} on a timeout before the statement of which they are a
   * part, and returns it without them.
   */
  Sql withTimeoutsSet(Sql sql, List<Argument> arguments) throws SQLException {
    for (int at = 0; at < sql.size(); at++) {
      if (setsTimeout(sql, at)) {
        setConfig(sql, at, arguments);
      }
    }
    return withoutTimeouts(sql);
  }

  static Sql withoutTimeouts(Sql given) throws SQLException {
    Sql sql = given;
    for (int at = sql.size() - 1; at >= 0; at--) {
      if (setsTimeout(sql, at)) {
        sql =
            sql.replacing(
                sql.startOfName(at),
                at + 8,
                "(SELECT " + sql.part(at + 4, at + 5).text() + "::text AS set_config)");
      }
    }
    return sql;
  }

  private static boolean setsTimeout(Sql sql, int at) throws SQLException {
    return sql.word(at).equals("SET_CONFIG")
        && sql.is(at + 2, Sql.Kind.STRING)
        && sql.value(at + 2).endsWith("_timeout")
        && !sql.value(at + 2).contains(".")
        && sql.has(at + 5, ",")
        && sql.has(at + 7, ")");
  }

  /** Makes the call that begins at a token, and returns its value. */
  private String setConfig(Sql sql, int call, List<Argument> arguments) throws SQLException {
    List<@Nullable String> values = new ArrayList<>();
    for (int at = call + 2; at < call + 8; at += 2) {
      values.add(
          sql.is(at, Sql.Kind.PARAMETER)
              ? arguments.get(sql.parameter(at)).text()
              : sql.has(at, "NULL") ? null : sql.value(at));
    }
    String name = String.valueOf(values.get(0));
    change(name, values.get(1), String.valueOf(values.get(2)).matches("(?i)t|true|on|1"));
    return settings.get(name);
  }

  Result setConfigResult(String value) {
    return single("SELECT 1", "set_config", value);
  }

  private Result single(String tag, String column, String value) {
    return new Result(
        tag,
        List.of(new Result.Column(column, text, -1)),
        Collections.singletonList(new Object[] {value}));
  }

  /**
   * The statement with the values of {@code current_setting('name')} and {@code pg_backend_pid()}
   * in their places.
   */
  Sql withValues(Sql given) throws SQLException {
    Sql sql = given.contains("CURRENT_SETTING ( S . NAME )") ? withOwnList(given) : given;
    for (int at = sql.size() - 1; at >= 0; at--) {
      String value;
      if (sql.has(at, "PG_BACKEND_PID ( )")) {
        value = Integer.toString(processId);
      } else if (sql.has(at, "PG_IS_IN_RECOVERY ( )")) {
        value = "false";
      } else if (sql.has(at, "SET_CONFIG (")
          && sql.is(at + 2, Sql.Kind.STRING)
          && sql.value(at + 2).equals("jit")) {
        value = "'off'::text";
      } else if (sql.has(at, "CURRENT_SETTING (")
          && sql.is(at + 2, Sql.Kind.STRING)
          && !sql.value(at + 2).contains(".")
          && (sql.has(at + 3, ")") || sql.has(at + 3, ", TRUE )"))) {
        String name = sql.value(at + 2);
        value =
            (sql.has(at + 3, ",") && settings.find(name).isEmpty()
                    ? "NULL"
                    : Sql.literal(get(name)))
                + "::text";
      } else {
        continue;
      }
      // A subquery keeps the function's name as the name of the column.
      int start = sql.startOfName(at);
      sql =
          sql.replacing(
              start, sql.closing(at + 1) + 1, "(SELECT " + value + " AS " + sql.value(at) + ")");
      at = start;
    }
    return sql;
  }

  /** The query of psql's list of settings, on those of this connection. */
  private Sql withOwnList(Sql given) throws SQLException {
    StringJoiner rows = new StringJoiner(", ");
    for (String name : settings.state().current().keySet()) {
      rows.add("(" + Sql.literal(name) + ", " + Sql.literal(get(name)) + ")");
    }
    Sql sql = given;
    for (int at = sql.size() - 1; at >= 0; at--) {
      if (sql.has(at, "PG_CATALOG . CURRENT_SETTING ( S . NAME )")) {
        sql = sql.replacing(at, at + 8, "s.setting");
      } else if (sql.has(at, "PG_CATALOG . PG_SETTINGS S")) {
        sql =
            sql.replacing(
                at,
                at + 3,
                "(SELECT p.name, v.setting, vartype, context, boot_val, 'session' AS source FROM pg_catalog.pg_settings p JOIN (VALUES "
                    + rows
                    + ") v (name, setting) ON lower(v.name) = lower(p.name))");
      }
    }
    return sql;
  }
}
