package dev.lockstep.sql.server.statement;

import dev.lockstep.sql.message.SqlColumn;
import dev.lockstep.sql.message.SqlRows;
import dev.lockstep.sql.server.determinism.Analysis;
import dev.lockstep.sql.server.determinism.Trait;
import dev.lockstep.sql.server.engine.EngineControl;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Removes the traces of rewriting from results, so that they read as the engine's own. */
@NullMarked
final class OriginalNames {

  private OriginalNames() {}

  static SqlRows restore(SqlRows rows, Analysis analysis, EngineControl control) {
    SqlRows shown = analysis.traits().contains(Trait.CATALOG) ? ofCatalog(rows, control) : rows;
    List<SqlColumn> columns = restore(rows.columns(), analysis, control);
    return columns.equals(rows.columns()) ? shown : new SqlRows(columns, shown.rows());
  }

  static List<SqlColumn> restore(
      List<SqlColumn> columns, Analysis analysis, EngineControl control) {
    List<String> labels = analysis.labels();
    List<SqlColumn> restored = new ArrayList<>(columns.size());
    for (SqlColumn column : columns) {
      String label =
          control.withoutOwnFunctions(
              labels == null || labels.size() != columns.size()
                  ? column.label()
                  : labels.get(restored.size()));
      restored.add(column.named(label, column.typeName()));
    }
    return restored;
  }

  /** Rows that may hold the texts of defaults, views and functions. */
  private static SqlRows ofCatalog(SqlRows rows, EngineControl control) {
    List<Object[]> restored = new ArrayList<>();
    for (Object[] row : rows.rows()) {
      restored.add(
          Arrays.stream(row)
              .map(
                  value -> value instanceof String text ? control.withoutOwnFunctions(text) : value)
              .toArray());
    }
    return new SqlRows(rows.columns(), restored);
  }
}
