package dev.lockstep.apps.etcd.gateway;

import dev.lockstep.apps.etcd.proto.AuthGrpc;
import dev.lockstep.apps.etcd.proto.AuthStatusRequest;
import dev.lockstep.apps.etcd.proto.AuthStatusResponse;
import dev.lockstep.apps.etcd.proto.AuthenticateRequest;
import dev.lockstep.apps.etcd.proto.AuthenticateResponse;
import dev.lockstep.apps.etcd.store.EtcdError;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** There are no users. A login gets the answer of such an etcd, with which clients carry on. */
@NullMarked
final class AuthEndpoint extends AuthGrpc.AuthImplBase {
  private static final Logger LOG = LoggerFactory.getLogger(AuthEndpoint.class);

  private final AtomicBoolean warns;
  private final StoreClient store;
  private final Identity identity;

  AuthEndpoint(StoreClient store, Identity identity, boolean ignoresPasswords) {
    warns = new AtomicBoolean(!ignoresPasswords);
    this.store = store;
    this.identity = identity;
  }

  @Override
  public void authenticate(AuthenticateRequest request, StreamObserver<AuthenticateResponse> call) {
    if (warns.getAndSet(false)) {
      LOG.warn(
          "a client has sent a password, but this gateway checks no password; protect it with client certificates (--client-ca) and 'lockstep etcd grant'. --ignore-passwords silences this");
    }
    call.onError(EtcdError.AUTH_NOT_ENABLED.status().asRuntimeException());
  }

  @Override
  public void authStatus(AuthStatusRequest request, StreamObserver<AuthStatusResponse> call) {
    call.onNext(
        AuthStatusResponse.newBuilder().setHeader(identity.header(store.revision())).build());
    call.onCompleted();
  }
}
