package dev.lockstep.cli.etcd;

import dev.lockstep.apps.etcd.gateway.TlsFiles;
import dev.lockstep.cli.CommandFailure;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Connects to a server of the etcd API. The options have etcdctl's names. */
@NullMarked
final class EndpointOptions {
  @Option(
      names = "--ca-file",
      paramLabel = "FILE",
      description = "The PEM certificates of the authorities that certify the server.")
  private @Nullable Path authorities;

  @Option(names = "--tls-cert", paramLabel = "FILE", description = "A PEM client certificate.")
  private @Nullable Path certificate;

  @Option(
      names = "--tls-key",
      paramLabel = "FILE",
      description = "The PEM key of that certificate.")
  private @Nullable Path key;

  /** Made by picocli. */
  EndpointOptions() {}

  /** Uses TLS for an https URL, and for a bare address if any of the options is given. */
  ManagedChannel connect(String endpoint) throws IOException {
    String url = endpoint.strip();
    boolean hasFiles = authorities != null || certificate != null || key != null;
    if (hasFiles && url.startsWith("http://")) {
      throw new IOException(url + " is not encrypted; use https, or leave the TLS options out");
    }
    InetSocketAddress address =
        GatewayOptions.address("the endpoint", url.replaceAll("^https?://|/$", ""));
    NettyChannelBuilder builder =
        NettyChannelBuilder.forAddress(address)
            .directExecutor()
            .maxInboundMessageSize(Integer.MAX_VALUE);
    if (hasFiles || url.startsWith("https://")) {
      return builder.sslContext(new TlsFiles(certificate, key, authorities).forClient()).build();
    }
    return builder.usePlaintext().build();
  }

  static CommandFailure failure(String endpoint, Throwable e) {
    Status status = Status.fromThrowable(e);
    Throwable cause = status.getCause();
    String detail = cause == null ? "" : " (" + cause.getMessage() + ")";
    return new CommandFailure(
        "%s: %s%s"
            .formatted(
                endpoint,
                Objects.requireNonNullElse(status.getDescription(), status.getCode()),
                detail));
  }
}
