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
import run.endive.runtime.ByteArrayMemory;
import run.endive.runtime.HostFunction;
import run.endive.runtime.ImportValues;
import run.endive.runtime.Instance;
import run.endive.wasm.Parser;
import run.endive.wasm.WasmModule;
import run.endive.wasm.types.FunctionImport;
import run.endive.wasm.types.FunctionType;

/** Measures what metering and replication cost, and how long the dearest calls take. */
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
    new ContractCost().meteringAndReplication();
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

  /** The same call without a listener, a limit on frames or another thread. */
  private void bare(WasmModule module) {
    Gas plenty = new Gas(Long.MAX_VALUE);
    Host host = new Host(storage, Querier.NONE, plenty, Rules.FIRST);
    ImportValues.Builder imports = ImportValues.builder();
    for (FunctionImport each :
        module.importSection().stream().map(FunctionImport.class::cast).toList()) {
      FunctionType type = module.typeSection().getType(each.typeIndex());
      imports.addFunction(
          new HostFunction(
              Host.MODULE,
              each.name(),
              type,
              (instance, values) -> {
                long result = host.call(each.name(), instance, values);
                return type.returns().isEmpty() ? null : new long[] {result};
              }));
    }
    Instance instance =
        Instance.builder(module)
            .withImportValues(imports.build())
            .withMemoryFactory(ByteArrayMemory::new)
            .build();
    Regions regions = new Regions(instance, plenty);
    instance
        .export("execute")
        .apply(arguments(TRANSFER).stream().mapToLong(regions::allocate).toArray());
  }

  private void meteringAndReplication() throws Exception {
    Program token = Program.of(module("token"));
    WasmModule parsed = Parser.parse(module("token"));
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
      List<Double> cost = new ArrayList<>();
      List<Double> share = new ArrayList<>();
      List<Double> rate = new ArrayList<>();
      for (int round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
        double bare = perSecond(() -> bare(parsed));
        double metered =
            perSecond(() -> token.call("execute", arguments(TRANSFER), storage, new Gas(Gas.MAX)));
        double group = 0;
        for (Future<Double> each :
            threads.invokeAll(Stream.generate(() -> caller).limit(30).toList())) {
          group += each.get();
        }
        if (round >= 0) {
          cost.add(bare / metered);
          share.add(group / metered);
          rate.add(group);
        }
      }
      System.out.printf(
          "metering costs %s; the group does %s calls/s, %s of one interpreter%n",
          Spread.of(cost), Spread.of(rate), Spread.of(share));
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
        assertThatThrownBy(
                () ->
                    hostile.call(
                        "execute", arguments("\"" + way + "\""), storage, new Gas(Gas.MAX)))
            .hasMessage("it ran out of gas");
        millis.add((System.nanoTime() - start) / 1e6);
      }
      System.out.printf(
          "all gas in the way '%c': %s ms%n",
          way, Spread.of(millis.subList(WARM_UP_ROUNDS, millis.size())));
    }
  }
}
