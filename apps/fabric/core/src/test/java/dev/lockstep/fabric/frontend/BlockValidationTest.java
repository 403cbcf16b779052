package dev.lockstep.fabric.frontend;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.lockstep.fabric.Cases;
import dev.lockstep.fabric.Samples;
import dev.lockstep.fabric.TestEnvelope;
import dev.lockstep.fabric.block.BlockHeaders;
import dev.lockstep.fabric.block.BlockSigner;
import dev.lockstep.fabric.block.Blocks;
import dev.lockstep.fabric.follow.ChainFollower;
import dev.lockstep.fabric.follow.NodeIdentity;
import dev.lockstep.fabric.follow.NodeSource;
import dev.lockstep.fabric.ledger.Ledger;
import dev.lockstep.fabric.ledger.StoredBlock;
import dev.lockstep.fabric.msp.SigningIdentity;
import dev.lockstep.fabric.verify.ChainVerifier;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.security.PublicKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.hyperledger.fabric.protos.common.Block;
import org.hyperledger.fabric.protos.common.BlockHeader;
import org.hyperledger.fabric.protos.orderer.DeliverResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A frontend keeps only blocks that the BlockValidation policy of a BFT channel accepts. */
@Tag("integration")
class BlockValidationTest {
  private static final String CHANNEL = "fifth";
  private static final int BLOCKS = 5;

  @TempDir Path folder;
  private final ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor();
  private final List<BlockHeader> headers =
      new ArrayList<>(List.of(Cases.genesis(CHANNEL).getHeader()));
  private final List<ByteString> data =
      List.of(TestEnvelope.message(CHANNEL, 10).signedBy(Samples.user("User1", 1)).toByteString());
  private final SigningIdentity renewed = Cases.renewedOrderer();
  private final List<NodeIdentity> identities = new ArrayList<>(Samples.nodes());
  private final List<NodeSource> lenders = new CopyOnWriteArrayList<>();
  private FrontendChannel channel;
  private ChainFollower follower;

  BlockValidationTest() throws Exception {
    for (int number = 1; number <= BLOCKS; number++) {
      headers.add(BlockHeaders.next(number, BlockHeaders.hash(headers.get(number - 1)), data));
    }
    Map<ByteString, PublicKey> keys = new HashMap<>(identities.get(0).keys());
    keys.putAll(NodeIdentity.of(0, renewed).keys());
    identities.set(0, new NodeIdentity(0, keys));
  }

  @AfterEach
  void close() throws IOException {
    follower.close();
    executor.shutdownNow();
    channel.ledger().close();
  }

  private Block block(long number, BlockSigner... signers) {
    BlockHeader header = headers.get((int) number);
    return Blocks.assemble(
        header,
        data,
        0,
        Stream.of(signers).map(each -> each.sign(header, Blocks.signedValue(0))).toList());
  }

  private static BlockSigner usual(int node) {
    return BlockSigner.withCertificate(Samples.orderer(node + 1));
  }

  /** A node that is silent until it is started. */
  private final class Node implements NodeSource {
    private final int id;
    private final LongFunction<Block> blocks;
    private final CompletableFuture<Void> started = new CompletableFuture<>();

    Node(int id, BlockSigner signer) {
      this(id, number -> block(number, signer));
    }

    Node(int id, LongFunction<Block> blocks) {
      this.id = id;
      this.blocks = blocks;
    }

    Node start() {
      started.complete(null);
      return this;
    }

    @Override
    public int node() {
      return id;
    }

    @Override
    public Stream open(String channel, long from, boolean headersOnly, Listener listener) {
      return new Stream() {
        private long next = from;

        @Override
        public void request(int messages) {
          long number = next++;
          if (number <= BLOCKS) {
            byte[] message =
                DeliverResponse.newBuilder().setBlock(blocks.apply(number)).build().toByteArray();
            started.thenRunAsync(() -> listener.onMessage(message), executor);
          }
        }

        @Override
        public void cancel() {}
      };
    }
  }

