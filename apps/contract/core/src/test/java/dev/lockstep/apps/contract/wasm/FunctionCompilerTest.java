package dev.lockstep.apps.contract.wasm;

import static dev.lockstep.apps.contract.Modules.number;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.apps.contract.Modules;
import java.util.Arrays;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import run.endive.wasm.Parser;
import run.endive.wasm.types.OpCode;

/** A contract cannot make its steps take much more than it has paid for. */
class FunctionCompilerTest {
  private static final int MANY = 2_000;

  private static Step[] compile(String instructions) {
    byte[] code = new Modules().executing(instructions).build();
    return ((Function.Compiled) new CompiledModule(Parser.parse(code)).exported("execute")).steps();
  }

  static Stream<String> denseCode() {
    return Stream.of(
        "2000" + "67".repeat(MANY) + "1a",
        "2000".repeat(MANY) + "4101 2100".repeat(MANY) + "1a".repeat(MANY),
        "2000".repeat(MANY) + "2001 2000 0d00 1a".repeat(MANY) + "1a".repeat(MANY),
        "037f".repeat(MANY) + "2000" + "0b".repeat(MANY) + "1a",
        "2000 2000 0e" + number(MANY) + "00".repeat(MANY + 1));
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("denseCode")
  void aByteBecomesAboutOneStepAtMost(String instructions) {
    int bytes = instructions.replace(" ", "").length() / 2;
    assertThat(compile(instructions).length).isLessThan(bytes + bytes / 50);
  }

  /** Otherwise a message with little gas could have a whole long function run. */
  @Test
  void straightCodePaysOnItsWay() {
    String jumps =
        Arrays.stream(compile("2000" + "67".repeat(MANY) + "1a"))
            .map(step -> step.opcode == OpCode.BR ? "|" : ".")
            .collect(Collectors.joining());
    assertThat(jumps).doesNotContain(".".repeat(FunctionCompiler.MAX_UNPAID + 1));
  }
}
