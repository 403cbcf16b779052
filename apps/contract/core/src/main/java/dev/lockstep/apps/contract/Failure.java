package dev.lockstep.apps.contract;

import dev.lockstep.apps.contract.wasm.Trap;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Ends a message or a query, and drops its writes. Its text is a result, so it is the same on every
 * machine.
 */
@NullMarked
final class Failure extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private static final int SHORT_CHARS = 1000;

  private final Result.Kind kind;

  Failure(Result.Kind kind, String text) {
    super(text, null, false, false);
    this.kind = kind;
  }

  /** Runs a step, and turns its {@link Trap} into a failure. */
  static <T> T trapping(Supplier<T> step) {
    try {
      return step.get();
    } catch (Trap trap) {
      throw new Failure(
          trap.isOutOfGas() ? Result.Kind.OUT_OF_GAS : Result.Kind.TRAPPED,
          String.valueOf(trap.getMessage()));
    }
  }

  /** What another contract is told. */
  String shortText() {
    String text = String.valueOf(getMessage());
    return text.substring(
        0,
        text.offsetByCodePoints(0, Math.min(text.codePointCount(0, text.length()), SHORT_CHARS)));
  }

  Failure ofMessage(int index, String sender) {
    return new Failure(kind, "message " + index + " of " + sender + ": " + shortText());
  }

  Result result() {
    return Result.failure(kind, String.valueOf(getMessage()));
  }
}
