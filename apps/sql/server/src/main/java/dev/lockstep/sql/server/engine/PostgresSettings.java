package dev.lockstep.sql.server.engine;

import dev.lockstep.sql.message.SessionScope;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Gives a connection the {@link SessionScope} of a client. */
@NullMarked
final class PostgresSettings {
  /** The clauses of a function that works under the fixed settings. */
  static final String FIXED =
      SessionScope.FIXED.entrySet().stream()
          .map(each -> " SET " + each.getKey() + " = '" + each.getValue() + "'")
          .sorted()
          .collect(Collectors.joining());

  /**
   * An application's settings share one of Lockstep's. A setting of their own name would stay
   * behind as an empty text, on whichever connections a replica has used.
   */
  static final String INSTALL =
      """
      CREATE OR REPLACE FUNCTION @.current_setting(text, boolean DEFAULT false) RETURNS text STABLE STRICT LANGUAGE plpgsql AS $$
      DECLARE given text := nullif(pg_catalog.current_setting('lockstep.settings', true), '')::jsonb ->> lower($1);
      BEGIN
        IF given IS NULL AND NOT $2 THEN
          RAISE undefined_object USING MESSAGE = format('unrecognized configuration parameter "%s"', $1);
        END IF;
        RETURN given;
      END $$\
      """
          .replace("@", EngineControl.OWN_SCHEMA);

  private static final List<String> NAMES = List.copyOf(SessionScope.FIXED.keySet());

  /** A select list that takes the {@link #values}. */
  static final String ASSIGNMENTS =
      "pg_catalog.set_config('lockstep.settings', pg_catalog.jsonb_object(?::text[], ?::text[])::text, true)"
          + NAMES.stream()
              .map(name -> ", pg_catalog.set_config('" + name + "', ?, true)")
              .collect(Collectors.joining());

  private PostgresSettings() {}

  /** The value of {@code search_path} for a schema or a scope. */
  static String path(String schema) {
    List<String> path =
        SessionScope.isOne(schema) ? SessionScope.parse(schema).path() : List.of(schema);
    return path.isEmpty() ? "''" : Dialect.list(path);
  }

  /** Until the end of the transaction. Settings that are not given get their fixed values. */
  static void apply(JdbcConnection connection, Map<String, String> settings) throws SQLException {
    connection.runPrepared("SELECT " + ASSIGNMENTS, values(settings));
  }

  static List<Object> values(Map<String, String> settings) {
    List<Object> values = new ArrayList<>();
    values.add(settings.keySet().toArray(new String[0]));
    values.add(settings.values().toArray(new String[0]));
    NAMES.forEach(name -> values.add(settings.getOrDefault(name, SessionScope.FIXED.get(name))));
    return values;
  }
}
