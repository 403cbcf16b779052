package dev.lockstep.fabric.deliver;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.cert.Certificate;
import java.security.cert.CertificateEncodingException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Notes with which certificate a client connected. */
@NullMarked
public final class CertificateHashes implements ServerInterceptor {
  private static final Context.Key<ByteString> CERTIFICATE_HASH =
      Context.key("SHA-256 of the client's certificate");

  /** That of the current call; null without mutual TLS. */
  public static @Nullable ByteString current() {
    return CERTIFICATE_HASH.get();
  }

  /** As a request names a certificate in its channel header. */
  public static ByteString of(Certificate certificate) {
    try {
      return ByteString.copyFrom(
          MessageDigest.getInstance("SHA-256").digest(certificate.getEncoded()));
    } catch (CertificateEncodingException | NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public <Q, P> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, P> call, Metadata headers, ServerCallHandler<Q, P> next) {
    ByteString hash = hashOrNull(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
    return Contexts.interceptCall(
        Context.current().withValue(CERTIFICATE_HASH, hash), call, headers, next);
  }

  /** That of a connection; null without mutual TLS. */
  public static @Nullable ByteString hashOrNull(@Nullable SSLSession session) {
    if (session == null) {
      return null;
    }
    try {
      Certificate[] chain = session.getPeerCertificates();
      return chain.length == 0 ? null : of(chain[0]);
    } catch (SSLPeerUnverifiedException e) {
      return null; // TLS without a client's certificate
    }
  }
}
