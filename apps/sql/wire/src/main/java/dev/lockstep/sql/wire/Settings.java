package dev.lockstep.sql.wire;

import dev.lockstep.sql.message.Isolation;
import dev.lockstep.sql.message.SessionScope;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The settings of one connection. One that changes results travels with each statement, or is
 * refused.
 */
@NullMarked
final class Settings {
  static final String SEARCH_PATH = "search_path";
  static final String TIME_ZONE = "TimeZone";
  static final String ISOLATION = "transaction_isolation";
  static final String DEFAULT_ISOLATION = "default_transaction_isolation";

  private static final String ANY = "(?s).{0,1000}";
  private static final String TRUE = "on|true|yes|1";
  private static final String FALSE = "off|false|no|0";
  private static final String LEVELS = "read (un)?committed|repeatable read|serializable";
  private static final String DURATION = "[0-9]{1,9} ?(ms|s|min|h)?";

  /**
   * Those that only guide the planner and the server's upkeep, which are each replica's own affair.
   */
  private static final Pattern TUNING =
      Pattern.compile(
          "enable_[a-z_]{1,30}|(maintenance_)?work_mem|[a-z_]{1,30}_cost|effective_cache_size"
              + "|(min|max|force|debug)_parallel_[a-z_]{1,30}|parallel_leader_participation|vacuum_[a-z_]{1,30}|deadlock_timeout");

