package dev.lockstep.apps.etcd.gateway;

import dev.lockstep.apps.etcd.store.EtcdError;
import dev.lockstep.apps.etcd.store.EtcdException;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects futures to gRPC calls. */
@NullMarked
final class Calls {
  private static final Logger LOG = LoggerFactory.getLogger(Calls.class);

  private Calls() {}

  static <T> void answer(StreamObserver<T> call, CompletableFuture<T> result) {
    result.whenComplete((response, failure) -> {
      if (failure == null) {
        call.onNext(response);
        call.onCompleted();
      } else {
        call.onError(status(failure).asRuntimeException());
      }
    });
  }

  /** Runs the action when a call ends, for whatever reason. It may run twice. */
  static <T> ServerCallStreamObserver<T> onEnd(StreamObserver<T> call, Runnable action) {
    ServerCallStreamObserver<T> server = (ServerCallStreamObserver<T>) call;
    server.setOnCancelHandler(action);
    server.setOnCloseHandler(action);
    return server;
  }

  static Throwable cause(Throwable failure) {
    Throwable cause = failure.getCause();
    return failure instanceof CompletionException && cause != null ? cause : failure;
  }

  /** Null if the failure is none that etcd clients know. */
  static @Nullable EtcdError error(Throwable failure) {
    return cause(failure) instanceof EtcdException known ? known.error() : null;
  }

  static Status status(Throwable failure) {
    Throwable cause = cause(failure);
    if (cause instanceof EtcdException known) {
      return known.error().status();
    } else if (cause instanceof StatusRuntimeException known) {
      return known.getStatus();
    } else if (cause instanceof CancellationException) {
      return Status.CANCELLED;
    }
    LOG.warn("A request failed unexpectedly", cause);
    return Status.INTERNAL.withDescription(cause.toString());
  }

  /** An error that etcd reports without a code of its own. */
  static StatusRuntimeException unknown(String text) {
    return Status.UNKNOWN.withDescription(text).asRuntimeException();
  }

  /**
   * Runs an asynchronous step until it yields false or fails. Unlike recursion through {@code
   * thenCompose}, this needs neither stack nor heap for the steps that are done.
   */
  static CompletableFuture<Void> repeat(Supplier<CompletableFuture<Boolean>> step) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    resume(step, done);
    return done;
  }

  private static void resume(
      Supplier<CompletableFuture<Boolean>> step, CompletableFuture<Void> done) {
    CompletableFuture<Boolean> next;
    try {
      do {
        next = step.get();
      } while (next.isDone() && next.join());
    } catch (RuntimeException e) {
      done.completeExceptionally(e);
      return;
    }
    next.whenComplete((again, failure) -> {
      if (failure != null) {
        done.completeExceptionally(failure);
      } else if (again) {
        resume(step, done);
      } else {
        done.complete(null);
      }
    });
  }
}
