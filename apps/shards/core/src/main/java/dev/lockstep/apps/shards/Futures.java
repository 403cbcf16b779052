package dev.lockstep.apps.shards;

import dev.lockstep.api.InvocationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.NullMarked;

/** Waits for calls, and unwraps their failures. */
@NullMarked
final class Futures {
  /** How the threads that complete calls are named. */
  static final String THREAD_PREFIX = "lockstep-client";

  private Futures() {}

  /** Call it before a blocking call is sent. */
  static void requireMayBlock() {
    if (Thread.currentThread().getName().startsWith(THREAD_PREFIX)) {
      throw new IllegalStateException(
          "a call that waits would block the thread that has to answer it; use the Async form in callbacks");
    }
  }

  static <T> T await(CompletableFuture<T> result) {
    try {
      return result.get();
    } catch (ExecutionException e) {
      throw unwrap(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InvocationException(
          InvocationException.Outcome.MAY_EXECUTE,
          "interrupted; the operation may still be executed");
    }
  }

  static RuntimeException unwrap(Throwable failure) {
    boolean wraps = failure instanceof CompletionException || failure instanceof ExecutionException;
    Throwable cause = wraps ? failure.getCause() : failure;
    return cause instanceof RuntimeException plain ? plain : new CompletionException(cause);
  }
}
