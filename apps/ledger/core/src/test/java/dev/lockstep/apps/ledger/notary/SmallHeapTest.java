package dev.lockstep.apps.ledger.notary;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.SmallHeap;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.testkit.TestContexts;
import dev.lockstep.testkit.TestHost;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The notary runs in a JVM whose heap is a quarter of the state on disk. */
@Tag("release")
@Timeout(300)
class SmallHeapTest {
  @Test
  void commitsConflictsAndReads(@TempDir Path folder) throws Exception {
    SmallHeap.run(folder, 24, SmallHeapTest::run);
  }

  private static void run(SmallHeap heap) throws Exception {
    NotaryService notary = new NotaryService(heap.host(new TestHost(Map.of())));
    TestContexts contexts = new TestContexts();
    Function<byte[], NotaryWire.Status> call =
        command ->
            NotaryWire.Status.values()[notary.executeOrdered(command, contexts.ordered())[1]];
    int count =
        heap.fill(
            i -> assertThat(call.apply(spending(i + 1, i))).isEqualTo(NotaryWire.Status.COMMITTED));
    SmallHeap.reload(notary);
    assertThat(
            List.of(
                spending(1, 0),
                spending(count + 1, 0),
                new StateRef(id(0), 0).encodeTo(NotaryWire.Request.CONSUMER.start()).toByteArray(),
                NotaryWire.Request.COMMIT_TIME.start().digest(id(1).value()).toByteArray()))
        .map(call)
        .containsExactly(
            NotaryWire.Status.REPEATED,
            NotaryWire.Status.CONFLICT,
            NotaryWire.Status.FOUND,
            NotaryWire.Status.FOUND);
  }

  private static TxId id(int number) {
    return new TxId(new Digest(number, 0, 0, 0));
  }

  private static byte[] spending(int transaction, int earlier) {
    List<StateRef> inputs =
        IntStream.range(0, Transaction.MAX_STATES)
            .mapToObj(index -> new StateRef(id(earlier), index))
            .toList();
    return new Transaction(id(transaction), inputs, List.of(), TimeWindow.ALWAYS).command();
  }
}
