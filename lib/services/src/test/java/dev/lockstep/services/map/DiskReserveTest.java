package dev.lockstep.services.map;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.services.command.QuotaClient;
import dev.lockstep.services.command.Remote;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class DiskReserveTest {
  @Test
  void allButWritesMayUseIt() {
    MapListService service = new MapListService();
    assertThat(MapOperation.values())
        .filteredOn(each ->
            !service.mayUseReserve(Remote.command(MapListService.FORMAT, each).toByteArray()))
        .containsExactly(
            MapOperation.PUT,
            MapOperation.PUT_IF_ABSENT,
            MapOperation.SET,
            MapOperation.PUT_ENTRY,
            MapOperation.SET_ENTRY);
    assertThat(
            service.mayUseReserve(
                new QuotaClient.Change(MapListService.FORMAT, 1, OptionalLong.empty()).statement()))
        .isTrue();
  }
}
