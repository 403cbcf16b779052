package dev.lockstep.cli.sql.script;

import java.sql.SQLException;
import java.util.regex.Matcher;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Divides the lines of a script into statements, rows of COPY blocks and commands of psql. */
@NullMarked
final class ScriptParser {
  /** Receives the parts of a script in their order. */
  interface Handler {
    void onStatement(StatementSplitter.Statement statement) throws SQLException;

    default void onPsqlCommand(String command, long line) throws SQLException {}

    default void onCopyBegin(CopyBlock block) throws SQLException {}

    default void onCopyRow(CopyBlock block, String text, long line) throws SQLException {}

    default void onCopyEnd() throws SQLException {}
  }

  private final StatementSplitter splitter;
  private final @Nullable ScriptInput input;
  private final Handler handler;
  private @Nullable CopyBlock copy;

  /**
   * Creates a parser.
   *
   * @param input is told of {@code SET client_encoding}; null if the lines are typed
   */
  ScriptParser(StatementSplitter splitter, @Nullable ScriptInput input, Handler handler) {
    this.splitter = splitter;
    this.input = input;
    this.handler = handler;
  }

  void add(String text, long line) throws ScriptException, SQLException {
    if (copy != null && CopyBlock.isEnd(text)) {
      copy = null;
      handler.onCopyEnd();
    } else if (copy != null) {
      handler.onCopyRow(copy, text, line);
    } else if (!splitter.isWithinStatement() && stripped(text).startsWith("\\")) {
      handler.onPsqlCommand(stripped(text), line);
    } else {
      for (StatementSplitter.Statement statement : splitter.add(text, line)) {
        dispatch(statement);
      }
    }
  }

  private static String stripped(String text) {
    int from = 0;
    while (from < text.length() && StatementSplitter.isBlank(text.charAt(from))) {
      from++;
    }
    return text.substring(from).strip();
  }

  private void dispatch(StatementSplitter.Statement statement)
      throws ScriptException, SQLException {
    Matcher encoding = DumpRules.ENCODING.matcher(statement.sql());
    Matcher strings = DumpRules.STANDARD_STRINGS.matcher(statement.sql());
    CopyBlock block = CopyBlock.of(statement);
    if (encoding.matches()) {
      if (input != null) {
        input.declareEncoding(encoding.group(1));
      }
    } else if (strings.matches()) {
      splitter.standardStrings(strings.group(1) == null);
    } else if (block != null) {
      copy = block;
      handler.onCopyBegin(block);
    } else {
      handler.onStatement(statement);
    }
  }

  /** Ends the script. */
  void end() throws ScriptException, SQLException {
    for (StatementSplitter.Statement statement : splitter.end()) {
      dispatch(statement);
    }
    if (copy != null) {
      throw new ScriptException(
          copy.line(),
          "the rows of this COPY have no closing line \\. (the file may be incomplete)");
    }
  }

  boolean isWithinStatement() {
    return copy != null || splitter.isWithinStatement();
  }

  void clear() {
    copy = null;
    splitter.clear();
  }
}
