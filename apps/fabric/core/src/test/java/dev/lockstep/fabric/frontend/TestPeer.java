package dev.lockstep.fabric.frontend;

import com.google.protobuf.ByteString;
import dev.lockstep.fabric.block.Blocks;
import dev.lockstep.fabric.config.ChannelConfig;
import dev.lockstep.fabric.load.Envelopes;
import dev.lockstep.fabric.load.Gateway;
import dev.lockstep.fabric.msp.SigningIdentity;
import dev.lockstep.fabric.sample.TestOrganizations;
import dev.lockstep.fabric.takeover.ChainCopy;
import dev.lockstep.fabric.takeover.OrdererSource;
import dev.lockstep.testsupport.Await;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;
import org.hyperledger.fabric.protos.common.Block;
import org.hyperledger.fabric.protos.common.Envelope;

/**
 * A peer with an application that submits all the time. Like a real one, it learns of endpoints
 * only from the blocks that its present endpoints give it.
 */
final class TestPeer implements AutoCloseable {
  final List<ByteString> acknowledged = new CopyOnWriteArrayList<>();
  final List<String> failures = new CopyOnWriteArrayList<>();

  private final SigningIdentity client;
  private final Path authorities;
  private final ToIntFunction<String> ports;
  private final Gateway gateway;
  private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(2);
  private volatile ChannelConfig config;
  private long height = 1;

  /** Joins with a genesis block. The function gives the port behind an endpoint. */
  TestPeer(TestOrganizations organizations, Block genesis, ToIntFunction<String> ports)
      throws Exception {
    this.ports = ports;
    client = organizations.client();
    authorities = organizations.authorities();
    config = ChannelConfig.ofBlock(genesis);
    SslContext tls = GrpcSslContexts.forClient().trustManager(authorities.toFile()).build();
    gateway =
        new Gateway(
            config.kind(),
            config.endpoints(),
            endpoint ->
                NettyChannelBuilder.forAddress("localhost", ports.applyAsInt(endpoint))
                    .sslContext(tls)
                    .build());
    threads.scheduleWithFixedDelay(this::pull, 0, 500, TimeUnit.MILLISECONDS);
    threads.scheduleWithFixedDelay(this::submit, 0, 30, TimeUnit.MILLISECONDS);
  }

  ChannelConfig config() {
    return config;
  }

  private void pull() {
    List<String> endpoints = new ArrayList<>(config.endpoints());
    Collections.shuffle(endpoints);
    InetSocketAddress at = new InetSocketAddress("localhost", ports.applyAsInt(endpoints.get(0)));
    try {
      new OrdererSource(at, config.channelId(), client, authorities, null, null)
          .read(height, this::commit);
    } catch (IOException e) {
      return; // down, in maintenance, or without a new block
    }
  }

  private void commit(Block block) throws IOException {
    height = block.getHeader().getNumber() + 1;
    if (Blocks.isConfig(block)) {
      ChannelConfig next = ChainCopy.Tip.of(block.getHeader(), block).config();
      gateway.setEndpoints(next.endpoints());
      config = next;
    }
  }

  private void submit() {
    Envelope envelope = new Envelopes(client, config.channelId()).message(0, 100);
    try {
      gateway.submit(envelope).join();
      acknowledged.add(envelope.toByteString());
    } catch (CompletionException e) {
      failures.add(e.getCause().getMessage());
    }
  }

  void awaitTraffic() throws Exception {
    Await.more("acknowledged transactions", 21, acknowledged::size);
  }

  @Override
  public void close() {
    threads.shutdown();
    try {
      threads.awaitTermination(1, TimeUnit.MINUTES);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    gateway.close();
  }
}
