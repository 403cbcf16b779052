package dev.lockstep.apps.secret;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.services.command.QuotaClient;
import dev.lockstep.services.command.Remote;
import dev.lockstep.testkit.TestHost;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class DiskReserveTest {
  @Test
  void allButPutsAndGrantsMayUseIt() {
    SecretService service = new SecretService(new TestHost(Map.of()));
    assertThat(Operation.values())
        .filteredOn(
            each -> !service.mayUseReserve(Remote.command(Operation.FORMAT, each).toByteArray()))
        .containsExactly(Operation.PUT, Operation.GRANT, Operation.WRITE);
    assertThat(
            service.mayUseReserve(
                new QuotaClient.Change(Operation.FORMAT, 1, OptionalLong.empty()).statement()))
        .isTrue();
  }
}
