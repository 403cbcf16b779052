package dev.lockstep.protocol.replica.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Message.Offer;
import dev.lockstep.protocol.replica.PartFixture;
import dev.lockstep.protocol.view.Views;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How long a checkpoint of others may take to come. */
class PaceTest {
  private static final long PATIENCE = 1_000;
  private static final long SECOND = 1_000_000;
  private static final Digest HASH = TransferParts.hash("a");

  private final TransferParts parts = new TransferParts(Views.byzantine(4, 1, PartFixture.W));
  private final Pace pace = new Pace(parts.facts.clock, parts.candidates, PATIENCE);
  private final Candidate candidate = new Candidate(1, 20, HASH);

  private void assertDueAfter(long micros) {
    pace.begin(candidate);
    parts.facts.advance(micros - 1);
    assertThat(pace.isTooSlow()).isFalse();
    parts.facts.advance(1);
    assertThat(pace.isTooSlow()).isTrue();
  }

  @Test
  void aMegabyteASecondIsEnough() {
    parts.candidates.onOffers(1, List.of(new Offer(20, HASH, 30L << 20)), instance -> true);
    assertDueAfter(16 * PATIENCE + 30 * SECOND);
  }

  /** All links may be slow. */
  @Test
  void whoFailedHasTwiceTheTime() {
    parts.candidates.onOffers(1, List.of(new Offer(20, HASH, 1)), instance -> true);
    assertDueAfter(16 * PATIENCE);
    parts.candidates.noteFailure(candidate);
    assertDueAfter(32 * PATIENCE);
    for (int i = 0; i < 20; i++) {
      parts.candidates.noteFailure(candidate);
    }
    assertDueAfter(16 * PATIENCE << 10);
  }
}
