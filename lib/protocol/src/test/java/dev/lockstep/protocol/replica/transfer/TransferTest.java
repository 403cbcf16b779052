package dev.lockstep.protocol.replica.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Manifest;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Message.Offer;
import dev.lockstep.protocol.port.Checkpoint;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.replica.PartFixture;
import dev.lockstep.protocol.replica.catchup.DecisionFetcher;
import dev.lockstep.protocol.replica.checkpoint.CheckpointHead;
import dev.lockstep.protocol.replica.checkpoint.Checkpoints;
import dev.lockstep.protocol.replica.checkpoint.ReplicatedState;
import dev.lockstep.protocol.replica.facts.Early;
import dev.lockstep.protocol.replica.facts.Handover;
import dev.lockstep.protocol.replica.transfer.TransferStatus.Phase;
import dev.lockstep.protocol.rules.ProgressRule;
import dev.lockstep.protocol.rules.TransferRule;
import dev.lockstep.protocol.state.CheckpointSchedule;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The whole way of a state from others, at replica 2 of four, and where it ends early. */
class TransferTest {
  private static final long INSTANCE = 10;
  private static final int PIECE = 1 << 10;

  /** A replica's facts with all that a state is made of. */
  private static final class Side {
    final PartFixture facts;
    final CheckpointSchedule schedule = new CheckpointSchedule(0, 1);
    final ReplicatedState state;
    final Checkpoints checkpoints;

    Side(int self) {
      facts = new PartFixture(self);
      state =
          new ReplicatedState(PartFixture.W, facts.log, facts.views, List.of(schedule), List.of());
      checkpoints =
          new Checkpoints(
              self,
              facts.views,
              facts.clock,
              facts.out,
              facts.log,
              facts.voice,
              facts.peers,
              state,
              facts,
              facts,
              facts,
              facts.view.codecLimits(),
              schedule,
              TransferRule.STANDARD,
              PIECE,
              1);
    }

    /** Delivers and takes the checkpoint of the last instance. */
    Checkpoint takeAt(long instance) {
      facts.deliverUpTo(instance);
      schedule.onDelivered(instance, 0, 0);
      checkpoints.onDelivered(instance, true);
      checkpoints.onExecuted(instance);
      return facts.stored.get(facts.stored.size() - 1);
    }
  }

  private final Side own = new Side(2);
  private final PartFixture facts = own.facts;
  private final Transfer transfer =
      new Transfer(
          2,
          facts.genesis,
          facts.views,
          facts.clock,
          facts.out,
          facts.log,
          facts.peers,
          facts.voice,
          own.checkpoints,
          new DecisionFetcher(
              2,
              facts.genesis,
              facts.views,
              facts.clock,
              facts.out,
              facts.log,
              facts.window,
              new Early(PartFixture.W, 4, facts.log),
              facts.pool,
              facts.timeouts,
              new Handover(
                  2, facts.views, facts.log, facts.peers, facts.voice, TransferRule.STANDARD),
              ProgressRule.STANDARD,
              50_000,
              PartFixture.PERIOD),
          new Adoption(own.state, facts.view.codecLimits(), facts, facts),
          facts.certificates,
          facts,
          TransferRule.STANDARD,
          facts.life,
          PartFixture.PERIOD,
          facts.timeouts.distances(),
          PartFixture.TIMEOUT,
          PIECE);

  private final Checkpoint theirs = new Side(1).takeAt(INSTANCE);
  private Manifest manifest;
  private Bytes state;

  @BeforeEach
  void begin() throws DecodeException {
    manifest = CheckpointHead.manifest(theirs, PIECE);
    state = CheckpointHead.state(theirs.head());
    for (int peer : facts.out.others()) {
      facts.peers.onStatus(peer, facts.status(0, true, 1_000));
    }
    transfer.onOutOfReach();
    assertThat(facts.takeSent()).containsExactly(new Message.FetchOffers());
  }

  private void offer(int from, Manifest offered) {
    Offer offer = new Offer(offered.instance(), offered.hash(), offered.bytes());
    transfer.onOffers(from, new Message.Offers(List.of(offer), 1_000, 1_000));
  }

  /** Those who have nothing say so, too: then everybody has answered. */
  private void offerFrom(Integer... peers) {
    for (int peer : facts.out.others()) {
      if (List.of(peers).contains(peer)) {
        offer(peer, manifest);
      } else {
        transfer.onOffers(peer, new Message.Offers(List.of(), 1_000, 1_000));
      }
    }
  }

  /** F86: replica 0 is dead, and the only source is shunned for a checkpoint that was gone. */
  @Test
  void afterACheckpointWasGoneOnlyFreshOffersAreChosen() {
    Message.FetchPiece question = new Message.FetchPiece(INSTANCE, Message.FetchPiece.MANIFEST);
    facts.voice.setTentative(true); // so that it does not wait for decisions instead
    answerWithoutReplica0();
    facts.advance(PartFixture.PERIOD);
    transfer.onTime();
    assertThat(facts.takeSent()).contains(question);
    transfer.onPiece(1, new Message.Piece(INSTANCE, Message.FetchPiece.MANIFEST, Bytes.EMPTY));
    answerWithoutReplica0();

    facts.advance(PartFixture.TIMEOUT + 1);
    transfer.onTime();
    assertThat(facts.takeSent()).doesNotContain(question);
    answerWithoutReplica0();
    assertThat(facts.takeSent()).contains(question);
  }

