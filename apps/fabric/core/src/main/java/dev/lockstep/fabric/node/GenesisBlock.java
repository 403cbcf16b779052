package dev.lockstep.fabric.node;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.lockstep.fabric.RefusedException;
import dev.lockstep.fabric.config.ChannelConfig;
import dev.lockstep.fabric.config.PeerRules;
import dev.lockstep.fabric.consortium.Proposal;
import org.hyperledger.fabric.protos.common.Block;
import org.jspecify.annotations.NullMarked;

/** The first block of a channel that an operator wants to add. */
@NullMarked
public record GenesisBlock(ChannelConfig config, Proposal.AddChannel proposal) {
  /**
   * Checks a block.
   *
   * @throws RefusedException if it is no genesis block, or peers could not load its configuration
   */
  public static GenesisBlock of(ByteString bytes) throws RefusedException {
    Block block;
    try {
      block = Block.parseFrom(bytes);
    } catch (InvalidProtocolBufferException e) {
      throw new RefusedException("the file is not a block; configtxgen makes genesis blocks", e);
    }
    ChannelConfig config = ChannelConfig.ofBlock(block);
    if (block.getHeader().getNumber() != 0) {
      throw new RefusedException(
          "it is block "
              + block.getHeader().getNumber()
              + ", not a genesis block. A new node gets all channels by itself, and 'lockstep"
              + " fabric takeover' continues the chain of another ordering service");
    }
    PeerRules.checkGenesis(config);
    return new GenesisBlock(config, new Proposal.AddChannel(bytes, block.getHeader()));
  }
}
