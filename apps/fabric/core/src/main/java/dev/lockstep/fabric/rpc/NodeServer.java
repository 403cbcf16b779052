package dev.lockstep.fabric.rpc;

import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.KnownViews;
import dev.lockstep.config.RevokedClients;
import dev.lockstep.fabric.deliver.Budget;
import dev.lockstep.fabric.deliver.CertificateHashes;
import dev.lockstep.fabric.deliver.DeliverService;
import dev.lockstep.fabric.deliver.Wire;
import dev.lockstep.fabric.ledger.Ledger;
import dev.lockstep.grpc.GrpcServer;
import dev.lockstep.network.TlsIdentity;
import dev.lockstep.protocol.view.RulesVersion;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Where frontends and other nodes fetch the blocks of a node, with its own signature only. */
public final class NodeServer implements AutoCloseable {
  private static final long SENDING_BYTES = Budget.withinHeap(128L << 20);
  private static final int MOST_STREAMS = 4096;
  private static final int MOST_REQUEST_BYTES = 64 << 10;

  private static final String NODE_SERVICE = "lockstep.fabric.Node";

  /** Asks a node to sign a change of the view, as one of the group's managers. */
  static final MethodDescriptor<byte[], byte[]> APPROVE_VIEW =
      Wire.BROADCAST.toBuilder()
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName(NODE_SERVICE + "/ApproveView")
          .build();

  /** Asks a node for the newest version of the group's rules that its release has, as one byte. */
  static final MethodDescriptor<byte[], byte[]> NEWEST_RULES =
      APPROVE_VIEW.toBuilder().setFullMethodName(NODE_SERVICE + "/NewestRules").build();

  private final DeliverService deliver;
  private final GrpcServer server;

  /**
   * Starts it.
   *
   * @param port 0 for any free one
   * @throws IOException if the port cannot be bound
   */
  public NodeServer(
      ClusterConfig cluster,
      KnownViews views,
      TlsIdentity identity,
      RevokedClients revoked,
      String host,
      int port,
      Function<String, Ledger> ledgers,
      NodeReaders readers,
      UnaryOperator<byte[]> approveView,
      ScheduledExecutorService executor)
      throws IOException {
    deliver =
        new DeliverService(ledgers, readers, executor, new Budget(SENDING_BYTES), MOST_STREAMS);
    NettyServerBuilder builder =
        GrpcServer.builder(
                new InetSocketAddress(host, port), MOST_REQUEST_BYTES, Duration.ofSeconds(5))
            .executor(executor)
            .intercept(new CertificateHashes())
            .addService(
                ServerServiceDefinition.builder(Wire.SERVICE)
                    .addMethod(
                        Wire.DELIVER,
                        ServerCalls.asyncBidiStreamingCall(
                            responses -> deliver.open(responses, CertificateHashes.current())))
                    .build())
            .addService(
                ServerServiceDefinition.builder(NODE_SERVICE)
                    .addMethod(APPROVE_VIEW, answering(approveView))
                    .addMethod(NEWEST_RULES, answering(any -> new byte[] {RulesVersion.NEWEST}))
                    .build());
    if (cluster.tls()) {
      builder.sslContext(ClusterTls.server(cluster, views, identity, revoked));
    }
    server = GrpcServer.start(builder);
  }

  private static ServerCallHandler<byte[], byte[]> answering(UnaryOperator<byte[]> answer) {
    return ServerCalls.asyncUnaryCall((request, response) -> {
      response.onNext(answer.apply(request));
      response.onCompleted();
    });
  }

  public int port() {
    return server.port();
  }

  @Override
  public void close() {
    deliver.close();
    server.close();
  }
}
