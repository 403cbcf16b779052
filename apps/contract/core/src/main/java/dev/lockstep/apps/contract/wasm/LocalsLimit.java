package dev.lockstep.apps.contract.wasm;

import org.jspecify.annotations.NullMarked;

/** How many local variables a module may declare. */
@NullMarked
public enum LocalsLimit {
  FIRST_VERSION(100, Integer.MAX_VALUE),
  /** The total bounds the heap of a parsed module, because a few bytes can declare many. */
  SECOND_VERSION(2_048, 200_000),
  /** Whatever either version has stored. */
  STORED(2_048, Integer.MAX_VALUE);

  final int perFunction;
  final int total;

  LocalsLimit(int perFunction, int total) {
    this.perFunction = perFunction;
    this.total = total;
  }
}
