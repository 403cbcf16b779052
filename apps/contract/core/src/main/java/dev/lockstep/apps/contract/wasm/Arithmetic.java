package dev.lockstep.apps.contract.wasm;

import org.jspecify.annotations.NullMarked;
import run.endive.wasm.types.OpCode;

/** The rarer integer instructions of the {@link Machine}. */
@NullMarked
final class Arithmetic {
  private Arithmetic() {}

  /** An instruction with one operand takes {@code y}. A division by zero throws. */
  static long apply(OpCode opcode, long x, long y) {
    return switch (opcode) {
      case I32_CLZ -> Integer.numberOfLeadingZeros((int) y);
      case I64_CLZ -> Long.numberOfLeadingZeros(y);
      case I32_CTZ -> Integer.numberOfTrailingZeros((int) y);
      case I64_CTZ -> Long.numberOfTrailingZeros(y);
      case I32_POPCNT -> Integer.bitCount((int) y);
      case I64_POPCNT -> Long.bitCount(y);
      case I32_DIV_S -> quotient(x, y, Integer.MIN_VALUE);
      case I64_DIV_S -> quotient(x, y, Long.MIN_VALUE);
      case I32_DIV_U -> Integer.divideUnsigned((int) x, (int) y);
      case I64_DIV_U -> Long.divideUnsigned(x, y);
      case I32_REM_S, I64_REM_S -> x % y;
      case I32_REM_U -> Integer.remainderUnsigned((int) x, (int) y);
      case I64_REM_U -> Long.remainderUnsigned(x, y);
      case I32_SHR_S -> (int) x >> (int) y;
      case I64_SHR_S -> x >> y;
      case I32_ROTL -> Integer.rotateLeft((int) x, (int) y);
      case I64_ROTL -> Long.rotateLeft(x, (int) y);
      case I32_ROTR -> Integer.rotateRight((int) x, (int) y);
      case I64_ROTR -> Long.rotateRight(x, (int) y);
      case I32_EXTEND_8_S, I64_EXTEND_8_S -> (byte) y;
      case I32_EXTEND_16_S, I64_EXTEND_16_S -> (short) y;
      default -> throw new AssertionError("CodeCheck let " + opcode + " pass");
    };
  }

  private static long quotient(long x, long y, long lowest) {
    if (x == lowest && y == -1) {
      throw Trap.ofInstruction();
    }
    return x / y;
  }
}
