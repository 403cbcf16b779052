package dev.lockstep.sql.reader.release6.server.engine;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.h2.constraint.Constraint;
import org.h2.constraint.ConstraintActionType;
import org.h2.constraint.ConstraintReferential;
import org.h2.engine.Database;
import org.h2.engine.SessionLocal;
import org.h2.expression.Expression;
import org.h2.expression.SequenceValue;
import org.h2.index.Index;
import org.h2.index.IndexType;
import org.h2.message.DbException;
import org.h2.mvstore.db.MVTable;
import org.h2.schema.Schema;
import org.h2.schema.Sequence;
import org.h2.table.Column;
import org.h2.table.IndexColumn;
import org.h2.table.Table;
import org.h2.table.TableView;
import org.h2.util.HasSQL;
import org.h2.value.TypeInfo;
import org.h2.value.Value;
import org.jspecify.annotations.NullMarked;

/**
 * Reads the schema from H2's own objects. INFORMATION_SCHEMA is slower, hides the sequences of
 * identity columns, and keeps old names after a rename.
 */
@NullMarked
final class H2Catalog {
  private H2Catalog() {}

  static String name(Table table) {
    return DatabaseSchema.name(table.getSchema().getName(), table.getName());
  }

  /** The application's tables and views. */
  static List<Table> relations(Database database) {
    return database.getAllSchemasNoMeta().stream()
        .flatMap(schema -> schema.getAllTablesAndViews(null).stream())
        .filter(table -> table instanceof MVTable || table instanceof TableView)
        .filter(table -> !table.isTemporary())
        .toList();
  }

  /** By name; that of an identity is the name of its column. */
  static Map<String, Sequence> sequences(Database database) {
    Map<String, Sequence> sequences = new TreeMap<>();
    for (Schema schema : database.getAllSchemasNoMeta()) {
      for (Sequence sequence : schema.getAllSequences()) {
        if (!sequence.getBelongsToTable()) {
          sequences.put(DatabaseSchema.name(schema.getName(), sequence.getName()), sequence);
        }
      }
    }
    for (Table table : relations(database)) {
      for (Column column : table instanceof MVTable ? table.getColumns() : new Column[0]) {
        if (column.getSequence() != null) {
          sequences.put(identity(table, column), column.getSequence());
        }
      }
    }
    return sequences;
  }

  private static String identity(Table table, Column column) {
    return name(table) + "." + Dialect.quoted(column.getName());
  }

  /** Whether a column or a domain may take values beyond {@link BoundedTexts#LENGTH_MAX}. */
  static boolean hasLongValues(Database database) {
    Stream<TypeInfo> domains =
        database.getAllSchemasNoMeta().stream()
            .flatMap(schema -> schema.getAllDomains().stream())
            .map(domain -> domain.getDataType());
    Stream<TypeInfo> columns =
        relations(database).stream()
            .filter(MVTable.class::isInstance)
            .flatMap(table -> Arrays.stream(table.getColumns()))
            .filter(column -> !column.isGenerated())
            .map(Column::getType);
    return Stream.concat(domains, columns)
        .anyMatch(type ->
            type.getValueType() != Value.ROW && type.getPrecision() > BoundedTexts.LENGTH_MAX);
  }

  /** The names of the views whose query H2 can compile as the tables are now. */
  static Set<String> workingViews(SessionLocal session) {
    Set<String> working = new TreeSet<>();
    for (Table table : relations(session.getDatabase())) {
      if (table instanceof TableView view && compiles(session, view.getQuerySQL())) {
        working.add(name(view));
      }
    }
    return working;
  }

  private static boolean compiles(SessionLocal session, String query) {
    try {
      session.prepare(query);
      return true;
    } catch (DbException e) {
      return false;
    }
  }

  /** The objects that a failed definition can leave behind or take away. */
  static Set<String> outline(SessionLocal session) {
    Set<String> outline = new HashSet<>(drops(session));
    relations(session.getDatabase()).forEach(table -> outline.add(name(table)));
    outline.addAll(sequences(session.getDatabase()).keySet());
    return outline;
  }

  /** Returns what gives all columns their present properties again. */
  static Runnable saveColumns(Database database) {
    Map<Column, Column> saved = new IdentityHashMap<>();
    for (Table table : relations(database)) {
      if (table instanceof MVTable) {
        for (Column column : table.getColumns()) {
          saved.put(column, column.getClone());
        }
      }
    }
    return () -> saved.forEach(Column::copy);
  }

