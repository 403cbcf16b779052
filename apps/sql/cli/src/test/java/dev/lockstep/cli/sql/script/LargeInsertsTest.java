package dev.lockstep.cli.sql.script;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.sql.script.StatementSplitter.Statement;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;

class LargeInsertsTest {
  private final LargeInserts inserts = new LargeInserts();

  @Test
  void onlyAPlainListOfRowsIsSplit() throws SQLException {
    String rows = "VALUES ('" + "x".repeat(1_000_000) + "'), ('y')";
    assertThat(inserts.split(new Statement("INSERT INTO t (\"select\") " + rows, 1))).hasSize(2);
    assertThat(inserts.split(new Statement("INSERT INTO t SELECT 'z' UNION ALL " + rows, 1)))
        .isNull();
  }
}
