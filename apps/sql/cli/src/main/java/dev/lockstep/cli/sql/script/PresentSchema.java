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
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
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
      define(address, definitions);
      return new PresentSchema(
          dump(programs, address, "pre-data"), dump(programs, address, "post-data"));
    } finally {
      Files.deleteIfExists(folder);
    }
  }

  private static void define(String address, List<String> definitions) throws SQLException {
    try (Connection connection = DriverManager.getConnection(address);
        Statement statement = connection.createStatement()) {
      statement.setEscapeProcessing(false);
      statement.execute("SET TIME ZONE 'UTC'; SET check_function_bodies = off");
      for (String sql : definitions) {
        statement.execute(withoutExtension(sql));
      }
    } catch (RefusedSql e) {
      throw new SQLException(e.getMessage(), "42601", e);
    }
  }

  /** A group has this function of the extension uuid-ossp built in, under any schema. */
  private static String withoutExtension(String sql) throws RefusedSql {
    List<Token> tokens = Lexer.tokens(sql);
    StringBuilder text = new StringBuilder(sql);
    for (int at = tokens.size() - 2; at > 2; at--) {
      int first = tokens.get(at - 1).text().equals(".") ? at - 2 : at;
      if (tokens.get(at).isName()
          && tokens.get(at).bare().equalsIgnoreCase("uuid_generate_v4")
          && tokens.get(at + 1).text().equals("(")
          && !tokens.get(first - 1).is("FUNCTION")) {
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
