package dev.lockstep.apps.contract;

import org.jspecify.annotations.NullMarked;

/** The operations, by their number in a command. All but the last two answer a {@link Result}. */
@NullMarked
enum Operation {
  /** bytes module. */
  STORE,
  /** text hash, bytes message, i64 gas. */
  INSTANTIATE,
  /** text address, bytes message, i64 gas. */
  EXECUTE,
  /** As {@link #EXECUTE}. */
  QUERY,
  /** No fields. Answers the {@link Deployers}. */
  GET_DEPLOYERS,
  /** The next {@link Deployers}, bytes approval. Answers a flag: whether they were set. */
  SET_DEPLOYERS;

  static final int FORMAT = 0x61;
}
