package dev.lockstep.apps.ledger.notary;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.InvocationException;
import dev.lockstep.apps.ledger.GoVerifier;
import dev.lockstep.apps.ledger.Ledger;
import dev.lockstep.apps.ledger.LedgerClient;
import dev.lockstep.apps.ledger.Ledgers;
import dev.lockstep.apps.ledger.Receipt;
import dev.lockstep.config.Trust;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.testkit.LocalCluster;
import dev.lockstep.testkit.byzantine.Misbehaviour;
import dev.lockstep.testsupport.Await;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("release")
@Timeout(1500)
class NotaryRaceTest {
  private static final int CLIENTS = 50;
  private static final int STATES = 10_000;

  private final Map<Transaction, Receipt> receipts = new ConcurrentHashMap<>();
  private final AtomicInteger conflicts = new AtomicInteger();

  /** All clients draw from the few states around this one, which moves up. */
  private final AtomicInteger front = new AtomicInteger();

  /** How far the front may move before the next fault is injected. */
  private volatile int limit = STATES / 8;

  private Void race(NotaryClient notary, int seed) throws InterruptedException {
    Random random = new Random(seed);
    while (front.get() < STATES) {
      Await.until("the next fault", () -> front.get() < limit || limit == STATES);
      int from = front.getAndAdd(4);
      List<StateRef> inputs =
          random
              .ints(3, from, from + 12)
              .filter(i -> i < STATES)
              .distinct()
              .mapToObj(NotaryRulesTest::state)
              .toList();
      Transaction transaction =
          new Transaction(
              NotaryRulesTest.id(random.nextLong()), inputs, List.of(), TimeWindow.ALWAYS);
      Outcome outcome = commit(notary, transaction);
      if (outcome instanceof Outcome.Committed committed) {
        receipts.put(transaction, committed.receipt());
      } else {
        assertThat(outcome).isInstanceOf(Outcome.Conflict.class);
        conflicts.incrementAndGet();
      }
    }
    return null;
  }

  private static Outcome commit(NotaryClient notary, Transaction transaction)
      throws InterruptedException {
    while (true) {
      try {
        return notary.commit(transaction);
      } catch (InvocationException | UncheckedIOException unknown) {
        Thread.sleep(50);
      }
    }
  }

  /** Returns while the clients are in the middle of the next part of the states. */
  private void advance(int to) throws InterruptedException {
    int from = limit;
    limit = to;
    Await.until("more states", () -> front.get() > from + 300, front::get);
  }

  @Test
  void theReceiptsShowThatNoStateHasTwoConsumers(@TempDir Path folder) throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
    try (LocalCluster<Ledger> cluster =
        LocalCluster.<Ledger>hosting(4, 1, host -> Ledger.around(host, new NotaryService(host)))
            .parameter(NotaryParameters.STATES, "" + STATES)
            .checkpointPeriod(100)
            .onDisk(folder.resolve("data"))
            .managed()
            .start()) {
      cluster.kill(3);
      cluster.restart(3, Misbehaviour.falseReplies().interceptor());
      List<Future<Void>> racing = new ArrayList<>();
      for (int i = 0; i < CLIENTS; i++) {
        NotaryClient notary = new NotaryClient(new LedgerClient(cluster.newClient()));
        int seed = i;
        racing.add(threads.submit(() -> race(notary, seed)));
      }
      advance(STATES / 2);
      int leader = cluster.replica(1).status().leader();
      long regency = cluster.replica(1).status().regency();
      cluster.kill(leader);
      Await.until(
          "another leader",
          () -> cluster.replica(leader == 1 ? 2 : 1).status().regency() > regency);
      // With a liar, clients need all three correct replicas for a quorum of equal replies.
      cluster.restart(leader);
      advance(STATES * 7 / 8);
      Ledgers.replace(cluster, 2);
      advance(STATES);
      for (Future<Void> client : racing) {
        client.get();
      }

      Trust newest = Trust.of(cluster.config(), cluster.manager().chain());
      Trust first = newest.atView(0);
      Map<StateRef, TxId> consumers = new HashMap<>();
      List<Receipt> current = new ArrayList<>();
      List<Receipt> earlier = new ArrayList<>();
      receipts.forEach((transaction, receipt) -> {
        boolean isEarlier = receipt.toString().contains("replica-2 ");
        transaction.verify(receipt, isEarlier ? first : newest);
        (isEarlier ? earlier : current).add(receipt);
        transaction
            .inputs()
            .forEach(input -> assertThat(consumers.put(input, transaction.id())).isNull());
      });
      assertThat(conflicts.get()).isGreaterThan(300);
      assertThat(consumers).hasSizeGreaterThan(STATES / 5);

      // Nothing is half committed: exactly the inputs in the receipts are consumed.
      NotaryClient reader = new NotaryClient(new LedgerClient(cluster.newClient()));
      List<Future<Optional<Digest>>> found =
          IntStream.range(0, STATES)
              .mapToObj(i -> threads.submit(() -> reader.consumed(NotaryRulesTest.state(i))))
              .toList();
      for (int i = 0; i < STATES; i++) {
        assertThat(found.get(i).get())
            .isEqualTo(
                Optional.ofNullable(consumers.get(NotaryRulesTest.state(i))).map(TxId::hash));
      }
      System.out.printf(
          "[measured] %d receipts for %d states, %d conflicts%n",
          receipts.size(), consumers.size(), conflicts.get());

      GoVerifier go = new GoVerifier(folder);
      assertThat(go.verify(newest, current))
          .hasSameSizeAs(current)
          .allMatch(line -> line.startsWith("entry"));
      assertThat(go.verify(first, earlier))
          .hasSizeGreaterThan(0)
          .allMatch(line -> line.startsWith("entry"));
    } finally {
      threads.shutdownNow();
    }
  }
}
