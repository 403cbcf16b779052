package dev.lockstep.fabric.node;

import dev.lockstep.fabric.RefusedException;
import dev.lockstep.fabric.block.BlockSigner;
import dev.lockstep.fabric.block.Blocks;
import dev.lockstep.fabric.config.ChannelConfig;
import dev.lockstep.fabric.msp.Identity;
import dev.lockstep.fabric.msp.SigningIdentity;
import java.util.List;
import org.hyperledger.fabric.protos.common.Block;
import org.hyperledger.fabric.protos.common.Consenter;
import org.jspecify.annotations.NullMarked;

/**
 * Signs the blocks of one channel for a node. The signature carries the node's certificate, which
 * all frontends understand. If a BFT channel names another certificate for the node's key, peers
 * would not count that signature, so it carries the consenter number instead.
 */
@NullMarked
final class NodeSigner {
  private final SigningIdentity identity;
  private BlockSigner signer;
  private volatile ChannelConfig config;

  /** Starts with the configuration that the next block is validated against. */
  NodeSigner(SigningIdentity identity, ChannelConfig config) {
    this.identity = identity;
    this.config = config;
    signer = signerFor(identity, config);
  }

  /**
   * The signer of the next block. Called for each block in order, by one thread at a time. A
   * configuration block is still validated against the configuration before it.
   *
   * @throws RefusedException if the block holds a configuration that cannot be loaded
   */
  BlockSigner next(OrderedBlock block) throws RefusedException {
    BlockSigner current = signer;
    if (block.isConfig()) {
      Block whole = Blocks.assemble(block.header(), block.data(), block.lastConfig(), List.of());
      ChannelConfig after = ChannelConfig.ofBlock(whole);
      signer = signerFor(identity, after);
      config = after;
    }
    return current;
  }

  /** The configuration after the last block. For any thread. */
  ChannelConfig config() {
    return config;
  }

  static BlockSigner signerFor(SigningIdentity identity, ChannelConfig config) {
    for (Consenter consenter : config.consenters()) {
      Identity named = config.consenterOrNull(consenter.getId());
      if (named != null
          && named.hasKey(identity.certificate().getPublicKey())
          && !named.certificate().equals(identity.certificate())) {
        return BlockSigner.withNumber(identity, consenter.getId());
      }
    }
    return BlockSigner.withCertificate(identity);
  }
}
