package dev.lockstep.cli.etcd;

import dev.lockstep.apps.etcd.proto.AuthGrpc;
import dev.lockstep.apps.etcd.proto.AuthenticateRequest;
import dev.lockstep.apps.etcd.store.EtcdError;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Adds the token of an etcd user to each call. It may block, so it is for blocking stubs only. */
@NullMarked
final class Login implements ClientInterceptor {
  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
  private static final long CALL_SECONDS = 60;

  /** etcd's tokens last five minutes by default, and an import may take longer. */
  private static final long RENEWAL_NANOS = TimeUnit.SECONDS.toNanos(20);

  private final AuthenticateRequest request;
  private final Metadata headers = new Metadata();
  private long renewedAt = System.nanoTime() - RENEWAL_NANOS;

  /** The user is NAME:PASSWORD, unless the password is given. */
  Login(String user, @Nullable String password) throws IOException {
    String[] parts = password == null ? user.split(":", 2) : new String[] {user, password};
    if (parts.length < 2) {
      throw new IOException(
          "the user has no password; give --user NAME:PASSWORD, or set ETCDCTL_PASSWORD");
    }
    request = AuthenticateRequest.newBuilder().setName(parts[0]).setPassword(parts[1]).build();
  }

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    if (System.nanoTime() - renewedAt >= RENEWAL_NANOS) {
      renew(next);
    }
    return MetadataUtils.newAttachHeadersInterceptor(headers).interceptCall(method, options, next);
  }

  private void renew(Channel source) {
    headers.discardAll(TOKEN);
    try {
      headers.put(
          TOKEN,
          AuthGrpc.newBlockingStub(source)
              .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS)
              .authenticate(request)
              .getToken());
    } catch (StatusRuntimeException e) {
      if (!EtcdError.AUTH_NOT_ENABLED.text().equals(e.getStatus().getDescription())) {
        throw e;
      }
    }
    renewedAt = System.nanoTime();
  }
}
