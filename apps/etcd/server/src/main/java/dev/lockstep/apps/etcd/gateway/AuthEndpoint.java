package dev.lockstep.apps.etcd.gateway;

import dev.lockstep.apps.etcd.proto.AuthGrpc;
import dev.lockstep.apps.etcd.proto.AuthStatusRequest;
import dev.lockstep.apps.etcd.proto.AuthStatusResponse;
import dev.lockstep.apps.etcd.proto.AuthenticateRequest;
import dev.lockstep.apps.etcd.proto.AuthenticateResponse;
import dev.lockstep.apps.etcd.store.EtcdError;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Checks passwords. A caller who needs none gets the answer of an etcd without users, with which
 * clients carry on.
 */
@NullMarked
final class AuthEndpoint extends AuthGrpc.AuthImplBase {
  private final StoreClient store;
  private final Identity identity;
  private final Logins logins;

  AuthEndpoint(StoreClient store, Identity identity, Logins logins) {
    this.store = store;
    this.identity = identity;
    this.logins = logins;
  }

  @Override
  public void authenticate(AuthenticateRequest request, StreamObserver<AuthenticateResponse> call) {
    Optional<String> token = logins.token(request.getName(), request.getPassword());
    if (token.isEmpty()) {
      call.onError(
          (logins.isCallerSettled() ? EtcdError.AUTH_NOT_ENABLED.status() : Logins.WRONG_PASSWORD)
              .asRuntimeException());
      return;
    }
    call.onNext(
        AuthenticateResponse.newBuilder()
            .setHeader(identity.header(store.revision()))
            .setToken(token.get())
            .build());
    call.onCompleted();
  }

  @Override
  public void authStatus(AuthStatusRequest request, StreamObserver<AuthStatusResponse> call) {
    call.onNext(
        AuthStatusResponse.newBuilder()
            .setHeader(identity.header(store.revision()))
            .setEnabled(!logins.isCallerSettled())
            .build());
    call.onCompleted();
  }
}
