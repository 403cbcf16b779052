package dev.lockstep.fabric.frontend;

import dev.lockstep.fabric.block.Blocks;
import dev.lockstep.fabric.config.ChannelConfig;
import dev.lockstep.fabric.follow.BlockPolicy;
import dev.lockstep.fabric.ledger.Ledger;
import dev.lockstep.fabric.ledger.StoredBlock;
import dev.lockstep.fabric.ledger.StoredConfigs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.hyperledger.fabric.protos.common.Block;
import org.hyperledger.fabric.protos.common.Metadata;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds stored blocks whose signatures do not satisfy the BlockValidation policy, as frontends of
 * earlier releases stored them. A file in the chain's folder records how far it is checked.
 */
@NullMarked
final class StoredSignatures {
  private static final Logger LOG = LoggerFactory.getLogger(StoredSignatures.class);
  private static final String CHECKED = "signatures-checked";
  private static final int PROGRESS_BLOCKS = 50_000;

  private StoredSignatures() {}

  /** Sets the chain aside from the first such block on, so that it is fetched again. */
  static void setAsideIncomplete(Ledger ledger) throws IOException {
    long from = checkedHeight(ledger);
    ChannelConfig config = null;
    for (long number = from; number < ledger.height(); number++) {
      config = config == null ? StoredConfigs.after(ledger, number - 1) : config;
      StoredBlock stored = ledger.block(number);
      Block block = Block.parseFrom(stored.bytes());
      Metadata signed = Metadata.parseFrom(block.getMetadata().getMetadata(Blocks.SIGNATURES_SLOT));
      if (BlockPolicy.refusalOrNull(block.getHeader(), signed, config) != null) {
        Path copy = ledger.setAsideFrom(number);
        LOG.warn(
            "channel {}: the signatures of stored block {} do not satisfy the BlockValidation policy."
                + " The chain is fetched again from there; {} can be deleted afterwards",
            ledger.channel(),
            number,
            copy);
        break;
      }
      if (stored.config()) {
        config = null;
      }
      if (number % PROGRESS_BLOCKS == 0) {
        LOG.info(
            "channel {}: checked the signatures of {} of {} blocks",
            ledger.channel(),
            number,
            ledger.height());
      }
    }
    markChecked(ledger);
  }

  /** Records that all blocks so far satisfy the policy. If the record is lost, all are checked. */
  static void markChecked(Ledger ledger) throws IOException {
    Files.writeString(ledger.folder().resolve(CHECKED), ledger.height() + "\n");
  }

  private static long checkedHeight(Ledger ledger) throws IOException {
    Path file = ledger.folder().resolve(CHECKED);
    String text = Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
    long height = text.matches("[1-9][0-9]{0,17}\n") ? Long.parseLong(text.strip()) : 1;
    return Math.min(height, ledger.height());
  }
}
