package dev.lockstep.protocol.replica.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.message.Message.FetchPiece;
import dev.lockstep.protocol.port.Checkpoint;
import dev.lockstep.protocol.replica.PartFixture;
import org.junit.jupiter.api.Test;

/** When checkpoints are taken, and what goes because of them. */
class CheckpointsTest {
  private final CheckpointParts parts = new CheckpointParts();
  private final Checkpoints checkpoints = parts.checkpoints;

  /** What storage was told to drop since the last look. */
  private String dropped() {
    parts.facts.asked.removeIf(each -> each.startsWith("snapshot"));
    String dropped = String.join(", ", parts.facts.asked);
    parts.facts.asked.clear();
    return dropped;
  }

  /**
   * The log goes when the newer of two is durable, and not before; then the third drives one out.
   */
  @Test
  void twoAreKeptAndTheLogBelowTheOlderGoes() {
    parts.takeUpTo(10);
    parts.deliverUpTo(30);
    assertThat(dropped()).isEmpty();
    parts.finish();
    assertThat(dropped()).isEqualTo("truncate 11");
    parts.takeUpTo(50);
    assertThat(dropped()).isEqualTo("release 10, truncate 31");
  }

  /** Others may lack the last W, and nobody else could prove the state to them (F29). */
  @Test
  void theLastDecisionsStayHoweverCloseTheCheckpointsAre() {
    parts.takeUpTo(30);
    dropped();
    parts.facts.deliverUpTo(31);
    parts.schedule.onDelivered(31, 0, 0);
    checkpoints.onDelivered(31, true);
    checkpoints.onExecuted(31);
    parts.finish();
    assertThat(dropped()).isEqualTo("release 10, truncate " + (32 - PartFixture.W));
  }

  @Test
  void aSlowDiskSkipsTheNext() {
    parts.deliverUpTo(40);
    assertThat(parts.facts.stored).extracting(Checkpoint::instance).containsExactly(10L);
    parts.finish();
    parts.deliverUpTo(50);
    assertThat(parts.facts.stored).extracting(Checkpoint::instance).containsExactly(50L);
  }

  /** One that somebody reads stays, and so does the log that leads on from it. */
  @Test
  void whatIsReadStays() {
    parts.takeUpTo(30);
    parts.server.onFetchPiece(3, new FetchPiece(10, 0));
    dropped();
    parts.takeUpTo(50);
    assertThat(dropped()).isEmpty();
    parts.facts.at(60_000_000);
    parts.takeUpTo(70);
    assertThat(dropped()).isEqualTo("release 10, release 30, truncate 51");
  }

  /**
   * Who has taken it needs the decisions after it to prove its state: they stay while it lacks
   * them, however many checkpoints are taken meanwhile. But not for ever.
   */
  @Test
  void soDoesTheLogThatProvesWhatWasRead() {
    parts.takeUpTo(30);
    parts.server.onFetchPiece(3, new FetchPiece(10, 0));
    long next = 50;
    for (; parts.facts.log.firstStored() == 11; next += 20) {
      parts.facts.at(parts.facts.clock.now() + 5_000_000);
      checkpoints.onStatus(3, 10);
      parts.takeUpTo(next);
    }
    assertThat(next).isBetween(200L, 300L);
    assertThat(dropped()).contains("release 30, release 50, release 70").contains("release 10");
  }

  /** Trace F93. A peer that installs a state asks only for offers. A liar may do so for ever. */
  @Test
  void theLogStaysForALimitedTimeWhileItsReaderAsksForOffers() {
    parts.takeUpTo(30);
    parts.server.onFetchPiece(3, new FetchPiece(10, 0));
    repeatFor(50, () -> parts.server.onFetchOffers(3));
    parts.takeUpTo(50);
    assertThat(parts.facts.log.firstStored()).isEqualTo(11);
    repeatFor(5, () -> parts.server.onFetchOffers(3));
    parts.takeUpTo(70);
    assertThat(parts.facts.log.firstStored()).isEqualTo(51);
  }

  @Test
  void aPeerThatAsksForOffersKeepsOnlyWhatItReadLast() {
    parts.takeUpTo(30);
    parts.server.onFetchPiece(2, new FetchPiece(10, 0));
    parts.server.onFetchPiece(3, new FetchPiece(10, 0));
    parts.server.onFetchPiece(3, new FetchPiece(30, 0));
    repeatFor(10, () -> parts.server.onFetchOffers(3));
    parts.takeUpTo(70);
    assertThat(parts.facts.log.firstStored()).isEqualTo(31);
  }

  /** The next truncation would drop everything up to the checkpoint that is now the newest. */
  @Test
  void theLogStaysUntilItsReaderHasPassedTheNewestCheckpoint() {
    parts.takeUpTo(30);
    parts.server.onFetchPiece(3, new FetchPiece(10, 0));
    parts.takeUpTo(50);
    repeatFor(10, () -> parts.server.onStatus(3, 49));
    parts.takeUpTo(70);
    assertThat(parts.facts.log.firstStored()).isEqualTo(11);
    repeatFor(10, () -> parts.server.onStatus(3, 70));
    parts.takeUpTo(90);
    assertThat(parts.facts.log.firstStored()).isEqualTo(71);
  }

