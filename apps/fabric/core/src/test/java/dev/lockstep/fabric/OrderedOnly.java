package dev.lockstep.fabric;

import dev.lockstep.api.Invoker;
import java.util.concurrent.CompletableFuture;

/** A group to which only ordered commands go, without waiting: all that frontends and nodes do. */
public abstract class OrderedOnly implements Invoker {
  @Override
  public CompletableFuture<byte[]> invokeUnorderedAsync(byte[] operation) {
    throw new UnsupportedOperationException();
  }

  @Override
  public byte[] invokeOrdered(byte[] operation) {
    throw new UnsupportedOperationException();
  }

  @Override
  public byte[] invokeUnordered(byte[] operation) {
    throw new UnsupportedOperationException();
  }
}
