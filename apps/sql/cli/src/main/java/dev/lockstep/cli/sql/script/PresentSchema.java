package dev.lockstep.cli.sql.script;

import dev.lockstep.sql.server.determinism.Lexer;
import dev.lockstep.sql.server.determinism.RefusedSql;
import dev.lockstep.sql.server.determinism.Token;
import dev.lockstep.sql.server.engine.PostgresInstallation;
import dev.lockstep.sql.server.engine.PostgresServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Turns a group's past definitions into its present schema. It repeats them on a scratch server,
 * and has {@code pg_dump} describe the result. That text differs between minor versions of
 * PostgreSQL, so the replicas could not agree on it.
 *
 * @param beforeRows the statements that make the tables
 * @param afterRows those that make indexes, keys and triggers
 */
@NullMarked
record PresentSchema(List<String> beforeRows, List<String> afterRows) {

  private static final Pattern OWN_UUID =
      DumpRules.statement("CREATE (?:OR REPLACE )?FUNCTION [^(]*\\buuid_generate_v4\\b");

  /**
   * Before version 18 an heir may allow nulls that its ancestors forbid, which pg_dump leaves out.
   */
  private static final String NULLABLE =
      """
      WITH RECURSIVE ancestors (heir, parent) AS (
        SELECT inhrelid, inhparent FROM pg_inherits
        UNION SELECT heir, inhparent FROM ancestors JOIN pg_inherits ON inhrelid = parent)
      SELECT DISTINCT format('ALTER TABLE ONLY %s ALTER %I DROP NOT NULL', heir::regclass, own.attname)
      FROM ancestors JOIN pg_attribute own ON own.attrelid = heir AND NOT own.attnotnull
        JOIN pg_attribute above ON above.attrelid = parent AND above.attname = own.attname AND above.attnotnull
      WHERE current_setting('server_version_num')::int < 180000 ORDER BY 1\
      """;

  /** Every database has it, and only the owner of that schema may repeat it. */
  private static final String PUBLIC_COMMENT =
      "COMMENT ON SCHEMA \"public\" IS 'standard public schema'";

  /**
   * @param database the name of the group's, which definitions may use
   */
  static PresentSchema of(List<String> definitions, int major, String database)
      throws IOException, SQLException {
    if (definitions.isEmpty()) {
      return new PresentSchema(List.of(), List.of());
    }
    PostgresInstallation programs =
        PostgresInstallation.find(major)
            .orElseThrow(() ->
                new IOException(
                    "an export needs the group's PostgreSQL %d on this machine, to describe the schema; install it (on Debian: apt-get install postgresql-%1$d)"
                        .formatted(major)));
    Path folder = Files.createTempDirectory("lockstep-export-");
    try (PostgresServer server =
        PostgresServer.start(programs, folder.resolve("postgres"), 0, "C")) {
      String address = server.plainDatabase(database);
      List<String> nullable = define(address, definitions);
      List<String> beforeRows = dump(programs, address, "pre-data");
      beforeRows.addAll(nullable);
      return new PresentSchema(beforeRows, dump(programs, address, "post-data"));
    } finally {
      Files.deleteIfExists(folder);
    }
  }

  /** Returns the statements of {@link #NULLABLE}. */
  private static List<String> define(String address, List<String> definitions) throws SQLException {
    try (Connection connection = DriverManager.getConnection(address);
        Statement statement = connection.createStatement()) {
      statement.setEscapeProcessing(false);
      statement.execute("SET TIME ZONE 'UTC'; SET check_function_bodies = off");
      boolean hasOwn = false;
      for (String sql : definitions) {
        hasOwn |= OWN_UUID.matcher(sql).lookingAt();
        statement.execute(hasOwn ? sql : withoutExtension(sql));
      }
      List<String> nullable = new ArrayList<>();
      statement.execute("SET search_path = pg_catalog; SET quote_all_identifiers = on");
      try (ResultSet rows = statement.executeQuery(NULLABLE)) {
        while (rows.next()) {
          nullable.add(rows.getString(1));
        }
      }
      return nullable;
    } catch (RefusedSql e) {
      throw new SQLException(e.getMessage(), "42601", e);
    }
  }

  /**
   * A group has this function of the extension uuid-ossp built in, unless it has defined its own.
   */
  private static String withoutExtension(String sql) throws RefusedSql {
    List<Token> tokens = Lexer.tokens(sql);
    StringBuilder text = new StringBuilder(sql);
    for (int at = tokens.size() - 2; at > 2; at--) {
      int first = tokens.get(at - 1).text().equals(".") ? at - 2 : at;
      if (tokens.get(at).isName()
          && tokens.get(at).bare().equalsIgnoreCase("uuid_generate_v4")
          && tokens.get(at + 1).text().equals("(")
          && !tokens.getFirst().is("DROP")) {
        text.replace(tokens.get(first).begin(), tokens.get(at).end(), "gen_random_uuid");
      }
    }
    return text.toString();
  }

  /** All names are quoted, because a later version may reserve more words. */
  private static List<String> dump(PostgresInstallation programs, String address, String section)
      throws IOException, SQLException {
    String[] parts = address.substring("jdbc:".length()).split("&password=", 2);
    ProcessBuilder builder =
        new ProcessBuilder(
                programs.bin().resolve("pg_dump").toString(),
                "--section=" + section,
                "--quote-all-identifiers",
                "--no-owner",
                "--no-privileges",
                "--no-tablespaces",
                "--no-table-access-method",
                "--encoding=UTF8",
                parts[0])
            .redirectError(ProcessBuilder.Redirect.INHERIT);
    builder.environment().keySet().removeIf(name -> name.startsWith("PG"));
    builder.environment().put("PGPASSWORD", parts[1]);
    Process process = builder.start();
    String script = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.onExit().join().exitValue() != 0) {
      throw new IOException("pg_dump cannot describe the schema");
    }
    List<String> statements = new ArrayList<>();
    ScriptParser parser =
        new ScriptParser(
            new StatementSplitter(StatementSplitter.QuestionMarks.KEEP),
            null,
            each -> statements.add(each.sql()));
    for (String line : script.split("\n", -1)) {
      parser.add(line, 0);
    }
    parser.end();
    statements.removeIf(sql -> DumpRules.isIrrelevantSetting(sql) || sql.equals(PUBLIC_COMMENT));
    return statements;
  }
}
