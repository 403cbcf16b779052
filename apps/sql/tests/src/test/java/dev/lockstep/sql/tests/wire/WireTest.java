package dev.lockstep.sql.tests.wire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.sql.wire.WireServer;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyIn;

/** The front's own rules, on one replica. */
@Timeout(120)
@Tag("integration")
class WireTest {
  @TempDir static Path folder;
  private static Front group;

  @BeforeAll
  static void start() throws Exception {
    group = new Front(folder, 1);
  }

  @AfterAll
  static void stop() {
    if (group != null) {
      group.close();
    }
  }

  private static String psql(String script) throws Exception {
    Files.writeString(folder.resolve("script.sql"), script);
    return group.run(
        group.front, "psql", "-X", "-At", "-v", "VERBOSITY=verbose", "-f", "script.sql");
  }

  @Test
  void definitionsAndWritesCommitAndRollBackTogether() throws Exception {
    assertThat(
            psql(
                """
                CREATE TABLE a (id int PRIMARY KEY);
                BEGIN; INSERT INTO a VALUES (1); ALTER TABLE a ADD n int; UPDATE a SET n = 5; COMMIT;
                BEGIN; SAVEPOINT s; CREATE TABLE b (id int); INSERT INTO a VALUES (2); ROLLBACK TO s; COMMIT;
                BEGIN; TRUNCATE a; INSERT INTO a VALUES ('x'); COMMIT;
                BEGIN; DROP TABLE a; ROLLBACK;
                SELECT 'rows', count(*), sum(n), to_regclass('b') FROM a;
                """))
        .contains("rows|1|5|\n");
  }

  /** Sessions share the replica's connections, and so its prepared statements. */
  @Test
  void literalsFollowTheSettingsOfEachStatement() throws Exception {
    String both =
        "SELECT extract(epoch FROM timestamptz '1970-01-01 09:00')::int, nine(), date '01/02/2003';\n";

    assertThat(
            psql("CREATE FUNCTION nine() RETURNS int LANGUAGE plpgsql AS $$ BEGIN RETURN extract(epoch FROM timestamptz '1970-01-01 09:00'); END $$;\n"
                    + ("SET TIME ZONE 'UTC';\n" + both).repeat(3)
                    + ("SET TIME ZONE 'Asia/Tokyo'; SET DateStyle = 'ISO, DMY';\n" + both).repeat(3)
                    + ("SET TIME ZONE 'UTC'; RESET DateStyle;\n" + both).repeat(3))
                .lines()
                .filter(line -> line.contains("|")))
        .containsExactlyElementsOf(
            Stream.of("32400|32400|2003-01-02", "0|0|2003-02-01", "32400|32400|2003-01-02")
                .flatMap(line -> Stream.of(line, line, line))
                .toList());
  }

  @Test
  void theEngineDecidesWhatProgramsRelyOn() throws Exception {
    assertThat(
            psql(
                """
                CREATE SCHEMA other;
                CREATE TABLE person (id serial PRIMARY KEY, phones text[]);
                CREATE TABLE pg_search_documents (id int);
                SET search_path = other, public;
                INSERT INTO person (phones) VALUES ('[0:1]={work,home}');
                SELECT 'first', unnest(phones), phones FROM person WHERE id = 1 LIMIT 1;
                BEGIN; INSERT INTO pg_search_documents VALUES (1); SELECT 'own', count(*) FROM pg_search_documents; COMMIT;
                SELECT 'triggers', count(*) FROM pg_trigger WHERE tgrelid = 'person'::regclass;
                BEGIN; DECLARE c CURSOR FOR SELECT 'row', n FROM generate_series(1, 3) n; MOVE 1 c; FETCH 1 c; COMMIT;
                CREATE TABLE copied AS SELECT id FROM person;
                SELECT count(*) FROM pg_locks;
                DELETE FROM person WHERE CURRENT OF c;
                DO $$ BEGIN DELETE FROM person; END $$;
                SELECT 'left', count(*) FROM person;
                """))
        .containsSubsequence(
            "first|work|[0:1]={work,home}",
            "own|1",
            "triggers|0",
            "row|2",
            "SELECT 1",
            "0A000: pg_locks",
            "0A000: WHERE CURRENT OF",
            "left|0");
  }

