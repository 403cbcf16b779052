package dev.lockstep.fabric.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.lockstep.fabric.Cases;
import dev.lockstep.fabric.Samples;
import dev.lockstep.fabric.block.BlockHeaders;
import dev.lockstep.fabric.block.BlockSigner;
import dev.lockstep.fabric.block.Blocks;
import dev.lockstep.fabric.config.ChannelConfig;
import dev.lockstep.fabric.ledger.Ledger;
import dev.lockstep.fabric.ledger.StoredBlock;
import dev.lockstep.fabric.msp.SigningIdentity;
import dev.lockstep.fabric.verify.BlockVerifier;
import java.nio.file.Path;
import java.util.List;
import org.hyperledger.fabric.protos.common.Block;
import org.hyperledger.fabric.protos.common.BlockHeader;
import org.hyperledger.fabric.protos.common.Metadata;
import org.hyperledger.fabric.protos.common.MetadataSignature;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeSignerTest {
  private static final BlockHeader HEADER = BlockHeaders.next(1, ByteString.EMPTY, List.of());

  private static MetadataSignature sign(SigningIdentity node, ChannelConfig config) {
    return NodeSigner.signerFor(node, config).sign(HEADER, Blocks.signedValue(0));
  }

  @Test
  void aRenewedCertificateStillCountsAsItsConsenter() throws Exception {
    ChannelConfig config = Cases.config("fifth");
    MetadataSignature signature = sign(Cases.renewedOrderer(), config);
    assertThat(
            BlockVerifier.signerOrNull(signature, Blocks.signedValue(0), HEADER, config)
                .certificate())
        .isEqualTo(Samples.orderer(1).certificate());
  }

  @Test
  void otherwiseTheSignatureCarriesTheCertificateAsEarlierReleasesExpect() throws Exception {
    assertThat(sign(Samples.orderer(1), Cases.config("fifth")).getSignatureHeader()).isNotEmpty();
    assertThat(sign(Cases.renewedOrderer(), Samples.config("raftsig10")).getSignatureHeader())
        .isNotEmpty();
  }

  @Test
  void aStoredSignatureThatDoesNotCountIsMadeAgainWhenItIsServed(@TempDir Path folder)
      throws Exception {
    SigningIdentity renewed = Cases.renewedOrderer();
    try (Ledger ledger =
        Ledger.open("fifth", folder, Cases.bytes("fifth/genesis.block").toByteArray())) {
      for (SigningIdentity signer : List.of(renewed, Samples.orderer(1))) {
        BlockHeader header = HEADER.toBuilder().setNumber(ledger.height()).build();
        MetadataSignature signature =
            BlockSigner.withCertificate(signer).sign(header, Blocks.signedValue(0));
        Block block =
            Blocks.assemble(
                header, List.of(ByteString.copyFromUtf8("data")), 0, List.of(signature));
        ledger.append(new StoredBlock(ledger.height(), block.toByteArray(), false));
      }
      ledger.amendWith(new Resigner(ledger, renewed));
      Block served = Block.parseFrom(ledger.served(1).bytes());
      MetadataSignature signature =
          Metadata.parseFrom(served.getMetadata().getMetadata(0)).getSignatures(0);
      assertThat(
              BlockVerifier.signerOrNull(
                      signature, Blocks.signedValue(0), HEADER, Cases.config("fifth"))
                  .certificate())
          .isEqualTo(Samples.orderer(1).certificate());
      assertThat(served.getData()).isEqualTo(Block.parseFrom(ledger.block(1).bytes()).getData());
      assertThat(ledger.served(2)).isEqualTo(ledger.block(2));
    }
  }
}