  private static final int SETTINGS_MAX = 200;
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
          new Rule("client_encoding", "UTF8", "'?(utf[-_]?8|unicode|sql_ascii)'?", true),
          new Rule(
              "client_min_messages", "notice", "debug[1-5]?|log|info|notice|warning|error", false),
          new Rule("statement_timeout", "0", DURATION, false),
          new Rule("default_transaction_read_only", "off", TRUE + "|" + FALSE, false),
          new Rule("extra_float_digits", "1", "[123]", false),
          new Rule("check_function_bodies", "on", TRUE + "|" + FALSE, true),
          new Rule("synchronous_commit", "on", ANY, true),
          new Rule("row_security", "on", TRUE + "|" + FALSE, true),
          new Rule("jit", "off", TRUE + "|" + FALSE, true),
          new Rule(
              "DateStyle", "ISO, MDY", "iso|(iso, *)?(mdy|dmy|ymd)|(mdy|dmy|ymd), *iso", false),
          new Rule("IntervalStyle", "postgres", "postgres(_verbose)?|sql_standard|iso_8601", false),
          new Rule("standard_conforming_strings", "on", TRUE, true),
          new Rule("bytea_output", "hex", "hex", true),
          new Rule("xmloption", "content", "content", true),
          new Rule("default_tablespace", "", "", true),
          new Rule("default_table_access_method", "heap", "heap", true),
          new Rule("lock_timeout", "0", DURATION, false),
          new Rule("transaction_timeout", "0", DURATION, false),
          new Rule("idle_in_transaction_session_timeout", "0", DURATION, false),
          new Rule(ISOLATION, "", LEVELS, false),
          new Rule(DEFAULT_ISOLATION, "read committed", LEVELS, false),
          new Rule("default_transaction_deferrable", "off", TRUE + "|" + FALSE, true),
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
          "32");

  /**
   * The values at one moment, which a rollback returns to.
   *
   * @param lasting without those of {@code SET LOCAL}
   */
  record State(Map<String, String> current, Map<String, String> lasting) {}

  private final Map<String, String> initial;
  private final Map<String, String> reported = new HashMap<>();

  private final Set<String> warnings = new LinkedHashSet<>();
  private State state;

  /** The last answer of {@link #scope()}, and the values that it was made of. */
  private String scope = "";

  private @Nullable Map<String, String> scoped;

  /** Applies the parameters of the startup message. Its user and database mean nothing. */
  Settings(Database database, Map<String, String> startup) throws SQLException {
    Map<String, String> values = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    values.putAll(CONSTANTS);

    RULES.forEach(rule -> values.put(rule.name, rule.initial));
    values.putAll(database.facts());

    state = new State(values, values);
    if (startup.getOrDefault("application_name", "").matches("pg_dump(all)?")) {
      throw Errors.unsupported(
          "pg_dump joins by OIDs, which differ between replicas; use 'lockstep sql export'");
    }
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
    String value = state.current.get(name);
    return name.equalsIgnoreCase(ISOLATION) && "".equals(value)
        ? find(DEFAULT_ISOLATION)
        : Optional.ofNullable(value);
  }

  String get(String name) throws SQLException {
    return find(name).orElseThrow(() -> unknown(name));
  }

  /** Whether the client wants messages of a severity, which is NOTICE or WARNING. */
  boolean shows(String severity) {
    String least = find("client_min_messages").orElse("").toUpperCase(Locale.ROOT);
    return !least.equals("ERROR") && !(least.equals("WARNING") && severity.equals("NOTICE"));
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
            .or(() -> unlisted(name.toLowerCase(Locale.ROOT)))
            .orElseThrow(() -> unknown(name));
    String value = given == null ? initial.getOrDefault(name, "") : given;
    if (given != null
        && !value.toLowerCase(Locale.ROOT).matches(rule.accepted)
        && !(rule.name.equals("role") && value.equals(get("session_authorization")))) {
      throw Errors.unsupported(
          "\""
              + rule.name
              + "\" cannot be set to \""
              + value
              + "\""
              + (rule.isFixed ? "; it is \"" + rule.initial + "\" on all replicas" : ""));
    }
    if (given != null && hasNoEffect(rule.name, value.toLowerCase(Locale.ROOT))) {
      warnings.add("\"" + rule.name + "\" has no effect in a replicated database");
    }
    if (!rule.isFixed) {
      String canonical = canonical(rule.name, value);
      Map<String, String> changed = with(state.current, name, canonical);
      scope(changed);
      state =
          new State(
              changed,
              isLocal || rule.name.equals(ISOLATION)
                  ? state.lasting
                  : with(state.lasting, name, canonical));
    }
  }

  private boolean hasNoEffect(String name, String value) throws SQLException {
    return switch (name) {
      case "synchronous_commit" -> !value.matches(TRUE);
      case "jit" -> value.matches(TRUE);
      case "lock_timeout" -> false;
      default -> TUNING.matcher(name).matches();
    };
  }

  Isolation isolation() throws SQLException {
    return switch (get(ISOLATION)) {
      case "repeatable read" -> Isolation.REPEATABLE_READ;
      case "serializable" -> Isolation.SERIALIZABLE;
      default -> Isolation.READ_COMMITTED;
    };
  }

  private Optional<Rule> unlisted(String name) {
    boolean isOwn =
        SessionScope.isApplications(name)
            && (state.current.size() < SETTINGS_MAX || state.current.containsKey(name));
    return isOwn || TUNING.matcher(name).matches()
        ? Optional.of(new Rule(name, "", "(?s).*", !isOwn))
        : Optional.empty();
  }

  private String canonical(String name, String value) throws SQLException {
    String lower = value.toLowerCase(Locale.ROOT);
    return switch (name) {
      case "default_transaction_read_only" -> lower.matches(TRUE) ? "on" : "off";
      case "DateStyle" ->
          lower.equals("iso")
              ? get(name)
              : "ISO, " + lower.replaceAll("iso|[, ]", "").toUpperCase(Locale.ROOT);
      case "IntervalStyle", ISOLATION, DEFAULT_ISOLATION -> lower;
      default -> value;
    };
  }

  private static Map<String, String> with(Map<String, String> values, String name, String value) {
    Map<String, String> changed = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    changed.putAll(values);
    changed.put(name, value);
    return changed;
  }

  private static SQLException unknown(String name) {
    return SessionScope.isApplications(name.toLowerCase(Locale.ROOT))
        ? Errors.of("42704", "unrecognized configuration parameter \"" + name + "\"")
        : Errors.unsupported(
            "the setting \"" + name + "\" is not supported by a replicated database");
  }

  void resetAll() {
    Map<String, String> values = withEmptied(initial);
    state = new State(with(values, ISOLATION, state.current.getOrDefault(ISOLATION, "")), values);
  }

  /** Ends the effect of {@code SET LOCAL}. */
  void commit() {
    if (!state.current.equals(state.lasting)) {
      Map<String, String> values = withEmptied(state.lasting);
      state = new State(values, values);
    }
  }

  /** As in PostgreSQL, an application's setting stays known once it has been set. */
  private Map<String, String> withEmptied(Map<String, String> values) {
    Map<String, String> all = values;
    for (String name : state.current.keySet()) {
      all = all.containsKey(name) ? all : with(all, name, "");
    }
    return all;
  }

  State state() {
    return state;
  }

  void restore(State earlier) {
    state = new State(withEmptied(earlier.current), withEmptied(earlier.lasting));
  }

  /** The schemas that a search path names, without those that are implied. */
  private static List<String> schemas(String path) throws SQLException {
    List<String> names = new ArrayList<>();
    for (Sql list : Sql.split(path.replace("\"$user\"", "$user").replace("$user", "\"\""))) {
      for (int i = 0; i < list.size(); i++) {
        names.add(list.value(i));
      }
    }
    names.removeAll(List.of(",", "", "pg_catalog", "pg_temp"));
    return names.stream().distinct().toList();
  }

  /** What the group's sessions take as their schema. */
  String scope() throws SQLException {
    if (!state.current.equals(scoped)) {
      scope = scope(state.current);
      scoped = state.current;
    }
    return scope;
  }

  private String scope(Map<String, String> values) throws SQLException {
    List<String> path = schemas(values.getOrDefault(SEARCH_PATH, ""));
    Map<String, String> travelling = new HashMap<>();
    values.forEach((spelled, value) -> {
      String name = spelled.toLowerCase(Locale.ROOT);
      if (name.contains(".") || !value.equals(SessionScope.FIXED.getOrDefault(name, value))) {
        travelling.put(name, value);
      }
    });
    try {
      return new SessionScope(path, travelling, true).text();
    } catch (IllegalArgumentException e) {
      throw new SQLException(e.getMessage(), "0A000", e);
    }
  }

  /** The lower of {@code statement_timeout} and the front's own limit. */
  int timeoutMillis(int most) throws SQLException {
    int millis = millis("statement_timeout");
    return millis == 0 ? most : Math.min(most, millis);
  }

  /** The value of a setting that is a duration. */
  int millis(String name) throws SQLException {
    String value = get(name).toLowerCase(Locale.ROOT);
    long unit =
        value.endsWith("ms")
            ? 1
            : value.endsWith("s")
                ? 1000
                : value.endsWith("min") ? 60_000 : value.endsWith("h") ? 3_600_000 : 1;
    long millis = value.equals("0") ? 0 : Long.parseLong(value.replaceAll("\\D", "")) * unit;
    return (int) Math.min(Integer.MAX_VALUE, millis);
  }

  /** Sends the warnings, and ParameterStatus for what has changed, since the last call. */
  void report(Link link) throws IOException, SQLException {
    for (String warning : warnings) {
      link.notice("WARNING", "01000", warning);
    }
    warnings.clear();
    for (String name : REPORTED) {
      String value = get(name);
      if (!value.equals(reported.put(name, value))) {
        link.begin('S').string(name).string(value).send();
      }
    }
  }
}
