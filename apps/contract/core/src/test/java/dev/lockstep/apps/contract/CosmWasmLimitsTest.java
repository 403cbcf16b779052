package dev.lockstep.apps.contract;

import static dev.lockstep.apps.contract.Modules.number;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.apps.contract.Result.Kind;
import dev.lockstep.services.ServiceException;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Version 3 takes what CosmWasm takes, and version 2 goes on refusing it. */
@NullMarked
class CosmWasmLimitsTest {
  private static final int MANY = 2_900;

  private final DirectContracts group = new DirectContracts(Map.of());
  private final ContractClient client = group.as(DirectContracts.DEPLOYER);

  @BeforeEach
  void upgrade() {
    group.microsPerCommand = 10_000_000;
    group.upgradeTo(2);
  }

  private Result instantiate(byte[] module) {
    Result stored = client.store(module);
    assertThat(stored.isOk()).as(stored.text()).isTrue();
    Result made = client.instantiate(stored.name(), "{}", 0);
    assertThat(made.isOk()).as(made.text()).isTrue();
    return made;
  }

  private static String[] many(IntFunction<String> entry) {
    return IntStream.range(0, MANY).mapToObj(entry).toArray(String[]::new);
  }

  @ParameterizedTest
  @ValueSource(strings = {"types", "globals", "exports", "element segments", "data segments"})
  void partsAreBoundedByTheModulesSizeAndCostGas(String parts) {
    Modules module = new Modules();
    switch (parts) {
      case "types" -> module.add(Modules.TYPES, many(i -> "600000"));
      case "globals" -> module.add(Modules.GLOBALS, many(i -> "7f00 4100 0b"));
      case "exports" -> module.add(Modules.EXPORTS, many(i -> Modules.name("e" + i) + "0002"));
      case "element segments" -> module.add(Modules.ELEMENTS, many(i -> "00 41000b 00"));
      default -> module.add(Modules.DATA, many(i -> "00 41000b 0100"));
    }
    assertThat(client.store(module.build()).text()).contains(parts + ", and at most 1000");
    group.upgradeTo(3);
    assertThat(instantiate(module.build()).gas() - instantiate(new Modules().build()).gas())
        .isGreaterThan(10L * MANY);
  }

  @Test
  void soAreNamesBlocksAndLabels() {
    Map<String, Modules> modules =
        Map.of(
            "bytes in a name",
                new Modules().exporting("n".repeat(300), Modules.PLAIN, "00").executing(""),
            "nested", new Modules().executing("0240".repeat(MANY) + "0b".repeat(MANY)),
            "labels",
                new Modules()
                    .executing("0240 4100 0e" + number(10_001) + "00".repeat(10_002) + "0b"));
    modules.forEach(
        (reason, module) -> assertThat(client.store(module.build()).text()).contains(reason));
    group.upgradeTo(3);
    for (Modules module : modules.values()) {
      assertThat(client.execute(instantiate(module.build()).name(), "{}", 0).isOk()).isTrue();
    }
  }

  @Test
  void aModuleHas800KibAndAMessage1Mib() {
    byte[] small = new Modules().build();
    int padding = (800 << 10) - small.length - 4;
    byte[] section = {
      0, (byte) (padding | 0x80), (byte) (padding >> 7 | 0x80), (byte) (padding >> 14)
    };
    byte[] module = Arrays.copyOf(Keys.join(small, section), 800 << 10);
    String code = client.store(small).name();
    String message = " ".repeat(1 << 20);
    List<Runnable> calls =
        List.of(
            () -> assertThat(client.module(client.store(module).name())).isEqualTo(module),
            () -> assertThat(client.instantiate(code, message, 0).isOk()).isTrue(),
            () ->
                assertThat(
                        client.send(ContractMessage.instantiate(code, message, "", ""), 0).isOk())
                    .isTrue());
    calls.forEach(call -> assertThatThrownBy(call::run).isInstanceOf(ServiceException.class));
    group.upgradeTo(3);
    calls.forEach(Runnable::run);
  }

  /** Function 8 calls itself so often, and then runs the last instructions. */
  private static Modules recursive(String locals, int blocks, String last) {
    return new Modules()
        .exporting(
            "down",
            Modules.TAKING,
            locals
                + "0240".repeat(blocks)
                + "2000 0440 2000 4101 6b 1008 05"
                + last
                + "0b"
                + "0b".repeat(blocks));
  }

  @ParameterizedTest
  @CsvSource({
    "2, 300, 0, 0, TRAPPED",
    "3, 3900, 0, 0, OK",
    "3, 4100, 0, 0, TRAPPED",
    "3, 900, 100, 100, OK",
    "3, 200, 2000, 0, TRAPPED",
    "3, 200, 0, 2000, TRAPPED"
  })
  void functionsNestAsDeepAsTheirStackAllows(
      int version, int depth, int locals, int blocks, Kind kind) {
    group.upgradeTo(version);
    Modules module =
        recursive("01" + number(locals) + "7e", blocks, "")
            .executing("41" + number(depth) + "1008");
    Result result = client.execute(instantiate(module.build()).name(), "{}", 0);
    assertThat(result.kind()).as(result.text()).isEqualTo(kind);
  }

  @Test
  void theJvmsStackHoldsTheDeepestRecursion() {
    group.upgradeTo(3);
    String hostile = group.deploy("hostile", "{}");
    for (String way : List.of("\"b\"", "\"c\"", "\"m\"")) {
      assertThat(client.execute(hostile, way, 0).text()).contains("nested too deeply");
    }
  }

