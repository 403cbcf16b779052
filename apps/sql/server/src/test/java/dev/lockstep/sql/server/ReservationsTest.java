package dev.lockstep.sql.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.sql.server.engine.RowLock;
import java.util.List;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ReservationsTest {
  private static final long PATIENCE = Reservations.PATIENCE_NANOS;

  private final Reservations reservations = new Reservations();

  @BeforeEach
  void openThree() {
    LongStream.rangeClosed(1, 3).forEach(each -> reservations.open(key(each), key(each)));
  }

  private static TransactionKey key(long number) {
    return new TransactionKey(new UUID(1, 1), number);
  }

  private static RowLock row(long key) {
    return new RowLock("t", key, RowLock.Mode.WRITE);
  }

  private boolean takes(long transaction, int step, long row, long nanos) {
    return reservations.take(key(transaction), step, List.of(row(row)), nanos);
  }

  @Test
  void rowsPassToTheNextSnapshotAndEndWithIt() {
    takes(1, 0, 7, 0);
    reservations.open(key(9), key(1));
    reservations.open(key(9), key(9));

    assertThat(takes(2, 0, 7, 0)).isFalse();
    assertThat(takes(9, 0, 7, 0)).isTrue();
    reservations.release(key(9));
    assertThat(takes(2, 0, 7, 0)).isTrue();
  }

  @Test
  void anotherClientCannotInheritOrFreeThem() {
    takes(1, 0, 7, 0);
    TransactionKey stranger = new TransactionKey(new UUID(2, 2), 1);
    reservations.open(stranger, stranger);
    reservations.release(stranger);

    assertThat(takes(2, 0, 7, 0)).isFalse();
  }

  @Test
  void onlyASilentHolderLosesThem() {
    takes(1, 0, 7, 0);
    assertThat(takes(2, 0, 7, 10 * PATIENCE)).isFalse();
    takes(1, 1, 9, 10 * PATIENCE);

    assertThat(takes(2, 0, 7, 11 * PATIENCE)).isFalse();
    assertThat(takes(2, 0, 7, 12 * PATIENCE)).isTrue();
  }

  @Test
  void whoeverWouldCloseACircleGetsTheRow() {
    LongStream.rangeClosed(1, 3).forEach(each -> takes(each, 0, each, 0));
    assertThat(takes(1, 1, 2, 0)).isFalse();
    assertThat(takes(2, 1, 3, 0)).isFalse();
    assertThat(takes(1, 0, 1, 0)).as("a repeated step").isTrue();

    assertThat(takes(3, 1, 1, 0)).isTrue();
  }

  @Test
  void aRollbackToASavepointFreesOnlyTheRowsBetween() {
    List.of(1, 3, 5).forEach(step -> takes(1, step, step, 0));

    reservations.releaseBetween(key(1), 2, 4);

    assertThat(LongStream.of(1, 3, 5).filter(row -> takes(2, 0, row, 0))).containsExactly(3L);
  }

  @Test
  void sharedLocksWholeTablesAndOtherLevelsDoNotWait() {
    List<RowLock> locks = List.of(new RowLock("t", 7, RowLock.Mode.SHARE), row(RowLock.WHOLE));
    reservations.take(key(1), 0, locks, 0);

    assertThat(reservations.take(key(2), 0, locks, 0)).isTrue();
    assertThat(takes(3, 0, 7, 0)).isFalse();
    assertThat(takes(99, 0, 7, 0)).isTrue();
  }

  @Test
  void holdersAndTheirRowsAreBounded() {
    int rows = Reservations.ROWS_MAX;
    LongStream.rangeClosed(1, rows + 1).forEach(each -> takes(1, 0, each, 0));
    assertThat(takes(2, 0, rows, 0)).isFalse();
    assertThat(takes(2, 0, rows + 1, 0)).isTrue();

    LongStream.range(10, 10 + Reservations.HOLDERS_MAX)
        .forEach(each -> reservations.open(key(each), key(each)));

    assertThat(reservations.isOpen(key(1))).isFalse();
    assertThat(takes(10, 0, rows, 0)).isTrue();
  }
}
