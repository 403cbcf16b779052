package dev.lockstep.apps.contract.wasm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.apps.contract.ContractClient;
import dev.lockstep.apps.contract.ContractService;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.report.Spread;
import dev.lockstep.testkit.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/** Measures what a call and its replication cost, and how long the dearest calls take. */
final class ContractCost {
  private static final int ROUNDS = Integer.getInteger("rounds", 5);
  private static final int WARM_UP_ROUNDS = Integer.getInteger("warm-up", 5);
  private static final long ROUND_NANOS = 1_500_000_000L;
  private static final String TRANSFER = "{\"transfer\":{\"to\":\"c1-2\",\"amount\":1}}";
  private static final String SUPPLY = "{\"supply\":1000000000}";

  private final Storage storage =
      new Storage() {
        private final Map<String, byte[]> entries = new HashMap<>();

        @Override
        public byte[] get(byte[] key) {
          return entries.get(new String(key, UTF_8));
        }

        @Override
        public void set(byte[] key, byte[] value) {
          entries.put(new String(key, UTF_8), value);
        }

        @Override
        public Map.Entry<byte[], byte[]> first(byte[] from, byte[] to, boolean ascending) {
          return null;
        }
      };

  public static void main(String[] args) throws Exception {
    new ContractCost().replication();
    new ContractCost().theDearestCalls();
  }

  private static byte[] module(String name) throws IOException {
    return Files.readAllBytes(Path.of("..", "examples", name + ".wasm"));
  }

  private static List<byte[]> arguments(String message) {
    return Stream.of("{}", "{\"sender\":\"c1-1\"}", message)
        .map(text -> text.getBytes(UTF_8))
        .toList();
  }

  private static double perSecond(Runnable call) {
    long start = System.nanoTime();
    int calls = 0;
    for (; System.nanoTime() - start < ROUND_NANOS; calls++) {
      call.run();
    }
    return calls * 1e9 / (System.nanoTime() - start);
  }

  private void replication() throws Exception {
    Program token = Program.of(module("token"));
    token.call("instantiate", arguments(SUPPLY), storage, new Gas(Gas.MAX));
    ExecutorService threads = Executors.newCachedThreadPool();
    try (LocalCluster<ContractService> cluster =
        LocalCluster.hosting(4, 1, ContractService::new)
            .managed()
            .parameter("contract.client-gas", "1000000000")
            .start()) {
      ServiceProxy proxy = cluster.client();
      ContractClient client = new ContractClient(proxy);
      String address =
          client.instantiate(client.store(module("token")).name(), SUPPLY, Gas.MAX).name();
      Callable<Double> caller =
          () ->
              perSecond(
                  () -> assertThat(client.execute(address, TRANSFER, Gas.MAX).isOk()).isTrue());
      List<Double> micros = new ArrayList<>();
      List<Double> share = new ArrayList<>();
      List<Double> rate = new ArrayList<>();
      for (int round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
        double alone =
            perSecond(() -> token.call("execute", arguments(TRANSFER), storage, new Gas(Gas.MAX)));
        double group = 0;
        for (Future<Double> each :
            threads.invokeAll(Stream.generate(() -> caller).limit(30).toList())) {
          group += each.get();
        }
        if (round >= 0) {
          micros.add(1e6 / alone);
          share.add(group / alone);
          rate.add(group);
        }
      }
      System.out.printf(
          "a call takes %s microseconds; the group does %s calls/s, %s of one thread%n",
          Spread.of(micros), Spread.of(rate), Spread.of(share));
    } finally {
      threads.shutdownNow();
    }
  }

  private void theDearestCalls() throws Exception {
    Program hostile = Program.of(module("hostile"));
    for (char way : "afgjpq".toCharArray()) {
      List<Double> millis = new ArrayList<>();
      for (int round = 0; round < WARM_UP_ROUNDS + ROUNDS; round++) {
        long start = System.nanoTime();
        assertThatThrownBy(() ->
                hostile.call("execute", arguments("\"" + way + "\""), storage, new Gas(Gas.MAX)))
            .hasMessage("it ran out of gas");
        millis.add((System.nanoTime() - start) / 1e6);
      }
      System.out.printf(
          "all gas in the way '%c': %s ms%n",
          way, Spread.of(millis.subList(WARM_UP_ROUNDS, millis.size())));
    }
  }
}
