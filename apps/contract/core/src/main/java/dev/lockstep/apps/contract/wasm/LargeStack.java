package dev.lockstep.apps.contract.wasm;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Runs contracts on a thread whose stack holds the deepest allowed recursion, whatever {@code -Xss}
 * says. Nothing interrupts that thread, because an exception there becomes a result.
 */
@NullMarked
public final class LargeStack {
  /** Several times what the deepest recursion takes. */
  private static final long BYTES = 64L << 20;

  private static final Executor THREADS =
      Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(null, task, "lockstep-contract", BYTES);
        thread.setDaemon(true);
        return thread;
      });

  private LargeStack() {}

  /** Waits for the task, and throws what it throws. */
  public static <T> T run(Supplier<T> task) {
    try {
      return CompletableFuture.supplyAsync(task, THREADS).join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw e.getCause() instanceof RuntimeException thrown ? thrown : e;
    }
  }

  /** A library may wrap errors. They depend on the machine, so they must stop the replica. */
  static void rethrowErrorIn(RuntimeException thrown) {
    for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
      if (cause instanceof Error error) {
        throw error;
      }
    }
  }
}
