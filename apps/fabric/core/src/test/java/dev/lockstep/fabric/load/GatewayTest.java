package dev.lockstep.fabric.load;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.fabric.config.ConsensusKind;
import dev.lockstep.fabric.deliver.Wire;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.hyperledger.fabric.protos.common.Envelope;
import org.hyperledger.fabric.protos.common.Status;
import org.hyperledger.fabric.protos.orderer.BroadcastResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The rules in {@code internal/pkg/gateway/submit.go} of Fabric v3.1.4. */
class GatewayTest {
  private final AtomicInteger streams = new AtomicInteger();
  private final List<Server> servers = new ArrayList<>();

  @AfterEach
  void close() {
    servers.forEach(Server::shutdownNow);
  }

  private static final class Ignored implements StreamObserver<byte[]> {
    @Override
    public void onNext(byte[] message) {}

    @Override
    public void onError(Throwable t) {}

    @Override
    public void onCompleted() {}
  }

  private String orderer(Status status, String info) throws IOException {
    byte[] answer =
        BroadcastResponse.newBuilder().setStatus(status).setInfo(info).build().toByteArray();
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
            .addService(
                ServerServiceDefinition.builder(Wire.SERVICE)
                    .addMethod(
                        Wire.BROADCAST,
                        ServerCalls.asyncBidiStreamingCall(responses -> {
                          streams.incrementAndGet();
                          responses.onNext(answer);
                          return new Ignored();
                        }))
                    .build())
            .build()
            .start();
    servers.add(server);
    return "127.0.0.1:" + server.getPort();
  }

  private static String submit(ConsensusKind kind, String... endpoints) throws Exception {
    try (Gateway gateway =
        new Gateway(
            kind,
            List.of(endpoints),
            each -> ManagedChannelBuilder.forTarget(each).usePlaintext().build())) {
      gateway.submit(Envelope.getDefaultInstance()).get();
      return "OK";
    } catch (ExecutionException e) {
      return e.getCause().getMessage();
    }
  }

  @Test
  void aBftChannelNeedsAQuorumOfItsEndpoints() throws Exception {
    assertThat(IntStream.rangeClosed(1, 8).map(Gateway::quorum))
        .containsExactly(1, 2, 2, 3, 4, 4, 5, 6);
    String good = orderer(Status.SUCCESS, "");
    String known =
        orderer(Status.SERVICE_UNAVAILABLE, "failed to submit request: request already exists");
    String bad = orderer(Status.BAD_REQUEST, "channel does not exist");
    assertThat(submit(ConsensusKind.BFT, good, good, known, bad)).isEqualTo("OK");
    assertThat(submit(ConsensusKind.BFT, good, good, good, bad, bad))
        .startsWith("UNAVAILABLE: fewer than 4 of 5");
  }

  @Test
  void aRaftChannelAsksTheNextEndpointUnlessTheStatusIsFinal() throws Exception {
    String busy = orderer(Status.SERVICE_UNAVAILABLE, "");
    String bad = orderer(Status.BAD_REQUEST, "");
    String good = orderer(Status.SUCCESS, "");
    String dead = orderer(Status.SUCCESS, "");
    servers.get(3).shutdownNow().awaitTermination();
    assertThat(submit(ConsensusKind.ETCDRAFT, bad, bad)).startsWith("ABORTED");
    assertThat(streams).hasValue(1);
    assertThat(submit(ConsensusKind.ETCDRAFT, busy, dead, busy)).startsWith("UNAVAILABLE");
    assertThat(streams).hasValue(3);
    assertThat(submit(ConsensusKind.ETCDRAFT, busy, dead, busy, good)).isEqualTo("OK");
  }
}
