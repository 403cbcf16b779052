package dev.lockstep.network;

import static dev.lockstep.network.Guests.BURST_NANOS;
import static dev.lockstep.network.Guests.PART;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class GuestsTest {
  private static final long MILLI = 1_000_000;

  private long now = -5;
  private long ran;
  private final Guests guests = new Guests(null, () -> now, () -> ran);

  /** Works for so long; returns whether the guest must go. */
  private boolean work(long nanos) {
    guests.begin();
    ran += nanos;
    now += nanos;
    return guests.end();
  }

  @Test
  void thereAreFewPlaces() {
    for (int i = 0; i < Guests.MOST; i++) {
      assertThat(guests.admit()).isTrue();
    }
    assertThat(guests.admit()).isFalse();
    guests.leave();
    assertThat(guests.admit()).isTrue();
  }

  @Test
  void whoKeepsToThePartStaysAndWhoTakesMoreGoes() {
    for (int i = 0; i < 100_000; i++) {
      assertThat(work(MILLI)).isFalse();
      now += (PART - 1) * MILLI;
    }
    long before = ran;
    while (!work(MILLI)) {
      assertThat(ran - before).isLessThan(2 * BURST_NANOS);
    }
    assertThat(ran - before).isGreaterThanOrEqualTo(BURST_NANOS);
  }

  @Test
  void aQuietHourSavesNothingUp() {
    now += 3_600_000 * MILLI;
    assertThat(work(BURST_NANOS + MILLI)).isTrue();
  }

  @Test
  void timeInWhichOthersHadTheProcessorIsNotTheirs() {
    guests.begin();
    now += 100 * BURST_NANOS;
    assertThat(guests.end()).isFalse();
  }

  @Test
  void workWithinWorkCountsOnce() {
    guests.begin();
    assertThat(work(BURST_NANOS)).isFalse();
    assertThat(guests.end()).isFalse();
    assertThat(work(MILLI)).isTrue();
  }

  @Test
  void toConnectAnewGivesNoNewBurst() {
    work(BURST_NANOS + MILLI);
    assertThat(guests.admit()).isFalse();
    now += PART * BURST_NANOS;
    assertThat(guests.admit()).isTrue();
  }
}
