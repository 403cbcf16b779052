package dev.lockstep.apps.contract;

import dev.lockstep.apps.contract.wasm.Trap;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Reads a part of a JSON tree now, and fails only when that part is used. A tree takes up to 50
 * times the length of its text, so none may stay on the heap while nested calls run.
 */
@NullMarked
final class Parsed {
  private Parsed() {}

  static <T> Supplier<T> now(Supplier<T> reading) {
    try {
      T value = reading.get();
      return () -> value;
    } catch (Trap malformed) {
      return failing(malformed);
    }
  }

  static <T> Supplier<T> failing(Trap malformed) {
    return () -> {
      throw malformed;
    };
  }
}
