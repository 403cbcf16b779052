package dev.lockstep.cli.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.config.Durability;
import dev.lockstep.services.kv.KeyValueService;
import dev.lockstep.services.kv.KeyValueStore;
import dev.lockstep.testkit.process.ProcessCluster;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/** Measures the gateway against the Java client, in alternating rounds on one durable group. */
final class GatewayCost {
  private static final long ROUND_NANOS =
      TimeUnit.SECONDS.toNanos(Integer.getInteger("seconds", 3));
  private static final int ROUNDS = Integer.getInteger("rounds", 5);
  private static final int WARM_UP_ROUNDS = Integer.getInteger("warm-up", 5);
  private static final String VALUE = "v".repeat(100);

  public static void main(String[] args) throws Exception {
    Path folder = Path.of(args[0]);
    try (ProcessCluster cluster =
            ProcessCluster.builder(folder.resolve("g"), KeyValueService.class)
                .durability(Durability.DURABLE)
                .start();
        RunningGateway gateway =
            RunningGateway.inJvm(
                cluster.directory().path(),
                List.of("-Xmx128m", "-XX:+UseSerialGC"),
                "--service",
                "kv")) {
      KeyValueStore store = new KeyValueStore(cluster.newClient());
      for (int round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
        double direct = direct(store, 64);
        double served = served(gateway, 64);
        if (round >= 0) {
          System.out.printf(
              Locale.ROOT,
              "64 in flight: Java %.0f/s, gateway %.0f/s, ratio %.2f; one: Java %.2f ms, gateway %.2f ms%n",
              direct,
              served,
              served / direct,
              1000 / direct(store, 1),
              1000 / served(gateway, 1));
        }
      }
    }
  }

  private static double direct(KeyValueStore store, int inFlight) {
    long began = System.nanoTime();
    AtomicLong done = new AtomicLong();
    CompletableFuture.allOf(
            IntStream.range(0, inFlight)
                .mapToObj(id -> {
                  CompletableFuture<Void> ended = new CompletableFuture<>();
                  putUntil(store, ("k" + id).getBytes(UTF_8), began + ROUND_NANOS, done, ended);
                  return ended;
                })
                .toArray(CompletableFuture[]::new))
        .join();
    return done.get() * 1e9 / (System.nanoTime() - began);
  }

  private static void putUntil(
      KeyValueStore store, byte[] key, long end, AtomicLong done, CompletableFuture<Void> ended) {
    store
        .putAsync(key, VALUE.getBytes(UTF_8))
        .whenComplete((version, failure) -> {
          done.incrementAndGet();
          if (failure != null) {
            ended.completeExceptionally(failure);
          } else if (System.nanoTime() - end < 0) {
            putUntil(store, key, end, done, ended);
          } else {
            ended.complete(null);
          }
        });
  }

  private static double served(RunningGateway gateway, int connections) throws IOException {
    try (Selector selector = Selector.open()) {
      for (int id = 0; id < connections; id++) {
        SocketChannel channel =
            SocketChannel.open(new InetSocketAddress("127.0.0.1", gateway.address.getPort()));
        byte[] request =
            "PUT /v1/kv/k%d HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer %s\r\nContent-Length: %d\r\n\r\n%s"
                .formatted(id, gateway.token, VALUE.length(), VALUE)
                .getBytes(UTF_8);
        channel.configureBlocking(false).register(selector, SelectionKey.OP_READ, request);
        channel.write(ByteBuffer.wrap(request));
      }
      long began = System.nanoTime();
      long done = 0;
      ByteBuffer response = ByteBuffer.allocate(4096);
      for (int open = connections; open > 0; selector.selectedKeys().clear()) {
        selector.select();
        for (SelectionKey key : selector.selectedKeys()) {
          SocketChannel channel = (SocketChannel) key.channel();
          String text = new String(response.array(), 0, channel.read(response.clear()), ISO_8859_1);
          if (!text.startsWith("HTTP/1.1 200") || !text.endsWith("}\n")) {
            throw new AssertionError(text);
          }
          done++;
          if (System.nanoTime() - began < ROUND_NANOS) {
            channel.write(ByteBuffer.wrap((byte[]) key.attachment()));
          } else {
            channel.close();
            open--;
          }
        }
      }
      return done * 1e9 / (System.nanoTime() - began);
    }
  }
}
