package dev.lockstep.fabric.ledger;

import dev.lockstep.fabric.RefusedException;
import dev.lockstep.fabric.block.Blocks;
import dev.lockstep.fabric.config.ChannelConfig;
import java.io.IOException;
import org.hyperledger.fabric.protos.common.Block;
import org.jspecify.annotations.NullMarked;

/** Reads the configurations of a stored chain. */
@NullMarked
public final class StoredConfigs {
  private StoredConfigs() {}

  /**
   * The configuration that is in force after a block.
   *
   * @throws IOException if it cannot be read or loaded
   */
  public static ChannelConfig after(Ledger ledger, long number) throws IOException {
    Block block = blockAfter(ledger, number);
    try {
      return ChannelConfig.ofBlock(block);
    } catch (RefusedException e) {
      throw new IOException(
          String.format(
              "the configuration in block %d of channel %s cannot be used: %s",
              block.getHeader().getNumber(), ledger.channel(), e.getMessage()),
          e);
    }
  }

  /**
   * The block with that configuration.
   *
   * @throws IOException if it cannot be read
   */
  public static Block blockAfter(Ledger ledger, long number) throws IOException {
    long lastConfig =
        number == 0 ? 0 : Blocks.lastConfigNumber(Block.parseFrom(ledger.block(number).bytes()));
    return Block.parseFrom(ledger.block(lastConfig).bytes());
  }
}
