package dev.lockstep.apps.ledger;

import static dev.lockstep.apps.ledger.Tally.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.ServiceHost;
import dev.lockstep.testkit.TestContexts;
import dev.lockstep.testkit.TestHost;
import dev.lockstep.testsupport.Await;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A new replica's ledger and its background task, with one peer. */
@Timeout(30)
class ArchiveGapsTest {
  private static final UUID PEER = new UUID(0, 1);

  private final TestContexts contexts = new TestContexts();
  private final TestHost peerHost = new TestHost(Map.of());
  private final Ledger peer = Ledger.around(peerHost, new Tally());
  private volatile byte[] lost = {};
  private Ledger ledger;
  private Thread background;

  private final class Host implements ServiceHost {
    private final Path folder;

    Host(Path folder) {
      this.folder = folder;
    }

    @Override
    public byte[] cluster() {
      return peerHost.cluster();
    }

    @Override
    public SortedMap<String, String> parameters() {
      return new TreeMap<>();
    }

    @Override
    public Path directory() {
      return folder;
    }

    @Override
    public int replica() {
      return 1;
    }

    @Override
    public List<Integer> peers() {
      return List.of(0);
    }

    @Override
    public CompletableFuture<byte[]> askPeer(int replica, byte[] query) {
      synchronized (peer) {
        return CompletableFuture.completedFuture(
            Arrays.equals(query, lost)
                ? new byte[0]
                : peer.answer(query, contexts.unordered(PEER)));
      }
    }

    @Override
    public void runInBackground(Runnable task) {
      background = new Thread(task);
    }
  }

  @BeforeEach
  void begin(@TempDir Path folder) {
    ledger = Ledger.around(new Host(folder), new Tally());
    background.start();
  }

  @AfterEach
  void end() throws Exception {
    background.interrupt();
    background.join();
    ledger.close();
    peer.close();
    peerHost.close();
  }

  /** The peer executes so many commands, and the new replica installs its state. */
  private void growAndTransfer(int count) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    synchronized (peer) {
      peer.executeOrdered(
          Collections.nCopies(count, bytes("abc")).toArray(byte[][]::new),
          contexts.batch(Collections.nCopies(count, PEER)));
      peer.snapshot().writeTo(out);
    }
    ledger.restore(new ByteArrayInputStream(out.toByteArray()));
  }

  private byte[] ask(Operation operation, long... numbers) {
    synchronized (peer) {
      return ledger.answer(operation.withNumbers(numbers), contexts.unordered(PEER));
    }
  }

  private boolean hasAll(long size) {
    return ask(Operation.COMPLETE, size)[0] == 1;
  }

  @Test
  void aReplicaThatIsBehindDoesNotClaimTheWholeArchive() throws Exception {
    Await.until("an empty archive", () -> hasAll(0));
    assertThat(hasAll(300)).isFalse();
    growAndTransfer(300);
    Await.until("300 entries", () -> hasAll(300));
    assertThat(hasAll(301)).isFalse();
  }

  @Test
  void aTileThatNobodyHasDoesNotStopTheRepairOfTheRest() throws Exception {
    lost = Operation.TILE.withNumbers(0, 1);
    growAndTransfer(1000);
    Await.until("tile 2", () -> ask(Operation.TILE, 0, 2) != null);
    growAndTransfer(1000);
    Await.until("tile 6", () -> ask(Operation.TILE, 0, 6) != null);
    Await.until(
        "the warning", () -> ledger.warnings().toString().contains("entries 256 to 511, and is"));
    assertThat(ask(Operation.COMMANDS, 2000 * (Opening.BYTES + 3) - 3, 3)).isEqualTo(bytes("abc"));
    assertThat(hasAll(2000)).isFalse();

    lost = new byte[0];
    Await.until("2000 entries", () -> hasAll(2000));
    assertThat(ledger.warnings()).isEmpty();
  }
}
