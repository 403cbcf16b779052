package dev.lockstep.fabric.takeover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.lockstep.fabric.Samples;
import dev.lockstep.fabric.block.BlockHeaders;
import dev.lockstep.fabric.block.BlockSigner;
import dev.lockstep.fabric.block.Blocks;
import dev.lockstep.fabric.follow.NodeSource;
import dev.lockstep.fabric.ledger.Ledger;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.hyperledger.fabric.protos.common.Block;
import org.hyperledger.fabric.protos.common.BlockHeader;
import org.hyperledger.fabric.protos.orderer.DeliverResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Chains that Fabric's orderers made are copied and checked. */
class HistoryTest {
  @TempDir Path folder;

  private static List<Block> recorded(String channel, int height) {
    return new ArrayList<>(
        IntStream.range(0, height)
            .mapToObj(number -> Samples.block("blocks/%s/%04d.pb".formatted(channel, number)))
            .toList());
  }

  private static BlockSource of(List<Block> blocks) {
    return (from, sink) -> {
      for (Block block : blocks) {
        sink.accept(block);
      }
    };
  }

  private ChainCopy.Tip stage(String channel, BlockSource source) throws IOException {
    return new History(folder).stage(channel, source, number -> {});
  }

  @Test
  void aCopyContinuesWhereItStoppedAndKeepsEveryByte() throws Exception {
    List<Block> chain = recorded("bft10", 33);
    History history = new History(folder);
    BlockHeader early = stage("bft10", of(chain.subList(0, 30))).header();
    List<Long> copied = new ArrayList<>();
    ChainCopy.Tip tip =
        history.stage(
            "bft10", BlockFolders.open(Samples.path("blocks/bft10"), "bft10"), copied::add);
    assertThat(copied).containsExactly(30L, 31L, 32L);
    assertThat(tip.configBlock().getHeader().getNumber()).isEqualTo(31);
    assertThat(history.adopt("bft10", early)).isFalse();
    assertThat(history.adopt("bft10", tip.header())).isTrue();
    try (Ledger ledger = history.open("bft10", tip.header())) {
      for (int number = 0; number < chain.size(); number++) {
        assertThat(ledger.block(number).bytes()).isEqualTo(chain.get(number).toByteArray());
      }
    }
  }

  @Test
  void aSourceThatIsBehindTheCopyIsRefused() throws Exception {
    stage("bft10", of(recorded("bft10", 4)));
    assertThatThrownBy(() -> stage("bft10", of(recorded("bft10", 3))))
        .hasMessageContaining("ends before block 3");
  }

  @Test
  void gapsChangedDataMissingSignaturesAndOtherChannelsAreRefused() {
    assertThatThrownBy(() ->
            stage("raftany10", BlockFolders.open(Samples.path("blocks/raftany10"), "raftany10")))
        .hasMessageContaining("block 126")
        .hasMessageContaining("follows number 17");
    assertThatThrownBy(() -> stage("raftsig10", of(recorded("raftsig10", 2))))
        .hasMessageContaining("BlockValidation");
    assertThatThrownBy(() -> stage("other", of(recorded("bft10", 1))))
        .hasMessageContaining("belongs to the channel bft10");
    List<Block> chain = recorded("bft10", 4);
    chain.set(2, chain.get(2).toBuilder().setData(chain.get(3).getData()).build());
    assertThatThrownBy(() -> stage("bft10", of(chain))).hasMessageContaining("data hash");
    assertThat(new History(folder).staged("bft10")).doesNotExist();
  }

  @Test
  void theLedgerOfARealOrdererIsRead() throws Exception {
    ChainCopy.Tip tip = stage("old", BlockFolders.open(Samples.path("ledger"), "old"));
    assertThat(tip.config().isInMaintenance()).isTrue();
    assertThat(tip.header()).isEqualTo(tip.configBlock().getHeader());
    byte[] whole = Files.readAllBytes(Samples.path("ledger/chains/old/blockfile_000000"));
    Path cut = Files.createDirectory(folder.resolve("cut"));
    Files.write(cut.resolve("blockfile_000000"), Arrays.copyOf(whole, whole.length - 1));
    assertThatThrownBy(() -> stage("old", BlockFolders.open(cut, "old")))
        .hasMessageContaining("ends within a block");
    assertThatThrownBy(() -> BlockFolders.open(folder, "old"))
        .hasMessageContaining("holds no blocks");
  }

  @Test
  void aNodeThatServesAnotherValidChainIsPassedOver() throws Exception {
    // Under the policy ANY Writers, one node's signature makes a block valid.
    List<Block> chain = recorded("raftany10", 3);
    List<ByteString> data = chain.get(1).getData().getDataList();
    BlockHeader header = BlockHeaders.next(2, BlockHeaders.hash(chain.get(1).getHeader()), data);
    BlockSigner signer = BlockSigner.withCertificate(Samples.orderer(1));
    Block forged =
        Blocks.assemble(header, data, 0, List.of(signer.sign(header, Blocks.signedValue(0))));
    NodeSource faulty = new Node(0, List.of(chain.get(0), chain.get(1), forged));
    BlockHeader tip = chain.get(2).getHeader();
    History history = new History(folder);
    assertThat(history.fetch("raftany10", tip, List.of(faulty))).isFalse();
    assertThat(history.has("raftany10")).isFalse();
    List<NodeSource> nodes =
        List.of(faulty, new Node(1, chain.subList(0, 1)), new Node(2, recorded("raftany10", 5)));
    assertThat(history.fetch("raftany10", tip, nodes)).isTrue();
    try (Ledger ledger = history.open("raftany10", tip)) {
      assertThat(ledger.height()).isEqualTo(3);
    }
    assertThatThrownBy(() -> history.open("raftany10", header))
        .hasMessageContaining("move it away");
  }

  @Test
  void aSlowOrThrowingNodeIsPassedOver() throws Exception {
    List<Block> chain = recorded("raftany10", 9);
    AtomicInteger sent = new AtomicInteger();
    Executor late = CompletableFuture.delayedExecutor(60, TimeUnit.MILLISECONDS);
    NodeSource slow =
        new Node(
            0,
            chain,
            task -> {
              sent.incrementAndGet();
              late.execute(task);
            });
    NodeSource throwing =
        new Node(
            1,
            chain,
            task -> {
              throw new IllegalStateException("unexpected");
            });
    BlockHeader tip = chain.get(8).getHeader();
    Duration patience = Duration.ofMillis(100);

    assertThat(
            new History(folder.resolve("a"))
                .fetch("raftany10", tip, List.of(slow, throwing, new Node(2, chain)), patience))
        .isTrue();
    assertThat(sent).hasValueLessThan(chain.size());

    assertThat(new History(folder.resolve("b")).fetch("raftany10", tip, List.of(slow), patience))
        .as("the only node is waited for")
        .isTrue();
  }

  private record Node(int node, List<Block> chain, Executor sender) implements NodeSource {

    Node(int node, List<Block> chain) {
      this(node, chain, Runnable::run);
    }

    @Override
    public Stream open(String channel, long from, boolean headersOnly, Listener listener) {
      return new Stream() {
        private int next = (int) from;

        @Override
        public void request(int messages) {
          if (next == chain.size()) {
            listener.onEnd("it is down");
          } else {
            byte[] message =
                DeliverResponse.newBuilder().setBlock(chain.get(next++)).build().toByteArray();
            sender.execute(() -> listener.onMessage(message));
          }
        }

        @Override
        public void cancel() {
          next = chain.size();
        }
      };
    }
  }
}
