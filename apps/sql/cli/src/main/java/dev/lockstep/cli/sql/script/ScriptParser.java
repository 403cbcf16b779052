package dev.lockstep.cli.sql.script;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;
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

  static final String PG_DUMP = "-- PostgreSQL database dump";

  /** The comments with which dumps begin, and those with which they end. */
  private static final Map<String, String> FRAMES =
      Map.of(
          PG_DUMP, PG_DUMP + " complete", ScriptWriter.BEGINNING + "PostgreSQL", ScriptWriter.END);

  private final StatementSplitter splitter;
  private final @Nullable ScriptInput input;
  private final Handler handler;
  private @Nullable CopyBlock copy;
  private @Nullable String awaitedEnd;
  private long dumpLine;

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
      if (!splitter.isWithinStatement()) {
        noteFrame(stripped(text), line);
      }
      for (StatementSplitter.Statement statement : splitter.add(text, line)) {
        dispatch(statement);
      }
    }
  }

  private void noteFrame(String text, long line) {
    if (text.equals(awaitedEnd)) {
      awaitedEnd = null;
    } else if (awaitedEnd == null) {
      awaitedEnd = FRAMES.get(text);
      dumpLine = line;
    }
  }

  static String stripped(String text) {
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
    List<StatementSplitter.Statement> last = splitter.end();

    if (awaitedEnd != null && copy == null) {
      throw new ScriptException(
          dumpLine,
          "the dump that begins here is incomplete; if you shortened it on purpose, end it with"
              + " the line '"
              + awaitedEnd
              + "'");
    }
    for (StatementSplitter.Statement statement : last) {
      dispatch(statement);
    }
    if (copy != null) {
      throw new ScriptException(
          copy.line(),
          "the rows of this COPY have no closing line \\. (the file may be incomplete)");
    }
  }

  /** Whether the lines come from pg_dump or from an export. */
  boolean isWithinDump() {
    return awaitedEnd != null;
  }

  boolean isWithinStatement() {
    return copy != null || splitter.isWithinStatement();
  }

  void clear() {
    copy = null;
    splitter.clear();
  }
}
