package dev.lockstep.services.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.QuotaClient;
import dev.lockstep.services.command.Remote;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DiskReserveTest {
  private final KeyValueService service = new KeyValueService();

  @Test
  void allButWritesMayUseIt() {
    assertThat(KeyValueOperation.values())
        .filteredOn(each ->
            !service.mayUseReserve(Remote.command(KeyValueService.FORMAT, each).toByteArray()))
        .containsExactly(KeyValueOperation.PUT, KeyValueOperation.COMPARE_AND_SET);
    assertThat(
            service.mayUseReserve(
                new QuotaClient.Change(KeyValueService.FORMAT, 1, OptionalLong.empty())
                    .statement()))
        .isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCompareMayIfItDeletes(boolean deletes) {
    assertThat(
            List.of(
                compare(Expectation.Kind.ABSENT),
                compare(Expectation.Kind.VALUE).text("old"),
                compare(Expectation.Kind.VERSION).i64(7)))
        .map(start -> deletes ? start.flag(false) : start.flag(true).text("new"))
        .map(command -> service.mayUseReserve(command.toByteArray()))
        .containsOnly(deletes);
  }

  private static ByteWriter compare(Expectation.Kind kind) {
    return Remote.command(KeyValueService.FORMAT, KeyValueOperation.COMPARE_AND_SET)
        .text("key")
        .u8(kind.ordinal());
  }

  @Test
  void otherBytesMayNot() {
    assertThat(
            List.of(
                new byte[0],
                new byte[] {KeyValueService.FORMAT},
                new byte[] {KeyValueService.FORMAT, 99},
                new byte[2]))
        .noneMatch(service::mayUseReserve);
  }
}
