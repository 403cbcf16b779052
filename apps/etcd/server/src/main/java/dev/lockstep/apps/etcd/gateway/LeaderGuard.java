package dev.lockstep.apps.etcd.gateway;

import dev.lockstep.apps.etcd.store.EtcdError;
import dev.lockstep.grpc.ClosableCall;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;

/**
 * Fails the calls that ask for a leader while the group does not answer, so that their clients can
 * try elsewhere. Other calls wait.
 */
@NullMarked
final class LeaderGuard implements ServerInterceptor {
  private static final Metadata.Key<String> HAS_LEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

  private final StoreClient store;
  private final Set<ClosableCall<?, ?>> streams = ConcurrentHashMap.newKeySet();

  LeaderGuard(StoreClient store) {
    this.store = store;
  }

  /** Called periodically. */
  void check() {
    if (store.isSilent()) {
      streams.forEach(stream -> stream.close(EtcdError.NO_LEADER.status(), new Metadata()));
    }
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    if (!"true".equals(headers.get(HAS_LEADER))) {
      return next.startCall(call, headers);
    } else if (store.isSilent()) {
      call.close(EtcdError.NO_LEADER.status(), new Metadata());
      return new ServerCall.Listener<>() {};
    } else if (call.getMethodDescriptor().getType().serverSendsOneMessage()) {
      return next.startCall(call, headers);
    }
    ClosableCall<Q, R> stream = new ClosableCall<>(call);
    ServerCall.Listener<Q> listener = next.startCall(stream, headers);
    streams.add(stream);
    return new ForwardingServerCallListener.SimpleForwardingServerCallListener<>(listener) {
      @Override
      public void onCancel() {
        streams.remove(stream);
        super.onCancel();
      }

      @Override
      public void onComplete() {
        streams.remove(stream);
        super.onComplete();
      }
    };
  }
}
