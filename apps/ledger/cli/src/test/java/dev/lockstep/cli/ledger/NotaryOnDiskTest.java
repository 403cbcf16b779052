package dev.lockstep.cli.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.apps.ledger.LedgerClient;
import dev.lockstep.apps.ledger.notary.NotaryClient;
import dev.lockstep.apps.ledger.notary.Outcome;
import dev.lockstep.apps.ledger.notary.StateRef;
import dev.lockstep.apps.ledger.notary.TimeWindow;
import dev.lockstep.apps.ledger.notary.Transaction;
import dev.lockstep.apps.ledger.notary.TxId;
import dev.lockstep.cli.ClientFolders;
import dev.lockstep.cli.fixtures.TestGroup;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.protocol.bytes.Digest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The notary with its store on disk. {@code -Dnotary.states} sets the size of the large run. */
@Tag("slow")
@Timeout(3600)
class NotaryOnDiskTest {
  private static final int STATES = Integer.getInteger("notary.states", 200_000);

  private TestGroup group;

  @BeforeEach
  void begin(@TempDir Path folder) throws IOException {
    group = new TestGroup(folder);
  }

  @AfterEach
  void end() {
    group.close();
  }

  private static TxId id(long number) {
    SplittableRandom random = new SplittableRandom(number);
    return new TxId(new Digest(random.nextLong(), random.nextLong(), random.nextLong(), number));
  }

  private static Transaction spending(long id, int first, int count) {
    List<StateRef> inputs =
        IntStream.range(first, first + count)
            .mapToObj(each -> new StateRef(id(-1 - each), each % 3))
            .toList();
    return new Transaction(id(id), inputs, List.of(), TimeWindow.ALWAYS);
  }

  private void start(String options, int period) throws IOException {
    group.ok("notary init @g --replicas 1 --base-port " + group.basePort() + " " + options);
    group.edit("g/cluster.yaml", text -> text.replace("period: 10000", "period: " + period));
    group.ok("up @g");
  }

  private ServiceProxy connect() throws IOException {
    return ClientFolders.connect(ClientFolders.open(group.path("g")), Duration.ofMinutes(2));
  }

  private void consume(int first, int end, int perTransaction) throws IOException {
    try (ServiceProxy proxy = connect()) {
      LedgerClient ledger = new LedgerClient(proxy);
      for (int state = first; state < end; state += perTransaction) {
        ledger.call(spending(state, state, perTransaction).command());
      }
    }
  }

  private void assertRefusesAgain(int... states) throws IOException {
    try (ServiceProxy proxy = connect()) {
      NotaryClient notary = new NotaryClient(new LedgerClient(proxy));
      for (int state : states) {
        assertThat(notary.commit(spending(Long.MAX_VALUE, state, 1)))
            .isInstanceOf(Outcome.Conflict.class);
      }
    }
  }

  @Test
  @Tag("release")
  void manyStatesLaterItStillRefusesTheFirst() throws IOException {
    start("--store disk --disk 100GiB", 100);
    long began = System.nanoTime();
    consume(0, STATES, 5_000);
    long filled = System.nanoTime();
    group.ok("down @g");
    group.ok("up @g --timeout 600");
    assertRefusesAgain(0, STATES / 2, STATES - 1);
    assertThat(group.json("status @g").at("/replicas/0/stateBytes").asLong())
        .isGreaterThan(64L * STATES);
    System.out.printf(
        "[measured] %,d states in %d s with a heap of %d MiB; restarted in %d s%n",
        STATES,
        TimeUnit.NANOSECONDS.toSeconds(filled - began),
        Runtime.getRuntime().maxMemory() >> 20,
        TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - filled));
  }

  private void backUpAndRestore(String folder, String options) throws IOException {
    group.ok("backup @g/replica-0 @" + folder);
    group.ok("down @g");
    group.delete("g/replica-0/data");
    group.ok("restore @" + folder + " @g --forget-later-decisions " + options);
    group.ok("up @g");
    group.ok("notary resume @g --accept-loss");
  }

  @Test
  void aNotaryAndItsLedgerMoveToDiskAndAreBackedUpFromThere() throws IOException {
    start("", 20);
    consume(0, 50_000, 1_000);
    backUpAndRestore("heap", "--store disk");
    consume(50_000, 100_000, 1_000);
    backUpAndRestore("disk", "");
    assertRefusesAgain(0, 49_999, 99_999);
    try (ServiceProxy proxy = connect()) {
      NotaryClient notary = new NotaryClient(new LedgerClient(proxy));
      assertThat(notary.consumed(spending(0, 1_500, 1).inputs().get(0))).contains(id(1_000).hash());
      assertThat(notary.commit(spending(0, 0, 1_000))).isInstanceOf(Outcome.Committed.class);
    }
    assertThat(group.json("status @g").at("/replicas/0/stateBytes").asLong())
        .isEqualTo(100_000 * 64 + 100 * 88);
  }
}
