package dev.lockstep.api;

import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/**
 * Calls a replicated service. Calls of one invoker are executed in the order in which they were
 * made, each at most once. Every call has a definite outcome: a result, or an {@link
 * InvocationException} that says what is known. Safe for any number of threads.
 */
public interface Invoker {
  /**
   * An operation in the total order, without blocking.
   *
   * @return completes on the client's network thread (use the {@code Async} forms of the future's
   *     methods for anything that takes long); exceptionally with an {@link InvocationException}.
   *     When too much is in flight it fails at once with {@link InvocationException.Outcome#BUSY}
   */
  CompletableFuture<byte[]> invokeOrderedAsync(byte[] operation);

  /**
   * A linearizable read that usually takes one round trip and is ordered when that gives no answer.
   * The service must not change anything for it. Otherwise as {@link #invokeOrderedAsync}.
   */
  CompletableFuture<byte[]> invokeUnorderedAsync(byte[] operation);

  /**
   * An operation in the total order; waits for its result, and for room when too much is in flight.
   *
   * @throws InvocationException if there is no result
   */
  byte[] invokeOrdered(byte[] operation);

  /**
   * A linearizable read; waits for its result.
   *
   * @throws InvocationException if there is no result
   */
  byte[] invokeUnordered(byte[] operation);

  /**
   * An invoker for one command, which the group executes once however often it is sent, by any
   * process with this identity. A repetition within 10 minutes gets the first result. Another
   * command with the same key is {@code REFUSED}.
   *
   * @param key 1 to 255 characters, such as the number of an order
   */
  default Invoker withIdempotencyKey(String key) {
    return withIdempotencyKey(key, UnaryOperator.identity());
  }

  /**
   * The same for commands that can be spelled in several ways.
   *
   * @param normalForm gives equal bytes for commands that mean the same
   */
  default Invoker withIdempotencyKey(String key, UnaryOperator<byte[]> normalForm) {
    return new KeyedInvoker(this, key, normalForm);
  }

  /**
   * An invoker whose calls a service sees with this {@linkplain Enrolment#user user}. They have the
   * same rights. One that cannot tell the group returns itself.
   *
   * @param user up to 255 printable ASCII characters
   */
  default Invoker onBehalfOf(String user) {
    return this;
  }

  /**
   * A hint for a caller that repeats a read: it completes when an entry of the store that the read
   * gets by its key may have changed. Ask before you read. It is one replica's word, so it may come
   * without cause, or never.
   */
  default CompletableFuture<Void> nextChange(byte[] read) {
    return new CompletableFuture<>();
  }

  /** The keys for this client's sealed values. An invoker around another one passes them on. */
  default Sealer sealer() {
    return Sealer.NONE;
  }

  /**
   * Whether it passes commands unchanged to a group that is known to understand a {@link
   * KeyedCommand}.
   */
  default boolean keepsIdempotencyKeys() {
    return false;
  }
}
