package dev.lockstep.api;

import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;

/** Puts one idempotency key on each ordered call. */
@NullMarked
record KeyedInvoker(Invoker plain, String key, UnaryOperator<byte[]> normalForm)
    implements Invoker {
  KeyedInvoker {
    KeyedCommand.checkKey(key);
  }

  private byte[] keyed(byte[] operation) {
    return KeyedCommand.of(key, normalForm.apply(operation), operation);
  }

  private static InvocationException unsupported() {
    return new InvocationException(
        InvocationException.Outcome.REFUSED,
        "idempotency keys need one group with current rules; run 'lockstep upgrade DIR'");
  }

  @Override
  public CompletableFuture<byte[]> invokeOrderedAsync(byte[] operation) {
    return plain.keepsIdempotencyKeys()
        ? plain.invokeOrderedAsync(keyed(operation)).thenApply(KeyedCommand::result)
        : CompletableFuture.failedFuture(unsupported());
  }

  @Override
  public byte[] invokeOrdered(byte[] operation) {
    if (!plain.keepsIdempotencyKeys()) {
      throw unsupported();
    }
    return KeyedCommand.result(plain.invokeOrdered(keyed(operation)));
  }

  @Override
  public CompletableFuture<byte[]> invokeUnorderedAsync(byte[] operation) {
    return plain.invokeUnorderedAsync(operation);
  }

  @Override
  public byte[] invokeUnordered(byte[] operation) {
    return plain.invokeUnordered(operation);
  }

  @Override
  public Invoker withIdempotencyKey(String other, UnaryOperator<byte[]> otherForm) {
    return plain.withIdempotencyKey(other, otherForm);
  }

  @Override
  public Sealer sealer() {
    return plain.sealer();
  }

  @Override
  public Invoker onBehalfOf(String user) {
    return new KeyedInvoker(plain.onBehalfOf(user), key, normalForm);
  }
}
