package dev.lockstep.cli.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.Invoker;
import dev.lockstep.apps.ledger.Entry;
import dev.lockstep.apps.ledger.LedgerClient;
import dev.lockstep.apps.ledger.notary.StateRef;
import dev.lockstep.apps.ledger.notary.TimeWindow;
import dev.lockstep.apps.ledger.notary.Transaction;
import dev.lockstep.apps.ledger.notary.TxId;
import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.cli.fixtures.RunningGroup;
import dev.lockstep.cli.fixtures.TestGroup;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.Trust;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.services.kv.KeyValueStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Compares two durable groups of 4 replica processes with {@code kv}, with and without a ledger,
 * and a notary. The loads take turns. It prints figures and asserts only that the receipts are
 * valid.
 */
final class LedgerCost {
  private static final int ROUNDS = Integer.getInteger("rounds", 7);
  private static final int SECONDS = Integer.getInteger("seconds", 3);
  private static final int WARM_UP_ROUNDS = Integer.getInteger("warm-up", 6);
  private static final int IN_FLIGHT = 200;
  private static final byte[] VALUE = new byte[256];

  /** A replica starts only if they fit in half its heap. */
  private static final int STATES = 3_000_000;

  private final Map<String, List<Double>> figures = new LinkedHashMap<>();
  private final List<RunningGroup> groups = new CopyOnWriteArrayList<>();

  public static void main(String[] args) throws Exception {
    LedgerCost cost = new LedgerCost();
    // The replicas run in the background, and would outlive an interruption.
    Runtime.getRuntime().addShutdownHook(new Thread(cost::stop));
    try {
      cost.measure(Path.of(args[0]));
    } finally {
      cost.stop();
    }
  }

  private void stop() {
    groups.forEach(RunningGroup::close);
    groups.clear();
  }

  private ServiceProxy start(Path folder, String init, String... up) throws IOException {
    RunningGroup group = new RunningGroup(folder);
    groups.add(group);
    List<String> words = new ArrayList<>(List.of(init.split(" ")));
    words.addAll(List.of(folder.toString(), "--base-port", "" + TestGroup.freePorts()));
    assertThat(Commands.run(words.toArray(String[]::new)).err()).isEmpty();
    group.run(
        "up", Stream.concat(Stream.of(up), Stream.of("--timeout", "300")).toArray(String[]::new));
    return group.clients("load", 1).get(0);
  }

  /** Catches the command that the store's client would send. */
  private static byte[] put(int key) {
    byte[][] sent = new byte[1][];
    Invoker catching =
        (Invoker)
            java.lang.reflect.Proxy.newProxyInstance(
                Invoker.class.getClassLoader(),
                new Class<?>[] {Invoker.class},
                (proxy, method, arguments) -> {
                  sent[0] = (byte[]) arguments[0];
                  return new CompletableFuture<byte[]>();
                });
    new KeyValueStore(catching).putAsync(("key" + key).getBytes(UTF_8), VALUE);
    return sent[0];
  }

  private static byte[] freshCommit() {
    TxId id = new TxId(new Digest(ThreadLocalRandom.current().nextLong(), 0, 0, 0));
    List<StateRef> inputs = List.of(new StateRef(id, 0), new StateRef(id, 1));
    return new Transaction(id, inputs, List.of(), TimeWindow.ALWAYS).command();
  }

  private void throughput(String name, Supplier<CompletableFuture<?>> call)
      throws InterruptedException {
    Semaphore room = new Semaphore(IN_FLIGHT);
    AtomicReference<Throwable> failure = new AtomicReference<>();
    long start = System.nanoTime();
    long calls = 0;
    for (; System.nanoTime() - start < SECONDS * 1_000_000_000L; calls++) {
      room.acquire();
      call.get()
          .whenComplete((result, failed) -> {
            failure.compareAndSet(null, failed);
            room.release();
          });
    }
    room.acquire(IN_FLIGHT);
    assertThat(failure.get()).isNull();
    note(name + ", calls/s", calls * 1e9 / (System.nanoTime() - start));
  }

  private void latency(String name, Runnable call) {
    List<Double> micros = new ArrayList<>();
    for (long end = System.nanoTime() + SECONDS * 200_000_000L; System.nanoTime() < end; ) {
      long start = System.nanoTime();
      call.run();
      micros.add((System.nanoTime() - start) / 1e3);
    }
    note(name + ", median us", micros.stream().sorted().toList().get(micros.size() / 2));
  }

  private void note(String name, double value) {
    figures.computeIfAbsent(name, any -> new ArrayList<>()).add(value);
  }

  private void measure(Path folder) throws Exception {
    ServiceProxy plain = start(folder.resolve("plain"), "init", "--service", "kv");
    ServiceProxy proxy =
        start(
            folder.resolve("ledger"),
            "init --ledger --parameter ledger.bytes=100GiB",
            "--service",
            "kv");
    LedgerClient ledger = new LedgerClient(proxy);
    List<byte[]> puts = IntStream.range(0, 1000).mapToObj(LedgerCost::put).toList();
    Supplier<byte[]> put = () -> puts.get(ThreadLocalRandom.current().nextInt(puts.size()));
    for (int round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
      if (round == 0) {
        figures.clear();
      } else if (round < 0) { // the ledger's group has two loads, and must not end up warmer
        throughput("warm-up", () -> plain.invokeOrderedAsync(put.get()));
      }
      throughput("without a ledger", () -> plain.invokeOrderedAsync(put.get()));
      throughput("with a ledger", () -> ledger.callAsync(put.get()));
      throughput(
          "with receipts",
          () -> ledger.callAsync(put.get()).thenCompose(done -> ledger.receiptAsync(done.index())));
      latency("without a ledger", () -> plain.invokeOrdered(put.get()));
      latency("with a ledger", () -> ledger.call(put.get()));
      latency("with its receipt", () -> ledger.receipt(ledger.call(put.get()).index()));
      // The query for the ledger's tree head at a size.
      ByteBuffer head = ByteBuffer.allocate(16).put(HexFormat.of().parseHex("ff4c454447455203"));
      long[] size = {ledger.size()};
      latency("an attestation", () -> proxy.attest(head.putLong(8, size[0]--).array()).join());
    }
    Trust trust = Trust.of(ClusterDirectory.open(folder.resolve("ledger")).cluster(), List.of());
    assertThat(ledger.receipt(ledger.size() / 2).verify(trust).kind()).isEqualTo(Entry.Kind.CALL);
    report();

    // Apart from the others, because the notary's large checkpoints would disturb them.
    groups.remove(0).close();
    LedgerClient notary =
        new LedgerClient(
            start(folder.resolve("notary"), "notary init --parameter notary.states=" + STATES));
    for (int round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
      if (round == 0) {
        figures.clear();
        System.out.printf("states before: %d%n", 2 * notary.size());
      }
      throughput("notary commits of 2 inputs", () -> notary.callAsync(freshCommit()));
      if (round >= 0) {
        throughput("puts with a ledger", () -> ledger.callAsync(put.get()));
      }
    }
    System.out.printf("states after: %d%n", 2 * notary.size());
    assertThat(2 * notary.size()).as("a full notary only refuses").isLessThan(STATES);
    report();
  }

  private void report() {
    figures.forEach((name, values) -> {
      List<Double> sorted = values.stream().sorted().toList();
      System.out.printf(
          "%s: %.0f (%.0f to %.0f)%n",
          name, sorted.get(sorted.size() / 2), sorted.get(0), sorted.get(sorted.size() - 1));
    });
  }
}
