package dev.lockstep.fabric.follow;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.lockstep.fabric.Samples;
import dev.lockstep.fabric.block.BlockHeaders;
import dev.lockstep.fabric.block.Blocks;
import dev.lockstep.fabric.msp.SigningIdentity;
import java.util.List;
import org.hyperledger.fabric.protos.common.BlockHeader;
import org.hyperledger.fabric.protos.common.MetadataSignature;
import org.hyperledger.fabric.protos.common.SignatureHeader;
import org.junit.jupiter.api.Test;

class SignedHeaderTest {
  private static final BlockHeader HEADER = BlockHeaders.next(1, ByteString.EMPTY, List.of());
  private final SigningIdentity node = Samples.orderer(1);

  private SignedHeader signedWith(String trailer) {
    ByteString signer =
        SignatureHeader.newBuilder()
            .setCreator(node.serialized())
            .build()
            .toByteString()
            .concat(ByteString.fromHex(trailer));
    ByteString signed =
        Blocks.signedValue(0).concat(signer).concat(ByteString.copyFrom(BlockHeaders.der(HEADER)));
    MetadataSignature signature =
        MetadataSignature.newBuilder()
            .setSignatureHeader(signer)
            .setSignature(node.sign(signed.toByteArray()))
            .build();
    return SignedHeader.checkedOrNull(
        NodeIdentity.of(0, node), Blocks.assemble(HEADER, List.of(), 0, List.of(signature)));
  }

  @Test
  void aNodeCannotSpoilABlockWithAHeaderThatOnlyJavaParses() {
    assertThat(signedWith("")).isNotNull();
    assertThat(signedWith("18ffffffffffffffffff7f")).isNull();
  }
}
