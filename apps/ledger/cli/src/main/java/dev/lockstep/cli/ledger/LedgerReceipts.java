package dev.lockstep.cli.ledger;

import dev.lockstep.api.Invoker;
import dev.lockstep.api.Sealer;
import dev.lockstep.apps.ledger.LedgerClient;
import dev.lockstep.apps.ledger.TypedReceipts;
import dev.lockstep.cli.cluster.Receipts;
import dev.lockstep.client.ServiceProxy;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Gives another application's commands their receipts. */
@NullMarked
final class LedgerReceipts implements Receipts {
  private final ServiceProxy proxy;
  private final LedgerClient ledger;
  private final TypedReceipts typed;
  private volatile long lastIndex = -1;

  LedgerReceipts(ServiceProxy proxy, Invoker calls) {
    this.proxy = proxy;
    typed = new TypedReceipts(proxy);
    ledger = new LedgerClient(proxy, calls);
  }

  @Override
  public Receipts through(Invoker calls) {
    return new LedgerReceipts(proxy, calls);
  }

  private byte[] noted(LedgerClient.Recorded recorded) {
    lastIndex = recorded.index();
    return recorded.result().array();
  }

  @Override
  public String ofTypedCall(Invoker through, Consumer<Invoker> call) {
    return typed.of(through, call).toString();
  }

  @Override
  public Sealer sealer() {
    return proxy.sealer();
  }

  @Override
  public String lastReceipt() {
    return ledger.receipt(lastIndex).toString();
  }

  @Override
  public byte[] invokeOrdered(byte[] operation) {
    return noted(ledger.call(operation));
  }

  @Override
  public CompletableFuture<byte[]> invokeOrderedAsync(byte[] operation) {
    return ledger.callAsync(operation).thenApply(this::noted);
  }

  @Override
  public byte[] invokeUnordered(byte[] operation) {
    return ledger.invokeUnordered(operation);
  }

  @Override
  public CompletableFuture<byte[]> invokeUnorderedAsync(byte[] operation) {
    return ledger.invokeUnorderedAsync(operation);
  }
}
