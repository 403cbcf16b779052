package dev.lockstep.peers;

import dev.lockstep.benchmarks.compare.Contestant;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.client.RaftClientConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/** Apache Ratis, over gRPC, with its own client. */
public final class RatisPeer implements Contestant {
  /** More than any comparison has outstanding. */
  private static final int MOST_PENDING = 1 << 17;

  /** Made by the processes of the comparison. */
  public RatisPeer() {}

  private static RaftGroup group(Layout layout) {
    return RaftGroup.valueOf(
        RaftGroupId.valueOf(UUID.nameUUIDFromBytes("null".getBytes(StandardCharsets.UTF_8))),
        IntStream.range(0, layout.replicas())
            .mapToObj(
                id ->
                    RaftPeer.newBuilder()
                        .setId("r" + id)
                        .setAddress("127.0.0.1:" + layout.port(id, 0))
                        .build())
            .toList());
  }

  /** Answers with as many zeros as the operation has bytes. */
  private static final class NullService extends BaseStateMachine {
    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
      var entry = transaction.getLogEntry();
      updateLastAppliedTermIndex(TermIndex.valueOf(entry));
      return CompletableFuture.completedFuture(
          message(new byte[entry.getStateMachineLogEntry().getLogData().size()]));
    }
  }

  private static Message message(byte[] bytes) {
    ByteString content = UnsafeByteOperations.unsafeWrap(bytes);
    return Message.valueOf(content);
  }

  @Override
  public void startReplica(Layout layout, int id) throws IOException {
    RaftProperties properties = new RaftProperties();
    GrpcConfigKeys.Server.setPort(properties, layout.port(id, 0));
    RaftServerConfigKeys.setStorageDir(
        properties, List.of(layout.folder().resolve("ratis-" + id).toFile()));
    RaftServerConfigKeys.Log.setUnsafeFlushEnabled(properties, !layout.synced());
    RaftServerConfigKeys.Write.setElementLimit(properties, MOST_PENDING);
    RaftServer.newBuilder()
        .setServerId(RaftPeerId.valueOf("r" + id))
        .setGroup(group(layout))
        .setProperties(properties)
        .setStateMachine(new NullService())
        .build()
        .start();
  }

  @Override
  public Connection connect(Layout layout, int number, int mostCalls) throws IOException {
    RaftProperties properties = new RaftProperties();
    RaftClientConfigKeys.Async.setOutstandingRequestsMax(properties, Math.max(mostCalls, 100));
    RaftClient client =
        RaftClient.newBuilder().setProperties(properties).setRaftGroup(group(layout)).build();
    client.io().send(message(new byte[0]));
    return new Connection() {
      @Override
      public CompletableFuture<byte[]> call(byte[] operation) {
        return client.async().send(message(operation)).thenApply(RatisPeer::result);
      }

      @Override
      public void close() {
        try {
          client.close();
        } catch (IOException e) {
          throw new java.io.UncheckedIOException(e);
        }
      }
    };
  }

  private static byte[] result(RaftClientReply reply) {
    if (!reply.isSuccess()) {
      throw new IllegalStateException("not ordered", reply.getException());
    }
    return reply.getMessage().getContent().toByteArray();
  }
}
