package dev.lockstep.fabric.frontend;

import com.google.protobuf.ByteString;
import dev.lockstep.fabric.RefusedException;
import dev.lockstep.fabric.block.BlockHeaders;
import dev.lockstep.fabric.block.Blocks;
import dev.lockstep.fabric.config.ChannelConfig;
import dev.lockstep.fabric.config.ConsensusKind;
import dev.lockstep.fabric.follow.BlockPolicy;
import dev.lockstep.fabric.follow.BorrowedSignatures;
import dev.lockstep.fabric.follow.CertifiedBlock;
import dev.lockstep.fabric.follow.ChainFollower;
import dev.lockstep.fabric.follow.NodeSource;
import dev.lockstep.fabric.ledger.Ledger;
import dev.lockstep.fabric.ledger.StoredConfigs;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.hyperledger.fabric.protos.common.Block;
import org.hyperledger.fabric.protos.common.BlockHeader;
import org.hyperledger.fabric.protos.common.Metadata;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One channel as a frontend has it: its chain, and the configuration at its end. A new
 * configuration is in force before its block can be read, so that whoever it shuts out does not get
 * that block any more.
 */
final class FrontendChannel implements ChainFollower.Target {
  private static final Logger LOG = LoggerFactory.getLogger(FrontendChannel.class);

  /** Three of the frontend's queries for the group's heights. */
  private static final long CURRENT_NANOS = TimeUnit.SECONDS.toNanos(15);

  private static final int MARK_BLOCKS = 1024;

  private final Ledger ledger;
  private final Runnable onConfig;
  private final BorrowedSignatures borrowed;

  /** Completed and replaced with each new configuration. Guarded by this. */
  private CompletableFuture<Void> nextConfig = new CompletableFuture<>();

  private volatile ChannelConfig config;
  private volatile ChannelConfig forReaders;

  /** Whether the maintenance in which the channel was taken over has lasted until now. */
  private boolean isMigrating;

  private BlockHeader newest;
  private volatile long currentAtNanos;

  /** Completed while the nodes' signatures do not suffice for the next block. */
  private volatile CompletableFuture<Void> blocked = new CompletableFuture<>();

  private final AppliedUpdates updates = new AppliedUpdates();
  private volatile Consumer<ByteString> onMessage = envelope -> {};

  /**
   * With the configuration at the end of the chain.
   *
   * @param takenOverAt the last block that another ordering service made; negative if none
   * @param onConfig called when another configuration is in force
   * @param lenders who may have signatures that the present nodes lack
   * @throws IOException if the chain cannot be read, or makes no sense
   */
  FrontendChannel(
      Ledger ledger, long takenOverAt, Runnable onConfig, Supplier<List<NodeSource>> lenders)
      throws IOException {
    borrowed = new BorrowedSignatures(ledger.channel(), lenders);
    this.ledger = ledger;
    this.onConfig = onConfig;
    StoredSignatures.setAsideIncomplete(ledger);
    newest = Block.parseFrom(ledger.block(ledger.height() - 1).bytes()).getHeader();
    config = StoredConfigs.after(ledger, newest.getNumber());
    isMigrating = takenOverAt >= 0 && isInMaintenanceSince(ledger, takenOverAt);
    forReaders =
        isMigrating && newest.getNumber() > takenOverAt ? config.withoutMaintenance() : config;
    updates.onConfig(StoredConfigs.blockAfter(ledger, newest.getNumber()));
    currentAtNanos = System.nanoTime();
  }

  private static boolean isInMaintenanceSince(Ledger ledger, long first) throws IOException {
    for (long number = ledger.height() - 1; number >= first; ) {
      if (!StoredConfigs.after(ledger, number).isInMaintenance()) {
        return false;
      }
      number = StoredConfigs.blockAfter(ledger, number).getHeader().getNumber() - 1;
    }
    return true;
  }

  /**
   * The configuration that decides who may read. Maintenance keeps from peers the blocks that an
   * abandoned migration would drop. This service's first block makes a takeover final, so peers may
   * read from then on. They thus have the new endpoints before transactions resume.
   */
  ChannelConfig forReaders() {
    return forReaders;
  }

  Ledger ledger() {
    return ledger;
  }

