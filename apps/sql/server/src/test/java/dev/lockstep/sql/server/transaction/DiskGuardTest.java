package dev.lockstep.sql.server.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.replica.log.FreeSpace;
import org.junit.jupiter.api.Test;

class DiskGuardTest {
  private long freeMebibytes = 3640;
  private final DiskGuard guard = new DiskGuard(() -> freeMebibytes << 20);
  private final DiskGuard.Account account = guard.new Account();

  private boolean endsAfter(long mebibytes, boolean isRunning) {
    freeMebibytes -= mebibytes;
    guard.look();
    return account.charge(isRunning);
  }

  @Test
  void aTransactionMayTakeAThirdOfTheSpareSpaceInAllItsStatements() {
    assertThat(endsAfter(0, true)).isFalse();
    assertThat(endsAfter(500, true)).isFalse();
    assertThat(endsAfter(0, false)).isFalse();
    assertThat(endsAfter(500, true)).isFalse();
    assertThat(endsAfter(1, true)).isTrue();
    assertThat(endsAfter(0, true)).as("a statement that takes nothing").isFalse();
  }

  @Test
  void itPaysNeitherBetweenItsStatementsNorForWhatCameBack() {
    assertThat(endsAfter(0, true)).isFalse();
    assertThat(endsAfter(900, true)).isFalse();
    assertThat(endsAfter(-900, false)).isFalse();
    assertThat(endsAfter(2100, false)).isFalse();
    assertThat(endsAfter(300, true)).isFalse();
  }

  @Test
  void smallStatementsRunUntilTheDiskIsFull() {
    freeMebibytes = (FreeSpace.FLOOR_BYTES >> 20) + 32;
    assertThat(endsAfter(0, true)).isFalse();
    assertThat(endsAfter(32, true)).isFalse();
    assertThat(guard.isFull()).isFalse();
    assertThat(endsAfter(1, true)).isTrue();
    assertThat(guard.isFull()).isTrue();
  }
}
