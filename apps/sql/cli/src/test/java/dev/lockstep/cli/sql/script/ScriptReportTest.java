package dev.lockstep.cli.sql.script;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.sql.BatchUpdateException;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;

class ScriptReportTest {
  private static String reported(SQLException first, SQLException next) {
    StringWriter text = new StringWriter();
    first.setNextException(next);
    new ScriptReport(new PrintWriter(text), false, false).error(1, 1, first);
    return text.toString();
  }

  @Test
  void anErrorThatEndsTheConnectionIsShownWithItsOwnReason() {
    assertThat(
            reported(
                new SQLException("the group did not answer in time", "08007"),
                new SQLException("An I/O error occurred", "08006")))
        .contains("the group did not answer in time [SQLSTATE 08007]");
  }

  @Test
  void aBatchIsShownWithTheErrorOfItsStatement() {
    assertThat(
            reported(
                new BatchUpdateException("Batch entry 2 was aborted", "23505", new int[0]),
                new SQLException("duplicate key", "23505")))
        .contains("duplicate key [SQLSTATE 23505]");
  }
}
