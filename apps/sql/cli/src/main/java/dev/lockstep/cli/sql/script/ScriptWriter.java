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

/** Writes a replicated database as a script for psql or for H2's RUNSCRIPT. */
@NullMarked
public final class ScriptWriter {
  static final String BEGINNING = "-- A Lockstep database on ";
  static final String END = "-- End of the database";

  private static final int INSERT_CHARACTERS = 16 << 10;

  private final Writer out;
  private final AtomicLong rows = new AtomicLong();
  private boolean postgres;
  private String table = "";

  /** Of the COPY or INSERT that is open; 0 if none is. */
  private long openCharacters;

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
      throw new IOException("This is not a replicated database; use pg_dump or H2's SCRIPT");
    }
    postgres = target.postgres();
    connection.setReadOnly(true);
    connection.setAutoCommit(false);
    out.write(BEGINNING + (postgres ? "PostgreSQL" : "H2") + "\n");
    if (postgres) {
      out.write(
          """
          SET client_encoding = 'UTF8';
          SET standard_conforming_strings = on;
          SET check_function_bodies = false;
          """);
    }
    boolean more = true;
    while (more) {
      more = copy(connection, ExportRequest.NEXT);
    }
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
      if (parts.getMetaData().getColumnCount() != 2) {
        throw new SQLException("An export needs all replicas upgraded and running", "0A000");
      }
      boolean any = false;
      while (parts.next()) {
        any = true;
        String text = parts.getString(2);
        switch (ExportRequest.Part.valueOf(parts.getString(1))) {
          case ROW -> row(text);
          case TABLE -> {
            endRows();
            table = text;
          }
          case STATEMENT -> {
            endRows();
            statement(text);
          }
        }
      }
      return any;
    }
  }

  private void statement(String sql) throws IOException {
    StatementSplitter splitter =
        new StatementSplitter(postgres ? QuestionMarks.UNESCAPE : QuestionMarks.KEEP);
    List<StatementSplitter.Statement> statements = new ArrayList<>();
    for (String line : sql.split("\n", -1)) {
      statements.addAll(splitter.add(line, 0));
    }
    statements.addAll(splitter.end());
    for (StatementSplitter.Statement each : statements) {
      out.write(each.sql() + ";\n");
    }
  }

  private void row(String text) throws IOException {
    if (!postgres && openCharacters + text.length() > INSERT_CHARACTERS) {
      endRows();
    }
    if (postgres) {
      out.write(openCharacters == 0 ? "COPY " + table + " FROM stdin;\n" : "\n");
    } else {
      String insert = "INSERT INTO " + table + " OVERRIDING SYSTEM VALUE VALUES\n";
      out.write(openCharacters == 0 ? insert : ",\n");
    }
    out.write(text);
    openCharacters += text.length() + 1;
    rows.incrementAndGet();
  }

  private void endRows() throws IOException {
    if (openCharacters > 0) {
      out.write(postgres ? "\n\\.\n" : ";\n");
      openCharacters = 0;
    }
  }
}
