package dev.lockstep.sql.reader.release6.server;

import dev.lockstep.sql.reader.release6.message.Ability;
import dev.lockstep.sql.reader.release6.message.SessionScope;
import dev.lockstep.sql.reader.release6.message.SqlDescription;
import dev.lockstep.sql.reader.release6.server.determinism.Analysis;
import dev.lockstep.sql.reader.release6.server.determinism.Plan;
import dev.lockstep.sql.reader.release6.server.determinism.RefusedSql;
import dev.lockstep.sql.reader.release6.server.engine.EngineTransaction;
import java.sql.SQLException;
import java.util.Map;

/** Describes statements as applications wrote them. */
final class Descriptions {
  private Descriptions() {}

  /** Of the parameters those that the application gives. */
  static SqlDescription of(
      Database database, EngineTransaction transaction, String schema, String sql)
      throws SQLException, RefusedSql {
    if (database.has(Ability.RECORDED_ROWS)) {
      Analysis analysis = database.analyzer().analyze(schema, sql);
      Map<String, String> settings = SessionScope.settingsOf(schema);
      if (!settings.isEmpty()) {
        transaction.control().useSettings(settings);
      }
      SqlDescription plain = transaction.describe(analysis.plain().sql());
      return plain.columnsOrNull() == null
          ? plain
          : new SqlDescription(
              OriginalNames.restore(
                  plain.columnsOrNull(), analysis, database.engine().controlOrNull()),
              plain.parameters());
    }
    Plan plan = database.plan(schema, sql);
    SqlDescription all = transaction.describe(plan.sql());
    return new SqlDescription(all.columnsOrNull(), plan.givenOf(all.parameters()));
  }
}
