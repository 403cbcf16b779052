package dev.lockstep.fabric.frontend;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.lockstep.fabric.folder.FabricFolder;
import dev.lockstep.fabric.folder.FabricFolder.RunningNode;
import dev.lockstep.fabric.ledger.Ledger;
import dev.lockstep.fabric.verify.ChainVerifier;
import dev.lockstep.testsupport.Await;
import io.grpc.ManagedChannel;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.hyperledger.fabric.protos.common.Block;
import org.hyperledger.fabric.protos.common.Envelope;
import org.hyperledger.fabric.protos.orderer.BroadcastResponse;

/** Nodes that run from their folders in this JVM, each with its frontend. */
final class RunningService implements AutoCloseable {
  private final Map<Integer, RunningNode> nodes = new ConcurrentSkipListMap<>();
  private final List<ManagedChannel> connections = new ArrayList<>();

  /** The first of so many free ports, below the range from which the system hands ports out. */
  static int freePorts(int count) {
    while (true) {
      int base = Integer.getInteger("lockstep.test.first-port", 9_000) + new Random().nextInt(900);
      try {
        for (int port = base; port < base + count; port++) {
          new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
        }
        return base;
      } catch (IOException e) {
        continue; // one is taken
      }
    }
  }

  void start(Path service, int id) throws IOException {
    nodes.put(id, FabricFolder.startNode(service.resolve("replica-" + id)));
  }

  void stop(int id) {
    nodes.remove(id).close();
  }

  RunningNode node(int id) {
    return nodes.get(id);
  }

  Frontend frontend(int id) {
    return nodes.get(id).frontend().orElseThrow();
  }

  /** Waits until each frontend has caught up, and lets it serve. */
  void serve() throws Exception {
    for (int id : nodes.keySet()) {
      Frontend frontend = frontend(id);
      if (!frontend.isServing()) {
        Await.until("frontend " + id + " has caught up", () -> hasCaughtUp(frontend));
        frontend.serve();
      }
    }
  }

  private static boolean hasCaughtUp(Frontend frontend) throws Exception {
    try {
      frontend.whenCaughtUp().get(2, TimeUnit.MINUTES);
      return true;
    } catch (ExecutionException e) {
      return false;
    }
  }

  synchronized ManagedChannel connect(int id, Path authority) throws IOException {
    ManagedChannel connection =
        NettyChannelBuilder.forAddress("localhost", frontend(id).port())
            .sslContext(GrpcSslContexts.forClient().trustManager(authority.toFile()).build())
            .build();
    connections.add(connection);
    return connection;
  }

  static String broadcast(ManagedChannel connection, Envelope envelope) throws Exception {
    Clients.Stream<Envelope, BroadcastResponse> stream = Clients.broadcast(connection);
    stream.requests.onNext(envelope);
    stream.requests.onCompleted();
    return stream.word();
  }

  /** Verifies a frontend's whole chain as a peer does, and returns the envelopes. */
  List<ByteString> verified(int id, String channel) throws Exception {
    Ledger ledger = frontend(id).ledgerOrNull(channel);
    ChainVerifier chain = new ChainVerifier(Block.parseFrom(ledger.block(0).bytes()));
    List<ByteString> envelopes = new ArrayList<>();
    for (long number = 1; number < ledger.height(); number++) {
      Block block = Block.parseFrom(ledger.block(number).bytes());
      assertThat(chain.append(block)).as("block %d at frontend %d", number, id).isEmpty();
      envelopes.addAll(block.getData().getDataList());
    }
    return envelopes;
  }

  /** Waits until a frontend has all blocks, with no message waiting for one. */
  void awaitAllBlocks(int id, String channel) throws Exception {
    Await.until(
        "frontend " + id + " has all blocks",
        () ->
            node(id).node().consortium().heights().stream()
                .filter(each -> each.channel().equals(channel) && each.waiting() == 0)
                .anyMatch(
                    each -> frontend(id).heights().getOrDefault(channel, 0L) == each.height()));
  }

  @Override
  public void close() {
    connections.forEach(ManagedChannel::shutdownNow);
    List.copyOf(nodes.keySet()).forEach(this::stop);
  }
}
