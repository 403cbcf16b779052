package dev.lockstep.sql.server.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class FingerprintsTest {
  private final Fingerprints own = new Fingerprints();

  private static byte[] executed(long position, long checksum) {
    Fingerprints peer = new Fingerprints();
    peer.onExecuted(position, checksum);
    peer.onExecuted(position + 5, 0);
    return peer.encode();
  }

  @Test
  void oneLyingPeerRaisesNoAlarm() {
    own.onExecuted(1024, 1);
    own.compare(List.of(executed(1024, 2), executed(1024, 1), new byte[] {1, 2, 3}), 1);
    assertThat(own.differ()).isFalse();
  }

  @Test
  void aDifferenceIsShownUntilAllTablesAreFoundEqual() {
    own.onExecuted(1024, 1);
    own.compare(List.of(executed(1024, 2), executed(1024, 3)), 1);
    own.onExecuted(1025, 4);
    own.compare(List.of(own.encode(), own.encode()), 1);
    assertThat(own.differ()).isTrue();
    own.onVerified(1026, 5);
    own.compare(List.of(own.encode(), own.encode()), 1);
    assertThat(own.differ()).isFalse();
  }
}
