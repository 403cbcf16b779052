package dev.lockstep.cli.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.sql.jdbc.LockstepDriver;
import dev.lockstep.sql.server.engine.PostgresInstallation;
import dev.lockstep.sql.server.engine.PostgresServer;
import dev.lockstep.sql.testkit.LocalSqlCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** Scripts on a replicated database. */
@Tag("integration")
@EnabledIf("dev.lockstep.sql.server.engine.PostgresServer#isInstalled")
class SqlImportTest {
  private static final String URL = "jdbc:lockstep:@import";

  private static LocalSqlCluster cluster;

  @TempDir private Path directory;

  @BeforeAll
  static void start() {
    cluster = LocalSqlCluster.start();
    LockstepDriver.name("import", cluster.client());
  }

  @AfterAll
  static void stop() {
    LockstepDriver.forget("import");
    cluster.close();
  }

  private Commands.Output load(String script, String... options) throws IOException {
    Path file = Files.writeString(directory.resolve("script.sql"), script);
    String[] arguments = new String[4 + options.length];
    System.arraycopy(new String[] {"sql", "import", URL, file.toString()}, 0, arguments, 0, 4);
    System.arraycopy(options, 0, arguments, 4, options.length);
    return Commands.run(arguments);
  }

  private static String rows(String query) {
    Commands.Output output = Commands.run("sql", "shell", URL, "--json", "-e", query);
    assertThat(output.err()).isEmpty();
    return output.out().strip().replaceFirst(".*\"rows\":(.*)}", "$1");
  }

  @Test
  void aDumpIsLoadedWithoutItsOwnersAndSettings() throws IOException {
    Commands.Output output =
        load(
            """
            \\restrict key
            SET statement_timeout = 0;
            SELECT pg_catalog.set_config('search_path', '', false);
            CREATE TABLE note (id int primary key, body varchar(20), picture bytea);
            ALTER TABLE note OWNER TO somebody;
            COPY note (id, body, picture) FROM stdin;
            1\ta\\tb\\\\N\\303\\244;'\t\\\\x00ff
            2\t\\N\t\\N
            3\t\t\\N
            \\.
            GRANT ALL ON note TO somebody;
            REVOKE ALL ON note FROM PUBLIC;
            \\unrestrict key
            -- the end
            """);
    assertThat(output.out()).contains("Imported 3 rows", "Statements skipped: 3. Errors: 0.");
    assertThat(output.err()).contains("line 5: skipped", "line 11: skipped").doesNotContain("12:");
    assertThat(rows("select * from note order by id"))
        .isEqualTo("[[1,\"a\\tb\\\\Nä;'\",\"00ff\"],[2,null,null],[3,\"\",null]]");
  }

  @Test
  void theRowThatFailsIsNamedAndThoseBeforeItAreStored() throws IOException {
    String script = "COPY n (id) FROM stdin;\n1\n2\n3\n2\n5\n6\t7\n\\.\ninsert into n values (8);";
    Commands.Output output = load("create table n (id int primary key);\n" + script);
    assertThat(output.code()).isEqualTo(1);
    assertThat(output.err()).contains("line 6: ", "23505").doesNotContain("line 8:");
    assertThat(rows("select id from n order by id")).isEqualTo("[[1],[2],[3]]");

    output = load("delete from n;\n" + script, "--continue-on-error");
    assertThat(output.code()).isEqualTo(1);
    assertThat(output.err()).contains("line 6: ", "line 8: COPY takes 1 columns");
    assertThat(rows("select id from n order by id")).isEqualTo("[[1],[2],[3],[5],[8]]");
  }

  @Test
  void aStatementLargerThanATransactionIsSplit() throws IOException {
    String values =
        IntStream.range(0, 12)
            .mapToObj(id -> "(" + id + ", '" + "€), (''".repeat(20_000) + "')")
            .collect(Collectors.joining(",\n"));
    Commands.Output output =
        load("create table big (id int primary key, body text); insert into big values " + values);
    assertThat(output.code()).as(output.err()).isZero();
    assertThat(rows("select count(*), sum(length(body)) from big")).isEqualTo("[[12,1440000]]");
  }

  @Test
  void aDamagedFileChangesNothing() throws IOException {
    Commands.Output output = load("create table never (a int);\ninsert into never values ('1);");
    assertThat(output.code()).isEqualTo(2);
    assertThat(output.err()).contains("line 2: ", "Nothing was imported");
    assertThat(Commands.run("sql", "shell", URL, "-e", "tables").out()).doesNotContain("never");
  }

  @Test
  void anEmptyFileIsNotADump() throws IOException {
    Commands.Output output = load("");
    assertThat(output.code()).isEqualTo(2);
    assertThat(output.err()).contains("The script is empty");
  }

  @Test
  void aTransactionWithoutCommitIsAnError() throws IOException {
    Commands.Output output =
        load("create table open_ (a int);\nbegin;\ninsert into open_ values (1);");
    assertThat(output.code()).isEqualTo(1);
    assertThat(output.err()).contains("line 2: the transaction that begins here has no COMMIT");
    assertThat(rows("select * from open_")).isEqualTo("[]");
  }

  @Test
  void aFailedTransactionCommitsNothingEvenIfTheScriptGoesOn() throws IOException {
    Commands.Output output =
        load(
            """
            create table moved (a int);
            begin;
            update moved set nothing = 1;
            insert into moved values (1);
            commit;
            begin;
            COPY moved (a) FROM stdin;
            2
            3\t3
            \\.
            create table commits_too (a int);
            commit;
            insert into moved values (4);
            """,
            "--continue-on-error");
    assertThat(rows("select * from moved")).isEqualTo("[[4]]");
    assertThat(output.err()).contains("line 5: the transaction was rolled back");
  }

