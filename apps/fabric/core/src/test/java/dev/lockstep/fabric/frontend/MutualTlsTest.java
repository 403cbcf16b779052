package dev.lockstep.fabric.frontend;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.fabric.Samples;
import dev.lockstep.fabric.TestAuthority;
import dev.lockstep.fabric.deliver.Budget;
import dev.lockstep.fabric.deliver.DeliverService;
import dev.lockstep.fabric.node.Commands;
import io.grpc.ManagedChannel;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Security;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.Test;

class MutualTlsTest {
  @Test
  void aClientMayHaveAnEd25519Certificate() throws Exception {
    TestAuthority authority = TestAuthority.root("tls");
    KeyPair keys = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
    X509Certificate certificate =
        authority
            .member("Org1MSP", "client", keys, Instant.now().minusSeconds(60), 1)
            .certificate();
    SslContext client =
        GrpcSslContexts.configure(SslContextBuilder.forClient(), Security.getProvider("SunJSSE"))
            .trustManager(TestNetwork.tls("ca.crt").toFile())
            .keyManager(keys.getPrivate(), certificate)
            .build();
    FrontendServer.Tls tls =
        new FrontendServer.Tls(
            Files.readAllBytes(TestNetwork.tls("server.crt")),
            Files.readAllBytes(TestNetwork.tls("server.key")),
            Optional.of(authority.pem().toByteArray()));
    ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor();
    try (FrontendServer server =
        new FrontendServer(
            new InetSocketAddress("127.0.0.1", 0),
            Optional.of(tls),
            List::of,
            1 << 20,
            () -> envelope -> CompletableFuture.completedFuture(Commands.Verdict.ORDERED),
            new DeliverService(
                any -> null, new ChannelReaders(any -> null), executor, new Budget(1), 1),
            executor)) {
      ManagedChannel connection =
          NettyChannelBuilder.forAddress("localhost", server.port()).sslContext(client).build();
      String answer =
          RunningService.broadcast(connection, Samples.envelope("bft10/12-burst-00.pb"));
      connection.shutdownNow();
      assertThat(answer).isEqualTo("SUCCESS");
    } finally {
      executor.shutdownNow();
    }
  }
}
