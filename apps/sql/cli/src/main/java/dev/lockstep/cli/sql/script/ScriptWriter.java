package dev.lockstep.cli.sql.script;

import dev.lockstep.cli.sql.script.StatementSplitter.QuestionMarks;
import dev.lockstep.sql.message.ExportRequest;
import java.io.IOException;
import java.io.Writer;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Writes a replicated database as a script for psql. */
@NullMarked
public final class ScriptWriter {
  static final String BEGINNING = "-- A Lockstep database on ";
  static final String END = "-- End of the database";

  private final Writer out;
  private final AtomicLong rows = new AtomicLong();
  private final List<String> definitions = new ArrayList<>();
  private String table = "";

  /** Of the COPY or INSERT that is open; 0 if none is. */
  private long openCharacters;

  private int major;
  private String database = "";
  private @Nullable PresentSchema schema;

  /** Creates a writer. */
  public ScriptWriter(Writer out) {
    this.out = out;
  }

  /** Rows written so far. Any thread. */
  public long rows() {
    return rows.get();
  }

  /** Writes one snapshot. The connection must be new. */
  public void write(Connection connection) throws IOException, SQLException {
    ScriptTarget target = ScriptTarget.of(connection);
    if (!target.replicated()) {
      throw new IOException("This is not a replicated database; use pg_dump");
    }

    connection.setReadOnly(true);
    connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
    connection.setAutoCommit(false);
    out.write(BEGINNING + "PostgreSQL\n");
    out.write(
        """
        SET client_encoding = 'UTF8';
        SET standard_conforming_strings = on;
        SET check_function_bodies = false;
        """);
    major = connection.getMetaData().getDatabaseMajorVersion();
    database = connection.getCatalog();
    int page = 0;
    while (copy(connection, ExportRequest.page(page))) {
      page++;
    }
    endRows();
    write(present().afterRows());
    connection.setAutoCommit(true);
    connection.setReadOnly(false);
    // Read after the snapshot, so no position is behind a value in the rows.
    copy(connection, ExportRequest.SEQUENCES);
    endRows();
    out.write(END + "\n");
  }

  /** Returns whether the answer had any part. */
  private boolean copy(Connection connection, String request) throws IOException, SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet parts = statement.executeQuery(request)) {

      boolean any = false;
      while (parts.next()) {
        any = true;
        String text = parts.getString(2);
        switch (ExportRequest.Part.valueOf(parts.getString(1))) {
          case ROW -> row(text);
          case DEFINITION -> definitions.addAll(statements(text));
          case TABLE -> {
            present();
            endRows();
            table = text;
          }
          case STATEMENT -> {
            endRows();
            write(statements(text));
          }
        }
      }
      return any;
    }
  }

  /** Writes the schema's first part when it is first needed, which is after the last definition. */
  private PresentSchema present() throws IOException, SQLException {
    if (schema == null) {
      schema = PresentSchema.of(definitions, major, database);
      write(schema.beforeRows());
    }
    return schema;
  }

  private void write(List<String> statements) throws IOException {
    for (String each : statements) {
      out.write(each + ";\n");
    }
  }

  private static List<String> statements(String sql) throws IOException {
    StatementSplitter splitter = new StatementSplitter(QuestionMarks.UNESCAPE);
    List<StatementSplitter.Statement> statements = new ArrayList<>();
    for (String line : sql.split("\n", -1)) {
      statements.addAll(splitter.add(line, 0));
    }
    statements.addAll(splitter.end());
    return statements.stream().map(StatementSplitter.Statement::sql).toList();
  }

  private void row(String text) throws IOException {
    out.write(openCharacters == 0 ? "COPY " + table + " FROM stdin;\n" : "\n");
    out.write(text);
    openCharacters += text.length() + 1;
    rows.incrementAndGet();
  }

  private void endRows() throws IOException {
    if (openCharacters > 0) {
      out.write("\n\\.\n");
      openCharacters = 0;
    }
  }
}
