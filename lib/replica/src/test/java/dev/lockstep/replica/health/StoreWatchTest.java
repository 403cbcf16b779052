package dev.lockstep.replica.health;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class StoreWatchTest {
  private static final long GIB = 1L << 30;

  @Test
  void warnsWhileTheDiskStillHasRoom() {
    assertThat(StoreWatch.spaceWarnings(0, 10 * GIB, 80 * GIB)).isEmpty();
    assertThat(StoreWatch.spaceWarnings(10 * GIB, 10 * GIB, 40 * GIB)).isEmpty();
    assertThat(StoreWatch.spaceWarnings(0, 10 * GIB, 29 * GIB))
        .singleElement()
        .asString()
        .contains("may grow by 10240 MiB");
    assertThat(StoreWatch.spaceWarnings(10 * GIB, 0, 30 * GIB))
        .singleElement()
        .asString()
        .contains("too little to fetch");
    assertThat(StoreWatch.spaceWarnings(GIB, 129 * GIB, Long.MAX_VALUE))
        .singleElement()
        .asString()
        .contains("above 128 GiB");
  }
}
