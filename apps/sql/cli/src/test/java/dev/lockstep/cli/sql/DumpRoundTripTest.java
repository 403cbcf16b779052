package dev.lockstep.cli.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.sql.jdbc.LockstepDriver;
import dev.lockstep.sql.server.engine.Engine;
import dev.lockstep.sql.server.engine.PostgresInstallation;
import dev.lockstep.sql.server.engine.PostgresServer;
import dev.lockstep.sql.testkit.LocalSqlCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/**
 * Dumps a plain database with the engine's own tool, imports and exports it, and loads the export
 * into a plain database again. The engine's dumps of the first and the last must be equal.
 */
@Tag("slow")
@EnabledIf("dev.lockstep.sql.server.engine.PostgresServer#isInstalled")
class DumpRoundTripTest {
  private static final String URL = "jdbc:lockstep:@round-trip";
  private static final Path SOURCES = Path.of("src/test/resources/dumps").toAbsolutePath();

  @TempDir private Path directory;
  private LocalSqlCluster cluster;

  private void start(LocalSqlCluster.Builder builder) {
    cluster = builder.start();
    LockstepDriver.name("round-trip", cluster.client());
  }

  @AfterEach
  void stop() {
    LockstepDriver.forget("round-trip");
    if (cluster != null) {
      cluster.close();
    }
  }

  private static String sql(String command, String... arguments) {
    List<String> all = new ArrayList<>(List.of("sql", command, URL));
    all.addAll(List.of(arguments));
    Commands.Output output = Commands.run(all.toArray(String[]::new));
    assertThat(output.code()).as(output.err()).isZero();
    return output.out();
  }

  /** Returns the export of the group, after the group has also imported its own export. */
  private Path importAndExport(Path dump, String dropAll) throws SQLException {
    sql("import", dump.toString());
    Path export = directory.resolve("export.sql");
    sql("export", export.toString());
    sql("shell", "-e", dropAll);
    sql("import", export.toString());
    sql("export", export.toString(), "--force");
    assertThat(LocalSqlCluster.compareAll(cluster.client()).isEqual()).isTrue();
    return export;
  }

  private Engine postgres(int replica) {
    try {
      return PostgresServer.start(directory.resolve("postgres-" + replica), 0).engine();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String tool(String name, String... arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of(arguments));
    command.add(0, PostgresInstallation.newest().orElseThrow().bin().resolve(name).toString());
    return Programs.run(directory, command.toArray(String[]::new));
  }

  private List<String> postgresDump(String database) throws Exception {
    return tool("pg_dump", "--no-owner", "--no-privileges", database)
        .lines()
        .filter(line -> !line.matches("\\\\(un)?restrict .*"))
        .sorted()
        .toList();
  }

  @Test
  void postgres() throws Exception {
    start(LocalSqlCluster.builder().engine(this::postgres));
    try (PostgresServer plain = PostgresServer.start(directory.resolve("plain"), 0)) {
      String address = plain.address().substring("jdbc:".length());
      String original = address.replace("/lockstep?", "/original?");
      String copy = address.replace("/lockstep?", "/copy?");
      tool("psql", address, "-c", "create database original", "-c", "create database copy");
      String source = SOURCES.resolve("shop.postgres.sql").toString();
      tool("psql", original, "-v", "ON_ERROR_STOP=1", "-f", source);
      Path dump = Files.writeString(directory.resolve("dump.sql"), tool("pg_dump", original));
      String dropAll =
          "drop schema archive cascade; drop table film_actor, film, store, staff, actor cascade;"
              + " drop type rating; drop domain release_year; drop sequence person_id;"
              + " drop function touch, film_count";
      Path export = importAndExport(dump, dropAll);
      tool("psql", copy, "-v", "ON_ERROR_STOP=1", "-f", export.toString());
      List<String> expected = postgresDump(original);
      assertThat(expected).hasSizeGreaterThan(5_000);
      assertThat(postgresDump(copy)).containsExactlyInAnyOrderElementsOf(expected);
    }
    String next = "insert into actor (name) values ('Next') returning id";
    assertThat(sql("shell", "--json", "-e", next)).contains("[[18]]");
  }
}
