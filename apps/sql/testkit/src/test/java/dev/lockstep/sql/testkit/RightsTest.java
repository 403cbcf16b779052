package dev.lockstep.sql.testkit;

import static dev.lockstep.sql.testkit.SessionTest.assertState;
import static dev.lockstep.sql.testkit.SessionTest.run;
import static dev.lockstep.sql.testkit.SessionTest.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.client.GroupGovernance;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.crypto.ClientAuthority;
import dev.lockstep.crypto.ClientCredentials;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.protocol.view.AccessRule;
import dev.lockstep.protocol.view.Organisation;
import dev.lockstep.sql.client.SqlClient;
import dev.lockstep.sql.client.SqlClientSettings;
import dev.lockstep.sql.client.SqlSession;
import dev.lockstep.sql.message.ExportRequest;
import dev.lockstep.sql.message.Isolation;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;

/** What each role may do through a session. */
@Timeout(600)
@Tag("integration")
@EnabledIf("dev.lockstep.sql.server.engine.PostgresServer#isInstalled")
class RightsTest {
  private static final List<String> ROLES = List.of("monitor", "reader", "writer", "admin");
  private static final String CONTENT =
      "SELECT (SELECT SUM(v) FROM t) + 1000 * (SELECT COUNT(*) FROM information_schema.tables WHERE LOWER(table_name) = 'u')";

  /** Each statement with the first of the {@link #ROLES} that may run it. */
  private static final List<Map.Entry<String, String>> STATEMENTS =
      List.of(
          Map.entry("SELECT v FROM t WHERE id = 1", "reader"),
          Map.entry("SELECT v FROM t WHERE id = 1 FOR UPDATE", "writer"),
          Map.entry("SELECT pg_advisory_xact_lock(1)", "writer"),
          Map.entry("SELECT nextval('s')", "writer"),
          Map.entry("UPDATE t SET v = v + 1", "writer"),
          Map.entry("INSERT INTO t VALUES (2, 1)", "writer"),
          Map.entry("CREATE TABLE u (id INT)", "admin"),
          Map.entry("/* a remark */ drop table u", "admin"));

  @Test
  void eachRoleMayDoOnlyItsOwn() throws Exception {
    try (LocalSqlCluster cluster = LocalSqlCluster.builder().size(1, 0).start()) {

      SqlSession admin = cluster.client().openSession();
      run(admin, "CREATE TABLE t (id INT, v INT)");
      run(admin, "CREATE SEQUENCE s");
      run(admin, "INSERT INTO t VALUES (1, 1)");

      SqlSession stranger = cluster.enrol().openSession();
      assertState("42501", () -> run(stranger, "SELECT 1"));
      for (String role : ROLES) {
        SqlSession session = cluster.enrol(role).openSession();
        for (boolean autoCommit : new boolean[] {true, false}) {
          session.setAutoCommit(autoCommit);
          for (Map.Entry<String, String> each : STATEMENTS) {
            if (ROLES.indexOf(role) >= ROLES.indexOf(each.getValue())) {
              run(session, each.getKey());
              session.commit();
              continue;
            }
            Object before = value(admin, CONTENT);
            assertThatThrownBy(() -> run(session, each.getKey()), "%s as %s", each.getKey(), role)
                .as("%s as %s", each.getKey(), role)
                .hasFieldOrPropertyWithValue("SQLState", "42501")
                .hasMessageContaining("lockstep grant");
            session.rollback();
            assertThat(value(admin, CONTENT)).isEqualTo(before);
          }
        }
      }

      SqlSession reader = cluster.enrol("reader").openSession();
      run(reader, ExportRequest.SEQUENCES);
      reader.setAutoCommit(false);
      reader.setIsolation(Isolation.READ_COMMITTED);
      reader.setSavepoint("a");
      assertThat(value(reader, CONTENT)).isEqualTo(value(admin, CONTENT));
      reader.commit();

      // The session still takes itself for a writer's, so only the replicas can stop it.
      SqlSession writer = cluster.enrol("writer").openSession();
      writer.setAutoCommit(false);
      run(writer, "UPDATE t SET v = 0");
      Object before = value(admin, CONTENT);
      cluster.changeAccess(access ->
          access.withRules(
              List.of(
                  AccessRule.of(AccessRule.role("admin"), "*"),
                  AccessRule.of(AccessRule.role("writer"), "read"))));
      assertState("42501", () -> run(writer, "UPDATE t SET v = 5"));
      assertThat(value(admin, CONTENT)).isEqualTo(before);
    }
  }

  @Test
  void anAdminThatIsRevokedOrExpiredOrHasLeftMayDoNothing() throws Exception {
    try (LocalSqlCluster cluster = LocalSqlCluster.builder().size(1, 0).start();
        ServiceProxy owner = cluster.proxy(Organisation.OWNER)) {
      SqlSession admin = cluster.client().openSession();
      run(admin, "CREATE TABLE t (id INT, v INT)");
      run(admin, "CREATE SEQUENCE s");
      run(admin, "INSERT INTO t VALUES (1, 1)");
      List<String> all = List.of(Access.ADMIN);
      ClientAuthority guests = ClientAuthority.generate("guests");
      cluster.changeAccess(access ->
          access.with(
              new Organisation(
                  "guests",
                  List.of(ClientAuthority.inView(guests.certificate())),
                  List.of(),
                  all)));
      ClientCredentials revoked = cluster.issue(null, ClientAuthority.LONG, all);
      List<SqlClient> outsiders = new ArrayList<>();
      for (ClientCredentials each :
          List.of(revoked, cluster.issue(guests, ClientAuthority.LONG, all))) {
        SqlClient client = cluster.newClient(SqlClientSettings.defaults(), each);
        run(client.openSession(), "UPDATE t SET v = v + 1");
        outsiders.add(client);
      }
      outsiders.add(
          cluster.newClient(
              SqlClientSettings.defaults(), cluster.issue(null, Duration.ofMinutes(-1), all)));
      Object before = value(admin, CONTENT);

      new GroupGovernance(owner).revoke(revoked.id(), Bytes.EMPTY);
      cluster.changeAccess(access -> access.without("guests"));

      ExecutorService threads = Executors.newCachedThreadPool();
      List<Callable<String>> attempts = new ArrayList<>();
      for (SqlClient client : outsiders) {
        for (boolean autoCommit : new boolean[] {true, false}) {
          for (Map.Entry<String, String> each : STATEMENTS) {
            String name = outsiders.indexOf(client) + ", " + autoCommit + ": " + each.getKey();
            attempts.add(() -> succeeds(client, autoCommit, each.getKey()) ? name : "");
          }
        }
      }
      for (Future<String> succeeded : threads.invokeAll(attempts)) {
        assertThat(succeeded.get()).isEmpty();
      }
      threads.shutdown();
      assertThat(value(admin, CONTENT)).isEqualTo(before);
    }
  }

  /** An outsider gets no connection, so most of its statements end with their timeout. */
  private static boolean succeeds(SqlClient client, boolean autoCommit, String sql) {
    try (SqlSession session = client.openSession()) {
      session.setTimeoutMillis(2_000);
      session.setAutoCommit(autoCommit);
      run(session, sql);
      return true;
    } catch (SQLException e) {
      return false;
    }
  }
}
