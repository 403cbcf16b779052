package dev.lockstep.fabric.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.lockstep.fabric.Samples;
import dev.lockstep.fabric.block.BlockHeaders;
import dev.lockstep.fabric.ledger.Ledger;
import dev.lockstep.fabric.ledger.StoredBlock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import jdk.jfr.Event;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.hyperledger.fabric.protos.common.Block;
import org.hyperledger.fabric.protos.common.BlockHeader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BlockWriterTest {
  private static final String CHANNEL = "raftsig10";

  @TempDir Path folder;
  private final List<Long> missing = new CopyOnWriteArrayList<>();
  private final List<String> fatal = new CopyOnWriteArrayList<>();
  private final List<OrderedBlock> chain = chain("a");
  private Ledger ledger;
  private BlockWriter writer;

  private static List<OrderedBlock> chain(String content) {
    List<OrderedBlock> blocks = new ArrayList<>();
    BlockHeader previous = Samples.genesis(CHANNEL).getHeader();
    for (int number = 1; number <= 30; number++) {
      List<ByteString> data = List.of(ByteString.copyFromUtf8(content + number));
      previous = BlockHeaders.next(number, BlockHeaders.hash(previous), data);
      blocks.add(new OrderedBlock(CHANNEL, previous, data, 0));
    }
    return blocks;
  }

  @BeforeEach
  void open() throws IOException {
    ledger =
        Ledger.open(CHANNEL, folder, Samples.bytes("genesis/" + CHANNEL + ".block").toByteArray());
    writer =
        new BlockWriter(
            "test",
            List.of(ledger),
            Samples.orderer(1),
            3,
            (channel, height) -> missing.add(height),
            fatal::add);
  }

  @AfterEach
  void close() throws IOException {
    writer.close();
    ledger.close();
  }

  private void checkStored(int height) throws IOException {
    writer.awaitStored();
    assertThat(ledger.height()).isEqualTo(height);
    for (int number = 1; number < height; number++) {
      StoredBlock stored = ledger.block(number);
      assertThat(Block.parseFrom(stored.bytes()).getHeader())
          .isEqualTo(chain.get(number - 1).header());
    }
  }

  @Test
  void blocksAreStoredInOrderHoweverTheirSignaturesCome() throws IOException {
    chain.forEach(writer::onOrdered);
    checkStored(31);
    assertThat(fatal).isEmpty();
  }

  @Test
  void whatIsOrderedAgainAfterARestartIsNotStoredAgain() throws IOException {
    chain.subList(0, 20).forEach(writer::onOrdered);
    close();
    open();
    chain.forEach(writer::onOrdered);
    checkStored(31);
    assertThat(fatal).isEmpty();
  }

  @Test
  void anotherChainInTheFolderEndsTheNode() throws IOException {
    chain.subList(0, 20).forEach(writer::onOrdered);
    close();
    open();
    writer.onOrdered(chain("b").get(7));
    assertThat(fatal).hasSize(1);
    assertThat(fatal.get(0)).contains("block 8").contains("not the one that the group ordered");
  }

  @Test
  void aBlockThatDoesNotExtendTheSignedOnesIsNotSigned() throws IOException {
    chain.subList(0, 20).forEach(writer::onOrdered);
    OrderedBlock other = chain("b").get(20);
    for (Runnable arrival :
        List.<Runnable>of(() -> writer.onOrdered(other), () -> writer.onFetched(other))) {
      close();
      open();
      arrival.run();
      assertThat(fatal).singleElement().asString().contains("block 20 ", "release");
      fatal.clear();
    }
    close();
    open();
    chain.forEach(writer::onOrdered);
    checkStored(31);
  }

  @Test
  void aHeldBlockMustExtendTheFetchedOnes() {
    writer.onOrdered(chain("b").get(1));
    writer.onFetched(chain.get(0));
    assertThat(fatal).singleElement().asString().contains("block 1 ");
  }

  @Test
  void theSignedNumberOfTheConfigurationMustNotChange() throws IOException {
    OrderedBlock first = chain.get(0);
    writer.onOrdered(first);
    checkStored(2);
    writer.onOrdered(new OrderedBlock(CHANNEL, first.header(), first.data(), 1));
    assertThat(fatal).hasSize(1);
  }

  private static final class Served extends Event {}

  @Test
  void blocksShareASyncAndAreServedOnlyAfterIt() throws IOException {
    Path events = folder.resolve("events.jfr");
    try (Recording recording = new Recording()) {
      recording.enable("jdk.FileWrite").withoutThreshold();
      recording.enable("jdk.FileForce").withoutThreshold();
      recording.start();
      close();
      open();
      ledger.watch(() -> new Served().commit());
      synchronized (ledger) { // holds the writer up until all blocks wait
        chain.forEach(writer::onOrdered);
      }
      checkStored(31);
      recording.dump(events);
    }
    String blocks = folder.resolve("blocks").toString();
    String order =
        RecordingFile.readAllEvents(events).stream()
            .filter(each -> !each.hasField("path") || blocks.equals(each.getString("path")))
            .sorted(Comparator.comparing(RecordedEvent::getStartTime))
            .map(each -> each.getEventType().getName().replaceAll(".*(File|\\$)", ""))
            .collect(Collectors.joining(" "));
    assertThat(order).startsWith("Force").contains("Force Served").containsOnlyOnce("Served");
  }

  @Test
  void whatWasNeverExecutedHereIsFetched() throws IOException {
    chain.subList(0, 5).forEach(writer::onOrdered);
    writer.onRestored(CHANNEL, chain.get(19).header());
    assertThat(missing).containsExactly(21L);
    writer.onOrdered(chain.get(20));
    assertThat(missing).containsExactly(21L, 22L);
    checkStored(6);
    assertThat(writer.next(CHANNEL)).isEqualTo(6);
    assertThat(writer.onFetched(chain.get(9))).as("only the next one is taken").isFalse();
    chain.subList(5, 20).forEach(block -> assertThat(writer.onFetched(block)).isTrue());
    chain.subList(21, 30).forEach(writer::onOrdered);
    checkStored(31);
    assertThat(fatal).isEmpty();
  }

  @Test
  void blocksExecutedAfterAGapNeedNotBeFetched() throws IOException {
    chain.subList(10, 30).forEach(writer::onOrdered);
    chain.subList(0, 10).forEach(writer::onFetched);
    checkStored(31);
  }

  @Test
  void aBlockTooLargeToHoldIsFetched() throws IOException {
    ByteString megabyte = ByteString.copyFrom(new byte[1 << 20]);
    List<ByteString> data = Collections.nCopies((int) (HeldBlocks.MAX_BYTES >> 20), megabyte);
    writer.onOrdered(new OrderedBlock(CHANNEL, chain.get(1).header(), data, 0));
    writer.onOrdered(chain.get(2));
    writer.onFetched(chain.get(0));
    checkStored(2);
    assertThat(missing).containsExactly(3L, 4L);
    writer.onFetched(chain.get(1));
    checkStored(4);
  }
}
