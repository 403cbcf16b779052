package dev.lockstep.fabric.node;

import com.google.protobuf.ByteString;
import dev.lockstep.fabric.block.Blocks;
import dev.lockstep.fabric.config.ChannelConfig;
import dev.lockstep.fabric.follow.BlockPolicy;
import dev.lockstep.fabric.ledger.Ledger;
import dev.lockstep.fabric.ledger.StoredBlock;
import dev.lockstep.fabric.ledger.StoredConfigs;
import dev.lockstep.fabric.msp.Identity;
import dev.lockstep.fabric.msp.SigningIdentity;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.hyperledger.fabric.protos.common.Block;
import org.hyperledger.fabric.protos.common.Metadata;
import org.hyperledger.fabric.protos.common.MetadataSignature;
import org.jspecify.annotations.NullMarked;

/**
 * Signs a stored block again when it is served, if peers would not count the stored signature and
 * would count a new one. That lets frontends complete blocks that a node signed under a certificate
 * which the channel did not name. Thread-safe.
 */
@NullMarked
final class Resigner implements Ledger.Amendment {
  private static final int CACHED_CONFIGS = 16;

  private final Ledger ledger;
  private final SigningIdentity identity;

  /** Later blocks were signed with this identity, in the best form. */
  private final long heightAtStart;

  private final Map<Long, ChannelConfig> configs = new ConcurrentHashMap<>();

  Resigner(Ledger ledger, SigningIdentity identity) {
    this.ledger = ledger;
    this.identity = identity;
    heightAtStart = ledger.height();
  }

  @Override
  public StoredBlock apply(StoredBlock stored) throws IOException {
    long number = stored.number();
    if (number == 0 || number >= heightAtStart) {
      return stored;
    }
    Block outline = Block.parseFrom(stored.withoutData());
    long lastConfig = Blocks.lastConfigNumber(outline);
    ChannelConfig config = configAfter(stored.config() ? number - 1 : lastConfig);
    Metadata signed = Metadata.parseFrom(outline.getMetadata().getMetadata(Blocks.SIGNATURES_SLOT));
    if (signed.getSignaturesList().stream().anyMatch(each -> counts(each, config))) {
      return stored;
    }
    MetadataSignature signature =
        NodeSigner.signerFor(identity, config)
            .sign(outline.getHeader(), Blocks.signedValue(lastConfig));
    if (!counts(signature, config)) {
      return stored;
    }
    List<ByteString> data = Block.parseFrom(stored.bytes()).getData().getDataList();
    Block block = Blocks.assemble(outline.getHeader(), data, lastConfig, List.of(signature));
    return new StoredBlock(number, block.toByteArray(), stored.config());
  }

  private static boolean counts(MetadataSignature signature, ChannelConfig config) {
    Identity signer = BlockPolicy.namedSignerOrNull(signature, config);
    return signer != null
        && (config.consenters().isEmpty()
            || config.consenters().stream()
                .map(consenter -> config.consenterOrNull(consenter.getId()))
                .anyMatch(consenter -> consenter != null && consenter.key().equals(signer.key())));
  }

  private ChannelConfig configAfter(long number) throws IOException {
    ChannelConfig config = configs.get(number);
    if (config == null) {
      config = StoredConfigs.after(ledger, number);
      if (configs.size() >= CACHED_CONFIGS) {
        configs.clear();
      }
      configs.put(number, config);
    }
    return config;
  }
}
