package dev.lockstep.apps.etcd.gateway;

import dev.lockstep.apps.etcd.proto.AuthGrpc;
import dev.lockstep.apps.etcd.proto.AuthStatusRequest;
import dev.lockstep.apps.etcd.proto.AuthStatusResponse;
import dev.lockstep.apps.etcd.proto.AuthenticateRequest;
import dev.lockstep.apps.etcd.proto.AuthenticateResponse;
import dev.lockstep.apps.etcd.store.EtcdError;
import io.grpc.stub.StreamObserver;
import org.jspecify.annotations.NullMarked;

/** Answers as an etcd without users, so that a client with a password carries on without it. */
@NullMarked
final class AuthEndpoint extends AuthGrpc.AuthImplBase {
  private final StoreClient store;
  private final Identity identity;

  AuthEndpoint(StoreClient store, Identity identity) {
    this.store = store;
    this.identity = identity;
  }

  @Override
  public void authenticate(AuthenticateRequest request, StreamObserver<AuthenticateResponse> call) {
    call.onError(EtcdError.AUTH_NOT_ENABLED.status().asRuntimeException());
  }

  @Override
  public void authStatus(AuthStatusRequest request, StreamObserver<AuthStatusResponse> call) {
    call.onNext(
        AuthStatusResponse.newBuilder().setHeader(identity.header(store.revision())).build());
    call.onCompleted();
  }
}
