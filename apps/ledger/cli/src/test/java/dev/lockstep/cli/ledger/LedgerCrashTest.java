package dev.lockstep.cli.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.InvocationException;
import dev.lockstep.apps.ledger.Ledger;
import dev.lockstep.apps.ledger.LedgerClient;
import dev.lockstep.apps.ledger.Receipt;
import dev.lockstep.apps.ledger.notary.NotaryClient;
import dev.lockstep.apps.ledger.notary.Outcome;
import dev.lockstep.apps.ledger.notary.StateRef;
import dev.lockstep.apps.ledger.notary.TimeWindow;
import dev.lockstep.apps.ledger.notary.Transaction;
import dev.lockstep.apps.ledger.notary.TxId;
import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.cli.fixtures.RunningGroup;
import dev.lockstep.cli.fixtures.TestGroup;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.Trust;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.testsupport.Sizes;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Kills all replica processes of a notary under load, right after a receipt. */
@Tag("slow")
@Timeout(3000)
class LedgerCrashTest {
  private static final int ROUNDS = Integer.getInteger("ledger.crash.rounds", Sizes.of(3, 20));

  private final Queue<Receipt> receipts = new ConcurrentLinkedQueue<>();
  private volatile boolean over;

  private static Transaction spending(StateRef state) {
    TxId id = new TxId(new Digest(ThreadLocalRandom.current().nextLong(), 0, 0, 0));
    return new Transaction(id, List.of(state), List.of(), TimeWindow.ALWAYS);
  }

  private static StateRef freshState() {
    return new StateRef(new TxId(new Digest(ThreadLocalRandom.current().nextLong(), 0, 0, 0)), 0);
  }

  private void load(LedgerClient client) {
    while (!over) {
      try {
        Stream.generate(() -> client.callAsync(spending(freshState()).command()))
            .limit(40)
            .toList()
            .forEach(call -> receipts.add(client.receipt(call.join().index())));
      } catch (CompletionException | InvocationException | UncheckedIOException whileAllAreDown) {
        LockSupport.parkNanos(100_000_000);
      }
    }
  }

  private static Outcome commit(NotaryClient notary, Transaction transaction) {
    while (true) {
      try {
        return notary.commit(transaction);
      } catch (InvocationException unknown) {
        LockSupport.parkNanos(100_000_000);
      }
    }
  }

  @Test
  void everyReceiptSurvives(@TempDir Path folder) throws Exception {
    Path cluster = folder.resolve("g");
    Commands.run("notary", "init", cluster.toString(), "--base-port", "" + TestGroup.freePorts());
    Path file = cluster.resolve("cluster.yaml");
    Files.writeString(file, Files.readString(file).replace("period: 10000", "period: 40"));
    try (RunningGroup group = new RunningGroup(cluster)) {
      group.run("up", "--timeout", "300");
      List<LedgerClient> clients =
          group.clients("load", 2).stream().map(LedgerClient::new).toList();
      NotaryClient notary = new NotaryClient(clients.get(0));
      CompletableFuture<Void> load =
          CompletableFuture.runAsync(() -> load(clients.get(1)), task -> new Thread(task).start());
      for (int round = 0; round < ROUNDS; round++) {
        RunningGroup.awaitProgress(() -> receipts.size() * 4);
        List<ProcessHandle> processes = new ArrayList<>();
        for (int id = 0; id < 4; id++) {
          processes.add(group.process(id));
        }
        StateRef state = freshState();
        receipts.add(((Outcome.Committed) commit(notary, spending(state))).receipt());
        processes.forEach(ProcessHandle::destroyForcibly);
        processes.forEach(process -> process.onExit().join());
        group.run("up", "--timeout", "300");
        assertThat(commit(notary, spending(state))).isInstanceOf(Outcome.Conflict.class);
        System.out.printf("round %d: %d receipts%n", round + 1, receipts.size());
      }
      over = true;
      load.get();

      // Both clients have demanded that each checkpoint extends their previous one.
      Trust trust = Trust.of(ClusterDirectory.open(cluster).cluster(), List.of());
      group.run("grant", "role:writer", Ledger.AUDIT);
      LedgerClient last = new LedgerClient(group.clients("last", 1).get(0));
      for (Receipt receipt : receipts) {
        assertThat(last.entry(receipt.index()))
            .usingRecursiveComparison()
            .isEqualTo(receipt.verify(trust));
      }
      for (LedgerClient client : clients) {
        client.receipt(client.size() - 1).verify(trust);
      }
    } finally {
      over = true;
    }
  }
}
