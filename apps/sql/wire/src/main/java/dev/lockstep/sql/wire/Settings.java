package dev.lockstep.sql.wire;

import java.io.IOException;
import java.sql.SQLException;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The settings of one connection. Replicas have fixed ones, so any that would change a result is
 * refused.
 */
@NullMarked
final class Settings {
  static final String SEARCH_PATH = "search_path";
  static final String TIME_ZONE = "TimeZone";
  static final String ISOLATION = "repeatable read";
  private static final String ANY = "(?s).{0,1000}";
  private static final String TRUE = "on|true|yes|1";
  private static final String FALSE = "off|false|no|0";
  private static final String LEVELS = "read (un)?committed|repeatable read";
  private static final Set<String> REPORTED =
      Set.of(
          "server_version",
          "server_encoding",
          "client_encoding",
          "application_name",
          "DateStyle",
          "IntervalStyle",
          TIME_ZONE,
          "integer_datetimes",
          "standard_conforming_strings",
          "is_superuser",
          "session_authorization",
          "default_transaction_read_only",
          "in_hot_standby");

  /**
   * A setting.
   *
   * @param accepted a pattern for the values that it may be given
   * @param isFixed whether all of those mean the same as the initial one
   */
  private record Rule(String name, String initial, String accepted, boolean isFixed) {}

  private static final List<Rule> RULES =
      List.of(
          new Rule("application_name", "", ANY, false),
          new Rule(SEARCH_PATH, "\"$user\", public", ANY, false),
          new Rule(TIME_ZONE, "UTC", ANY, false),
          new Rule("client_encoding", "UTF8", "utf-?8|unicode|sql_ascii", true),
          new Rule(
              "client_min_messages", "notice", "debug[1-5]?|log|info|notice|warning|error", false),
          new Rule("statement_timeout", "0", "[0-9]{1,9} ?(ms|s|min|h)?", false),
          new Rule("default_transaction_read_only", "off", TRUE + "|" + FALSE, false),
          new Rule("extra_float_digits", "1", "[123]", false),
          new Rule("check_function_bodies", "on", TRUE + "|" + FALSE, true),
          new Rule("synchronous_commit", "on", ANY, true),
          new Rule("row_security", "on", TRUE + "|" + FALSE, true),
          new Rule("jit", "off", TRUE + "|" + FALSE, true),
          new Rule("DateStyle", "ISO, MDY", "iso(, *mdy)?", true),
          new Rule("IntervalStyle", "postgres", "postgres", true),
          new Rule("standard_conforming_strings", "on", TRUE, true),
          new Rule("bytea_output", "hex", "hex", true),
          new Rule("xmloption", "content", "content", true),
          new Rule("default_tablespace", "", "", true),
          new Rule("default_table_access_method", "heap", "heap", true),
          new Rule("lock_timeout", "0", "0", true),
          new Rule("transaction_timeout", "0", "0", true),
          new Rule("idle_in_transaction_session_timeout", "0", "0", true),
          new Rule("transaction_isolation", ISOLATION, LEVELS, true),
          new Rule("default_transaction_isolation", ISOLATION, LEVELS, true),
          new Rule("role", "none", "none", true));

  private static final Map<String, String> CONSTANTS =
      Map.of(
          "server_encoding",
          "UTF8",
          "integer_datetimes",
          "on",
          "is_superuser",
          "off",
          "in_hot_standby",
          "off",
          "max_identifier_length",
          "63",
          "max_index_keys",
          "32",
          "lc_collate",
          "C",
          "lc_ctype",
          "C");

  /**
   * The values at one moment, which a rollback returns to.
   *
   * @param lasting without those of {@code SET LOCAL}
   */
  record State(Map<String, String> current, Map<String, String> lasting, ZoneId zone) {}

  private final Map<String, String> initial;
  private final Map<String, String> reported = new HashMap<>();
  private State state;

  /** Applies the parameters of the startup message. Its user and database mean nothing. */
  Settings(Database database, Map<String, String> startup) throws SQLException {
    Map<String, String> values = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    values.putAll(CONSTANTS);
    values.putAll(database.facts());
    RULES.forEach(rule -> values.put(rule.name, rule.initial));
    state = new State(values, values, ZoneOffset.UTC);
    for (Map.Entry<String, String> each : startup.entrySet()) {
      if (each.getKey().equals("options")) {
        setOptions(each.getValue());
      } else if (!Set.of("user", "database").contains(each.getKey())) {
        set(each.getKey(), each.getValue(), false);
      }
    }
    initial = state.current;
  }

