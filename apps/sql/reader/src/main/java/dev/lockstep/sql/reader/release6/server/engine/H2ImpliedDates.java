package dev.lockstep.sql.reader.release6.server.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.h2.constraint.Constraint;
import org.h2.engine.SessionLocal;
import org.h2.expression.CompatibilityDatePlusTimeOperation;
import org.h2.expression.Expression;
import org.h2.schema.Schema;
import org.h2.table.Column;
import org.h2.table.Table;
import org.h2.value.Value;
import org.jspecify.annotations.NullMarked;

/**
 * Finds generated columns and checks that turn a time of day into a timestamp. H2 adds the current
 * date, so they would give other results whenever a checkpoint is loaded.
 */
@NullMarked
final class H2ImpliedDates {
  private H2ImpliedDates() {}

  /** A description of each such column or check. */
  static Set<String> in(SessionLocal session) {
    Set<String> found = new TreeSet<>();
    for (Schema schema : session.getDatabase().getAllSchemas()) {
      for (Constraint constraint : schema.getAllConstraints()) {
        Expression check = constraint.getExpression();
        if (check != null && impliesDate(check)) {
          Table table = constraint.getTable();
          found.add(
              "the check " + check.getTraceSQL() + (table == null ? "" : " of " + table.getName()));
        }
      }
      for (Table table : schema.getAllTablesAndViews(session)) {
        for (Column column : table.isView() ? new Column[0] : table.getColumns()) {
          if (column.isGenerated() && impliesDate(column)) {
            found.add("the generated column " + column.getName() + " of " + table.getName());
          }
        }
      }
    }
    return found;
  }

  private static boolean impliesDate(Column column) {
    Expression value = column.getDefaultExpression();
    return (isTime(typeOf(value)) && isTimestamp(column.getType().getValueType()))
        || impliesDate(value);
  }

  /** A date plus a time has its own date. */
  private static boolean impliesDate(Expression expression) {
    List<Integer> types = new ArrayList<>();
    for (int i = 0; i < expression.getSubexpressionCount(); i++) {
      Expression part = expression.getSubexpression(i);
      if (impliesDate(part)) {
        return true;
      }
      types.add(typeOf(part));
    }
    return !(expression instanceof CompatibilityDatePlusTimeOperation)
        && types.stream().anyMatch(H2ImpliedDates::isTime)
        && (isTimestamp(typeOf(expression))
            || types.stream().anyMatch(H2ImpliedDates::isTimestamp));
  }

  private static int typeOf(Expression expression) {
    return expression.getType() == null ? Value.UNKNOWN : expression.getType().getValueType();
  }

  private static boolean isTime(int type) {
    return type == Value.TIME || type == Value.TIME_TZ;
  }

  private static boolean isTimestamp(int type) {
    return type == Value.TIMESTAMP || type == Value.TIMESTAMP_TZ;
  }
}
