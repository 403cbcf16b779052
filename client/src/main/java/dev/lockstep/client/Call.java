package dev.lockstep.client;

import dev.lockstep.api.InvocationException;
import dev.lockstep.api.InvocationException.Outcome;
import dev.lockstep.api.InvocationTimeoutException;
import dev.lockstep.api.ReplyComparator;
import dev.lockstep.api.ReplyExtractor;
import dev.lockstep.api.ReplyListener;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.client.Client;
import dev.lockstep.protocol.client.ClientResult;
import dev.lockstep.protocol.message.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One call of the application on its way through the loop. */
final class Call {
  private static final Logger LOG = LoggerFactory.getLogger(Call.class);

  final Caller session;
  final long timeoutMicros;
  final byte[] operation;
  final Request.Kind kind;
  final ReplyComparator comparator;
  final ReplyExtractor extractor;
  final ReplyListener listener;
  final CompletableFuture<byte[]> future = new CompletableFuture<>();
  final long startedNanos = System.nanoTime();

  Call(
      Caller session,
      byte[] operation,
      Request.Kind kind,
      ReplyComparator comparator,
      ReplyExtractor extractor,
      ReplyListener listener) {
    this.session = session;
    timeoutMicros = session.timeoutMicros();
    this.operation = Objects.requireNonNull(operation, "operation");
    this.kind = kind;
    this.comparator = comparator;
    this.extractor = extractor;
    this.listener = listener;
  }

  boolean isRead() {
    return kind == Request.Kind.UNORDERED;
  }

  /** Has the core make it, in what is left of its time; returns false if nothing is. */
  boolean giveTo(Client core, long id, long nowNanos) {
    long left = timeoutMicros - Math.max(0, nowNanos - startedNanos) / 1000;
    if (left <= 0) {
      return false;
    }
    long handle = session.handle();
    Bytes bytes = new Bytes(operation);
    if (kind == Request.Kind.RECONFIGURE) {
      core.reconfigure(handle, id, bytes, left);
    } else if (isRead()) {
      core.invokeUnordered(handle, id, bytes, comparatorOfBytes(), extractorOfBytes(), left);
    } else {
      core.invoke(handle, id, bytes, comparatorOfBytes(), extractorOfBytes(), left);
    }
    return true;
  }

  /** For the core; null to compare digests. */
  dev.lockstep.protocol.client.ReplyComparator comparatorOfBytes() {
    if (comparator == null) {
      // A listener wants every reply whole, and that is what replicas send when asked for custom
      // comparison.
      return listener == null ? null : Bytes::equals;
    }
    return (one, other) -> {
      try {
        return comparator.isSame(one.array(), other.array());
      } catch (Throwable e) {
        // The bytes may be a liar's: what breaks on them, be it the stack, is not the same.
        LOG.debug("a comparator of the application threw", e);
        return false;
      }
    };
  }

  /** For the core; null to take any reply of the quorum. */
  dev.lockstep.protocol.client.ReplyExtractor extractorOfBytes() {
    if (extractor == null) {
      return null;
    }
    return replies -> {
      List<byte[]> arrays = new ArrayList<>(replies.size());
      replies.forEach(reply -> arrays.add(reply.array()));
      try {
        byte[] value = extractor.extract(arrays);
        return value == null ? null : new Bytes(value);
      } catch (Throwable e) {
        LOG.debug("an extractor of the application threw", e);
        return null;
      }
    };
  }

  /** Tells the caller, with application code on this thread. */
  void complete(ClientResult result, boolean sessionRefused) {
    if (result.status() == ClientResult.Status.EXECUTED) {
      byte[] value = result.value().array();
      future.complete(value);
      if (listener != null) {
        listener.onCompleted(value);
      }
    } else {
      fail(failure(result.status(), sessionRefused));
    }
  }

  void fail(InvocationException failure) {
    future.completeExceptionally(failure);
    if (listener != null) {
      listener.onFailed(failure);
    }
  }

  private InvocationException failure(ClientResult.Status status, boolean sessionRefused) {
    boolean late = (System.nanoTime() - startedNanos) / 1000 >= timeoutMicros;
    return switch (status) {
      case MAY_EXECUTE ->
          new InvocationTimeoutException(
              Outcome.MAY_EXECUTE,
              "no quorum of replicas answered in time; the operation may still be executed");
      case NOT_EXECUTED ->
          late
              ? new InvocationTimeoutException(
                  Outcome.NOT_EXECUTED,
                  "no quorum of replicas answered in time; the operation was not executed and will"
                      + " not be")
              : new InvocationException(
                  Outcome.NOT_EXECUTED,
                  sessionRefused
                      ? "the group has no room for another session of this client; the operation"
                          + " was not executed"
                      : "the operation was not executed and will not be");
      case FORGOTTEN ->
          new InvocationException(
              Outcome.EXECUTED,
              "the operation was executed, but its result is not held: it is too large, or too old");
      case CONFLICT ->
          new InvocationException(
              Outcome.NOT_EXECUTED,
              "another operation was executed in its place; does another process use this"
                  + " session?");
      case LOST ->
          new InvocationException(
              Outcome.MAY_HAVE_EXECUTED,
              "the session is over; the operation may have been executed before, but will not be"
                  + " from here on");
      case BUSY ->
          new InvocationException(
              Outcome.BUSY, "too much is in flight; the operation was not sent");
      case REFUSED ->
          new InvocationException(
              Outcome.REFUSED,
              "the operation is larger than the group allows, or its replicas refuse it");
      case EXECUTED -> throw new IllegalArgumentException("an executed call has not failed");
    };
  }
}
