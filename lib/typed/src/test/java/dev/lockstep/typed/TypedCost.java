package dev.lockstep.typed;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.api.Invoker;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.api.SortedStore;
import dev.lockstep.api.StoredService;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.Durability;
import dev.lockstep.testkit.process.ProcessCluster;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Measures a typed service against the same one in bytes, in alternating rounds on two durable
 * groups.
 */
final class TypedCost {
  private static final int CLIENTS = 200;
  private static final int ROUNDS = Integer.getInteger("rounds", 5);
  private static final int WARM_UP_ROUNDS = Integer.getInteger("warm-up", 5);
  private static final long ROUND_NANOS =
      TimeUnit.SECONDS.toNanos(Integer.getInteger("seconds", 5));

  public interface Tally {
    record Addition(String name, long amount) {}

    record Sum(long value) {}

    Sum add(Addition addition);
  }

  public static final class Typed extends TypedService implements Tally {
    private final StoredMap<String, Sum> sums = map("sums", String.class, Sum.class);

    public Typed(ServiceHost host) {
      super(host, Tally.class);
    }

    @Override
    public Sum add(Addition addition) {
      Sum sum = new Sum(sums.get(addition.name()).map(Sum::value).orElse(0L) + addition.amount());
      sums.put(addition.name(), sum);
      return sum;
    }
  }

  /** A command is the amount in 8 bytes, and the name. */
  public static final class ByHand extends StoredService {
    public ByHand(ServiceHost host) {
      super(host);
    }

    @Override
    protected byte[] execute(byte[] command, MessageContext context, SortedStore store) {
      byte[] name = Arrays.copyOfRange(command, Long.BYTES, command.length);
      byte[] before = store.get(name);
      byte[] sum =
          ByteBuffer.allocate(Long.BYTES)
              .putLong(
                  (before == null ? 0 : ByteBuffer.wrap(before).getLong())
                      + ByteBuffer.wrap(command).getLong())
              .array();
      store.put(name, sum);
      return sum;
    }
  }

  public static void main(String[] args) throws Exception {
    Path folder = Path.of(args[0]);
    try (ProcessCluster typed =
            ProcessCluster.builder(folder.resolve("typed"), Typed.class)
                .durability(Durability.DURABLE)
                .start();
        ProcessCluster byHand =
            ProcessCluster.builder(folder.resolve("bytes"), ByHand.class)
                .durability(Durability.DURABLE)
                .start()) {
      ServiceProxy typedProxy = typed.newClient();
      ServiceProxy bytesProxy = byHand.newClient();
      List<Supplier<CompletableFuture<Long>>> typedCalls = new ArrayList<>();
      List<Supplier<CompletableFuture<Long>>> bytesCalls = new ArrayList<>();
      for (int id = 0; id < CLIENTS; id++) {
        String name = "counter-" + id;
        TypedClient<Tally> client = TypedClient.of(Tally.class, typedProxy.openSession());
        Invoker session = bytesProxy.openSession();
        typedCalls.add(() ->
            client
                .callAsync(tally -> tally.add(new Tally.Addition(name, 1)))
                .thenApply(Tally.Sum::value));
        bytesCalls.add(() ->
            session
                .invokeOrderedAsync(
                    ByteBuffer.allocate(Long.BYTES + name.length())
                        .putLong(1)
                        .put(name.getBytes(UTF_8))
                        .array())
                .thenApply(sum -> ByteBuffer.wrap(sum).getLong()));
      }
      for (int round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
        double plain = rate(bytesCalls);
        double rate = rate(typedCalls);
        System.out.printf(
            Locale.ROOT,
            "[%s] by hand %.0f/s, typed %.0f/s, ratio %.2f%n",
            round < 0 ? "warm-up" : "measured",
            plain,
            rate,
            rate / plain);
      }
    }
  }

  private static double rate(List<Supplier<CompletableFuture<Long>>> clients) {
    long began = System.nanoTime();
    AtomicLong done = new AtomicLong();
    List<CompletableFuture<Void>> ends = new ArrayList<>();
    for (Supplier<CompletableFuture<Long>> client : clients) {
      CompletableFuture<Void> ended = new CompletableFuture<>();
      ends.add(ended);
      callUntil(client, 0, began + ROUND_NANOS, done, ended);
    }
    ends.forEach(CompletableFuture::join);
    return done.get() * 1e9 / (System.nanoTime() - began);
  }

  private static void callUntil(
      Supplier<CompletableFuture<Long>> client,
      long before,
      long end,
      AtomicLong done,
      CompletableFuture<Void> ended) {
    client
        .get()
        .whenComplete((sum, failure) -> {
          done.incrementAndGet();
          if (failure != null || (before > 0 && sum != before + 1)) {
            ended.completeExceptionally(new AssertionError(sum + " follows " + before, failure));
          } else if (System.nanoTime() - end < 0) {
            callUntil(client, sum, end, done, ended);
          } else {
            ended.complete(null);
          }
        });
  }
}
