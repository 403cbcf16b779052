package dev.lockstep.apps.etcd.gateway;

import dev.lockstep.apps.etcd.proto.ElectionGrpc;
import dev.lockstep.apps.etcd.proto.LockGrpc;
import dev.lockstep.apps.etcd.store.EtcdError;
import dev.lockstep.grpc.CallResets;
import io.grpc.Context;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Bounds the calls that may last for ever, and drops those whose clients have stopped reading. */
@NullMarked
final class StreamLimits implements ServerInterceptor {
  private static final Logger LOG = LoggerFactory.getLogger(StreamLimits.class);
  private static final int BYTES_PER_STREAM = 8 << 10;
  private static final int MAX_STREAMS = 65_536;

  /** Roughly what a stream that is not read keeps in network buffers. */
  private static final int BYTES_PER_STALLED = 1 << 20;

  private static final long PATIENCE_NANOS = TimeUnit.MINUTES.toNanos(5);
  private static final long PATIENCE_IN_SHORTAGE_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final class Lasting {
    private final ServerCall<?, ?> call;
    private final Runnable drop = CallResets.current();
    private volatile long readyAt = System.nanoTime();

    Lasting(ServerCall<?, ?> call) {
      this.call = call;
    }
  }

  private final Set<Lasting> streams = ConcurrentHashMap.newKeySet();
  private final Semaphore places;
  private final long mostStalled;

  StreamLimits(long memoryBytes) {
    places = new Semaphore((int) Math.min(MAX_STREAMS, memoryBytes / BYTES_PER_STREAM));
    mostStalled = memoryBytes / BYTES_PER_STALLED;
  }

  int streams() {
    return streams.size();
  }

  /** Called periodically. */
  void check() {
    long now = System.nanoTime();
    List<Lasting> stalled = new ArrayList<>();
    for (Lasting stream : streams) {
      if (stream.call.isReady()) {
        stream.readyAt = now;
      } else {
        stalled.add(stream);
      }
    }
    long patience = stalled.size() > mostStalled ? PATIENCE_IN_SHORTAGE_NANOS : PATIENCE_NANOS;
    stalled.removeIf(each -> now - each.readyAt <= patience);
    if (!stalled.isEmpty()) {
      LOG.info("Dropped {} streams whose clients did not read", stalled.size());
      stalled.forEach(each -> each.drop.run());
    }
  }

  private static boolean lasts(MethodDescriptor<?, ?> method) {
    return !method.getType().serverSendsOneMessage()
        || method == LockGrpc.getLockMethod()
        || method == ElectionGrpc.getCampaignMethod();
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    if (!lasts(call.getMethodDescriptor())) {
      return next.startCall(call, headers);
    } else if (!places.tryAcquire()) {
      call.close(EtcdError.TOO_MANY_REQUESTS.status(), new Metadata());
      return new ServerCall.Listener<>() {};
    }
    Lasting stream = new Lasting(call);
    streams.add(stream);
    // The context ends with the call, however that ends.
    Context.current()
        .addListener(
            ended -> {
              streams.remove(stream);
              places.release();
            },
            Runnable::run);
    return new ForwardingServerCallListener.SimpleForwardingServerCallListener<>(
        next.startCall(call, headers)) {
      @Override
      public void onReady() {
        stream.readyAt = System.nanoTime();
        super.onReady();
      }
    };
  }
}
