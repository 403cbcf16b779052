package dev.lockstep.sql.tests.differential;

import java.sql.Connection;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.StreamSupport;
import org.h2.engine.SessionLocal;
import org.h2.index.Index;
import org.h2.jdbc.JdbcConnection;
import org.h2.mvstore.db.MVTable;
import org.h2.table.Column;

/** Cleans up after a failed schema change in plain H2, which the group must do too. */
final class PlainH2 {
  private PlainH2() {}

  /**
   * A failed change of type takes the column's default and identity away, and a failed DROP COLUMN
   * its constraints and indexes.
   */
  static Answer define(Connection plain, Sql ddl) {
    Map<Column, Column> before = new IdentityHashMap<>();
    tables(plain).stream()
        .flatMap(table -> Arrays.stream(table.getColumns()))
        .forEach(column -> before.put(column, column.getClone()));
    List<String> keys = constraintsAndIndexes(plain);
    Answer answer = Answer.of(plain, ddl);
    if (!answer.succeeded()) {
      before.forEach(Column::copy);
      dropCopies(plain);
      keys.removeAll(constraintsAndIndexes(plain));
      keys.forEach(lost -> Answer.of(plain, Sql.ddl(lost)));
    }
    return answer;
  }

  private static List<MVTable> tables(Connection plain) {
    SessionLocal session = (SessionLocal) ((JdbcConnection) plain).getSession();
    return session.getDatabase().getAllTablesAndViews().stream()
        .filter(MVTable.class::isInstance)
        .map(MVTable.class::cast)
        .toList();
  }

  /** The statements that create them, with keys before the foreign keys that need them. */
  private static List<String> constraintsAndIndexes(Connection plain) {
    List<String> statements = new ArrayList<>();
    for (MVTable table : tables(plain)) {
      for (Index index : table.getIndexes()) {
        if (!index.getIndexType().getBelongsToConstraint() && index.getCreateSQL() != null) {
          statements.add(index.getCreateSQL());
        }
      }
    }
    tables(plain).stream()
        .flatMap(table -> StreamSupport.stream(table.getConstraints().spliterator(), false))
        .distinct()
        .sorted()
        .forEach(constraint -> statements.add(constraint.getCreateSQLWithoutIndexes()));
    return statements;
  }

  /** A failed ALTER TABLE can leave its working copy in plain H2, with foreign keys to it. */
  private static void dropCopies(Connection plain) {
    String copies =
        "select quote_ident(table_schema) || '.' || quote_ident(table_name) as \"copy\" from information_schema.tables where regexp_like(table_name, '_COPY_[0-9]+_[0-9]+$')";
    for (Object copy : Answer.of(plain, Sql.query(copies)).column("copy")) {
      Answer.of(plain, Sql.ddl("drop table " + copy + " cascade"));
    }
  }
}
