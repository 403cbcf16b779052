package dev.lockstep.apps.shards;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.services.command.QuotaClient;
import dev.lockstep.services.kv.KeyValueService;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class DiskReserveTest {
  private final Shard service = Shard.around(new KeyValueService());

  @Test
  void rangesMayLeaveButNotArrive() {
    assertThat(Operation.values())
        .filteredOn(each -> each.access() != Operation.Access.DIRECT)
        .filteredOn(each -> !service.mayUseReserve(each.with(new byte[0])))
        .containsExactly(
            Operation.CALL, Operation.EXPECT, Operation.ADOPT, Operation.CALL_IN_TENURE);
  }

  @Test
  void theServiceDecidesOnItsCommands() {
    byte[] put = {KeyValueCommand.FORMAT, 1};
    byte[] delete = {KeyValueCommand.FORMAT, 2};
    assertThat(service.mayUseReserve(Operation.CALL.with(put))).isFalse();
    assertThat(service.mayUseReserve(Operation.CALL.with(delete))).isTrue();
    assertThat(
            service.mayUseReserve(
                new QuotaClient.Change(KeyValueCommand.FORMAT, 1, OptionalLong.empty())
                    .statement()))
        .isTrue();
  }
}
