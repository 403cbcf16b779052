package dev.lockstep.cli.sql.script;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The statements of dumps that have no meaning in a replicated database, or need another form. */
@NullMarked
final class DumpRules {
  static final String WORD = "(?:\"[^\"]*+\")++|[\\p{L}\\p{N}_$]++";

  /** A name, which may be quoted and qualified. */
  static final String NAME = "(?:" + WORD + ")(?:\\.(?:" + WORD + ")){0,2}";

  /** The start of an INSERT. Group 1 is the table, and group 2 the list of columns, if any. */
  static final String INSERT_INTO =
      "INSERT INTO\\s*("
          + NAME
          + ")(?: AS "
          + NAME
          + ")?(?:\\s*\\(((?:\"[^\"]*+\"|[^\"()]++)*+)\\))?";

  static final Pattern ENCODING = statement("SET client_encoding(?: TO |\\s*=\\s*)'?([\\w-]+)'?");

  static final Pattern STANDARD_STRINGS =
      statement("SET standard_conforming_strings(?: TO |\\s*=\\s*)'?(?:(off|false)|on|true)'?");

  /** Settings of a session or a server that do not change what a script stores. */
  private static final Pattern SETTINGS =
      statement(
          "(?:SET (?:SESSION |LOCAL )?|RESET )(?:\\w+_timeout|client_min_messages|row_security"
              + "|xmloption|check_function_bodies|escape_string_warning|synchronous_commit"
              + "|(?:maintenance_)?work_mem|default_(?:tablespace|table_access_method|with_oids"
              + "|toast_compression)"
              + ")\\b.*"
              // pg_dump empties the path and qualifies every name.
              + "|SET search_path(?: TO |\\s*=\\s*)''"
              + "|SELECT (?:pg_catalog\\.)?set_config\\('search_path',\\s*'',\\s*false\\)"
              + "|(?:CREATE|COMMENT ON|DROP) (?:OR REPLACE )?(?:EXTENSION|(?:PROCEDURAL )?LANGUAGE)"
              + " (?:IF (?:NOT )?EXISTS )?plpgsql\\b.*");

  static final String ONE_DATABASE = "a group has one database, which takes everything";

  private record Skip(Pattern statement, String reason) {}

  private static final List<Skip> SKIPS =
      List.of(
          new Skip(
              statement(
                  "ALTER (?:(?!RENAME\\s|OWNER TO\\s)(?:"
                      + WORD
                      + "|[^'\",(]))*+(?:\\(.*\\)\\s*)?OWNER TO "
                      + NAME
                      + "|(?:RE)?SET SESSION AUTHORIZATION\\b.*|(?:CREATE|ALTER) (?:USER|ROLE) .*"),
              "a replicated database has no users or owners"),
          new Skip(
              statement("(?:GRANT|REVOKE|ALTER DEFAULT PRIVILEGES) .*"),
              "a replicated database has no privileges; every client has full access"),
          new Skip(statement("(?:CREATE|ALTER|DROP|COMMENT ON) DATABASE .*"), ONE_DATABASE),
          new Skip(
              statement(
                  "(?:ANALYZE|VACUUM)\\b.*|SELECT \\* FROM pg_catalog\\.pg_restore_\\w+_stats.*"),
              "each replica maintains its own database"));

  private record Rewrite(Pattern statement, String replacement) {}

  private static final List<Rewrite> REWRITES =
      List.of(
          new Rewrite(
              statement("CREATE SCHEMA \"?public\"?"), "CREATE SCHEMA IF NOT EXISTS public"),
          new Rewrite(statement("(CREATE SCHEMA .*) AUTHORIZATION " + NAME), "$1"));

  private DumpRules() {}

  /** A pattern for a whole statement, in which a space stands for any white space. */
  static Pattern statement(String regex) {
    return Pattern.compile(regex.replace(" ", "\\s++"), Pattern.CASE_INSENSITIVE | Pattern.DOTALL);
  }

  static boolean isIrrelevantSetting(String sql) {
    return SETTINGS.matcher(sql).matches();
  }

  /** Why a statement is left out, or null if it is not. */
  static @Nullable String reasonToSkip(String sql) {
    return SKIPS.stream()
        .filter(skip -> skip.statement.matcher(sql).matches())
        .map(Skip::reason)
        .findFirst()
        .orElse(null);
  }

  static String rewritten(String sql) {
    for (Rewrite rewrite : REWRITES) {
      Matcher parts = rewrite.statement.matcher(sql);
      if (parts.matches()) {
        StringBuilder text = new StringBuilder();
        parts.appendReplacement(text, rewrite.replacement);
        return text.toString();
      }
    }
    return sql;
  }
}
