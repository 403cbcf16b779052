package dev.lockstep.fabric.frontend;

import com.google.protobuf.ByteString;
import dev.lockstep.capacity.Capacity;
import dev.lockstep.capacity.Entrance;
import dev.lockstep.fabric.config.ChannelConfig;
import dev.lockstep.fabric.deliver.Budget;
import dev.lockstep.fabric.deliver.CertificateHashes;
import dev.lockstep.fabric.deliver.DeliverService;
import dev.lockstep.fabric.deliver.Wire;
import dev.lockstep.fabric.node.Commands.Verdict;
import dev.lockstep.grpc.GrpcServer;
import dev.lockstep.grpc.Intake;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.netty.channel.Channel;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.Security;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The gRPC server of a frontend: {@code orderer.AtomicBroadcast} as Fabric's clients know it. */
final class FrontendServer implements AutoCloseable {
  private static final int MOST_MESSAGE_BYTES = 100 << 20;
  private static final int MOST_CALLS_PER_CONNECTION = 1_000;
  private static final int MOST_BROADCASTS = 4_096;
  private static final long MOST_CONNECTIONS =
      Math.min(16_384, Runtime.getRuntime().maxMemory() / (128 << 10));
  static final int MOST_STREAMS = 4_096;

  private final DeliverService deliver;
  private final List<Capacity> capacities;
  private final GrpcServer server;

  /**
   * TLS of the server, as PEM.
   *
   * @param clientRoots the authorities whose clients are let in beside those of the channels; if
   *     there are none, clients need no certificate
   */
  record Tls(byte[] certificate, byte[] key, Optional<byte[]> clientRoots) {}

  /**
   * Starts it.
   *
   * @param address port 0 for any free one
   * @param tls without, nothing is protected
   * @param channels the current configuration of each channel
   * @param requestBytes the group's limit for one request
   * @param orders gives what takes the envelopes of a new Broadcast stream
   * @throws IOException if the port cannot be bound, or the certificates are of no use
   */
  FrontendServer(
      InetSocketAddress address,
      Optional<Tls> tls,
      Supplier<List<ChannelConfig>> channels,
      int requestBytes,
      Supplier<Function<ByteString, CompletableFuture<Verdict>>> orders,
      DeliverService deliver,
      Executor executor)
      throws IOException {
    this.deliver = deliver;
    // An envelope that is somewhat too large still gets Fabric's answer, and not gRPC's.
    int messageBytes = (int) Math.min(MOST_MESSAGE_BYTES, 2L * requestBytes);
    Capacity memory =
        new Capacity("requests", Math.max(Budget.withinHeap(256L << 20), 2L * messageBytes));
    Capacity broadcasts = new Capacity("calls", MOST_BROADCASTS);
    Capacity streams = new Capacity("streams", MOST_STREAMS);
    Intake intake =
        new Intake(
            new Entrance(MOST_CONNECTIONS),
            method -> method.equals(Wire.DELIVER.getFullMethodName()) ? streams : broadcasts,
            memory,
            1,
            messageBytes,
            Status.RESOURCE_EXHAUSTED,
            executor);
    capacities =
        Stream.concat(
                intake.entrance().capacities().stream(), Stream.of(broadcasts, streams, memory))
            .toList();
    ServerServiceDefinition service =
        ServerServiceDefinition.builder(Wire.SERVICE)
            .addMethod(
                Wire.BROADCAST,
                ServerCalls.asyncBidiStreamingCall(responses -> {
                  BroadcastStream stream =
                      new BroadcastStream(
                          (ServerCallStreamObserver<byte[]>) responses, orders.get(), memory);
                  stream.begin();
                  return stream;
                }))
            .addMethod(
                Wire.DELIVER,
                ServerCalls.asyncBidiStreamingCall(
                    responses -> deliver.open(responses, CertificateHashes.current())))
            .build();
    // Peers ping once a minute, also when they have no stream; what is not permitted ends the
    // connection.
    NettyServerBuilder builder =
        GrpcServer.builder(address, messageBytes, Duration.ofSeconds(10))
            .executor(executor)
            .maxConcurrentCallsPerConnection(MOST_CALLS_PER_CONNECTION)
            .addService(ServerInterceptors.intercept(service, new CertificateHashes(), intake));
    intake.install(
        builder,
        tls.isPresent()
            ? InternalProtocolNegotiators.serverTls(context(tls.get(), channels).build())
            : InternalProtocolNegotiators.serverPlaintext(),
        (channel, headers) -> identity(channel));
    server = GrpcServer.start(builder);
  }

  /** The client's certificate, or else its address. */
  private static Object identity(Channel channel) {
    SslHandler tls = channel.pipeline().get(SslHandler.class);
    ByteString hash = tls == null ? null : CertificateHashes.hashOrNull(tls.engine().getSession());
    return hash != null ? hash : Intake.address(channel);
  }

  private static SslContextBuilder context(Tls tls, Supplier<List<ChannelConfig>> channels)
      throws IOException {
    try {
      SslContextBuilder builder =
          SslContextBuilder.forServer(
              new ByteArrayInputStream(tls.certificate), new ByteArrayInputStream(tls.key));
      if (tls.clientRoots.isPresent()) {
        builder
            .clientAuth(ClientAuth.REQUIRE)
            .trustManager(new ClientTrust(tls.clientRoots.get(), channels));
        // BoringSSL is faster, but does not accept clients with Ed25519 certificates.
        return GrpcSslContexts.configure(builder, Security.getProvider("SunJSSE"));
      }
      return GrpcSslContexts.configure(builder);
    } catch (IllegalArgumentException | CertificateException e) {
      throw new IOException("the TLS key and certificates are of no use: " + e.getMessage(), e);
    }
  }

  List<Capacity> capacities() {
    return capacities;
  }

  int port() {
    return server.port();
  }

  @Override
  public void close() {
    deliver.close();
    server.close();
  }
}
