package dev.lockstep.apps.contract;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.services.command.QuotaClient;
import dev.lockstep.services.command.Remote;
import dev.lockstep.testkit.TestHost;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class DiskReserveTest {
  @Test
  void queriesAndManagersMayUseIt() {
    ContractService service = new ContractService(new TestHost(Map.of()));
    assertThat(Operation.values())
        .filteredOn(
            each -> !service.mayUseReserve(Remote.command(Operation.FORMAT, each).toByteArray()))
        .containsExactly(Operation.STORE, Operation.INSTANTIATE, Operation.EXECUTE, Operation.SEND);
    assertThat(
            service.mayUseReserve(
                new QuotaClient.Change(Operation.FORMAT, 1, OptionalLong.empty()).statement()))
        .isTrue();
  }
}