  @Test
  void aCommitWithoutBeginIsIgnored() throws IOException {
    Commands.Output output =
        load("create table lone (a int); insert into lone values (1); commit;");
    assertThat(output.code()).as(output.err()).isZero();
  }

  @Test
  void anErrorDoesNotChangeTheNumbersOfTheRowsBeforeIt() throws IOException {
    Commands.Output output =
        load(
            """
            create table breed (id int generated by default as identity primary key, name char);
            create sequence dog_id;
            create table "Dog" (id int default nextval('dog_id'), breed int references breed);
            insert into breed (name) values ('a');
            insert into public."Dog" (breed) values (1);
            insert into breed values (default, 'b');
            insert into breed (id, name) values (9, 'too long');
            """);
    assertThat(output.err()).contains("line 7: ", "22001");
    assertThat(rows("select * from breed order by id")).isEqualTo("[[1,\"a\"],[2,\"b\"]]");
    assertThat(rows("select * from \"Dog\"")).isEqualTo("[[1,1]]");
  }

  @Test
  void aColumnCalledOwnerCanBeRenamed() throws IOException {
    Commands.Output output =
        load("create table pet (owner int); alter table pet rename column owner to keeper;");
    assertThat(output.err()).isEmpty();
    assertThat(rows("select keeper from pet")).isEqualTo("[]");
  }

  @Test
  void aCopyWithoutColumnNamesNeedsAllColumns() throws IOException {
    Commands.Output output =
        load("create table pair (a int, b int);\nCOPY pair FROM stdin;\n1\t2\n3\n\\.\n");
    assertThat(output.err()).contains("line 4: COPY takes 2 columns, but the row has 1");
    assertThat(rows("select * from pair")).isEqualTo("[[1,2]]");
  }

  /** Returns the address of a new plain database. */
  private String loadIntoPostgres(String file) throws Exception {
    String plain = PostgresServer.scratch().address();
    String psql = PostgresInstallation.require(null).bin().resolve("psql").toString();
    Programs.run(
        directory, psql, plain.substring("jdbc:".length()), "-v", "ON_ERROR_STOP=1", "-f", file);
    return plain;
  }

  @Test
  void anExportHasRowsKeysAndSequencePositions() throws Exception {
    load(
        """
        create table part (id int generated always as identity primary key, whole int references part);
        insert into part (whole) values (null), (null);
        update part set whole = 2 where id = 1; -- refers to a later row
        """);
    String file = directory.resolve("export.sql").toString();
    assertThat(Commands.run("sql", "export", URL, file).out()).startsWith("Exported ");
    assertThat(Commands.run("sql", "export", URL, file).err()).contains("--force");
    String plain = loadIntoPostgres(file);
    String script =
        "insert into part (whole) values (1); table part order by id; delete from part where id = 2";
    Commands.Output output = Commands.run("sql", "shell", plain, "--json", "-e", script);
    assertThat(output.out()).as(output.err()).contains("[[1,2],[2,null],[3,1]]");
    assertThat(output.err()).contains("23503");
  }

  @Test
  void anHeirKeepsItsNulls() throws Exception {
    boolean allowsIt = PostgresInstallation.newest().orElseThrow().major() < 18;
    load(
        "create table elder (n int not null); create table heir () inherits (elder); alter table heir alter n drop not null; insert into heir values (null);");
    Path file = directory.resolve("heir.sql");
    Commands.run("sql", "export", URL, file.toString());
    String plain = loadIntoPostgres(file.toString());
    assertThat(Commands.run("sql", "shell", plain, "--json", "-e", "table heir").out())
        .contains(allowsIt ? "[[null]]" : "\"rows\":[]");
  }

  @Test
  void theShellTakesWhatPeopleSave() {
    String script = Character.toString(0xfeff) + "select $$a;b$$;\r\n-- the end\r\n";
    assertThat(rows(script)).isEqualTo("[[\"a;b\"]]");
    assertThat(Commands.run("sql", "shell", URL, "-e", "select 1;\n\nselect * from nowhere;").err())
        .startsWith("lockstep: line 3: ");
  }

  @Test
  void anExportHasThePresentSchemaAndNotItsHistory() throws IOException {
    load(
        """
        CREATE SCHEMA past;
        CREATE TABLE past.audit (id uuid PRIMARY KEY DEFAULT public.uuid_generate_v4(), former text, gone int);
        ALTER TABLE past.audit RENAME former TO "system_user";
        ALTER TABLE past.audit DROP gone, ADD at timestamptz DEFAULT now(), ADD CHECK ("system_user" <> '');
        INSERT INTO past.audit ("system_user") VALUES ('anna');
        """);
    Path file = directory.resolve("present.sql");
    assertThat(Commands.run("sql", "export", URL, file.toString()).code()).isZero();
    List<String> own =
        Stream.of(Files.readString(file).split("(?m)^(?=CREATE |ALTER |COPY |SELECT |COMMENT )"))
            .filter(statement -> statement.contains("\"past\""))
            .toList();
    assertThat(own)
        .noneMatch(statement -> statement.matches("(?s).*(former|gone|lockstep_owns).*"));

    assertThat(load("DROP SCHEMA past CASCADE;\n" + String.join("", own)).code()).isZero();
    load("INSERT INTO past.audit (\"system_user\") VALUES ('ben');");
    assertThat(rows("SELECT count(DISTINCT id), count(at) FROM past.audit")).isEqualTo("[[2,2]]");
  }
}
