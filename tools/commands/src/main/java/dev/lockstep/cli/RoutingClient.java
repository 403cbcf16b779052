package dev.lockstep.cli;

import dev.lockstep.api.Invoker;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/**
 * An {@link Application}'s client of several groups.
 *
 * @param maxCommandBytes the longest command that all of them accept
 * @param closer ends its connections
 */
@NullMarked
public record RoutingClient(Invoker router, int maxCommandBytes, Runnable closer)
    implements Invoker {
  @Override
  public CompletableFuture<byte[]> invokeOrderedAsync(byte[] operation) {
    return router.invokeOrderedAsync(operation);
  }

  @Override
  public CompletableFuture<byte[]> invokeUnorderedAsync(byte[] operation) {
    return router.invokeUnorderedAsync(operation);
  }

  @Override
  public byte[] invokeOrdered(byte[] operation) {
    return router.invokeOrdered(operation);
  }

  @Override
  public byte[] invokeUnordered(byte[] operation) {
    return router.invokeUnordered(operation);
  }
}
