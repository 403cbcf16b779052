package dev.lockstep.sql.server.engine;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The functions that tell a {@link PostgresWorkspace} what a statement does. They send messages of
 * the level INFO, which begin with a tag that statements cannot read. Each message has the number
 * of bytes that were told before it. That number is a setting of the transaction, so it goes back
 * when a PL/pgSQL block is undone, and the reader knows which messages no longer count.
 */
@NullMarked
public final class PostgresSessionFunctions {
  /** Takes the place of {@code EXECUTE} at the end of a function. */
  public static final String EXECUTE_LATER = "execute_later";

  /** An error with this state passes {@code WHEN OTHERS}. */
  static final String INTERRUPTION = "P0004";

  /**
   * The kind of a message with a written row. Its hint is the old version and its detail the new
   * one; either may be empty.
   */
  static final char ROWS = 'R';

  static final String ASKS = "lockstep asks ";
  static final String TOO_LARGE = "lockstep has no room";

  /**
   * What a message counts for beside its content. The driver takes much memory for each, so short
   * ones are bounded too.
   */
  private static final int MESSAGE_BYTES = 256;

  /** PostgreSQL keeps the keys of two integers apart from the others. */
  private static final String PAIR =
      "(($1::int8 << 32) | ($2::int8 & 4294967295)) # -7046029254386353131";

  private static final List<String> LOCKS =
      Stream.of(
              "pg_advisory_lock",
              "pg_advisory_xact_lock",
              "pg_try_advisory_lock",
              "pg_try_advisory_xact_lock",
              "pg_advisory_unlock")
          .flatMap(name -> Stream.of(name, name + "_shared"))
          .toList();

  private static final String REQUIRE_WORKSPACE =
      """
      IF coalesce(pg_catalog.current_setting('lockstep.tag', true), '') = '' THEN
        RAISE feature_not_supported USING MESSAGE = 'this function cannot be called in a definition';
      END IF;\
      """;

  private static final String RECORD =
      """
      CREATE OR REPLACE FUNCTION @.record() RETURNS trigger LANGUAGE plpgsql %s AS $$
      DECLARE used bigint; content pg_catalog.text := ''; earlier pg_catalog.text := '';
      BEGIN
        IF TG_NARGS > 0 AND TG_OP <> 'DELETE' THEN
          PERFORM @.read_back(@.bounded(NEW::pg_catalog.text), pg_catalog.pg_typeof(NEW));
        END IF;
        IF pg_catalog.current_setting('lockstep.tag', true) <> '' THEN
          IF TG_OP <> 'INSERT' THEN earlier := OLD::pg_catalog.text; END IF;
          IF TG_OP <> 'DELETE' THEN content := NEW::pg_catalog.text; END IF;
          %s
        ELSIF pg_catalog.current_setting('lockstep.recording', true) = 'on' THEN
          IF TG_OP <> 'INSERT' THEN INSERT INTO @.written VALUES (TG_RELID, -1, OLD::text); END IF;
          IF TG_OP <> 'DELETE' THEN INSERT INTO @.written VALUES (TG_RELID, 1, @.bounded(NEW::text)); END IF;
        END IF;
        RETURN NULL;
      END $$;
      """
          .formatted(
              PostgresSettings.FIXED, tell(ROWS, "TG_TABLE_SCHEMA", "TG_TABLE_NAME", "earlier"));

  private static final String NOTIFY =
      """
      CREATE OR REPLACE FUNCTION @.pg_notify(text, text) RETURNS void LANGUAGE plpgsql AS $$
      DECLARE used bigint; content pg_catalog.text := coalesce($2, '');
      BEGIN
        %s
        IF coalesce($1, '') = '' THEN
          RAISE invalid_parameter_value USING MESSAGE = 'channel name cannot be empty';
        ELSIF pg_catalog.octet_length($1) > 63 THEN
          RAISE invalid_parameter_value USING MESSAGE = 'channel name too long';
        ELSIF pg_catalog.octet_length(content) >= 8000 THEN
          RAISE invalid_parameter_value USING MESSAGE = 'payload string too long';
        END IF;
        %s
      END $$;
      """
          .formatted(REQUIRE_WORKSPACE, tell('N', "''", "$1"));

  private static final String EXECUTE =
      """
      CREATE OR REPLACE FUNCTION @.%s(text) RETURNS void LANGUAGE plpgsql AS $$
      DECLARE used bigint; content pg_catalog.text := $1;
      BEGIN
        %s
        IF content IS NULL THEN
          RAISE null_value_not_allowed USING MESSAGE = 'query string argument of EXECUTE is null';
        END IF;
        %s
      END $$;
      """
          .formatted(
              EXECUTE_LATER,
              REQUIRE_WORKSPACE,
              tell('S', "pg_catalog.current_setting('search_path')", "''"));

