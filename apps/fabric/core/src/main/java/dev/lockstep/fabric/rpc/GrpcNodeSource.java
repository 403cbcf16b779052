package dev.lockstep.fabric.rpc;

import com.google.protobuf.ByteString;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.crypto.ClientCredentials;
import dev.lockstep.fabric.consortium.NodeSet;
import dev.lockstep.fabric.deliver.CertificateHashes;
import dev.lockstep.fabric.deliver.Wire;
import dev.lockstep.fabric.follow.NodeSource;
import dev.lockstep.fabric.msp.SigningIdentity;
import dev.lockstep.protocol.view.RulesVersion;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NegotiationType;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import java.util.concurrent.TimeUnit;
import org.hyperledger.fabric.protos.common.ChannelHeader;
import org.hyperledger.fabric.protos.common.Envelope;
import org.hyperledger.fabric.protos.common.Header;
import org.hyperledger.fabric.protos.common.HeaderType;
import org.hyperledger.fabric.protos.common.Payload;
import org.hyperledger.fabric.protos.common.SignatureHeader;
import org.hyperledger.fabric.protos.orderer.SeekInfo;
import org.hyperledger.fabric.protos.orderer.SeekPosition;
import org.hyperledger.fabric.protos.orderer.SeekSpecified;

/** The server of a node, as a client of the group sees it. */
public final class GrpcNodeSource implements NodeSource, AutoCloseable {
  /** Blocks with the largest envelope that any channel allows. */
  static final int MOST_MESSAGE_BYTES = 100 << 20;

  private static final long NO_END = -1L;
  private static final int ANSWER_SECONDS = 3;

  private final int node;
  private final SigningIdentity signer;
  private final ByteString certificateHash;
  private final ManagedChannel connection;

  /**
   * Connects when it is first used, and again when that is necessary.
   *
   * @param credentials of a client of the group
   */
  public GrpcNodeSource(
      ClusterConfig cluster,
      ClientCredentials credentials,
      SigningIdentity signer,
      int node,
      NodeSet.Server server) {
    this.signer = signer;
    certificateHash = CertificateHashes.of(credentials.certificate());
    this.node = node;
    NettyChannelBuilder builder =
        NettyChannelBuilder.forTarget(target(server))
            .directExecutor()
            .maxInboundMessageSize(MOST_MESSAGE_BYTES)
            .keepAliveTime(10, TimeUnit.SECONDS)
            .keepAliveTimeout(5, TimeUnit.SECONDS);
    connection =
        (cluster.tls()
                ? builder.sslContext(ClusterTls.client(credentials, server.tlsPin()))
                : builder.negotiationType(NegotiationType.PLAINTEXT))
            .build();
  }

  /** With a scheme, since gRPC would take a host called "unix" or "dns" for one. */
  private static String target(NodeSet.Server server) {
    String host = server.host().replaceAll("^\\[|]$", "").replace("%", "%25");
    return "dns:///" + (host.contains(":") ? "%5B" + host + "%5D" : host) + ":" + server.port();
  }

  @Override
  public int node() {
    return node;
  }

  @Override
  public Stream open(String channel, long from, boolean headersOnly, Listener listener) {
    ClientCall<byte[], Wire.Message> call = connection.newCall(Wire.DELIVER, CallOptions.DEFAULT);
    Stream direct =
        new Stream() {
          @Override
          public void request(int messages) {
            call.request(messages);
          }

          @Override
          public void cancel() {
            call.cancel("not needed any more", null);
          }
        };
    ReadAhead ahead = new ReadAhead(direct, listener);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(Wire.Message message) {
            ahead.onMessage(message.body());
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            ahead.onEnd(status.getCode() + " " + status.getDescription());
          }
        },
        new Metadata());
    call.sendMessage(seek(signer, certificateHash, channel, from, headersOnly).toByteArray());
    return ahead;
  }

  /** The node's signature of a change of the view; empty if it gives none in time. Unchecked. */
  public byte[] askForApproval(byte[] statement) {
    return ask(NodeServer.APPROVE_VIEW, statement);
  }

  /** Whether the node says in time that it can follow the newest group rules of this release. */
  public boolean hasNewestRules() {
    byte[] answer = ask(NodeServer.NEWEST_RULES, new byte[0]);
    return answer.length == 1 && RulesVersion.isNewest(answer[0]);
  }

  private byte[] ask(MethodDescriptor<byte[], byte[]> method, byte[] request) {
    CallOptions options =
        CallOptions.DEFAULT
            .withDeadlineAfter(ANSWER_SECONDS, TimeUnit.SECONDS)
            .withMaxInboundMessageSize(1024);
    try {
      return ClientCalls.blockingUnaryCall(connection, method, options, request);
    } catch (StatusRuntimeException e) {
      return new byte[0];
    }
  }

  static Envelope seek(
      SigningIdentity signer,
      ByteString certificateHash,
      String channel,
      long from,
      boolean headersOnly) {
    ChannelHeader header =
        ChannelHeader.newBuilder()
            .setType(HeaderType.DELIVER_SEEK_INFO_VALUE)
            .setChannelId(channel)
            .setTlsCertHash(certificateHash)
            .build();
    SeekInfo seek =
        SeekInfo.newBuilder()
            .setStart(at(from))
            .setStop(at(NO_END))
            .setBehavior(SeekInfo.SeekBehavior.BLOCK_UNTIL_READY)
            .setContentType(
                headersOnly
                    ? SeekInfo.SeekContentType.HEADER_WITH_SIG
                    : SeekInfo.SeekContentType.BLOCK)
            .build();
    ByteString payload =
        Payload.newBuilder()
            .setHeader(
                Header.newBuilder()
                    .setChannelHeader(header.toByteString())
                    .setSignatureHeader(
                        SignatureHeader.newBuilder()
                            .setCreator(signer.serialized())
                            .build()
                            .toByteString()))
            .setData(seek.toByteString())
            .build()
            .toByteString();
    return Envelope.newBuilder()
        .setPayload(payload)
        .setSignature(signer.sign(payload.toByteArray()))
        .build();
  }

  private static SeekPosition at(long number) {
    return SeekPosition.newBuilder()
        .setSpecified(SeekSpecified.newBuilder().setNumber(number))
        .build();
  }

  @Override
  public void close() {
    connection.shutdownNow();
  }
}
