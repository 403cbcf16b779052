package dev.lockstep.fabric.takeover;

import com.google.protobuf.ByteString;
import dev.lockstep.fabric.RefusedException;
import dev.lockstep.fabric.block.BlockHeaders;
import dev.lockstep.fabric.block.Blocks;
import dev.lockstep.fabric.config.ChannelConfig;
import dev.lockstep.fabric.ledger.Ledger;
import dev.lockstep.fabric.ledger.LedgerReader;
import dev.lockstep.fabric.ledger.StoredBlock;
import dev.lockstep.fabric.verify.BlockVerifier;
import dev.lockstep.fabric.verify.BlockViolation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongConsumer;
import org.hyperledger.fabric.protos.common.Block;
import org.hyperledger.fabric.protos.common.BlockHeader;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Copies a chain into a folder of blocks. Each block is checked as a peer checks it: its place in
 * the chain, its data, and its signatures under the configuration before it. The genesis block is
 * taken on trust, so the caller must compare the last header with one that it trusts.
 */
@NullMarked
public final class ChainCopy {
  private final String channel;
  private final Path folder;
  private final LongConsumer progress;
  private @Nullable Ledger ledger;
  private @Nullable Tip tip;
  private boolean reachedTip;

  /**
   * The end of a chain.
   *
   * @param configBlock the newest configuration block
   */
  public record Tip(BlockHeader header, Block configBlock, ChannelConfig config) {
    /** Reads it from a folder of blocks, which may be in use. Nothing is verified. */
    public static Tip of(Path folder) throws IOException {
      StoredBlock[] last = new StoredBlock[2];
      LedgerReader.read(
          folder,
          block -> {
            last[0] = block;
            last[1] = block.config() || block.number() == 0 ? block : last[1];
          });
      if (last[0] == null) {
        throw new IOException(folder + " holds no block");
      }
      return of(Block.parseFrom(last[0].bytes()).getHeader(), Block.parseFrom(last[1].bytes()));
    }

    /** Loads the configuration. */
    public static Tip of(BlockHeader header, Block configBlock) throws IOException {
      try {
        return new Tip(header, configBlock, ChannelConfig.ofBlock(configBlock));
      } catch (RefusedException e) {
        throw new IOException("the newest configuration cannot be used: " + e.getMessage(), e);
      }
    }
  }

  private ChainCopy(String channel, Path folder, LongConsumer progress) {
    this.channel = channel;
    this.folder = folder;
    this.progress = progress;
  }

  /**
   * Copies what the folder lacks. The blocks that were checked stay there if this fails.
   *
   * @param progress hears the number of each stored block
   * @throws IOException with one sentence if the source fails or a block is not valid
   */
  public static Tip copy(BlockSource source, String channel, Path folder, LongConsumer progress)
      throws IOException {
    ChainCopy copy = new ChainCopy(channel, folder, progress);
    try {
      if (Files.exists(folder)) {
        copy.resume(Ledger.openExisting(channel, folder));
      }
      source.read(copy.tip == null ? 0 : copy.tip.header.getNumber(), copy::accept);
      if (copy.tip == null || !copy.reachedTip) {
        throw new IOException(
            copy.tip == null
                ? "the source has no blocks"
                : "the source ends before block " + copy.tip.header.getNumber() + " of " + folder);
      }
      return copy.tip;
    } finally {
      if (copy.ledger != null) {
        copy.ledger.close();
      }
    }
  }

  private void resume(Ledger opened) throws IOException {
    ledger = opened;
    Block last = Block.parseFrom(opened.block(opened.height() - 1).bytes());
    long lastConfig = opened.height() == 1 ? 0 : Blocks.lastConfigNumber(last);
    Block configBlock = Block.parseFrom(opened.block(lastConfig).bytes());
    tip = new Tip(last.getHeader(), configBlock, configOf(configBlock));
  }

  private void accept(Block block) throws IOException {
    long number = block.getHeader().getNumber();
    if (tip == null || ledger == null) {
      begin(block);
    } else if (!reachedTip && number >= 0 && number <= tip.header.getNumber()) {
      reachedTip = number == tip.header.getNumber();
      if (reachedTip && !block.getHeader().equals(tip.header)) {
        throw invalid(
            block, "it differs from the one in " + folder + ", which is of another chain");
      }
    } else {
      tip = after(tip, block);
      reachedTip = true;
      ledger.append(new StoredBlock(number, block.toByteArray(), Blocks.isConfig(block)));
      progress.accept(number);
    }
  }

  private void begin(Block block) throws IOException {
    List<ByteString> data = block.getData().getDataList();
    if (block.getHeader().getNumber() != 0) {
      throw invalid(block, "the source must begin with block 0");
    }
    if (!BlockHeaders.dataHash(data).equals(block.getHeader().getDataHash())) {
      throw invalid(block, "its data hash is not the hash of its data");
    }
    // No hash or signature covers this block's metadata, so it is written as configtxgen does.
    Block genesis = Blocks.assemble(block.getHeader(), data, 0, List.of());
    tip = new Tip(genesis.getHeader(), genesis, configOf(genesis));
    ledger = Ledger.open(channel, folder, genesis.toByteArray());
    reachedTip = true;
  }

  private Tip after(Tip before, Block block) throws IOException {
    List<BlockViolation> violations = BlockVerifier.verify(block, before.header, before.config);
    if (!violations.isEmpty()) {
      throw invalid(block, violations.get(0).reason());
    }
    Tip next =
        Blocks.isConfig(block)
            ? new Tip(block.getHeader(), block, configOf(block))
            : new Tip(block.getHeader(), before.configBlock, before.config);
    if (Blocks.lastConfigNumber(block) != next.configBlock.getHeader().getNumber()) {
      throw invalid(block, "its metadata does not name the last configuration block");
    }
    return next;
  }

  private ChannelConfig configOf(Block block) throws IOException {
    try {
      ChannelConfig config = ChannelConfig.ofBlock(block);
      if (!config.channelId().equals(channel)) {
        throw invalid(block, "it belongs to the channel " + config.channelId());
      }
      return config;
    } catch (RefusedException e) {
      throw invalid(block, String.valueOf(e.getMessage()));
    }
  }

  private IOException invalid(Block block, String reason) {
    return new IOException(
        "block %s cannot be taken into channel %s: %s"
            .formatted(Long.toUnsignedString(block.getHeader().getNumber()), channel, reason));
  }
}