  @Test
  void aPeerThatInstallsDoesNotDisplaceTheCheckpointThatAnotherFetches() {
    parts.takeUpTo(30);
    parts.server.onFetchPiece(3, new FetchPiece(10, 0));
    dropped();
    repeatFor(10, () -> parts.server.onFetchOffers(3));
    parts.server.onFetchPiece(2, new FetchPiece(30, 0));
    parts.takeUpTo(70);
    assertThat(dropped()).isEqualTo("release 10");
  }

  @Test
  void theLogOutlastsAPauseOfItsReaderButNotItsDeath() {
    parts.takeUpTo(30);
    parts.server.onFetchPiece(3, new FetchPiece(10, 0));
    parts.server.onStatus(3, 10);
    parts.facts.advance(20_000_000);
    parts.takeUpTo(50);
    assertThat(parts.facts.log.firstStored()).isEqualTo(11);
    parts.facts.advance(10_000_000);
    parts.takeUpTo(70);
    assertThat(parts.facts.log.firstStored()).isEqualTo(51);
  }

  @Test
  void theLogInMemoryLearnsWhenAHoldBeginsAndEnds() {
    parts.takeUpTo(30);
    parts.server.onFetchPiece(3, new FetchPiece(10, 0));
    parts.server.onFetchPiece(2, new FetchPiece(30, 0));
    assertThat(parts.facts.log.firstHeld()).isEqualTo(11);
    parts.facts.advance(10_000_000);
    parts.takeUpTo(50);
    assertThat(parts.facts.log.firstHeld()).isEqualTo(Long.MAX_VALUE);
  }

  /** Trace F95. */
  @Test
  void aLiarGainsNoTimeByPausingBetweenItsQuestions() {
    parts.takeUpTo(30);
    for (long next = 50; next <= 170; next += 20) {
      parts.facts.advance(10_000_000);
      parts.server.onFetchPiece(3, new FetchPiece(10, 0));
      parts.takeUpTo(next);
    }
    assertThat(parts.facts.log.firstStored()).isEqualTo(151);
  }

  private void repeatFor(int seconds, Runnable question) {
    for (int i = 0; i < seconds; i++) {
      parts.facts.at(parts.facts.clock.now() + 1_000_000);
      question.run();
    }
  }

  /**
   * The answer for a state that was given up must not pass for one of another state that has
   * reached the same instance meanwhile.
   */
  @Test
  void theAnswerForAForgottenStateCountsForNothing() {
    parts.deliverUpTo(10);
    checkpoints.forget();
    assertThat(checkpoints.isTaking()).isTrue();
    parts.deliverUpTo(30);
    assertThat(parts.facts.stored).hasSize(1);
    parts.finish();
    assertThat(dropped()).isEqualTo("release 10");
    assertThat(checkpoints.isTaking()).isFalse();
    assertThat(checkpoints.kept()).isEmpty();
  }

  /** Its hash is wanted to compare it with others, and a start must not find it. */
  @Test
  void aStateThatIsNotProvedIsKeptByNobody() {
    parts.facts.voice.setTentative(true);
    parts.deliverUpTo(10);
    assertThat(parts.facts.stored).isEmpty();
    parts.facts.deliverUpTo(11);
    parts.schedule.onDelivered(11, 0, 0);
    checkpoints.onDelivered(11, true);
    checkpoints.onExecuted(11);
    var stored = parts.facts.stored.get(0);
    assertThat(
            checkpoints.onTaken(
                stored, CheckpointHead.manifestOfOwn(stored, CheckpointParts.PIECE)))
        .isNotNull();
    assertThat(checkpoints.kept()).isEmpty();
  }

  @Test
  void anExtraOneAsksForEmptyBatchesAndIsKept() {
    checkpoints.extra().takeFrom(3);
    assertThat(parts.facts.peers.highestWish()).isEqualTo(3);
    parts.deliverUpTo(3);
    parts.finish();
    assertThat(checkpoints.extra().pin(3)).isTrue();
    assertThat(checkpoints.extra().isBusy()).isFalse();
    assertThat(parts.facts.peers.highestWish()).isZero();
  }

  @Test
  void aPeerGetsFewHashesAndCannotPreventACheckpoint() {
    for (int instance : new int[] {3, 6, 9}) {
      assertThat(checkpoints.extra().hashFor(3, instance)).isTrue();
      parts.deliverUpTo(instance + 1);
      parts.finish();
      assertThat(checkpoints.extra().hashAt(instance)).isNotNull();
    }
    assertThat(dropped()).isEqualTo("release 3, release 6, release 9");
    parts.deliverUpTo(11);
    parts.finish();
    assertThat(checkpoints.keptOrNull(11)).as("for the turn at 10").isNotNull();
    assertThat(checkpoints.extra().hashFor(3, 29)).isFalse();
    parts.takeUpTo(30);
    assertThat(checkpoints.extra().hashFor(3, 35)).isTrue();
  }
}
