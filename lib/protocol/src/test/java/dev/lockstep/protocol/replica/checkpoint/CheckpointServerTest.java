package dev.lockstep.protocol.replica.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Message.FetchPiece;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.replica.PartFixture;
import dev.lockstep.protocol.replica.facts.Cost;
import org.junit.jupiter.api.Test;

/** What others can have of this replica's checkpoints, each within its own budget. */
class CheckpointServerTest {
  private final CheckpointParts parts = new CheckpointParts();
  private final PartFixture facts = parts.facts;
  private final CheckpointServer server = parts.server;

  private Message.ReplicaMessage lastSent() {
    return facts.sent.get(facts.sent.size() - 1).message();
  }

  @Test
  void whatIsOfferedCanBeHadAndItsPiecesFitItsHash() {
    parts.takeUpTo(30);
    server.onFetchOffers(3);
    Message.Offers offers = (Message.Offers) lastSent();
    assertThat(offers.offers()).extracting(Message.Offer::instance).containsExactly(10L, 30L);
    server.onFetchPiece(3, new FetchPiece(30, FetchPiece.MANIFEST));
    Message.ManifestOf given = (Message.ManifestOf) lastSent();
    assertThat(given.manifest().hash()).isEqualTo(offers.offers().get(1).hash());
    assertThat(given.certificates()).hasSize(PartFixture.W);
    for (int piece = 0; piece < given.manifest().size(); piece++) {
      server.onFetchPiece(3, new FetchPiece(30, piece));
      Bytes bytes = ((Message.Piece) lastSent()).bytes();
      assertThat(Digest.hash(bytes.array())).isEqualTo(given.manifest().piece(piece));
    }
  }

  /** Whoever asks must hear at once that it has to look elsewhere. */
  @Test
  void whatIsGoneIsAnsweredWithNothing() {
    parts.takeUpTo(10);
    server.onFetchPiece(3, new FetchPiece(9, 0));
    server.onFetchPiece(3, new FetchPiece(10, 1_000));
    server.onFetchPiece(3, new FetchPiece(10, -2));
    assertThat(facts.sent)
        .hasSize(3)
        .allMatch(sent -> ((Message.Piece) sent.message()).bytes().length() == 0);
  }

  /** A piece is not refused for want of budget, only later; but questions are not piled up. */
  @Test
  void whoHadItsShareWaitsAndIsServedThen() {
    parts.takeUpTo(10);
    facts.costs.charge(3, Cost.ANSWERED_BYTES, 8 << 20);
    for (int i = 0; i < 9; i++) {
      server.onFetchPiece(3, new FetchPiece(10, 0));
    }
    assertThat(facts.sent).isEmpty();
    assertThat(facts.counted).containsOnlyOnce(Event.OVER_BUDGET);
    server.onFetchPiece(2, new FetchPiece(10, 0));
    assertThat(facts.sent).extracting(PartFixture.Sent::to).containsExactly(2);

    facts.at(2_000_000);
    assertThat(server.nextDeadline()).isLessThan(2_000_000);
    server.onTime();
    assertThat(facts.sent).hasSize(9);
    assertThat(server.nextDeadline()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void whoHadACheckpointHasItAgainMoreSlowly() {
    parts.takeUpTo(10);
    for (int i = 0; i < 4_000; i++) {
      server.onFetchPiece(3, new FetchPiece(10, 0));
      facts.advance(1_000);
      server.onTime();
    }
    assertThat(facts.sent).hasSize(4_000);
    facts.costs.givenAgain(3, 16 << 20);
    for (int i = 0; i < 4_000; i++) {
      server.onFetchPiece(3, new FetchPiece(10, 0));
      facts.advance(1_000);
      server.onTime();
    }
    // 4 MiB a second at 16 KiB each.
    assertThat(facts.sent).hasSizeBetween(4_500, 5_500);
  }

  /** It may have been released while storage read it. */
  @Test
  void whatStorageReadForACheckpointThatIsGoneIsDropped() {
    parts.takeUpTo(10);
    server.onRead(3, 9, 0, new Bytes(new byte[1]));
    assertThat(facts.sent).isEmpty();
    server.onRead(3, 10, 0, new Bytes(new byte[1]));
    assertThat(facts.sent).hasSize(1);
  }
}
