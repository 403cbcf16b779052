package dev.lockstep.apps.contract.wasm;

import org.jspecify.annotations.NullMarked;

/** A function of a {@link CompiledModule}. Equal types have the same number. */
@NullMarked
sealed interface Function {
  int type();

  int parameters();

  /** A function of the {@link Host}. */
  record Imported(int type, int parameters, String name) implements Function {}

  /**
   * A function of the contract. Its registers are the parameters, the locals, one that is always
   * zero, and one for each place of its operand stack.
   *
   * @param blocks how deep its blocks are nested
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared, and read at each step
  record Compiled(int type, int parameters, int locals, int blocks, int registers, Step[] steps)
      implements Function {}
}