  ChannelConfig config() {
    return config;
  }

  /** Completes when the configuration has this sequence or a higher one. */
  synchronized CompletableFuture<Void> whenAt(long sequence) {
    if (config.sequence() >= sequence) {
      return CompletableFuture.completedFuture(null);
    }
    return nextConfig.thenCompose(any -> whenAt(sequence));
  }

  /** Names who gets each message of a BFT channel's further blocks. */
  void onMessages(Consumer<ByteString> watcher) {
    onMessage = watcher;
  }

  AppliedUpdates updates() {
    return updates;
  }

  /** A quorum of the nodes has just reported this height. */
  void onGroupHeight(long height) {
    if (ledger.height() >= height) {
      currentAtNanos = System.nanoTime();
    }
  }

  /** Whether the chain has lately grown or been as long as the group's. */
  boolean isCurrent() {
    return System.nanoTime() - currentAtNanos < CURRENT_NANOS;
  }

  /**
   * Completes when the chain has this height, or cannot grow because of its BlockValidation policy.
   * One such channel must not keep the frontend from serving the others.
   */
  CompletableFuture<Void> whenCaughtUp(long height) {
    CompletableFuture<Void> reached = new CompletableFuture<>();
    Runnable watcher =
        () -> {
          if (ledger.height() >= height) {
            reached.complete(null);
          } else {
            blocked.thenRun(() -> reached.complete(null));
          }
        };
    ledger.watch(watcher);
    watcher.run();
    return reached.whenComplete((done, failure) -> ledger.unwatch(watcher));
  }

  @Override
  public String refusalOrNull(CertifiedBlock block) {
    if (policyRefusalOrNull(borrowed.addTo(block)) == null) {
      return null;
    }
    borrowed.collect(block, config);
    return policyRefusalOrNull(borrowed.addTo(block));
  }

  private String policyRefusalOrNull(CertifiedBlock block) {
    Metadata signed =
        Metadata.newBuilder()
            .setValue(Blocks.signedValue(block.lastConfig()))
            .addAllSignatures(block.signatures())
            .build();
    return BlockPolicy.refusalOrNull(block.header(), signed, config);
  }

  @Override
  public void onBlocked(String reason) {
    LOG.error(
        "channel {}: block {} is not delivered, because the signatures of the nodes that are up do"
            + " not satisfy the BlockValidation policy: {}",
        ledger.channel(),
        ledger.height(),
        reason);
    blocked.complete(null);
  }

  @Override
  public long next() {
    return ledger.height();
  }

  @Override
  public boolean isWanted() {
    return true;
  }

  @Override
  public void take(CertifiedBlock next) throws IOException {
    CertifiedBlock certified = borrowed.addTo(next);
    BlockHeader header = certified.header();
    if (!header.getPreviousHash().equals(BlockHeaders.hash(newest))) {
      throw new IOException(
          "the nodes have signed a block that does not follow the newest one here; more of them"
              + " are faulty than the group tolerates, or this folder is of another chain");
    }
    Block block = certified.block();
    boolean isConfig = certified.lastConfig() == header.getNumber();
    if (isConfig) {
      try {
        ChannelConfig after = ChannelConfig.ofBlock(block);
        updates.onConfig(block);
        config = after;
        isMigrating &= after.isInMaintenance();
        forReaders = isMigrating ? after.withoutMaintenance() : after;
      } catch (RefusedException e) {
        throw new IOException("its configuration cannot be used: " + e.getMessage(), e);
      }
    }
    newest = header;
    currentAtNanos = System.nanoTime();
    blocked = new CompletableFuture<>();
    ledger.append(certified.stored());
    borrowed.onStored(header.getNumber());
    if (!isConfig && config.kind() == ConsensusKind.BFT) {
      certified.data().forEach(onMessage);
    }
    if (header.getNumber() % MARK_BLOCKS == 0) {
      StoredSignatures.markChecked(ledger);
    }
    if (isConfig) {
      onConfig.run();
      CompletableFuture<Void> reached;
      synchronized (this) {
        reached = nextConfig;
        nextConfig = new CompletableFuture<>();
      }
      reached.complete(null);
    }
  }
}