  @Test
  void aCopyIntoAViewCountsItsRows() throws Exception {
    assertThat(
            psql(
                """
                CREATE VIEW sink AS SELECT 1 AS n;
                CREATE FUNCTION swallow() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END';
                CREATE TRIGGER swallow INSTEAD OF INSERT ON sink FOR EACH ROW EXECUTE FUNCTION swallow();
                COPY sink FROM STDIN;
                1
                \\.
                """))
        .contains("COPY 1");
  }

  @Test
  void aMigrationCanCheckItsDeferredConstraints() throws Exception {
    assertThat(
            psql(
                """
                CREATE TABLE node (id int PRIMARY KEY, up int REFERENCES node DEFERRABLE INITIALLY DEFERRED);
                BEGIN; CREATE TABLE migrated (id int);
                INSERT INTO node SELECT 1, 2;
                SET CONSTRAINTS ALL IMMEDIATE;
                ROLLBACK;
                """))
        .containsSubsequence("INSERT 0 1", "ERROR:  23", "ROLLBACK");
  }

  @Test
  void atReadCommittedAnotherCommitIsNoConflict() throws Exception {
    try (Connection one = group.front.connect();
        Connection other = group.front.connect()) {
      other.createStatement().execute("CREATE TABLE tag (name text PRIMARY KEY, uses int)");
      other.createStatement().execute("INSERT INTO tag VALUES ('a', 0)");
      one.setAutoCommit(false);

      assertThat(Front.value(one, "SELECT uses FROM tag")).isEqualTo("0");
      other.createStatement().execute("UPDATE tag SET uses = uses + 1");
      one.createStatement().execute("UPDATE tag SET uses = uses + 1");
      one.commit();

      assertThat(Front.value(other, "SELECT uses FROM tag")).isEqualTo("2");
    }
  }

  @Test
  void whatWouldChangeResultsIsRefused() throws Exception {
    Files.writeString(folder.resolve("large.txt"), ("x".repeat(999) + "\n").repeat(2000));
    assertThat(
            psql(
                """
                SET DateStyle = 'German';
                SET xmlbinary = hex;
                VACUUM;
                SET statement_timeout = '200ms';
                SELECT pg_advisory_lock(1);
                DISCARD ALL;
                SELECT 'held', current_setting('statement_timeout'), pg_backend_pid() > 0;
                SELECT pg_advisory_unlock(1);
                CREATE TABLE large (line text);
                \\copy large from large.txt
                \\copy large to stdout (format binary)
                CREATE TABLE numbers (n int);
                COPY numbers FROM STDIN;
                1
                oops
                \\.
                SELCT 1;
                SELECT 'rows', count(*) FROM large;
                """))
        .containsSubsequence(
            "0A000: \"DateStyle\"",
            "0A000: the setting \"xmlbinary\"",
            "VACUUM does nothing",
            "held|0|t\nf\n",
            "COPY 2000",
            "0A000: COPY supports",
            "COPY, row 2",
            "Check the spelling",
            "rows|2000");
  }

  @Test
  void aWrongPasswordKeyOrMessageHarmsNoOtherConnection() throws Exception {
    try (Connection holder = group.front.connect();
        Connection waiter = group.front.connect()) {
      Front.value(holder, "SELECT pg_advisory_lock(7)");
      FutureTask<String> waiting =
          new FutureTask<>(() -> Front.value(waiter, "SELECT pg_advisory_lock(7)"));
      new Thread(waiting).start();
      assertThatThrownBy(() -> DriverManager.getConnection(group.front.url() + "x"))
          .extracting("SQLState")
          .isEqualTo("28P01");
      int processId = waiter.unwrap(PGConnection.class).getBackendPID();
      assertThat(answerTo(ints(16, 80_877_102, processId, 0))).isEmpty();
      assertThat(answerTo(ints(Integer.MAX_VALUE))).contains("FATAL", "08P01");
      assertThat(answerTo(ints(-1))).contains("FATAL", "08P01");
      assertThat(answerTo(ints(12, 3 << 16, 0x61616161))).contains("shorter than its fields");
      assertThat(answerTo(ints(8, 2 << 16))).contains("supports 3.0");
      for (byte[] message :
          List.of(
              typed('Q', ints(1 << 30)),
              typed('Q', ints(8, 0x61616161)),
              typed('B', ints(4)),
              typed('?', ints(4)))) {
        assertThat(answerAfterLogin(message)).contains("FATAL", "08P01");
      }
      assertThat(waiting.isDone()).isFalse();
      Front.value(holder, "SELECT pg_advisory_unlock(7)");
      assertThat(waiting.get()).isNullOrEmpty();
    }
  }

