package dev.lockstep.apps.contract.wasm;

import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Answers a contract's {@code query_chain}. */
@FunctionalInterface
@NullMarked
public interface Querier {
  /** That of version 1. */
  Querier NONE =
      (request, pages) -> {
        throw new Trap("it called query_chain, which is not available");
      };

  /**
   * Returns the answer as JSON.
   *
   * @param request reads it, which costs gas
   * @param pages the memory that the asking contract holds meanwhile
   */
  byte[] ask(Supplier<byte[]> request, int pages);
}
