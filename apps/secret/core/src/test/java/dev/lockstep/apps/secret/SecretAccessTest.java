package dev.lockstep.apps.secret;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.CallKind;
import dev.lockstep.api.Enrolment;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.protocol.view.AccessRule;
import dev.lockstep.testkit.AccessTable;
import dev.lockstep.testkit.LocalCluster;
import dev.lockstep.testkit.TestContexts;
import dev.lockstep.testkit.TestHost;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(300)
class SecretAccessTest {
  private final LocalCluster<SecretService> cluster =
      LocalCluster.hosting(1, 0, SecretService::new).managed().start();
  private final SecretClient admin = new SecretClient(cluster.client(), Duration.ZERO);

  @AfterEach
  void end() {
    cluster.close();
  }

  @Test
  void eachRoleMayDoOnlyItsOwn() {
    cluster.client().invokeOrdered(DirectSecrets.put(1, 1).toByteArray());
    AccessTable<Operation> table =
        new AccessTable<>(
            cluster, () -> List.of(admin.quota().usage(), admin.history(DirectSecrets.NAME)));
    for (Operation operation : Operation.values()) {
      String[] roles =
          switch (operation) {
            case LIST, PROTECTIONS -> new String[0];
            case PUT, WRITE, DELETE, GRANT, REVOKE -> new String[] {"writer"};
            case READ, DESCRIBE, HISTORY, EVENTS, REFUSALS, CREATION ->
                new String[] {"writer", "reader"};
            case RESUME, RESUMED, DECIDE, RULES -> new String[] {"writer", "reader", "monitor"};
          };
      byte[] command = DirectSecrets.command(operation).toByteArray();
      table.check(operation, CallKind.ORDERED, command, roles);
      table.check(operation, CallKind.UNORDERED, command, roles);
    }
    table.check(Operation.READ, CallKind.DIRECT, ShareQueries.KEY_QUERY, "writer", "reader");
  }

  @Test
  void creatingANameAndSeeingAnothersSecretNeedTheirRights() throws Exception {
    ServiceProxy writer = cluster.enrol("bob", Access.WRITER);
    writer.invokeOrdered(DirectSecrets.put(1, 1).toByteArray());
    assertThat(admin.list()).isEmpty();

    AccessRule rule =
        new AccessRule(AccessRule.role("team"), List.of("create"), AccessRule.unescaped("nn"));
    Access access = cluster.config().access().and(List.of(rule));
    cluster.manager().change(now -> now.withAccess(access), 100);
    ServiceProxy team = cluster.enrol("carol", "team");
    team.invokeOrdered(DirectSecrets.put(1, 1).toByteArray());
    assertThat(admin.list()).hasSize(1);

    SecretClient bob = new SecretClient(writer, Duration.ZERO);
    assertThatThrownBy(() -> bob.history(DirectSecrets.NAME)).hasMessageContaining("may not read");
    new SecretClient(team, Duration.ZERO).grant(DirectSecrets.NAME, writer.id(), false);
    assertThat(bob.history(DirectSecrets.NAME)).hasSize(2);
  }

  @Test
  void aPrefixCannotBeReservedBesideThePolicy() {
    TestContexts contexts = new TestContexts();
    try (TestHost host = new TestHost(Map.of())) {
      SecretService service = new SecretService(host);
      contexts.upgrade(service, SecretService.VERSION);
      SecretDecision reserve =
          new SecretDecision(1, SecretDecision.Kind.RESERVE, "db/", 0, List.of());
      byte[] reply =
          service.executeOrdered(
              reserve.command().bytes(new byte[0]).toByteArray(),
              contexts.ordered(contexts.enrol(Enrolment.of("acme", "root", Access.ADMIN))));
      assertThat(new String(reply, UTF_8)).contains("lockstep grant");
    }
  }
}
