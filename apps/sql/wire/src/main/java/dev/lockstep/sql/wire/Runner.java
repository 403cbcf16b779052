package dev.lockstep.sql.wire;

import java.io.IOException;
import java.sql.SQLException;
import org.jspecify.annotations.NullMarked;

/** Runs a statement without parameters, as if the client had sent it. */
@NullMarked
interface Runner {
  Result run(Sql sql) throws IOException, SQLException;

  /** Returns the result of the last statement. */
  default Result runAll(String text) throws IOException, SQLException {
    Result last = Result.of("");
    for (Sql each : Sql.split(text)) {
      last = run(each);
    }
    return last;
  }
}
