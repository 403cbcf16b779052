package dev.lockstep.benchmarks;

import java.util.concurrent.CompletableFuture;

/** One client of any replicated service, as a load sees it. Safe for any number of threads. */
@FunctionalInterface
public interface Caller {
  /** Starts an operation; completes with its result when the service has given it. */
  CompletableFuture<byte[]> call(byte[] operation);
}
