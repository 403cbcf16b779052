package dev.lockstep.apps.etcd.gateway;

import dev.lockstep.apps.etcd.proto.AuthGrpc;
import dev.lockstep.apps.etcd.proto.AuthStatusRequest;
import dev.lockstep.apps.etcd.proto.AuthStatusResponse;
import dev.lockstep.apps.etcd.proto.AuthenticateRequest;
import dev.lockstep.apps.etcd.proto.AuthenticateResponse;
import dev.lockstep.apps.etcd.store.EtcdError;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * There are no users. etcd's own answer to a login makes clients carry on silently, as if it had
 * succeeded.
 */
@NullMarked
final class AuthEndpoint extends AuthGrpc.AuthImplBase {
  private static final Logger LOG = LoggerFactory.getLogger(AuthEndpoint.class);
  private static final String UNCHECKED =
      "this gateway checks no password; protect it with client certificates (--client-ca) and 'lockstep etcd grant'";

  private final AtomicBoolean warned = new AtomicBoolean();
  private final boolean ignoresPasswords;
  private final StoreClient store;
  private final Identity identity;

  AuthEndpoint(StoreClient store, Identity identity, boolean ignoresPasswords) {
    this.ignoresPasswords = ignoresPasswords;
    this.store = store;
    this.identity = identity;
  }

  @Override
  public void authenticate(AuthenticateRequest request, StreamObserver<AuthenticateResponse> call) {
    String reason =
        UNCHECKED
            + (ignoresPasswords
                ? ""
                : ". Connect without a user, or start it with --ignore-passwords");
    // Some clients, such as Patroni, do not show why they were refused.
    if (!warned.getAndSet(true)) {
      LOG.warn("a client has sent a password, but {}", reason);
    }
    Status answer =
        ignoresPasswords
            ? EtcdError.AUTH_NOT_ENABLED.status()
            : Status.FAILED_PRECONDITION.withDescription(reason);
    call.onError(answer.asRuntimeException());
  }

  @Override
  public void authStatus(AuthStatusRequest request, StreamObserver<AuthStatusResponse> call) {
    call.onNext(
        AuthStatusResponse.newBuilder().setHeader(identity.header(store.revision())).build());
    call.onCompleted();
  }
}
