package dev.lockstep.fabric.frontend;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.lockstep.fabric.block.BlockHeaders;
import dev.lockstep.fabric.config.ConfigEnvelopes;
import dev.lockstep.fabric.config.ConfigUpdates;
import dev.lockstep.fabric.follow.CertifiedBlock;
import dev.lockstep.fabric.ledger.Ledger;
import dev.lockstep.fabric.sample.TestOrganizations;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.hyperledger.fabric.protos.common.Block;
import org.hyperledger.fabric.protos.common.BlockHeader;
import org.hyperledger.fabric.protos.common.Envelope;
import org.hyperledger.fabric.protos.orderer.ConsensusType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Peers may read in the maintenance of a takeover, once this service has added a block. */
class TakenOverReadersTest {
  @TempDir Path temp;
  private TestOrganizations organizations;
  private FrontendChannel channel;

  private boolean peersMayRead(Ledger ledger, Envelope update) throws Exception {
    Envelope wrapped =
        ConfigEnvelopes.wrap(
            ConfigUpdates.propose(channel.config(), update),
            organizations.orderer(0),
            Instant.now());
    List<ByteString> data = List.of(wrapped.toByteString());
    BlockHeader last = Block.parseFrom(ledger.block(ledger.height() - 1).bytes()).getHeader();
    BlockHeader header = BlockHeaders.next(ledger.height(), BlockHeaders.hash(last), data);
    channel.take(new CertifiedBlock(header, data, header.getNumber(), List.of()));
    return !channel.forReaders().isInMaintenance();
  }

  private boolean peersMayReadAfterAStart(Ledger ledger) throws Exception {
    StoredSignatures.markChecked(ledger);
    channel = new FrontendChannel(ledger, 1, () -> {}, List::of);
    return !channel.forReaders().isInMaintenance();
  }

  @Test
  void onlyFromTheFirstOwnBlockUntilThatMaintenanceEnds() throws Exception {
    organizations = new TestOrganizations(temp.resolve("crypto"), 4);
    byte[] genesis = organizations.genesis("one", List.of(0, 1, 2, 3)).toByteArray();
    ConsensusType.State closed = ConsensusType.State.STATE_MAINTENANCE;
    try (Ledger ledger = Ledger.open("one", temp.resolve("one"), genesis)) {
      channel = new FrontendChannel(ledger, -1, () -> {}, List::of);
      assertThat(peersMayRead(ledger, organizations.setState(channel.config(), closed))).isFalse();
      assertThat(peersMayReadAfterAStart(ledger)).isFalse();

      Envelope moved = organizations.setEndpoints(channel.config(), List.of(List.of("new:1")));
      assertThat(peersMayRead(ledger, moved)).isTrue();
      assertThat(peersMayReadAfterAStart(ledger)).isTrue();
      assertThat(channel.config().isInMaintenance()).isTrue();

      peersMayRead(
          ledger, organizations.setState(channel.config(), ConsensusType.State.STATE_NORMAL));
      assertThat(peersMayRead(ledger, organizations.setState(channel.config(), closed))).isFalse();
      assertThat(peersMayReadAfterAStart(ledger)).isFalse();
    }
  }
}
