package dev.lockstep.apps.shards;

import static dev.lockstep.apps.shards.Fixtures.bytes;
import static dev.lockstep.apps.shards.Fixtures.range;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.histories.History;
import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.view.View;
import dev.lockstep.services.kv.Expectation;
import dev.lockstep.testkit.LocalCluster;
import dev.lockstep.testkit.byzantine.Misbehaviour;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two groups of four serve 30 clients while a range moves there and back ten times. The mover is
 * killed after each kind of step, both leaders are killed, one replica of each group lies, one is
 * replaced, and one loses its disk.
 */
@Tag("slow")
@Timeout(900)
class MovesUnderFaultsTest {
  private static final int KEYS = 24;
  private static final int CLIENTS = 30;
  private static final KeyRange MOVING = KeyRange.of(key(4), key(20));

  private final History history = new History();
  private final AtomicLong values = new AtomicLong();
  private final AtomicLong completed = new AtomicLong();
  private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
  private volatile boolean running = true;
  private LocalStore store;

  private static byte[] key(int number) {
    return bytes("k" + (100 + number));
  }

  private static byte[] value(long number) {
    return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
  }

  private long read(ShardedStore client, int key) {
    History.Call call = history.invoked(KvOperation.get(key));
    long found =
        client.get(key(key)).map(entry -> ByteBuffer.wrap(entry.value()).getLong()).orElse(0L);
    history.returned(call, found);
    return found;
  }

  private void work(ShardedStore client, Random random) throws InterruptedException {
    while (running) {
      int key = random.nextInt(KEYS);
      long seen = read(client, key);
      long next = values.incrementAndGet();
      if (random.nextInt(4) == 0) {
        History.Call call = history.invoked(KvOperation.put(key, next));
        client.put(key(key), value(next));
        history.acknowledged(call);
      } else {
        History.Call call = history.invoked(KvOperation.cas(key, seen, next));
        Expectation expected = seen == 0 ? Expectation.absent() : Expectation.value(value(seen));
        history.returned(
            call, client.compareAndSet(key(key), expected, value(next)).done() ? 1 : 0);
      }
      completed.addAndGet(2);
      Thread.sleep(random.nextInt(40));
    }
  }

  /** If a's map is the same before and after b is asked, the two maps held at the same moment. */
  private void watchOwners(Groups groups, AtomicLong compared) throws InterruptedException {
    while (running) {
      GroupStatus before = groups.get("a").status();
      GroupStatus other = groups.get("b").status();
      if (groups.get("a").status().map().equals(before.map())) {
        before.owned(KeyRange.ALL).forEach(range -> assertThat(other.owned(range)).isEmpty());
        compared.incrementAndGet();
      }
      Thread.sleep(10);
    }
  }

  private Thread start(org.junit.jupiter.api.function.Executable task) {
    Thread thread =
        new Thread(() -> {
          try {
            task.execute();
          } catch (Throwable e) {
            failures.add(e);
          }
        });
    thread.start();
    return thread;
  }

  @Test
  void everyKeyIsLinearizableAndHasOneOwner(@TempDir Path folder) throws Exception {
    List<Thread> threads = new ArrayList<>();
    AtomicLong compared = new AtomicLong();
    try (LocalStore started = new LocalStore(folder, 1, "a", "b")) {
      store = started;
      List<ShardedStore> clients = Stream.generate(store::client).limit(6).toList();
      Groups observer = store.connect(LocalStore.TIMEOUT, "a", "b");
      threads.add(start(() -> watchOwners(observer, compared)));
      for (int i = 0; i < CLIENTS; i++) {
        int id = i;
        threads.add(start(() -> work(clients.get(id % clients.size()), new Random(id))));
      }
      try {
        for (int move = 0; move < 20 && failures.isEmpty(); move++) {
          String target = move % 2 == 0 ? "b" : "a";
          store.interruptedMove(
              MOVING, target, Mover.Step.values()[move % Mover.Step.values().length]);
          disturb(move);
          store.mover().move(MOVING, target);
          assertThat(store.admin.get(target).status().owned(MOVING)).containsExactly(MOVING);
          for (long goal = completed.get() + 200; completed.get() < goal && failures.isEmpty(); ) {
            Thread.sleep(10);
          }
        }
      } finally {
        running = false;
        for (Thread thread : threads) {
          thread.join();
        }
      }
      IntStream.range(0, KEYS).forEach(key -> read(clients.get(0), key));
    }
    assertThat(failures).isEmpty();
    assertThat(history.violation()).isEmpty();
    assertThat(compared.get()).isGreaterThan(20);
    System.out.printf(
        "[measured] %d calls, %d comparisons of the maps%n", completed.get(), compared.get());
  }

  /** Each group has at most one faulty replica at a time. Moves 2, 8 and 14 have sealed slices. */
  private void disturb(int move) throws Exception {
    LocalCluster<Shard> a = store.clusters.get("a");
    LocalCluster<Shard> b = store.clusters.get("b");
    switch (move) {
      case 2 -> List.of(a, b).forEach(cluster -> cluster.kill(0));
      case 3 -> List.of(a, b).forEach(cluster -> cluster.restart(0));
      case 4 -> {
        b.wipe(2);
        b.restart(2);
      }
      case 8 -> {
        View.Member joiner = a.join();
        a.manager().change(view -> view.withLearner(joiner), 90);
        a.manager().awaitReady(joiner.replica(), 90);
        a.manager().change(view -> view.withMember(joiner).without(0), 90);
        a.kill(0);
      }
      case 9 -> {
        for (LocalCluster<Shard> cluster : List.of(a, b)) {
          cluster.kill(3);
          cluster.restart(3, Misbehaviour.falseReplies().interceptor());
        }
      }
      case 14 ->
          assertThat(store.admin.get("b").status().peer("a").orElseThrow().view()).isEqualTo(2);
      default -> {}
    }
  }
}
