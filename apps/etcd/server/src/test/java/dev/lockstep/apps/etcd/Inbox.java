package dev.lockstep.apps.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Queues the responses of a stream. */
final class Inbox<T> implements StreamObserver<T> {
  private final BlockingQueue<Supplier<T>> queue = new LinkedBlockingQueue<>();

  /** Throws the stream's error if that comes next. */
  T take() {
    try {
      Supplier<T> next = queue.poll(60, TimeUnit.SECONDS);
      assertThat(next).as("a response").isNotNull();
      return next.get();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  @Override
  public void onNext(T response) {
    queue.add(() -> response);
  }

  @Override
  public void onError(Throwable failure) {
    queue.add(() -> {
      throw Status.fromThrowable(failure).asRuntimeException();
    });
  }

  @Override
  public void onCompleted() {
    onError(Status.OK.asException());
  }
}
