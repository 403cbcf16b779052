package dev.lockstep.replica.execution;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.message.ClientId;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReadAccountsTest {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1000 * MILLI;
  private static final ClientId READER = new ClientId(0, 1);
  private static final ClientId OTHER = new ClientId(0, 2);

  private final ReadAccounts accounts = new ReadAccounts();
  private long now;

  private void read(ClientId client, long nanos, int bytes) {
    accounts.onRead(client, 1, bytes, now, now + nanos);
    now += nanos;
  }

  /** The share of a minute that readers get when each reads whenever it may. */
  private double share(List<ClientId> readers, long nanos, int bytes, Runnable meanwhile) {
    long end = now + 60 * SECOND;
    long used = 0;
    while (now < end) {
      long before = now;
      for (ClientId reader : readers) {
        meanwhile.run();
        if (accounts.delay(reader, now) == 0) {
          read(reader, nanos, bytes);
          used += nanos;
        }
      }
      if (now == before) {
        now += MILLI / 10;
      }
    }
    return used / (60.0 * SECOND);
  }

  private void otherWrites() {
    accounts.onWork(OTHER, now);
  }

  private static List<ClientId> identities(int count) {
    return IntStream.range(0, count).mapToObj(i -> new ClientId(1, i)).toList();
  }

  @Test
  void expensiveReaderGetsATenthWhileAnotherIdentityWrites() {
    assertThat(share(List.of(READER), 5 * MILLI, 0, this::otherWrites)).isBetween(0.095, 0.105);
  }

  @Test
  void writerWithLongRoundTripsIsProtectedToo() {
    Runnable twiceASecond = () -> accounts.onWork(OTHER, now - now % (SECOND / 2));
    assertThat(share(List.of(READER), 5 * MILLI, 0, twiceASecond)).isBetween(0.095, 0.105);
  }

  @Test
  void cheapReadsOfAnotherIdentityCountAsWork() {
    assertThat(share(List.of(READER), 5 * MILLI, 0, () -> read(OTHER, 0, 0)))
        .isBetween(0.095, 0.105);
  }

  @Test
  void resultBytesCountAsTime() {
    int bytes = (int) (4 * MILLI / ReadAccounts.NANOS_PER_BYTE);
    assertThat(share(List.of(READER), MILLI, bytes, this::otherWrites)).isBetween(0.019, 0.021);
  }

  @Test
  void manyExpensiveReadersGetHalfTogether() {
    assertThat(share(identities(40), 5 * MILLI, 0, this::otherWrites)).isBetween(0.48, 0.52);
  }

  @Test
  void identityThatIsAloneNeverWaitsEvenIfItAlsoWrites() {
    assertThat(share(List.of(READER), 5 * MILLI, 0, () -> accounts.onWork(READER, now)))
        .isGreaterThan(0.999);
  }

  @Test
  void expensiveReadersWithoutOtherWorkUseAllOfTheTime() {
    assertThat(share(identities(3), 5 * MILLI, 0, () -> {})).isGreaterThan(0.97);
  }

  @Test
  void cheapReadsNeverWait() {
    assertThat(share(List.of(READER), 15_000, 1024, this::otherWrites)).isGreaterThan(0.999);
  }

  @Test
  void eachCommandOfABundleHasItsFreeTime() {
    accounts.onRead(READER, 32, 0, 0, 32 * ReadAccounts.FREE_NANOS);
    assertThat(accounts.size()).isZero();
  }

  @Test
  void cheapReaderDoesNotWaitForTheDebtOfOthers() {
    share(identities(40), 5 * MILLI, 0, this::otherWrites);
    read(READER, 1000, 8);
    assertThat(accounts.delay(READER, now)).isZero();
  }

  @Test
  void pauseInTheMiddleOfOneReadCausesNoWait() {
    otherWrites();
    read(READER, 80 * MILLI, 0);
    otherWrites();
    assertThat(accounts.delay(READER, now)).isZero();
  }

  @Test
  void timeUsedWhileAloneLeavesOnlyTheDebtOfTheLastRead() {
    share(List.of(READER), 5 * MILLI, 0, () -> {});
    otherWrites();
    assertThat(accounts.delay(READER, now)).isBetween(44 * MILLI, 45 * MILLI);
  }

  @Test
  void waitEndsWhenTheOthersGoQuietAndIsBoundedOtherwise() {
    otherWrites();
    read(READER, 60 * SECOND, 0);
    otherWrites();
    assertThat(accounts.delay(READER, now)).isEqualTo(ReadAccounts.ACTIVE_NANOS);
    now += ReadAccounts.MAX_WAIT_NANOS - 1;
    otherWrites();
    assertThat(accounts.delay(READER, now)).isEqualTo(1);
  }

  @Test
  void paidAccountsAreForgotten() {
    identities(100).forEach(client -> read(client, MILLI, 0));
    assertThat(accounts.size()).isEqualTo(100);
    now += 2 * SECOND;
    read(READER, MILLI, 0);
    assertThat(accounts.size()).isEqualTo(1);
  }
}
