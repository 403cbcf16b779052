package dev.lockstep.apps.shards;

import dev.lockstep.api.Invoker;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/** The four forms of a call, on one function. */
@NullMarked
record RoutedInvoker(Route route, BooleanSupplier keepsKeys) implements Invoker {
  /** Starts a call. */
  @FunctionalInterface
  interface Route {
    /** A blocking call is not refused as BUSY, because the caller's threads bound their number. */
    CompletableFuture<byte[]> invoke(byte[] command, boolean ordered, boolean blocking);
  }

  @Override
  public boolean keepsIdempotencyKeys() {
    return keepsKeys.getAsBoolean();
  }

  @Override
  public CompletableFuture<byte[]> invokeOrderedAsync(byte[] operation) {
    return route.invoke(operation.clone(), true, false);
  }

  @Override
  public CompletableFuture<byte[]> invokeUnorderedAsync(byte[] operation) {
    return route.invoke(operation.clone(), false, false);
  }

  @Override
  public byte[] invokeOrdered(byte[] operation) {
    Futures.requireMayBlock();
    return Futures.await(route.invoke(operation, true, true));
  }

  @Override
  public byte[] invokeUnordered(byte[] operation) {
    Futures.requireMayBlock();
    return Futures.await(route.invoke(operation, false, true));
  }
}
