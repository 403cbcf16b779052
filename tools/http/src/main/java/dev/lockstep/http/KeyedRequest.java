package dev.lockstep.http;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.lockstep.api.Invoker;
import dev.lockstep.api.KeyedCommand;
import dev.lockstep.api.Sealer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The calls that a request with an {@code Idempotency-Key} makes to its group. Each gets a key of
 * its own, reads too. So a repetition in any gateway sees what the first attempt saw, and continues
 * where that one ended. For one call at a time.
 */
@NullMarked
final class KeyedRequest {
  private final String key;
  private final byte[] meaning;
  private final AtomicInteger steps = new AtomicInteger();
  private volatile boolean isReplay;

  KeyedRequest(String key, byte[] meaning) {
    this.key = key;
    this.meaning = meaning;
  }

  boolean isKeptInGroup() {
    return steps.get() > 0;
  }

  /** Runs the route. If the service told an earlier attempt to slow down, this is the next try. */
  CompletableFuture<Response> run(Supplier<CompletableFuture<Response>> route) {
    isReplay = false;
    return route
        .get()
        .thenCompose(response -> {
          if (!isReplay) {
            return completedFuture(response);
          }
          return response.status == 429
              ? run(route)
              : completedFuture(IdempotencyKeys.replayed(response));
        });
  }

  Invoker through(Invoker group) {
    return new Invoker() {
      @Override
      public CompletableFuture<byte[]> invokeOrderedAsync(byte[] operation) {
        int step = steps.getAndIncrement();
        isReplay = false;
        return group
            .invokeOrderedAsync(
                KeyedCommand.of(step == 0 ? key : key + "\n" + step, meaning, operation))
            .handle(KeyedRequest.this::result);
      }

      @Override
      public CompletableFuture<byte[]> invokeUnorderedAsync(byte[] operation) {
        return invokeOrderedAsync(operation);
      }

      @Override
      public byte[] invokeOrdered(byte[] operation) {
        try {
          return invokeOrderedAsync(operation).join();
        } catch (CompletionException e) {
          throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
      }

      @Override
      public Sealer sealer() {
        return group.sealer();
      }

      @Override
      public byte[] invokeUnordered(byte[] operation) {
        return invokeOrdered(operation);
      }
    };
  }

  private byte[] result(byte[] reply, @Nullable Throwable failure) {
    if (failure != null) {
      throw Problem.of(failure).ofKeyedRequest();
    }
    KeyedCommand.Status status = KeyedCommand.Status.of(reply);
    if (status == KeyedCommand.Status.REUSED) {
      throw IdempotencyKeys.reused();
    }
    isReplay =
        status != KeyedCommand.Status.FIRST
            && status != KeyedCommand.Status.FULL
            && status != KeyedCommand.Status.LATE;
    return KeyedCommand.result(reply);
  }
}
