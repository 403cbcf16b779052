package dev.lockstep.cli.sql.script;

import java.sql.ResultSet;
import java.sql.SQLException;
import org.jspecify.annotations.NullMarked;

/** Shows the results of a script's statements. */
@NullMarked
public interface ScriptOutput {
  /** Shows the rows of a query. */
  void rows(ResultSet rows) throws SQLException;

  /** Shows how many rows a statement changed. */
  void count(long count, double seconds);

  /** Shows a sentence about what was done. */
  void done(String what);
}
