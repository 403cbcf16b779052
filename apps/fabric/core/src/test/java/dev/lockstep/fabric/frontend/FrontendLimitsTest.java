package dev.lockstep.fabric.frontend;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.lockstep.api.Invoker;
import dev.lockstep.capacity.Capacity;
import dev.lockstep.fabric.RulesVersion;
import dev.lockstep.fabric.deliver.Budget;
import dev.lockstep.fabric.deliver.DeliverService;
import dev.lockstep.fabric.node.Commands.Verdict;
import dev.lockstep.testsupport.Await;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import org.hyperledger.fabric.protos.common.Envelope;
import org.hyperledger.fabric.protos.orderer.BroadcastResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a client of a frontend sees when its share is in use, and what it leaves behind. */
@Timeout(60)
class FrontendLimitsTest {
  private final ScheduledExecutorService executor = Executors.newScheduledThreadPool(2);
  private final BlockingQueue<CompletableFuture<Verdict>> ordering = new LinkedBlockingQueue<>();
  private FrontendServer server;
  private ManagedChannel connection;

  @BeforeEach
  void start() throws Exception {
    server =
        new FrontendServer(
            new InetSocketAddress("127.0.0.1", 0),
            Optional.empty(),
            List::of,
            1 << 20,
            () ->
                envelope -> {
                  CompletableFuture<Verdict> verdict = new CompletableFuture<>();
                  ordering.add(verdict);
                  return verdict;
                },
            new DeliverService(
                any -> null, new ChannelReaders(any -> null), executor, new Budget(1), 1),
            executor);
    connection = NettyChannelBuilder.forAddress("127.0.0.1", server.port()).usePlaintext().build();
  }

  @AfterEach
  void end() {
    connection.shutdownNow();
    server.close();
    executor.shutdownNow();
  }

  private Capacity memory() {
    return server.capacities().stream()
        .filter(each -> each.name().equals("requests"))
        .findAny()
        .get();
  }

  private static Envelope envelope(int bytes) {
    return Envelope.newBuilder().setPayload(ByteString.copyFrom(new byte[bytes])).build();
  }

  @Test
  void aMessageWithoutRoomGetsFabricsAnswerAfterTheEarlierOnesHaveTheirs() throws Exception {
    Capacity.Claim others = memory().claim(InetAddress.getByName("127.0.0.1"));
    others.force(memory().limit() / 2);
    Clients.Stream<Envelope, BroadcastResponse> stream = Clients.broadcast(connection);
    stream.requests.onNext(envelope(100));
    CompletableFuture<Verdict> first = ordering.take();
    stream.requests.onNext(envelope(500_000));
    stream.requests.onNext(envelope(100));
    Await.until("the refusal", () -> memory().refusals() == 1);
    first.complete(Verdict.ORDERED);
    assertThat(stream.word()).isEqualTo("SUCCESS");
    assertThat(stream.word()).startsWith("SERVICE_UNAVAILABLE");
    assertThat(stream.word()).isEqualTo("EOF");
    assertThat(ordering).isEmpty();

    Clients.Stream<Envelope, ?> seek = Clients.deliver(connection);
    seek.requests.onNext(envelope(500_000));
    assertThat(seek.word()).isEqualTo("SERVICE_UNAVAILABLE");
    others.close();
    Await.until("all is free", () -> memory().used() == 0);
  }

  @Test
  void anEnvelopeCountsUntilItsVerdictAlsoWithoutItsStream() throws Exception {
    Clients.Stream<Envelope, BroadcastResponse> stream = Clients.broadcast(connection);
    stream.requests.onNext(envelope(500_000));
    CompletableFuture<Verdict> verdict = ordering.take();
    connection.shutdownNow();
    Await.until(
        "only the envelope is left",
        () -> server.capacities().stream().filter(each -> each.used() > 0).count() == 1);
    assertThat(memory().used()).isBetween(500_000L, 510_000L);
    verdict.complete(Verdict.ORDERED);
    Await.until("all is free", () -> memory().used() == 0);
  }

  @Test
  void aMessageFarBeyondTheGroupsLimitIsNotRead() throws Exception {
    assertThat(RunningService.broadcast(connection, envelope(3 << 20)))
        .isEqualTo("ERR(RESOURCE_EXHAUSTED)");
  }

  @Test
  void anEnvelopeWhoseStreamEndsWhileItWaitsIsNotSubmitted() {
    BlockingQueue<CompletableFuture<byte[]>> commands = new LinkedBlockingQueue<>();
    Invoker group =
        (Invoker)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Invoker.class},
                (proxy, method, arguments) -> {
                  CompletableFuture<byte[]> reply = new CompletableFuture<>();
                  commands.add(reply);
                  return reply;
                });
    Submitter submitter = new Submitter(group, 1 << 20, () -> RulesVersion.CURRENT);
    submitter.submit(envelope(1).toByteString(), false, Context.ROOT);
    Context.CancellableContext caller = Context.ROOT.withCancellation();
    CompletableFuture<Verdict> waiting =
        submitter.submit(envelope(2).toByteString(), false, caller);
    caller.cancel(null);
    commands.remove().completeExceptionally(new IllegalStateException("no quorum"));
    assertThat(waiting).isCompletedWithValue(Submitter.ABANDONED);
    assertThat(commands).isEmpty();
  }
}
