package dev.lockstep.cli.sql.script;

import java.io.IOException;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What a first pass over a file finds, before anything is executed: damage, the number of lines,
 * and the primary keys that pg_dump adds after the rows. Those are added before the rows instead,
 * because replicas sort a table without a key in memory for every checkpoint.
 */
@NullMarked
public final class ScriptSurvey {
  private static final Pattern PRIMARY_KEY =
      DumpRules.statement(
          "ALTER TABLE ONLY ("
              + DumpRules.NAME
              + ") ADD CONSTRAINT "
              + DumpRules.NAME
              + " PRIMARY KEY .*");

  private final Map<String, StatementSplitter.Statement> primaryKeys = new HashMap<>();
  private long lines;

  private ScriptSurvey() {}

  /** The survey of a script that can be read only once. */
  public static ScriptSurvey none() {
    return new ScriptSurvey();
  }

  /** Reads a script to its end. */
  public static ScriptSurvey of(ScriptInput input) throws IOException, SQLException {
    ScriptSurvey survey = new ScriptSurvey();
    ScriptParser parser =
        new ScriptParser(
            new StatementSplitter(StatementSplitter.QuestionMarks.KEEP), input, survey::note);
    boolean isDump = false;
    for (String text = input.next(); text != null; text = input.next()) {
      isDump |= input.line() <= 3 && ScriptParser.stripped(text).equals(ScriptParser.PG_DUMP);
      parser.add(text, input.line());
    }
    parser.end();
    survey.lines = input.line();
    if (!isDump) {
      survey.primaryKeys.clear(); // other scripts may fix their rows before they add a key
    }
    return survey;
  }

  private void note(StatementSplitter.Statement statement) {
    Matcher key = PRIMARY_KEY.matcher(statement.sql());
    if (key.matches()) {
      primaryKeys.put(key.group(1), statement);
    }
  }

  /** The number of lines, or 0 if it is not known. */
  public long lines() {
    return lines;
  }

  /** The statement after a line that gives the table its key. It is returned only once. */
  StatementSplitter.@Nullable Statement takePrimaryKey(String table, long line) {
    StatementSplitter.Statement key = primaryKeys.remove(table);
    return key != null && key.line() > line ? key : null;
  }
}
