package dev.lockstep.apps.contract;

import dev.lockstep.apps.contract.wasm.Rules;
import org.jspecify.annotations.NullMarked;

/** The operations, by their number in a command. The first four answer a {@link Result}. */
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
  SET_DEPLOYERS,
  /**
   * From here on, version 2. A {@link ContractMessage}, i64 gas or 0. Answers a {@link Result} with
   * its events and data.
   */
  SEND,
  /** As {@link #QUERY}, but the gas may be 0, and the result has it. */
  ASK,
  /** No fields. Answers the {@link ContractLimits}. */
  GET_LIMITS,
  /** The next {@link ContractLimits}, bytes approval. Answers a flag. */
  SET_LIMITS,
  /** text first address. Answers a page of {@link ContractInfo}s, each after a flag. */
  CONTRACTS,
  /** i64 first number. Answers such a page of {@link CodeInfo}s. */
  CODES,
  /** text hash. Answers the module as bytes, or none. */
  MODULE,
  /** text address. Answers a flag: whether that is a contract, or a client that has made a call. */
  IS_KNOWN;

  static final int FORMAT = 0x61;

  boolean isIn(int serviceVersion) {
    return compareTo(SEND) < 0 || Rules.of(serviceVersion).hasMessages();
  }

  /** Whether it may make the state larger. */
  boolean isCall() {
    return compareTo(QUERY) < 0 || this == SEND;
  }

  boolean isOrdered() {
    return isCall() || this == SET_DEPLOYERS || this == SET_LIMITS;
  }
}
