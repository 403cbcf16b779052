package dev.lockstep.sql.wire;

import java.sql.SQLException;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** What a statement does, as far as its words tell. */
@NullMarked
final class Verbs {
  private static final Set<String> DEFINING =
      Set.of("CREATE", "ALTER", "DROP", "COMMENT", "TRUNCATE");
  private static final Set<String> MAIN =
      Set.of("SELECT", "INSERT", "UPDATE", "DELETE", "MERGE", "VALUES", "TABLE");
  private static final Set<String> MODIFIERS =
      Set.of("OR", "REPLACE", "UNIQUE", "UNLOGGED", "RECURSIVE");

  private Verbs() {}

  static boolean defines(Sql sql) {
    return DEFINING.contains(sql.word(0));
  }

  /** Where the query begins from which a CREATE TABLE takes rows; -1 if it takes none. */
  static int fillingAt(Sql sql) throws SQLException {
    for (int at = 0; at < sql.size(); at = sql.has(at, "(") ? sql.closing(at) + 1 : at + 1) {
      if (sql.has(at, "AS")) {
        return sql.has(sql.size() - 2, "NO DATA") ? -1 : at + 1;
      }
    }
    return -1;
  }

  /** Whether it changes or locks rows, other than through a function of the user's. */
  static boolean writes(Sql sql) {
    return Stream.of(
            "INSERT INTO",
            "UPDATE",
            "DELETE FROM",
            "MERGE INTO",
            "FOR SHARE",
            "KEY SHARE",
            "SETVAL (")
        .anyMatch(sql::contains);
  }

  /** Whether it calls a function whose value or effect belongs to its session. */
  static boolean needsSession(Sql sql) {
    return IntStream.range(0, sql.size())
        .anyMatch(at ->
            sql.word(at + 1).equals("(")
                && sql.word(at).matches("(CURR|LAST|NEXT)VAL|PG_NOTIFY|PG_(TRY_)?ADVISORY_\\w+"));
  }

  /**
   * Whether it is nothing but a call of an advisory lock function with one key, which a session may
   * handle itself.
   */
  static boolean isAdvisory(Sql sql) {
    return sql.has(0, "SELECT")
        && sql.word(1).matches("PG_(TRY_)?ADVISORY_\\w+")
        && sql.size() <= 5
        && sql.has(sql.size() - 1, ")");
  }

  /** The command tag without its count. */
  static String tag(Sql sql) throws SQLException {
    String verb = sql.word(0);
    if (defines(sql)) {
      int object = 1;
      while (MODIFIERS.contains(sql.word(object))) {
        object++;
      }
      return verb.equals("COMMENT")
          ? verb
          : verb + " " + (verb.equals("TRUNCATE") ? "TABLE" : sql.word(object));
    }
    for (int at = 1; sql.has(0, "WITH") && !MAIN.contains(verb) && at < sql.size(); at++) {
      at = sql.word(at).equals("(") ? sql.closing(at) : at;
      verb = sql.word(at);
    }
    return switch (verb) {
      case "INSERT" -> "INSERT 0";
      case "UPDATE", "DELETE", "MERGE" -> verb;
      default -> "SELECT";
    };
  }
}