  private void answerWithoutReplica0() {
    facts.advance(1);
    offer(1, manifest);
    transfer.onOffers(3, new Message.Offers(List.of(), 1_000, 1_000));
  }

  /** Gives the checkpoint, whose service has no state, up to storage. */
  private void give() throws DecodeException {
    int source = facts.sent.get(0).to();
    transfer.onManifestOf(
        source,
        new Message.ManifestOf(
            manifest,
            CheckpointHead.decode(theirs.head(), facts.view.codecLimits()).certificates()));
    int from = facts.sent.get(facts.sent.size() - 1).to();
    assertThat(manifest.statePieces()).hasSize(1);
    transfer.onPiece(from, new Message.Piece(INSTANCE, 0, state));
  }

  private void install() throws DecodeException {
    give();
    transfer.onReceiving(INSTANCE, new BitSet());
    assertThat(facts.asked).containsExactly("receive 10", "install 10");
    assertThat(transfer.mayDeliver(INSTANCE + 1)).isFalse();
    transfer.onInstalled(INSTANCE, true);
  }

  @Test
  void aStateThatTwoHaveIsProvedAtOnce() throws DecodeException {
    offerFrom(1, 3);
    install();
    assertThat(facts.log.last()).isEqualTo(INSTANCE);
    assertThat(facts.asked).last().isEqualTo("publish 10");
    // Until the disk has it a crash would bring back what was before.
    assertThat(facts.voice.isTentative()).isTrue();
    transfer.onPublished(INSTANCE);
    assertThat(facts.voice.isTentative()).isFalse();
    assertThat(transfer.status().phase()).isEqualTo(Phase.NONE);
    assertThat(facts.counted).contains(Event.TRANSFER_DONE).doesNotContain(Event.TRANSFER_BLAMED);
  }

  /** One sender may have made it up: this replica says nothing until another one has the same. */
  @Test
  void aStateOfOneWaitsForASecondWitnessFurtherOn() throws DecodeException {
    offerFrom(1);
    install();
    assertThat(transfer.status().phase()).isEqualTo(Phase.PROVING);
    Checkpoint next = own.takeAt(12);
    offer(3, CheckpointHead.manifest(next, PIECE));
    assertThat(transfer.status().phase()).isEqualTo(Phase.PROVING);
    transfer.onHash(next, own.checkpoints.onTaken(next, CheckpointHead.manifestOfOwn(next, PIECE)));
    assertThat(transfer.status().phase()).isEqualTo(Phase.PUBLISHING);
    assertThat(facts.asked).last().isEqualTo("publish 12");
  }

  /**
   * RULES 26, F18: deliveries came after all, and this replica votes and answers again. A state
   * that comes late must not undo what it said.
   */
  @Test
  void deliveriesOvertakeAStateThatIsStillOnItsWay() throws DecodeException {
    offerFrom(1, 3);
    give();
    facts.deliverUpTo(INSTANCE);
    transfer.onDelivered();
    assertThat(transfer.status().phase()).isEqualTo(Phase.NONE);
    assertThat(facts.asked).containsExactly("receive 10", "release 10");
    transfer.onReceiving(INSTANCE, new BitSet());
    transfer.onInstalled(INSTANCE, true);
    assertThat(facts.voice.isTentative()).isFalse();
  }

  /** F89: only f+1 correct replicas that are further on could confirm a state. */
  @Test
  void deliveriesThatCatchUpBeforeACheckpointIsChosenEndTheTransfer() {
    for (int peer : facts.out.others()) {
      facts.peers.onStatus(peer, facts.status(0, true, INSTANCE - 1));
    }
    facts.deliverUpTo(INSTANCE - 1);
    transfer.onDelivered();
    offerFrom(1);
    assertThat(transfer.status().phase()).isEqualTo(Phase.NONE);
    assertThat(facts.takeSent()).isEmpty();
  }

  @Test
  void deliveriesFarBehindTheOthersDoNotEndIt() {
    facts.deliverUpTo(1);
    transfer.onDelivered();
    offerFrom(1);
    assertThat(transfer.status().phase()).isEqualTo(Phase.MANIFEST);
  }

  @Test
  void aFullDiskIsAReasonToLookForAnotherOne() throws DecodeException {
    offerFrom(1, 3);
    give();
    transfer.onReceiveFailed(INSTANCE);
    assertThat(transfer.status().phase()).isEqualTo(Phase.ASKING);
    assertThat(facts.asked).containsExactly("receive 10", "release 10");
    assertThat(facts.counted).doesNotContain(Event.TRANSFER_BLAMED);
  }

  /** Its claim covers every byte, so nobody else can have spoilt it. */
  @Test
  void whoClaimsAStateThatIsNoneIsBlamed() throws DecodeException {
    byte[] spoilt = state.array().clone();
    spoilt[0] ^= 1;
    state = new Bytes(spoilt);
    manifest = new Manifest(INSTANCE, spoilt.length, List.of(Digest.hash(spoilt)), 0, List.of());
    offerFrom(1);
    give();
    assertThat(facts.counted).contains(Event.TRANSFER_BLAMED);
    assertThat(transfer.status().phase()).isEqualTo(Phase.ASKING);
    assertThat(facts.asked).isEmpty();
  }
}