  private static byte[] ints(int... values) {
    ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES * values.length);
    bytes.asIntBuffer().put(values);
    return bytes.array();
  }

  private static byte[] typed(char type, byte[] rest) {
    return ByteBuffer.allocate(1 + rest.length).put((byte) type).put(rest).array();
  }

  /** All that the front sends until it closes the connection. */
  private static String answerTo(byte[] bytes) throws IOException {
    try (Socket socket = new Socket("127.0.0.1", group.front.port())) {
      socket.getOutputStream().write(bytes);
      return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
    }
  }

  /** Lets the driver log in on a socket that the test then takes over. */
  public static final class Sockets extends SocketFactory {
    static Socket last;

    @Override
    public Socket createSocket() {
      last = new Socket();
      return last;
    }

    @Override
    public Socket createSocket(String host, int port) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress local, int localPort) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Socket createSocket(InetAddress host, int port) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) {
      throw new UnsupportedOperationException();
    }
  }

  private static String answerAfterLogin(byte[] bytes) throws Exception {
    try (Connection connection =
        DriverManager.getConnection(
            group.front.url() + "&socketFactory=" + Sockets.class.getName())) {
      assertThat(connection.isValid(10)).isTrue();
      Sockets.last.getOutputStream().write(bytes);
      return new String(Sockets.last.getInputStream().readAllBytes(), ISO_8859_1);
    }
  }

  private static Connection connect(WireServer server, String user) throws SQLException {
    return new Front.Server(server.port(), "any", user, Front.PASSWORD).connect();
  }

  private static boolean fits(Connection connection, String sql) {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
      return true;
    } catch (SQLException e) {
      assertThat(e.getSQLState()).as("%s", e).isEqualTo("53200");
      return false;
    }
  }

  @Test
  void messagesAndCopiesOfOneUserLeaveMemoryForAnother() throws Exception {
    String large = "SELECT length('" + "a".repeat(200_000) + "')";
    try (WireServer server = group.withMemory(2_200_000, "ann", "bob");
        Connection ann = connect(server, "ann");
        Connection bob = connect(server, "bob")) {
      ann.createStatement().execute("CREATE TABLE uploads (t text)");
      try (Connection uploading = connect(server, "ann")) {
        CopyIn copy =
            uploading.unwrap(PGConnection.class).getCopyAPI().copyIn("COPY uploads FROM STDIN");
        for (int i = 0; i < 50; i++) {
          copy.writeToCopy(new byte[8000], 0, 8000);
        }
        copy.flushCopy();
        Await.until("the upload takes ann's share", () -> !fits(ann, large));
        assertThat(fits(ann, "SELECT 1")).isTrue();
        assertThat(fits(bob, large)).isTrue();
      }
      Await.until("the upload has ended", () -> fits(ann, large));
    }
  }

  @Test
  void cursorsCountForTheirUserUntilTheyAreClosed() throws Exception {
    String declare = "DECLARE c%d CURSOR WITH HOLD FOR SELECT repeat('a', 300000)";
    try (WireServer server = group.withMemory(1_000_000, "ann", "bob");
        Connection ann = connect(server, "ann");
        Connection bob = connect(server, "bob")) {
      assertThat(fits(ann, declare.formatted(1)) && fits(ann, declare.formatted(2))).isTrue();
      assertThat(fits(ann, declare.formatted(3))).isFalse();
      assertThat(fits(bob, declare.formatted(1))).isTrue();
      assertThat(fits(bob, "CLOSE ALL") && fits(ann, "CLOSE c1")).isTrue();
      assertThat(fits(ann, declare.formatted(3))).isTrue();
    }
  }
}
