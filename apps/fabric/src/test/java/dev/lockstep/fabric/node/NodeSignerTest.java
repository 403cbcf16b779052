package dev.lockstep.fabric.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.lockstep.fabric.Cases;
import dev.lockstep.fabric.Samples;
import dev.lockstep.fabric.block.BlockHeaders;
import dev.lockstep.fabric.block.Blocks;
import dev.lockstep.fabric.config.ChannelConfig;
import dev.lockstep.fabric.msp.SigningIdentity;
import dev.lockstep.fabric.verify.BlockVerifier;
import java.util.List;
import org.hyperledger.fabric.protos.common.BlockHeader;
import org.hyperledger.fabric.protos.common.MetadataSignature;
import org.junit.jupiter.api.Test;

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
}
