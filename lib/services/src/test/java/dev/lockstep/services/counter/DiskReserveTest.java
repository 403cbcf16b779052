package dev.lockstep.services.counter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.services.command.Remote;
import org.junit.jupiter.api.Test;

class DiskReserveTest {
  @Test
  void onlyAReadMayUseIt() {
    CounterService service = new CounterService();
    assertThat(CounterOperation.values())
        .filteredOn(each ->
            !service.mayUseReserve(Remote.command(CounterService.FORMAT, each).toByteArray()))
        .containsExactly(CounterOperation.ADD);
  }
}
