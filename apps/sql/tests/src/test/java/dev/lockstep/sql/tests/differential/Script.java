package dev.lockstep.sql.tests.differential;

import java.sql.SQLException;
import java.util.List;
import java.util.Locale;

/**
 * Writes and replays scripts with one statement on each line. Parameters are written as literals.
 * Lines that begin with {@code -- @} are actions on the group, which other tools read as comments.
 */
final class Script {
  static final String BEGIN = "begin;";
  static final String COMMIT = "commit;";
  static final String ROLLBACK = "rollback;";
  static final String SAVEPOINT = "savepoint s;";
  static final String ROLLBACK_TO_SAVEPOINT = "rollback to savepoint s;";
  static final String RELEASE_SAVEPOINT = "release savepoint s;";
  static final String CHECKPOINT = "-- @checkpoint";
  static final String VERIFY = "-- @verify";
  private static final String RESTART = "-- @restart ";

  private Script() {}

  /** A refused statement becomes a comment, so that the script also runs on a plain engine. */
  static String line(Sql sql, Answer answer) {
    return (answer.refused() ? "-- refused: " : "") + sql.inlined + ";";
  }

  /** For example {@code -- @restart all 0 t1;t2}, with the tables whose contents must stay. */
  static String restart(Subject.Restart kind, int replica, List<String> tables) {
    return RESTART
        + kind.name().toLowerCase(Locale.ROOT)
        + " "
        + replica
        + " "
        + String.join(";", tables);
  }

  /**
   * Runs a script on both sides and prints the answers under test. A script does not say which
   * values are open, so numbers from sequences must be equal, and the order of rows is ignored.
   */
  static void replay(List<String> lines, Comparison both) throws SQLException {
    for (String line : lines) {
      System.out.println(line);
      switch (line) {
        case BEGIN -> both.begin();
        case COMMIT -> both.commit();
        case ROLLBACK -> both.rollback();
        case SAVEPOINT -> both.savepoint();
        case ROLLBACK_TO_SAVEPOINT -> both.rollbackToSavepoint();
        case RELEASE_SAVEPOINT -> both.releaseSavepoint();
        case CHECKPOINT -> both.checkpoint();
        case VERIFY -> both.verify();
        default -> replayOther(line, both);
      }
    }
  }

  private static void replayOther(String line, Comparison both) throws SQLException {
    if (line.startsWith(RESTART)) {
      String[] words = line.substring(RESTART.length()).split(" ", 3);
      both.restart(
          Subject.Restart.valueOf(words[0].toUpperCase(Locale.ROOT)),
          Integer.parseInt(words[1]),
          words.length < 3 || words[2].isEmpty() ? List.of() : List.of(words[2].split(";")));
    } else if (!line.isBlank() && !line.startsWith("--")) {
      String text = line.replaceFirst(";\\s*$", "");
      both.run(
          text.matches("(?i)(create|alter|drop|truncate|comment) .*")
              ? Sql.ddl(text)
              : text.matches("(?i)(select|values|table) .*")
                  ? Sql.query(text)
                  : Sql.change(text).scanning());
      System.out.println("    " + both.last());
    }
  }
}
