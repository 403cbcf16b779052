package dev.lockstep.grpc;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** A running gRPC server of an application. */
@NullMarked
public final class GrpcServer implements AutoCloseable {
  private static final long GRACE_SECONDS = 2;
  private static final long ABORT_SECONDS = 5;

  private final Server server;

  private GrpcServer(Server server) {
    this.server = server;
  }

  /**
   * The settings that all servers share. The caller adds an executor, the services and TLS.
   *
   * @param address port 0 for any free one
   * @param pingPeriod how often clients may ping, also without a call; gRPC closes the connection
   *     of one that pings more often
   */
  public static NettyServerBuilder builder(
      InetSocketAddress address, int maxMessageBytes, Duration pingPeriod) {
    return NettyServerBuilder.forAddress(address)
        .maxInboundMessageSize(maxMessageBytes)
        .permitKeepAliveTime(pingPeriod.toNanos(), TimeUnit.NANOSECONDS)
        .permitKeepAliveWithoutCalls(true);
  }

  /**
   * Starts a server.
   *
   * @throws IOException if the port cannot be bound
   */
  public static GrpcServer start(NettyServerBuilder builder) throws IOException {
    return new GrpcServer(builder.build().start());
  }

  public int port() {
    return server.getPort();
  }

  /** Ends all calls at once, and waits up to 5 s for their connections to close. */
  public void abort() {
    server.shutdownNow();
    hasEnded(ABORT_SECONDS);
  }

  /** Takes no more calls, and ends those that have not finished after 2 s. */
  @Override
  public void close() {
    server.shutdown();
    if (!hasEnded(GRACE_SECONDS)) {
      server.shutdownNow();
    }
  }

  private boolean hasEnded(long seconds) {
    try {
      return server.awaitTermination(seconds, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