  @Test
  void theStackOfAnAskingContractCountsAsItsMemory() {
    group.upgradeTo(3);
    // Grows to 400 pages, asks at the depth of 120 frames with 2,000 locals, and stores the answer.
    Modules asking =
        recursive("01" + number(2_000) + "7e", 0, "4110 2301 1001 1000")
            .add(Modules.GLOBALS, "7f01 4100 0b")
            .executing("2002 2401 41" + number(368) + "4000 1a 41" + number(120) + "1008");
    String asked = instantiate(new Modules().answering("").build()).name();
    String address = instantiate(asking.build()).name();
    client.execute(address, "{\"wasm\":{\"smart\":{\"contract_addr\":\"" + asked + "\"}}}", 0);
    assertThat(group.storage(address).toString()).contains("too much memory");
  }

  @Test
  void aKeyHas64Kib() {
    String address = instantiate(new Modules().executing("2002 4110 1000").build()).name();
    String key = "k".repeat(64 << 10);
    assertThat(client.execute(address, key, 0).text()).contains("at most 8192");
    group.upgradeTo(3);
    assertThat(client.execute(address, key + "k", 0).text()).contains("at most 65536");
    assertThat(client.execute(address, key, 0).isOk()).isTrue();
    String raw =
        "{\"wasm\":{\"raw\":{\"contract_addr\":\"%s\",\"key\":\"%s\"}}}"
            .formatted(address, Base64.getEncoder().encodeToString(key.getBytes(UTF_8)));
    assertThat(client.query(group.deploy("relay", "{}"), raw, 0).text())
        .contains(Base64.getEncoder().encodeToString("{\"ok\":{}}".getBytes(UTF_8)));
  }

  /** An iterator keeps its bounds on the heap, and searches for them at each step. */
  @Test
  void anIteratorPaysForLongKeysAtEachStep() {
    group.upgradeTo(3);
    String scan = "2002 4100 4101 1002 1a" + "4101 1003 1a".repeat(10);
    String address = instantiate(new Modules().executing(scan).build()).name();
    assertThat(client.execute(address, "k".repeat(50_000), 0).gas())
        .isGreaterThan((10 + 10) * 50_000);
  }

  @Test
  void longKeysKeepTheirOrderAndLeaveNothingBehind() {
    long entries = group.host.store().size();
    ContractStorage storage = new ContractStorage(group.host.store(), "k1", true);
    NavigableMap<byte[], byte[]> model = new TreeMap<>(Arrays::compareUnsigned);
    Random random = new Random(1);
    for (int i = 0; i < 1_000; i++) {
      byte[] key = keyNearABorder(random);
      byte[] value = random.nextBoolean() ? null : new byte[] {(byte) i};
      assertThat(storage.get(key)).isEqualTo(model.get(key));
      storage.set(key, value);
      model.compute(key, (same, old) -> value);
      byte[] to = keyNearABorder(random);
      boolean ascending = random.nextBoolean();
      Map.Entry<byte[], byte[]> expected =
          Arrays.compareUnsigned(key, to) > 0
              ? null
              : ascending
                  ? model.subMap(key, true, to, false).firstEntry()
                  : model.subMap(key, true, to, false).lastEntry();
      Map.Entry<byte[], byte[]> found = storage.first(key, to, ascending);
      assertThat(found == null ? null : Keys.join(found.getKey(), found.getValue()))
          .isEqualTo(expected == null ? null : Keys.join(expected.getKey(), expected.getValue()));
    }
    model.keySet().forEach(key -> storage.set(key, null));
    assertThat(storage.growth()).isZero();
    assertThat(group.host.store().size()).isEqualTo(entries);
  }

  private static byte[] keyNearABorder(Random random) {
    int part = 8 << 10;
    byte[] key = new byte[part * (1 + random.nextInt(3)) - 1 + random.nextInt(4)];
    for (int border = part; border - 1 < key.length; border += part) {
      for (int i = border - 1; i < Math.min(border + 1, key.length); i++) {
        key[i] = (byte) -random.nextInt(2);
      }
    }
    return key;
  }

  @Test
  void aSwitchToVersion3KeepsTheGasAndTheNumbersOfCode() {
    client.store(new Modules().build());
    group.service.onUpgrade(3);
    group.upgradeTo(3);
    assertThat(client.limits().orElseThrow().callGas()).isEqualTo(5_000_000);
    assertThat(client.codes()).extracting(CodeInfo::id).containsExactly(1L);
  }

  @Test
  void aNewGroupHasTheGasForASwap() {
    group.upgradeTo(3);
    assertThat(client.limits().orElseThrow().callGas()).isEqualTo(50_000_000);
  }

  @ParameterizedTest
  @CsvSource({"2, 0", "3, 2"})
  void aLongCallUsesTheBudgetOfLaterSecondsFromVersion3(int version, int refusals) {
    group.upgradeTo(version);
    String hostile = group.deploy("hostile", "{}");
    client.setLimits(
        new ContractLimits(1, 2_000_000, 2_000_000, 100_000, 1 << 30, 1 << 30), new byte[1]);
    group.microsPerCommand = 1_000_000_000;
    assertThat(client.execute(hostile, "\"a\"", 350_000).kind()).isEqualTo(Kind.OUT_OF_GAS);
    for (int second = 1; second <= refusals + 1; second++) {
      // Another client's call starts the second, and must keep the debt.
      group.microsPerCommand = 1_000_000;
      group.as(new UUID(1, 1)).execute(hostile, "\"t\"", 0);
      group.microsPerCommand = 0;
      assertThat(client.execute(hostile, "\"t\"", 0).kind())
          .isEqualTo(second <= refusals ? Kind.THROTTLED : Kind.OK);
    }
  }
}
