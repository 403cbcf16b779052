package dev.lockstep.sql.tests.differential;

import java.sql.Connection;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.Map;
import org.h2.engine.SessionLocal;
import org.h2.jdbc.JdbcConnection;
import org.h2.mvstore.db.MVTable;
import org.h2.table.Column;

/** Cleans up after a failed schema change in plain H2, which the group must do too. */
final class PlainH2 {
  private PlainH2() {}

  /** A failed change of type takes the column's default and identity away. */
  static Answer define(Connection plain, Sql ddl) {
    Map<Column, Column> before = new IdentityHashMap<>();
    ((SessionLocal) ((JdbcConnection) plain).getSession())
        .getDatabase().getAllTablesAndViews().stream()
            .filter(MVTable.class::isInstance)
            .flatMap(table -> Arrays.stream(table.getColumns()))
            .forEach(column -> before.put(column, column.getClone()));
    Answer answer = Answer.of(plain, ddl);
    if (!answer.succeeded()) {
      before.forEach(Column::copy);
      dropCopies(plain);
    }
    return answer;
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
