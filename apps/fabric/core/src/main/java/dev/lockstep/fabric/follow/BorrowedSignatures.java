package dev.lockstep.fabric.follow;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.lockstep.fabric.block.Blocks;
import dev.lockstep.fabric.config.ChannelConfig;
import dev.lockstep.fabric.msp.Identity;
import dev.lockstep.fabric.verify.BlockVerifier;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.hyperledger.fabric.protos.common.Block;
import org.hyperledger.fabric.protos.common.Metadata;
import org.hyperledger.fabric.protos.common.MetadataSignature;
import org.hyperledger.fabric.protos.orderer.DeliverResponse;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds more signatures for a block that a quorum of the present nodes has signed. Peers check a
 * block against the consenters of its time, who may have retired since.
 *
 * <p>Lenders are not trusted. All are asked at once, and only valid signatures of the certified
 * header are used. No method waits. For one thread at a time.
 */
@NullMarked
public final class BorrowedSignatures {

  /** How many signatures of one stored block are examined. */
  private static final int MAX_SIGNATURES = 64;

  /** The streams are closed after so many blocks in a row that needed nothing. */
  private static final int IDLE_BLOCKS = 64;

  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final String channel;
  private final Supplier<List<NodeSource>> lenders;
  private final Map<NodeSource, Loan> loans = new HashMap<>();

  /** Valid signatures of the block with the number {@link #wanted}. */
  private final Map<Identity.Key, MetadataSignature> found = new LinkedHashMap<>();

  private long wanted = -1;

  /**
   * @param lenders asked only while signatures are missing
   */
  public BorrowedSignatures(String channel, Supplier<List<NodeSource>> lenders) {
    this.channel = channel;
    this.lenders = lenders;
  }

  /** The stream of one lender. */
  private static final class Loan implements NodeSource.Listener {
    private final Queue<byte[]> arrived = new ConcurrentLinkedQueue<>();
    private final long openedNanos = System.nanoTime();
    private final NodeSource.Stream stream;
    private long expected;
    private volatile boolean ended;

    Loan(NodeSource lender, String channel, long from) {
      expected = from;
      stream = lender.open(channel, from, true, this);
      stream.request(1);
    }

    @Override
    public void onMessage(byte[] message) {
      arrived.add(message);
    }

    @Override
    public void onEnd(String reason) {
      ended = true;
    }

    /** The block with this number when it has just arrived, else null. */
    @Nullable Block poll(long number) throws InvalidProtocolBufferException {
      while (expected <= number && !arrived.isEmpty()) {
        Block block = DeliverResponse.parseFrom(arrived.remove()).getBlock();
        if (block.getHeader().getNumber() != expected) {
          ended = true;
          return null;
        }
        stream.request(1);
        if (expected++ == number) {
          return block;
        }
      }
      return null;
    }

    boolean isSpent() {
      return ended && System.nanoTime() - openedNanos > RETRY_NANOS;
    }
  }

  /**
   * Asks for signatures of a block, and takes in those that have arrived. To be repeated until they
   * suffice.
   *
   * @param config in force before the block
   */
  public void collect(CertifiedBlock block, ChannelConfig config) {
    if (wanted != block.header().getNumber()) {
      wanted = block.header().getNumber();
      found.clear();
    }
    List<NodeSource> present = lenders.get();
    for (NodeSource lender : present) {
      Loan loan = loans.computeIfAbsent(lender, any -> new Loan(lender, channel, wanted));
      try {
        Block lent = loan.poll(wanted);
        if (lent != null && lent.getMetadata().getMetadataCount() > Blocks.SIGNATURES_SLOT) {
          examine(
              Metadata.parseFrom(lent.getMetadata().getMetadata(Blocks.SIGNATURES_SLOT)),
              block,
              config);
        }
      } catch (InvalidProtocolBufferException e) {
        loan.ended = true;
      }
    }
    new HashMap<>(loans)
        .forEach((lender, loan) -> {
          if (loan.isSpent() || !present.contains(lender)) {
            loan.stream.cancel();
            loans.remove(lender);
          }
        });
  }

  private void examine(Metadata lent, CertifiedBlock block, ChannelConfig config)
      throws InvalidProtocolBufferException {
    List<MetadataSignature> signatures = lent.getSignaturesList();
    for (MetadataSignature each :
        signatures.subList(0, Math.min(MAX_SIGNATURES, signatures.size()))) {
      if (block.signatures().contains(each)
          || found.containsValue(each)
          || !SignedHeader.hasUsualForm(each)) {
        continue;
      }
      Identity signer =
          BlockVerifier.signerOrNull(
              each, Blocks.signedValue(block.lastConfig()), block.header(), config);
      if (signer != null) {
        found.putIfAbsent(signer.key(), each);
      }
    }
  }

  /** The block with the signatures that were found for it. */
  public CertifiedBlock addTo(CertifiedBlock block) {
    if (wanted != block.header().getNumber()) {
      return block;
    }
    List<MetadataSignature> all =
        Stream.concat(block.signatures().stream(), found.values().stream()).distinct().toList();
    return new CertifiedBlock(block.header(), block.data(), block.lastConfig(), all);
  }

  /** The block with this number is stored. */
  public void onStored(long number) {
    if (number - wanted >= IDLE_BLOCKS) {
      loans.values().forEach(loan -> loan.stream.cancel());
      loans.clear();
    }
  }
}