  private Ledger ledger() throws IOException {
    return Ledger.open(CHANNEL, folder, Cases.bytes(CHANNEL + "/genesis.block").toByteArray());
  }

  /** Follows the first three nodes, and returns the fourth, which is not started yet. */
  private Node follow(BlockSigner first) throws IOException {
    Node last = new Node(3, usual(3));
    channel = new FrontendChannel(ledger(), -1, () -> {}, () -> lenders);
    List<NodeSource> nodes =
        List.of(
            new Node(0, first).start(),
            new Node(1, usual(1)).start(),
            new Node(2, usual(2)).start(),
            last);
    follower = new ChainFollower(CHANNEL, nodes, identities, 3, channel, executor, reason -> {});
    return last;
  }

  private void assertPeersAcceptAll() throws Exception {
    Await.until("all blocks are here", () -> channel.next() == BLOCKS + 1);
    ChainVerifier verifier = new ChainVerifier(Cases.genesis(CHANNEL));
    for (int number = 1; number <= BLOCKS; number++) {
      assertThat(verifier.append(Block.parseFrom(channel.ledger().block(number).bytes())))
          .isEmpty();
    }
  }

  @Test
  void aSignatureByConsenterNumberCounts() throws Exception {
    follow(BlockSigner.withNumber(renewed, 1));
    assertPeersAcceptAll();
  }

  @Test
  void aQuorumThatPeersWouldNotCountIsNotEnough() throws Exception {
    Node last = follow(BlockSigner.withCertificate(renewed));
    channel.whenCaughtUp(BLOCKS + 1).get(2, TimeUnit.MINUTES);
    assertThat(channel.next())
        .as("blocked, and not keeping the frontend from starting")
        .isEqualTo(1);
    last.start();
    assertPeersAcceptAll();
  }

  @Test
  void aNodeCannotSignAsAnotherConsenter() throws Exception {
    Node last = follow(BlockSigner.withNumber(renewed, 4));
    channel.whenCaughtUp(BLOCKS + 1).get(2, TimeUnit.MINUTES);
    assertThat(channel.next()).isEqualTo(1);
    last.start();
    assertPeersAcceptAll();
  }

  @Test
  void missingSignaturesAreBorrowedAndForgedOnesAreNot() throws Exception {
    lenders.add(new Node(4, usual(0))); // silent
    lenders.add(new Node(5, number -> block(1, usual(0))).start()); // right for block 1 only
    lenders.add(
        new Node(
                6,
                number ->
                    block(number).toBuilder().setMetadata(block(1, usual(0)).getMetadata()).build())
            .start());
    lenders.add(new Node(7, number -> block(number).toBuilder().clearMetadata().build()).start());
    follow(BlockSigner.withCertificate(renewed));

    Await.until("the first block is here", () -> channel.next() > 1);
    channel.whenCaughtUp(BLOCKS + 1).get(2, TimeUnit.MINUTES);
    assertThat(channel.next()).isEqualTo(2);

    lenders.add(new Node(8, number -> block(number, usual(1), usual(2), usual(3))).start());
    assertPeersAcceptAll();
  }

  @Test
  void storedBlocksThatPeersRefuseAreCompleted() throws Exception {
    byte[] good;
    try (Ledger ledger = ledger()) {
      for (int number = 1; number <= BLOCKS; number++) {
        BlockSigner first = number == 3 ? BlockSigner.withCertificate(renewed) : usual(0);
        ledger.append(
            new StoredBlock(number, block(number, first, usual(1), usual(2)).toByteArray(), false));
      }
      good = ledger.block(2).bytes();
    }
    follow(BlockSigner.withCertificate(renewed)).start();
    assertPeersAcceptAll();
    assertThat(channel.ledger().block(2).bytes()).isEqualTo(good);
    assertThat(folder).isDirectoryContaining("glob:**/blocks-from-3-*.old");
  }
}
