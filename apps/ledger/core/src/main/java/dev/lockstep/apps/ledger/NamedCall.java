package dev.lockstep.apps.ledger;

import dev.lockstep.api.Invoker;
import dev.lockstep.api.Sealer;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.typed.TypedCalls;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Sends one call of a typed service so that its caller is recorded, and keeps what a receipt needs.
 */
@NullMarked
record NamedCall(Invoker calls, LedgerClient ledger, AtomicReference<@Nullable Made> made)
    implements Invoker {
  /** A command, and its entry with its reply. */
  record Made(Bytes command, LedgerClient.Recorded recorded) {}

  private byte[] keep(byte[] command, byte[] reply) {
    LedgerClient.Recorded recorded = ledger.recorded(reply);
    if (!made.compareAndSet(null, new Made(new Bytes(command), recorded))) {
      throw new IllegalStateException("a receipt is for one call, and this was the second");
    }
    return recorded.result().array();
  }

  @Override
  public byte[] invokeOrdered(byte[] command) {
    return keep(command, calls.invokeOrdered(Operation.NAMED_CALL.with(command)));
  }

  @Override
  public CompletableFuture<byte[]> invokeOrderedAsync(byte[] command) {
    return calls
        .invokeOrderedAsync(Operation.NAMED_CALL.with(command))
        .thenApply(reply -> keep(command, reply));
  }

  /** Only an ordered read has an entry. */
  @Override
  public byte[] invokeUnordered(byte[] query) {
    return invokeOrdered(query);
  }

  @Override
  public CompletableFuture<byte[]> invokeUnorderedAsync(byte[] query) {
    return invokeOrderedAsync(query);
  }

  @Override
  public Invoker withIdempotencyKey(String key, UnaryOperator<byte[]> normalForm) {
    return new NamedCall(
        calls.withIdempotencyKey(
            key, sent -> TypedCalls.withReceipt(normalForm.apply(Operation.argument(sent)))),
        ledger,
        made);
  }

  @Override
  public Sealer sealer() {
    return calls.sealer();
  }
}
