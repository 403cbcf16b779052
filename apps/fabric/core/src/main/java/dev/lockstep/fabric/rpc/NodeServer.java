package dev.lockstep.fabric.rpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.RevokedClients;
import dev.lockstep.fabric.deliver.Access;
import dev.lockstep.fabric.deliver.Budget;
import dev.lockstep.fabric.deliver.DeliverService;
import dev.lockstep.fabric.deliver.Wire;
import dev.lockstep.fabric.ledger.Ledger;
import dev.lockstep.grpc.GrpcServer;
import dev.lockstep.network.TlsIdentity;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.hyperledger.fabric.protos.common.ChannelHeader;
import org.hyperledger.fabric.protos.common.Envelope;
import org.hyperledger.fabric.protos.common.Payload;
import org.hyperledger.fabric.protos.common.Status;
import org.hyperledger.fabric.protos.orderer.SeekInfo;

/**
 * Where frontends and other nodes fetch the blocks of a node, with its own signature only. Whoever
 * may be a client of the group may read everything.
 */
public final class NodeServer implements AutoCloseable {
  private static final long SENDING_BYTES = 128L << 20;
  private static final int MOST_STREAMS = 4096;
  private static final int MOST_REQUEST_BYTES = 64 << 10;

  private static final String NODE_SERVICE = "lockstep.fabric.Node";

  /** Asks a node to sign a change of the view, as one of the group's managers. */
  static final MethodDescriptor<byte[], byte[]> APPROVE_VIEW =
      Wire.BROADCAST.toBuilder()
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName(NODE_SERVICE + "/ApproveView")
          .build();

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
      TlsIdentity identity,
      RevokedClients revoked,
      String host,
      int port,
      Function<String, Ledger> ledgers,
      UnaryOperator<byte[]> approveView,
      ScheduledExecutorService executor)
      throws IOException {
    deliver =
        new DeliverService(
            ledgers, new Everything(), executor, new Budget(SENDING_BYTES), MOST_STREAMS);
    NettyServerBuilder builder =
        GrpcServer.builder(
                new InetSocketAddress(host, port), MOST_REQUEST_BYTES, Duration.ofSeconds(5))
            .executor(executor)
            .addService(
                ServerServiceDefinition.builder(Wire.SERVICE)
                    .addMethod(
                        Wire.DELIVER,
                        ServerCalls.asyncBidiStreamingCall(
                            responses -> deliver.open(responses, null)))
                    .build())
            .addService(
                ServerServiceDefinition.builder(NODE_SERVICE)
                    .addMethod(
                        APPROVE_VIEW,
                        ServerCalls.asyncUnaryCall(
                            (statement, response) -> {
                              response.onNext(approveView.apply(statement));
                              response.onCompleted();
                            }))
                    .build());
    if (cluster.tls()) {
      builder.sslContext(ClusterTls.server(cluster, identity, revoked));
    }
    server = GrpcServer.start(builder);
  }

  public int port() {
    return server.port();
  }

  @Override
  public void close() {
    deliver.close();
    server.close();
  }

  /** The connection has shown that a client of the group is at its other end. */
  private static final class Everything implements Access {
    @Override
    public Opened open(Envelope envelope, ByteString tlsCertificateHashOrNull) {
      try {
        Payload payload = Payload.parseFrom(envelope.getPayload());
        ChannelHeader header = ChannelHeader.parseFrom(payload.getHeader().getChannelHeader());
        SeekInfo seek = SeekInfo.parseFrom(payload.getData());
        return seek.hasStart() && seek.hasStop()
            ? new Opened(Status.SUCCESS, header.getChannelId(), seek, () -> true)
            : Opened.refused(Status.BAD_REQUEST);
      } catch (InvalidProtocolBufferException e) {
        return Opened.refused(Status.BAD_REQUEST);
      }
    }
  }
}
