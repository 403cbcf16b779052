package dev.lockstep.client;

import dev.lockstep.api.CallEnvelope;
import dev.lockstep.api.Invoker;
import dev.lockstep.api.ReplyComparator;
import dev.lockstep.api.ReplyExtractor;
import dev.lockstep.api.ReplyListener;
import dev.lockstep.api.Sealer;
import dev.lockstep.protocol.client.Lane;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.view.GroupRule;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * All the ways to call within one session: as an {@link Invoker}, with replies that the application
 * compares and joins itself, followed reply by reply, and each of them with another timeout. Safe
 * for any number of threads.
 */
public abstract sealed class Caller implements Invoker
    permits ServiceProxy, ClientSession, Hurried {
  Caller() {}

  /** The client that the session belongs to. */
  abstract ServiceProxy proxy();

  /** What keeps the session's calls in order. */
  abstract Lane lane();

  /** Whether the session takes no more calls. */
  abstract boolean isOver();

  /** How long a call may take before its caller is told what is known of it. */
  abstract long timeoutMicros();

  /**
   * The same session with another timeout for its calls.
   *
   * @param timeout from a millisecond on; a call that has no result by then fails with an {@link
   *     dev.lockstep.api.InvocationTimeoutException}, which says whether it may still execute
   */
  public Caller withTimeout(Duration timeout) {
    if (timeout.compareTo(Duration.ofMillis(1)) < 0) {
      throw new IllegalArgumentException("a timeout is " + timeout + " but must be at least 1 ms");
    }
    return new Hurried(this, TimeUnit.MICROSECONDS.convert(timeout), user());
  }

  @Override
  public Caller onBehalfOf(String user) {
    if (!CallEnvelope.isUser(user)) {
      throw new IllegalArgumentException("a user's name has up to 255 printable ASCII characters");
    }
    return new Hurried(this, timeoutMicros(), user);
  }

  String user() {
    return "";
  }

  /**
   * This caller: each call whose command threw fails with a {@link
   * dev.lockstep.api.CommandThrewException}.
   */
  public Caller reportingExceptions() {
    return this;
  }

  @Override
  public Sealer sealer() {
    return proxy().ownSealer();
  }

  @Override
  public CompletableFuture<Void> nextChange(byte[] read) {
    return proxy().watches().next(read, proxy().view());
  }

  @Override
  public boolean keepsIdempotencyKeys() {
    return GroupRule.IDEMPOTENCY_KEYS.holdsIn(proxy().view());
  }

  @Override
  public CompletableFuture<byte[]> invokeOrderedAsync(byte[] operation) {
    return invokeOrderedAsync(operation, null, null);
  }

  @Override
  public CompletableFuture<byte[]> invokeUnorderedAsync(byte[] operation) {
    return invokeUnorderedAsync(operation, null, null);
  }

  @Override
  public byte[] invokeOrdered(byte[] operation) {
    return proxy().await(call(operation, true, null, null, null));
  }

  @Override
  public byte[] invokeUnordered(byte[] operation) {
    return proxy().await(call(operation, false, null, null, null));
  }

  /**
   * An ordered operation whose replies are compared and joined by the application. All replicas
   * send their replies whole.
   *
   * @param comparator null if the replies of correct replicas are equal bytes
   * @param extractor null to take any reply of the quorum
   */
  public CompletableFuture<byte[]> invokeOrderedAsync(
      byte[] operation, ReplyComparator comparator, ReplyExtractor extractor) {
    return proxy().submit(call(operation, true, comparator, extractor, null));
  }

  /**
   * An unordered one; otherwise as {@link #invokeOrderedAsync(byte[], ReplyComparator,
   * ReplyExtractor)}.
   */
  public CompletableFuture<byte[]> invokeUnorderedAsync(
      byte[] operation, ReplyComparator comparator, ReplyExtractor extractor) {
    return proxy().submit(call(operation, false, comparator, extractor, null));
  }

  /** An ordered operation followed reply by reply. */
  public void invokeOrdered(byte[] operation, ReplyListener listener) {
    proxy().submit(call(operation, true, null, null, listener));
  }

  /** An unordered operation followed reply by reply. */
  public void invokeUnordered(byte[] operation, ReplyListener listener) {
    proxy().submit(call(operation, false, null, null, listener));
  }

  private Call call(
      byte[] operation,
      boolean ordered,
      ReplyComparator comparator,
      ReplyExtractor extractor,
      ReplyListener listener) {
    Request.Kind kind = ordered ? Request.Kind.ORDERED : Request.Kind.UNORDERED;
    byte[] sent =
        proxy()
            .access()
            .envelop(
                proxy().view(), Objects.requireNonNull(operation, "operation"), !ordered, user());
    return new Call(this, sent, kind, comparator, extractor, listener);
  }
}
