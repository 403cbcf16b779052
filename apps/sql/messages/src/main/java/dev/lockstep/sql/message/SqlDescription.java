package dev.lockstep.sql.message;

import java.util.List;

/**
 * What a statement will take and give, found without executing it.
 *
 * @param columnsOrNull of a query's result; null for a statement without rows
 * @param parameters the name of the type of each marker
 */
public record SqlDescription(List<SqlColumn> columnsOrNull, List<String> parameters) {
  public SqlDescription {
    columnsOrNull = columnsOrNull == null ? null : List.copyOf(columnsOrNull);
    parameters = List.copyOf(parameters);
  }
}
