package dev.lockstep.apps.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.DiskReserve;
import dev.lockstep.testkit.TestHost;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DiskReserveTest {
  private static final byte[] DELETE = Tally.bytes("delete");
  private static final byte[] PUT = Tally.bytes("put");

  private static final class Deleting extends Tally implements DiskReserve {
    @Override
    public boolean mayUseReserve(byte[] command) {
      return Arrays.equals(command, DELETE);
    }
  }

  @Test
  void theServiceDecidesOnItsCommands() {
    Ledger ledger = Ledger.around(new TestHost(Map.of()), new Deleting());
    assertThat(List.of(DELETE, Operation.CALL.with(DELETE))).allMatch(ledger::mayUseReserve);
    assertThat(List.of(PUT, Operation.CALL.with(PUT))).noneMatch(ledger::mayUseReserve);
  }

  @Test
  void theLedgerAddsOnlyWhatMakesNoEntry() {
    Ledger ledger = Ledger.around(new TestHost(Map.of()), new Tally());
    assertThat(
            List.of(
                Operation.SIZE.withNumbers(),
                Operation.QUOTA.withNumbers(),
                Operation.SET_QUOTA.withNumbers(1, 1)))
        .allMatch(ledger::mayUseReserve);
    assertThat(List.of(DELETE, Operation.APPEND.with(new byte[Merkle.HASH_BYTES])))
        .noneMatch(ledger::mayUseReserve);
  }
}
