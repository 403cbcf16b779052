package dev.lockstep.apps.etcd.bench;

import com.google.protobuf.ByteString;
import dev.lockstep.apps.etcd.proto.DeleteRangeRequest;
import dev.lockstep.apps.etcd.proto.KVGrpc;
import dev.lockstep.apps.etcd.proto.PutRequest;
import dev.lockstep.apps.etcd.proto.RangeRequest;
import dev.lockstep.apps.etcd.proto.WatchCreateRequest;
import dev.lockstep.apps.etcd.proto.WatchGrpc;
import dev.lockstep.apps.etcd.proto.WatchRequest;
import dev.lockstep.apps.etcd.store.KeyRange;
import dev.lockstep.report.Spread;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The loads for one endpoint. A failed call ends them with a {@link StatusRuntimeException}. */
@NullMarked
public final class LoadGenerator implements AutoCloseable {
  private static final int IN_FLIGHT = 200;
  private static final int KEYS = 10_000;
  private static final int WATCHERS = 100;
  private static final long TIMEOUT_SECONDS = 30;
  private static final ByteString VALUE = ByteString.copyFromUtf8("v".repeat(256));

  /** What is measured. */
  public enum Load {
    PUTS("puts of 256 B, 200 in flight (1/s)"),
    GETS("gets with 10% puts, 200 in flight (1/s)"),
    PUT_LATENCY("put, one client (ms)"),
    WATCH_LATENCY("put until 100 watchers have the event (ms)"),
    FILLED_PUTS("puts of 1 KiB on the filled keys, 200 in flight (1/s)");

    private final String title;

    Load(String title) {
      this.title = title;
    }

    public String title() {
      return title;
    }
  }

  private final ManagedChannel channel;
  private final String prefix = "/lockstep-bench/" + UUID.randomUUID().toString().substring(24);
  private FilledKeys filled = new FilledKeys(1);
  private boolean hasFailed;

  /** It closes the channel in the end. */
  public LoadGenerator(ManagedChannel channel) {
    this.channel = channel;
  }

  /** Prepares {@link Load#FILLED_PUTS}. The listener hears how many bytes are written. */
  public void fill(FilledKeys keys, LongConsumer progress) {
    hasFailed = true;
    keys.write(this::blocking, progress);
    hasFailed = false;
    filled = keys;
  }

  /** Returns calls per second, or the median latency in milliseconds. */
  public double run(Load load, int seconds) throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    try {
      return switch (load) {
        case PUTS -> throughput(end, 100, this::smallPut);
        case GETS -> throughput(end, 10, this::smallPut);
        case FILLED_PUTS -> throughput(end, 100, filled::randomPut);
        case PUT_LATENCY -> latency(end, 0);
        case WATCH_LATENCY -> latency(end, WATCHERS);
      };
    } catch (StatusRuntimeException | ExecutionException e) {
      hasFailed = true;
      throw Status.fromThrowable(e).asRuntimeException();
    } catch (TimeoutException e) {
      hasFailed = true;
      throw Status.DEADLINE_EXCEEDED
          .withDescription("no answer for " + TIMEOUT_SECONDS + " s")
          .asRuntimeException();
    }
  }

  private ByteString key(int number) {
    return ByteString.copyFromUtf8(prefix + "/" + number);
  }

  private ByteString randomKey() {
    return key(ThreadLocalRandom.current().nextInt(KEYS));
  }

  private PutRequest smallPut() {
    return PutRequest.newBuilder().setKey(randomKey()).setValue(VALUE).build();
  }

  private KVGrpc.KVBlockingStub blocking() {
    return KVGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  private double throughput(long end, int percentPuts, Supplier<PutRequest> puts)
      throws InterruptedException, ExecutionException, TimeoutException {
    long start = System.nanoTime();
    List<Caller> callers =
        Stream.generate(() -> new Caller(end, percentPuts, puts)).limit(IN_FLIGHT).toList();
    callers.forEach(Caller::next);
    long calls = 0;
    for (Caller caller : callers) {
      long wait = end - System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
      calls += caller.done.get(wait, TimeUnit.NANOSECONDS);
    }
    return calls * 1e9 / (System.nanoTime() - start);
  }

  /** Makes one call after the other. */
  private final class Caller {
    private final KVGrpc.KVStub kv = KVGrpc.newStub(channel);
    private final CompletableFuture<Long> done = new CompletableFuture<>();
    private final long end;
    private final int percentPuts;
    private final Supplier<PutRequest> puts;
    private long calls;

    Caller(long end, int percentPuts, Supplier<PutRequest> puts) {
      this.puts = puts;
      this.end = end;
      this.percentPuts = percentPuts;
    }

    void next() {
      if (System.nanoTime() - end >= 0) {
        done.complete(calls);
        return;
      }
      calls++;
      if (ThreadLocalRandom.current().nextInt(100) < percentPuts) {
        kv.put(puts.get(), observer());
      } else {
        kv.range(RangeRequest.newBuilder().setKey(randomKey()).build(), observer());
      }
    }

    private <T> StreamObserver<T> observer() {
      return observing(response -> {}, done::completeExceptionally, this::next);
    }
  }

  private double latency(long end, int watchers) throws InterruptedException, TimeoutException {
    Semaphore responses = new Semaphore(0);
    StreamObserver<WatchRequest> watch =
        WatchGrpc.newStub(channel)
            .watch(observing(response -> responses.release(), failure -> {}, () -> {}));
    try {
      WatchCreateRequest.Builder create = WatchCreateRequest.newBuilder().setKey(key(0));
      for (int i = 0; i < watchers; i++) {
        watch.onNext(WatchRequest.newBuilder().setCreate(create).build());
      }
      await(responses, watchers);
      List<Double> millis = new ArrayList<>();
      do {
        long start = System.nanoTime();
        blocking().put(PutRequest.newBuilder().setKey(key(0)).setValue(VALUE).build());
        await(responses, watchers);
        millis.add((System.nanoTime() - start) / 1e6);
      } while (System.nanoTime() - end < 0);
      return Spread.of(millis).median();
    } finally {
      watch.onError(Status.CANCELLED.asException());
    }
  }

  private static void await(Semaphore responses, int count)
      throws InterruptedException, TimeoutException {
    if (!responses.tryAcquire(count, TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
      throw new TimeoutException();
    }
  }

  private static <T> StreamObserver<T> observing(
      Consumer<T> next, Consumer<Throwable> error, Runnable completed) {
    return new StreamObserver<>() {
      @Override
      public void onNext(T response) {
        next.accept(response);
      }

      @Override
      public void onError(Throwable failure) {
        error.accept(failure);
      }

      @Override
      public void onCompleted() {
        completed.run();
      }
    };
  }

  @Override
  public void close() {
    ByteString from = ByteString.copyFromUtf8(prefix);
    try {
      if (!hasFailed) {
        blocking()
            .deleteRange(
                DeleteRangeRequest.newBuilder()
                    .setKey(from)
                    .setRangeEnd(KeyRange.prefixEnd(from))
                    .build());
      }
    } finally {
      channel.shutdownNow();
    }
  }
}
