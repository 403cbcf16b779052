package dev.lockstep.sql.server.statement;

import dev.lockstep.sql.message.SessionScope;
import dev.lockstep.sql.message.SqlDescription;
import dev.lockstep.sql.server.determinism.Analysis;
import dev.lockstep.sql.server.determinism.RefusedSql;
import dev.lockstep.sql.server.engine.EngineTransaction;
import dev.lockstep.sql.server.state.Database;
import java.sql.SQLException;
import java.util.Map;

/** Describes statements as applications wrote them. */
public final class Descriptions {
  private Descriptions() {}

  /** Of the parameters those that the application gives. */
  public static SqlDescription of(
      Database database, EngineTransaction transaction, String schema, String sql)
      throws SQLException, RefusedSql {
    Analysis analysis = database.analyzer().analyze(schema, sql);
    Map<String, String> settings = SessionScope.settingsOf(schema);
    if (!settings.isEmpty()) {
      transaction.control().useSettings(settings);
    }
    SqlDescription plain = transaction.describe(analysis.plain().sql());
    return plain.columnsOrNull() == null
        ? plain
        : new SqlDescription(
            OriginalNames.restore(plain.columnsOrNull(), analysis, database.engine().control()),
            plain.parameters());
  }
}
