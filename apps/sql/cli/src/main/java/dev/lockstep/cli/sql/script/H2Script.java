package dev.lockstep.cli.sql.script;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Notices if the output of H2's SCRIPT is cut off. It has no closing line, but it ends each
 * statement, announces the rows of each table, and puts each row on a line of its own.
 */
@NullMarked
final class H2Script {

  private static final Pattern HEADER = Pattern.compile("-- H2 [0-9][0-9.]*;\\s*");
  private static final Pattern COUNT =
      Pattern.compile("-- ([0-9]{1,18}) \\+/- SELECT COUNT\\(\\*\\) FROM .*");
  private static final Pattern ROW =
      Pattern.compile("\\(|INSERT INTO (?!SYSTEM_LOB_STREAM).* VALUES ?\\(");

  private boolean isOne;
  private long lastLine;
  private long countLine;
  private long missing;

  void add(String text, long line) {
    lastLine = line;
    isOne |= line == 1 && HEADER.matcher(text).matches();
    if (!isOne) {
      return;
    }
    Matcher count = COUNT.matcher(text);
    if (count.matches()) {
      countLine = line;
      missing = Long.parseLong(count.group(1));
    } else if (ROW.matcher(text).lookingAt()) {
      missing--;
    }
  }

  void requireWhole(boolean endsWithinStatement) throws ScriptException {
    if (isOne && endsWithinStatement) {
      throw new ScriptException(
          lastLine, "this script of H2 ends within a statement, so it is incomplete");
    } else if (missing > 0) {
      throw new ScriptException(
          countLine,
          "the script ends with %d of the rows missing that this line announces; if it is complete, remove the line"
              .formatted(missing));
    }
  }
}