  private void setOptions(String options) throws SQLException {
    for (String word : options.strip().split("(?<!\\\\)\\s+")) {
      String[] parts = word.replaceFirst("^-[-c]", "").replaceAll("\\\\(.)", "$1").split("=", 2);
      if (parts.length == 2) {
        set(parts[0].replace('-', '_'), parts[1], false);
      } else if (!parts[0].isEmpty()) {
        throw Errors.of("42601", "invalid command-line argument for server process: " + word);
      }
    }
  }

  Optional<String> find(String name) {
    return Optional.ofNullable(state.current.get(name));
  }

  String get(String name) throws SQLException {
    return find(name).orElseThrow(() -> unknown(name));
  }

  /** The name as PostgreSQL spells it. */
  String spelling(String name) {
    return state.current.keySet().stream().filter(name::equalsIgnoreCase).findFirst().orElse(name);
  }

  /** Null resets it. */
  void set(String name, @Nullable String given, boolean isLocal) throws SQLException {
    Rule rule =
        RULES.stream()
            .filter(each -> each.name.equalsIgnoreCase(name))
            .findFirst()
            .orElseThrow(() -> unknown(name));
    String value = given == null ? Objects.requireNonNull(initial.get(name)) : given;
    if (!value.toLowerCase(Locale.ROOT).matches(rule.accepted)
        && !(rule.name.equals("role") && value.equals(get("session_authorization")))) {
      throw Errors.unsupported(
          "\""
              + rule.name
              + "\" cannot be set to \""
              + value
              + "\""
              + (rule.isFixed ? "; it is \"" + rule.initial + "\" on all replicas" : ""));
    } else if (rule.name.equals(SEARCH_PATH)) {
      schemas(value);
    } else if (rule.name.equals("default_transaction_read_only")) {
      value = value.toLowerCase(Locale.ROOT).matches(TRUE) ? "on" : "off";
    } else if (rule.name.equals(TIME_ZONE)) {
      value =
          ZoneId.getAvailableZoneIds().stream()
              .filter(value::equalsIgnoreCase)
              .findFirst()
              .orElse(value);
    }
    if (!rule.isFixed) {
      state =
          new State(
              with(state.current, name, value),
              isLocal ? state.lasting : with(state.lasting, name, value),
              rule.name.equals(TIME_ZONE) ? Zones.parse(value) : state.zone);
    }
  }

  private static Map<String, String> with(Map<String, String> values, String name, String value) {
    Map<String, String> changed = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    changed.putAll(values);
    changed.put(name, value);
    return changed;
  }

  private static SQLException unknown(String name) {
    return Errors.unsupported(
        "the setting \"" + name + "\" is not supported by a replicated database");
  }

  void resetAll() throws SQLException {
    take(initial);
  }

  /** Ends the effect of {@code SET LOCAL}. */
  void commit() throws SQLException {
    if (!state.current.equals(state.lasting)) {
      take(state.lasting);
    }
  }

  private void take(Map<String, String> values) throws SQLException {
    state = new State(values, values, Zones.parse(Objects.requireNonNull(values.get(TIME_ZONE))));
  }

  State state() {
    return state;
  }

  void restore(State earlier) {
    state = earlier;
  }

  ZoneId zone() {
    return state.zone;
  }

  /** The schemas that a search path names, without those that are implied. */
  static List<String> schemas(String path) throws SQLException {
    List<String> names = new ArrayList<>();
    for (Sql list : Sql.split(path.replace("\"$user\"", "$user").replace("$user", "\"\""))) {
      for (int i = 0; i < list.size(); i++) {
        names.add(list.value(i));
      }
    }
    names.removeAll(List.of(",", "", "pg_catalog", "pg_temp"));
    return names;
  }

  /** The one schema in which the group looks for names; null for the default. */
  @Nullable String schema() throws SQLException {
    return schemas(get(SEARCH_PATH)).stream()
        .findFirst()
        .filter(name -> !name.equals("public"))
        .orElse(null);
  }

  /** The lower of {@code statement_timeout} and the front's own limit. */
  int timeoutMillis(int most) throws SQLException {
    String value = get("statement_timeout").toLowerCase(Locale.ROOT);
    long unit =
        value.endsWith("ms")
            ? 1
            : value.endsWith("s")
                ? 1000
                : value.endsWith("min") ? 60_000 : value.endsWith("h") ? 3_600_000 : 1;
    long millis = value.equals("0") ? 0 : Long.parseLong(value.replaceAll("\\D", "")) * unit;
    return (int) (millis == 0 ? most : Math.min(most, millis));
  }

  /** Sends ParameterStatus for what has changed since the last call. */
  void report(Link link) throws IOException, SQLException {
    for (String name : REPORTED) {
      String value = get(name);
      if (!value.equals(reported.put(name, value))) {
        link.begin('S').string(name).string(value).send();
      }
    }
  }
}
