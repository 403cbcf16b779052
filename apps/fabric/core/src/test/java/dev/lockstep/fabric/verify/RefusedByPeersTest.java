package dev.lockstep.fabric.verify;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.lockstep.fabric.Cases;
import dev.lockstep.fabric.Samples;
import dev.lockstep.fabric.block.BlockHeaders;
import dev.lockstep.fabric.block.BlockSigner;
import dev.lockstep.fabric.block.Blocks;
import java.util.List;
import org.hyperledger.fabric.protos.common.Block;
import org.hyperledger.fabric.protos.common.BlockHeader;
import org.hyperledger.fabric.protos.common.MetadataSignature;
import org.junit.jupiter.api.Test;

/** Well signed blocks that stop a real peer are rejected by the verifier. */
class RefusedByPeersTest {
  private static List<BlockRule> broken(String channel, ByteString envelope) throws Exception {
    Block genesis = Cases.genesis(channel);
    BlockHeader header =
        BlockHeaders.next(1, BlockHeaders.hash(genesis.getHeader()), List.of(envelope));
    MetadataSignature signature =
        BlockSigner.withCertificate(Samples.orderer(1)).sign(header, Blocks.signedValue(0));
    return new ChainVerifier(genesis)
        .append(Blocks.assemble(header, List.of(envelope), 0, List.of(signature))).stream()
            .map(BlockViolation::rule)
            .toList();
  }

  @Test
  void encodings() throws Exception {
    assertThat(broken("plain", Cases.bytes("plain/long-tag.envelope")))
        .containsExactly(BlockRule.TRANSACTIONS);
    assertThat(broken("plain", Cases.overflowingPayload("plain").toByteString()))
        .containsExactly(BlockRule.CHANNEL);
  }

  @Test
  void configurations() throws Exception {
    for (String channel : List.of("capv3", "noeps", "acls")) {
      assertThat(broken(channel, Cases.uncheckedConfig(channel)))
          .as(channel)
          .containsExactly(BlockRule.CONFIGURATION);
    }
    assertThat(broken("maintplus", Cases.uncheckedConfig("maintplus")))
        .as("only orderers refuse it")
        .isEmpty();
  }
}
