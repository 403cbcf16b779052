package dev.lockstep.apps.contract.wasm;

import static dev.lockstep.apps.contract.Modules.name;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.apps.contract.Modules;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import run.endive.wasm.Parser;

/** Compiled code gives the results, the traps and the gas of the {@link ReferenceMachine}. */
class MachineTest {
  private static final String RETURNED = "it returned";
  private static final String TRAPPED = "it executed an instruction that traps";
  private static final String TOO_DEEP = "its calls are nested too deeply";
  private static final int PAGES = 34;
  private static final long PLENTY = 3_000_000;

  /** The queries are the gas used and the pages held at each of them. */
  private record Outcome(String end, String result, long gas, List<String> queries) {}

  private static Outcome outcome(long limit, BiFunction<Gas, Querier, byte[]> call) {
    Gas gas = new Gas(limit);
    List<String> queries = new ArrayList<>();
    Querier querier =
        (request, pages) -> {
          queries.add(gas.used() + " " + pages);
          return new byte[0];
        };
    try {
      String result = HexFormat.of().formatHex(call.apply(gas, querier));
      return new Outcome(RETURNED, result, gas.used(), queries);
    } catch (Trap trap) {
      return new Outcome(trap.getMessage(), "", gas.used(), queries);
    }
  }

  private record Pair(Program program, ReferenceProgram reference, Rules rules, String label) {
    Pair(byte[] code, Rules rules, String label) throws InvalidModuleException {
      this(Program.ofStored(code), new ReferenceProgram(code), rules, label);
    }

    /** The reference has no storage, so no call that is compared needs one. */
    Outcome compare(long limit) {
      Outcome expected =
          outcome(limit, (gas, querier) -> reference.execute(gas, querier, PAGES, rules));
      if (!expected.end.equals(ReferenceProgram.UNKNOWN_IMPORT)) {
        List<byte[]> messages = Collections.nCopies(3, new byte[0]);
        assertThat(
                outcome(
                    limit,
                    (gas, querier) ->
                        program.call("execute", messages, null, gas, querier, PAGES, rules)))
            .as("%s under the %s rules, with %d gas", label, rules, limit)
            .isEqualTo(expected);
      }
      return expected;
    }

    /** Also with just enough gas, and with a little less. */
    String compareAtTheLimit(long limit) {
      Outcome outcome = compare(limit);
      compare(outcome.gas);
      compare(Math.max(0, outcome.gas - 1));
      return outcome.end;
    }
  }

  /** Returns how often each end came. */
  private static Map<String, Integer> compareRandom(int firstSeed, int count) throws Exception {
    Map<String, Integer> ends = new TreeMap<>();
    for (int seed = firstSeed; seed < firstSeed + count; seed++) {
      Random random = new Random(seed * 0x9e3779b97f4a7c15L);
      byte[] code = RandomContract.of(random);
      Rules rules = Rules.values()[random.nextInt(Rules.values().length)];
      Pair pair = new Pair(code, rules, "seed " + seed);
      ends.merge(pair.compareAtTheLimit(400_000), 1, Integer::sum);
      pair.compare(32 * Gas.PAGE + random.nextInt(3_000));
      for (int i = 0; i < 5; i++) {
        byte[] damaged = code.clone();
        damaged[random.nextInt(code.length)] ^= (byte) (1 << random.nextInt(8));
        if (isValid(damaged)) {
          new Pair(damaged, rules, "mutant " + i + " of seed " + seed).compare(100_000);
        }
      }
    }
    return ends;
  }

  /** Whatever the checks and the parser accept must compile. */
  private static boolean isValid(byte[] code) {
    try {
      byte[] checked = ModuleCheck.checked(code, Rules.THIRD, LocalsLimit.STORED);
      return checked.length == code.length
          && new String(code, ISO_8859_1).contains("execute")
          && Parser.parse(checked)
                  .memorySection()
                  .orElseThrow()
                  .getMemory(0)
                  .limits()
                  .initialPages()
              <= PAGES;
    } catch (InvalidModuleException | RuntimeException e) {
      return false;
    }
  }

  @Test
  void someRandomContracts() throws Exception {
    assertThat(compareRandom(0, 20)).containsKeys(RETURNED, TRAPPED);
  }

  @Test
  @Tag("slow")
  void manyRandomContracts() throws Exception {
    Map<String, Integer> ends =
        compareRandom(
            Integer.getInteger("contract.seed", 20), Integer.getInteger("contract.count", 2_000));
    System.out.println("[measured] " + ends);
    assertThat(ends)
        .containsKeys(
            RETURNED,
            TRAPPED,
            TOO_DEEP,
            "it ran out of gas",
            "it executed a floating-point instruction");
  }

  /**
   * A function calls itself with values on the stack. In a loop with a result it goes round once
   * before, with a value to leave or without one.
   */
  @Tag("integration")
  @ParameterizedTest
  @ValueSource(
      strings = {
        "4100 1008 1a",
        "4100 1001 1a 1008",
        "037f 2000 45 4101 2100 0d00 1008 4100 0b 1a",
        "037f 4107 2000 45 4101 2100 0d00 1008 0b 1a",
        "037f 037f 4107 2000 45 4101 2100 0d00 1a 2001 45 4101 2101 0d01 1008 4100 0b 0b 1a"
      })
  void recursionEndsAtTheSameDepth(String body) throws Exception {
    byte[] code =
        new Modules().exporting("again", Modules.PLAIN, "01027f" + body).executing("1008").build();
    for (Rules rules : Rules.values()) {
      assertThat(new Pair(code, rules, body).compareAtTheLimit(PLENTY)).isEqualTo(TOO_DEEP);
    }
  }

  static Stream<Modules> faultyModules() {
    return Stream.of(
        new Modules().add(Modules.EXPORTS, name("allocate") + "0006"),
        new Modules().add(Modules.EXPORTS, name("global") + "0301"),
        new Modules().add(Modules.EXPORTS, name("memory") + "0201"),
        new Modules().add(Modules.EXPORTS, name("table") + "0101"),
        new Modules().add(Modules.ELEMENTS, "00 41010b 01 04"),
        new Modules().add(Modules.ELEMENTS, "00 41020b 00"),
        new Modules().add(Modules.ELEMENTS, "00 417f0b 01 04"),
        new Modules().add(Modules.DATA, "00 41808080010b 01 00"),
        new Modules().add(Modules.DATA, "00 417f0b 00"));
  }

  @ParameterizedTest
  @MethodSource("faultyModules")
  void aModuleThatCannotBeInstantiatedIsStoredAndTraps(Modules module) throws Exception {
    Pair pair = new Pair(module.executing("").build(), Rules.THIRD, "it");
    assertThat(pair.compareAtTheLimit(PLENTY)).isEqualTo(TRAPPED);
  }

  static Stream<Modules> oddModules() {
    return Stream.of(
        new Modules().add(Modules.ELEMENTS, "00 417f0b 00", "00 41010b 00"),
        new Modules().add(Modules.DATA, "00 41808080010b 00"),
        new Modules().add(Modules.EXPORTS, name("global") + "03ffffffff0f"),
        new Modules().exporting("first", Modules.PLAIN, "00 4100 1001 1a").starting(8));
  }

  @ParameterizedTest
  @MethodSource("oddModules")
  void aModuleAtTheEdgeRuns(Modules module) throws Exception {
    Pair pair = new Pair(module.executing("").build(), Rules.THIRD, "it");
    assertThat(pair.compareAtTheLimit(PLENTY)).isEqualTo(RETURNED);
  }
}
