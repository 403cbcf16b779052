package dev.lockstep.apps.contract.wasm;

import org.jspecify.annotations.NullMarked;
import run.endive.wasm.types.OpCode;

/**
 * An instruction of the {@link Machine}. It has the opcode of the WebAssembly instruction that it
 * stands for, but names its operands, as registers of the running function. Only the {@link
 * FunctionCompiler} changes it.
 */
@NullMarked
final class Step {
  OpCode opcode;

  /** The register of the result. A branch that is taken copies its second operand there. */
  int result;

  /** The register of the first operand: an address, a condition or an index, if it takes one. */
  int first;

  /** The second operand is the sum of this register and the {@link #constant}. */
  int second;

  long constant;

  /** An offset in memory, a third register, or the index of a step, global, function or type. */
  int immediate;

  /** The register of a call's first argument, where the registers of the called function begin. */
  int arguments;

  /** The fixed gas of all instructions from the top of the function to this one. */
  int gas;

  /** For a branch: the fixed gas of all instructions above its target. */
  int gasAtTarget;

  Step(OpCode opcode) {
    this.opcode = opcode;
  }
}
