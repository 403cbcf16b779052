package dev.lockstep.fabric.takeover;

import com.google.protobuf.ByteString;
import dev.lockstep.fabric.deliver.Wire;
import dev.lockstep.fabric.follow.NodeSource;
import dev.lockstep.fabric.load.Envelopes;
import dev.lockstep.fabric.msp.SigningIdentity;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.CertificateFactory;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Reads a chain from the Deliver service of a running orderer.
 *
 * @param signer a reader of the channel; in maintenance mode, of an orderer organization
 * @param authority issued the orderer's TLS certificate; null to connect without TLS
 * @param certificate with the key, for an orderer that requires mutual TLS; may be null
 */
@NullMarked
public record OrdererSource(
    InetSocketAddress address,
    String channel,
    SigningIdentity signer,
    @Nullable Path authority,
    @Nullable Path certificate,
    @Nullable Path key)
    implements BlockSource {
  private static final int MAX_MESSAGE_BYTES = 100 << 20;
  private static final int ATTEMPTS = 4;
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  @Override
  public void read(long from, Sink sink) throws IOException {
    long[] next = {from};
    for (int failures = 1; ; failures++) {
      AtomicBoolean unavailable = new AtomicBoolean();
      long first = next[0];
      try {
        readOnce(
            first,
            block -> {
              sink.accept(block);
              next[0] = block.getHeader().getNumber() + 1;
            },
            unavailable);
        return;
      } catch (IOException e) {
        failures = next[0] == first ? failures : 1;
        if (!unavailable.get() || failures == ATTEMPTS) {
          throw e;
        }
      }
      LockSupport.parkNanos(RETRY_NANOS);
    }
  }

  /** What the innermost cause says, since a failed TLS handshake often has no message. */
  private static String reason(Status status) {
    String reason = Objects.requireNonNullElse(status.getDescription(), "no reason given");
    for (Throwable cause = status.getCause(); cause != null; cause = cause.getCause()) {
      if (cause instanceof ClosedChannelException) {
        reason = "it closed the connection; check --ca-file, --tls-cert and --tls-key";
      } else if (cause.getMessage() != null) {
        reason = cause.getMessage();
      }
    }
    return reason;
  }

  private void readOnce(long from, Sink sink, AtomicBoolean unavailable) throws IOException {
    byte[] seek =
        new Envelopes(signer, channel).storedBlocks(from, certificateHash()).toByteArray();
    ManagedChannel connection = connect();
    try {
      DeliverReader reader = new DeliverReader(Pace.any());
      ClientCall<byte[], Wire.Message> call = connection.newCall(Wire.DELIVER, CallOptions.DEFAULT);
      call.start(
          new ClientCall.Listener<>() {
            @Override
            public void onMessage(Wire.Message message) {
              reader.onMessage(message.body());
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
              unavailable.set(status.getCode() == Status.Code.UNAVAILABLE);
              reader.onEnd(status.getCode() + ", " + reason(status));
            }
          },
          new Metadata());
      call.sendMessage(seek);
      NodeSource.Stream stream =
          new NodeSource.Stream() {
            @Override
            public void request(int messages) {
              call.request(messages);
            }

            @Override
            public void cancel() {
              call.cancel("done", null);
            }
          };
      String name = "the orderer at " + address.getHostString() + ":" + address.getPort();
      reader.read(name, stream, Long.MAX_VALUE, sink);
    } finally {
      connection.shutdownNow();
    }
  }

  private ManagedChannel connect() throws IOException {
    NettyChannelBuilder builder =
        NettyChannelBuilder.forAddress(address.getHostString(), address.getPort())
            .maxInboundMessageSize(MAX_MESSAGE_BYTES);
    if (authority == null) {
      return builder.usePlaintext().build();
    }
    try {
      SslContextBuilder tls = GrpcSslContexts.forClient().trustManager(authority.toFile());
      if (certificate != null && key != null) {
        tls.keyManager(certificate.toFile(), key.toFile());
      }
      return builder.sslContext(tls.build()).build();
    } catch (IllegalArgumentException e) {
      throw new IOException("the TLS files cannot be used: " + e.getMessage(), e);
    }
  }

  /** With mutual TLS, Fabric requires that a request names the client's certificate. */
  private ByteString certificateHash() throws IOException {
    if (certificate == null) {
      return ByteString.EMPTY;
    }
    try (InputStream in = Files.newInputStream(certificate)) {
      byte[] der = CertificateFactory.getInstance("X.509").generateCertificate(in).getEncoded();
      return ByteString.copyFrom(MessageDigest.getInstance("SHA-256").digest(der));
    } catch (GeneralSecurityException e) {
      throw new IOException(certificate + " is not a PEM certificate", e);
    }
  }
}
