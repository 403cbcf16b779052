package dev.lockstep.apps.etcd.gateway;

import dev.lockstep.capacity.Capacity;
import dev.lockstep.grpc.CallResets;
import io.grpc.Context;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Drops the streams of one client whose callers have stopped reading. */
@NullMarked
final class StalledStreams implements ServerInterceptor {
  private static final Logger LOG = LoggerFactory.getLogger(StalledStreams.class);

  /** Roughly what a stream that is not read keeps in network buffers. */
  private static final int BYTES_PER_STALLED = 1 << 20;

  private static final long PATIENCE_NANOS = TimeUnit.MINUTES.toNanos(5);
  private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final class Lasting {
    private final ServerCall<?, ?> call;
    private final Runnable drop = CallResets.current();
    private final Capacity.Claim unread = memory.claim(identity);
    private volatile long readyAt = System.nanoTime();

    Lasting(ServerCall<?, ?> call) {
      this.call = call;
    }

    boolean mayStay(long now) {
      if (call.isReady()) {
        readyAt = now;
      }
      long stalled = now - readyAt;
      return stalled <= PATIENCE_NANOS
          && unread.resize(stalled > STALL_NANOS ? BYTES_PER_STALLED : 0);
    }
  }

  private final Set<Lasting> streams = ConcurrentHashMap.newKeySet();
  private final Capacity memory;
  private final Object identity;

  StalledStreams(Capacity memory, Object identity) {
    this.memory = memory;
    this.identity = identity;
  }

  /** Called periodically. */
  void check() {
    long now = System.nanoTime();
    List<Lasting> stalled = streams.stream().filter(each -> !each.mayStay(now)).toList();
    if (!stalled.isEmpty()) {
      LOG.info("Dropped {} streams whose clients did not read", stalled.size());
      stalled.forEach(each -> each.drop.run());
    }
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    if (call.getMethodDescriptor().getType().serverSendsOneMessage()) {
      return next.startCall(call, headers);
    }
    Lasting stream = new Lasting(call);
    streams.add(stream);
    // The context ends with the call, however that ends.
    Context.current()
        .addListener(
            ended -> {
              streams.remove(stream);
              stream.unread.close();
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
