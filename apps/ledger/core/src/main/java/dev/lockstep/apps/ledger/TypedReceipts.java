package dev.lockstep.apps.ledger;

import dev.lockstep.api.ExecutionRule;
import dev.lockstep.api.InvocationException;
import dev.lockstep.api.Invoker;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.crypto.VerificationException;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.typed.RefusedException;
import dev.lockstep.typed.TypedCalls;
import dev.lockstep.typed.TypedClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Makes calls of a typed service in a {@link Ledger}, and gets their receipts. Safe for any number
 * of threads; the proxy stays the caller's to close.
 *
 * <pre>{@code
 * CallReceipt receipt = new TypedReceipts(proxy).ofCall(Bank.class, bank -> bank.service().pay(payment));
 * }</pre>
 */
@NullMarked
public final class TypedReceipts {
  private static final long FETCH_SECONDS = 20;

  private final ServiceProxy proxy;
  private final LedgerClient ledger;

  public TypedReceipts(ServiceProxy proxy) {
    this.proxy = proxy;
    ledger = new LedgerClient(proxy);
  }

  /**
   * Makes one call, which may be a read. If the service refuses it, the receipt {@linkplain
   * CallReceipt#isRefused says so}.
   *
   * @throws RefusedException for a call that was not sent, or for which the service threw
   * @throws InvocationException if there is no result; or with {@code EXECUTED}, no receipt
   */
  public <T> CallReceipt ofCall(Class<T> api, Consumer<TypedClient<T>> call) {
    return of(proxy, calls -> call.accept(TypedClient.of(api, calls)));
  }

  /**
   * The receipt of an event that this client may read. It makes an entry for that read.
   *
   * @throws RefusedException if there is no such event for this client
   */
  public CallReceipt ofEvent(String log, long position) {
    NamedCall.Made made =
        make(proxy, calls -> calls.invokeOrdered(TypedCalls.event(log, position)));
    TypedCalls.result(made.recorded().result().array());
    return receiptOf(made);
  }

  /**
   * As {@link #ofCall}, for a program that passes JSON on.
   *
   * @param through an invoker of the same proxy
   * @param call makes one call through the invoker that it gets
   */
  public CallReceipt of(Invoker through, Consumer<Invoker> call) {
    return receiptOf(make(through, call));
  }

  /**
   * The same receipt, signed by the current members. Any holder can renew it.
   *
   * @throws VerificationException if it is not for entries of this ledger
   */
  public CallReceipt renew(CallReceipt earlier) {
    return earlier
        .renewed(each -> ledger.receipt(each.index()).renewing(each))
        .verify(ledger.trust());
  }

  private NamedCall.Made make(Invoker through, Consumer<Invoker> call) {
    if (!ExecutionRule.NAMED_CALLS.holdsUnder(proxy.view().rulesVersion())
        && !ExecutionRule.NAMED_CALLS.holdsUnder(proxy.currentView().rulesVersion())) {
      throw new InvocationException(
          InvocationException.Outcome.REFUSED,
          "receipts for typed calls need current rules; run 'lockstep upgrade DIR'");
    }
    NamedCall named = new NamedCall(through, ledger, new AtomicReference<>());
    try {
      call.accept(named);
    } catch (RefusedException e) {
      if (named.made().get() == null) {
        throw e;
      }
    }
    NamedCall.Made made = named.made().get();
    if (made == null) {
      throw new IllegalArgumentException("make one call, and wait for its result");
    }
    return made;
  }

  private CallReceipt receiptOf(NamedCall.Made made) {
    long index = made.recorded().index();
    try {
      long size = ledger.size();
      Receipt call = ledger.receipt(index);
      Entry entry = call.claimed();
      // An earlier attempt with the same key may have had other bytes.
      byte[] command =
          isCommandOf(entry, made.command().array())
              ? made.command().array()
              : command(index, entry);
      return new CallReceipt(
          call, command, made.recorded().result().array(), callerOf(entry, index, size));
    } catch (InvocationException
        | UncheckedIOException
        | CompletionException
        | VerificationException e) {
      throw new InvocationException(
          InvocationException.Outcome.EXECUTED,
          "the call is entry %d, but has no receipt yet (%s); a repetition with its idempotency key gets one"
              .formatted(index, e.getMessage()));
    }
  }

  private CallReceipt.@Nullable Caller callerOf(Entry call, long index, long size) {
    for (long next = index + 1; next < size; next++) {
      Entry other = ledger.leaf(next);
      if (other.context().instance() != call.context().instance()) {
        break;
      } else if (CallReceipt.isEnrolmentOf(call, other)) {
        Receipt receipt = ledger.receipt(next);
        return new CallReceipt.Caller(receipt, new Bytes(command(next, receipt.claimed())));
      }
    }
    return null;
  }

  private static boolean isCommandOf(Entry entry, byte[] command) {
    return Arrays.equals(entry.commandHash().array(), Merkle.sha256(command));
  }

  /** Asks all members, and takes the first answer that has the entry's hash. */
  private byte[] command(long index, Entry entry) {
    List<CompletableFuture<byte[]>> answers =
        proxy.view().members().stream()
            .map(member -> proxy.askOne(member.replica(), Operation.OWN_COMMAND.withNumbers(index)))
            .toList();
    CompletableFuture<byte[]> right = new CompletableFuture<>();
    CompletableFuture<Void> all =
        CompletableFuture.allOf(
            answers.stream()
                .map(answer ->
                    answer.handle((bytes, failure) ->
                        failure == null && isCommandOf(entry, bytes) && right.complete(bytes)))
                .toArray(CompletableFuture[]::new));
    CompletableFuture.anyOf(right, all.completeOnTimeout(null, FETCH_SECONDS, TimeUnit.SECONDS))
        .join();
    answers.forEach(answer -> answer.cancel(false));
    if (!right.isDone()) {
      throw new UncheckedIOException(
          new IOException("no replica gives the command of entry " + index));
    }
    return right.join();
  }
}