  static SequenceState state(Sequence sequence) {
    SequenceState state =
        new SequenceState(
            sequence.getBaseValue(),
            false,
            sequence.getIncrement(),
            sequence.getMinValue(),
            sequence.getMaxValue(),
            sequence.getCycle() == Sequence.Cycle.CYCLE);
    return sequence.getCycle() == Sequence.Cycle.EXHAUSTED ? state.exhausted() : state;
  }

  static void position(Map<String, Sequence> sequences, Map<String, SequenceState> states) {
    states.forEach((name, state) -> {
      Sequence sequence = sequences.get(name);
      if (sequence != null) {
        H2Internals.move(sequence, state.next());
      }
    });
  }

  static DatabaseSchema schema(Database database) {
    DatabaseSchema schema = DatabaseSchema.empty();
    for (Table table : relations(database)) {
      if (table instanceof TableView view) {
        schema.views().add(view.getName());
        DatabaseSchema.put(schema.routines(), view.getName(), view.getQuerySQL());
      } else {
        readColumns(table, schema);
        readConstraints(table, schema);
      }
    }
    return schema;
  }

  private static void readColumns(Table table, DatabaseSchema schema) {
    for (Column column : table.getColumns()) {
      Expression value = column.isGenerated() ? null : column.getEffectiveDefaultExpression();
      Expression onUpdate = column.getEffectiveOnUpdateExpression();
      if (column.getSequence() != null) {
        schema
            .expressions()
            .add(
                new DatabaseSchema.Expression(
                    name(table), column.getName(), "", identity(table, column), false));
      } else if (value != null) {
        schema.expressions().add(expression(table, column, value, false));
      }
      if (onUpdate != null) {
        schema.expressions().add(expression(table, column, onUpdate, true));
      }
    }
  }

  private static DatabaseSchema.Expression expression(
      Table table, Column column, Expression value, boolean onUpdate) {
    String sql = value.getSQL(HasSQL.DEFAULT_SQL_FLAGS, Expression.WITHOUT_PARENTHESES);
    String next = "NEXT VALUE FOR ";
    boolean plain = value instanceof SequenceValue && sql.startsWith(next);
    return new DatabaseSchema.Expression(
        name(table), column.getName(), sql, plain ? sql.substring(next.length()) : null, onUpdate);
  }

  private static void readConstraints(Table table, DatabaseSchema schema) {
    for (Index index : table.getIndexes()) {
      IndexType type = index.getIndexType();
      if (type.isUnique() && !type.isScan()) {
        for (Column column : index.getColumns()) {
          for (Column each : column.isGenerated() ? table.getColumns() : new Column[] {column}) {
            DatabaseSchema.put(schema.uniqueColumns(), name(table), each.getName());
          }
        }
      }
    }
    for (Constraint constraint : table.getConstraints()) {
      if (constraint instanceof ConstraintReferential key && key.getTable() == table) {
        schema
            .references()
            .add(
                new DatabaseSchema.Reference(
                    name(table),
                    names(key.getColumns()),
                    name(key.getRefTable()),
                    names(key.getRefColumns()),
                    cascades(key.getDeleteAction()) || cascades(key.getUpdateAction()),
                    false));
      }
    }
  }

  private static boolean cascades(ConstraintActionType action) {
    return action == ConstraintActionType.CASCADE || action == ConstraintActionType.SET_NULL;
  }

  private static List<String> names(IndexColumn[] columns) {
    return Arrays.stream(columns).map(each -> each.column.getName()).toList();
  }

  /**
   * For each table, column and constraint, the statement that drops it, in an order in which they
   * can be executed.
   */
  static List<String> drops(SessionLocal session) {
    List<String> tables = new ArrayList<>();
    List<String> drops = new ArrayList<>();
    for (Table table : relations(session.getDatabase())) {
      if (table instanceof MVTable) {
        String alter = "ALTER TABLE IF EXISTS " + name(table);
        tables.add("DROP TABLE " + name(table) + " CASCADE");
        for (Constraint constraint : table.getConstraints()) {
          if (constraint.getTable() == table) {
            drops.add(
                0,
                alter
                    + " DROP CONSTRAINT IF EXISTS "
                    + Dialect.quoted(constraint.getName())
                    + " CASCADE");
          }
        }
        for (Column column : table.getColumns()) {
          drops.add(alter + " DROP COLUMN " + Dialect.quoted(column.getName()));
        }
      }
    }
    drops.addAll(0, tables);
    return drops;
  }
}