  /**
   * The group lends advisory locks, so the session is asked for each. The engine's own lock stands
   * beside one that ends with its transaction: there others wait in line, and deadlocks are found.
   */
  private static final String ADVISE =
      """
      CREATE OR REPLACE FUNCTION @.advise(text, bigint) RETURNS boolean STRICT LANGUAGE plpgsql
      SET search_path = pg_catalog AS $$
      DECLARE used bigint; content text := $1 || ' ' || $2; calls text; answer boolean;
      BEGIN
        %s
        calls := current_setting('lockstep.calls');
        PERFORM set_config('lockstep.calls', calls || ',' || content, true);
        content := content || ' ' || cardinality(array_positions(string_to_array(calls, ','), content));
        answer := current_setting('lockstep.answers')::jsonb ->> content;
        IF answer IS NULL AND $1 !~ 'try|unlock' OR answer AND $1 ~ 'xact' THEN
          IF $1 ~ 'shared' THEN PERFORM pg_advisory_xact_lock_shared($2); ELSE PERFORM pg_advisory_xact_lock($2); END IF;
        END IF;
        IF answer IS NULL THEN RAISE assert_failure USING MESSAGE = '%s' || content; END IF;
        %s
        RETURN answer;
      END $$;
      CREATE OR REPLACE FUNCTION @.pg_advisory_unlock_all() RETURNS void LANGUAGE plpgsql AS $$
      BEGIN PERFORM @.advise('pg_advisory_unlock_all', 0); END $$;
      """
          .formatted(REQUIRE_WORKSPACE, ASKS, tell('L', "''", "''"));

  /** {@code currval} of a sequence, or {@code lastval} for null; null where that is not defined. */
  private static final String DRAWN =
      """
      CREATE OR REPLACE FUNCTION @.drawn(text) RETURNS bigint LANGUAGE plpgsql AS $$
      BEGIN
        RETURN CASE WHEN $1 IS NULL THEN pg_catalog.lastval() ELSE pg_catalog.currval($1::pg_catalog.regclass) END;
      EXCEPTION WHEN object_not_in_prerequisite_state THEN RETURN NULL;
      END $$;
      """;

  static final String INSTALL =
      (RECORD + NOTIFY + EXECUTE + ADVISE + DRAWN + locks()).replace("@", EngineControl.OWN_SCHEMA);

  private PostgresSessionFunctions() {}

  /** Whether Lockstep's schema has a function that takes the place of this built-in one. */
  public static boolean replaces(String name) {
    return LOCKS.contains(name)
        || name.equals("pg_advisory_unlock_all")
        || name.equals("pg_notify");
  }

  /**
   * Statements that send the variable {@code content}. They are no function, which others could
   * call.
   */
  private static String tell(char kind, String schema, String name) {
    return tell(kind, schema, name, "''");
  }

  private static String tell(char kind, String schema, String name, String hint) {
    return """
    used := pg_catalog.current_setting('lockstep.used');
    IF pg_catalog.set_config('lockstep.used', (used + pg_catalog.octet_length(content) + pg_catalog.octet_length(%s) + %d)::pg_catalog.text, true)::bigint
        > pg_catalog.current_setting('lockstep.room')::bigint THEN
      RAISE assert_failure USING MESSAGE = '%s', SCHEMA = %5$s, TABLE = %6$s;
    END IF;
    RAISE INFO USING MESSAGE = pg_catalog.current_setting('lockstep.tag') || '%c' || used,
      DETAIL = content, SCHEMA = %s, TABLE = %s, HINT = %1$s;\
    """
        .formatted(hint, MESSAGE_BYTES, TOO_LARGE, kind, schema, name);
  }

  private static String locks() {
    StringBuilder all = new StringBuilder();
    for (String name : LOCKS) {
      boolean answers = name.contains("try") || name.contains("unlock");
      String form =
          "CREATE OR REPLACE FUNCTION @.%s(%%s) RETURNS %s STRICT LANGUAGE plpgsql SET search_path = pg_catalog AS $$ BEGIN %s @.advise('%1$s', %%s); END $$;"
              .formatted(name, answers ? "boolean" : "void", answers ? "RETURN" : "PERFORM");
      all.append(form.formatted("bigint", "$1")).append(form.formatted("int, int", PAIR));
    }
    return all.toString();
  }
}
