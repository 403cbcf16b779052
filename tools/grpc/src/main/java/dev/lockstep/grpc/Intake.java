package dev.lockstep.grpc;

import dev.lockstep.capacity.Capacity;
import dev.lockstep.capacity.Entrance;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.AsciiString;
import io.netty.util.AttributeKey;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * Admits the connections, calls and messages of a gRPC server, before their bytes are kept. gRPC
 * itself limits only the single message. Install it in the server, and let it intercept every
 * service.
 *
 * @param places gives the capacity in which a call takes a place, by its method's full name
 * @param copies how often the server holds a message while it works on it
 * @param busy ends a call that is refused, unless its service has {@linkplain Arrival#onRefusal
 *     words of its own}
 * @param executor runs the services
 */
@NullMarked
public record Intake(
    Entrance entrance,
    Function<String, Capacity> places,
    Capacity memory,
    int copies,
    int maxMessageBytes,
    Status busy,
    Executor executor)
    implements ServerInterceptor {
  private static final AttributeKey<Entrance.Ticket> TICKET = AttributeKey.valueOf("ticket");

  /**
   * Makes a server count what it receives.
   *
   * @param negotiator takes the place of the builder's TLS settings
   * @param identities tells who makes a call, by its connection and headers
   */
  public void install(
      NettyServerBuilder builder,
      InternalProtocolNegotiator.ProtocolNegotiator negotiator,
      BiFunction<Channel, Metadata, Object> identities) {
    builder
        .protocolNegotiator(new Negotiator(this, negotiator))
        .addStreamTracerFactory(
            new ServerStreamTracer.Factory() {
              @Override
              public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
                return FrameMeter.open(method, channel -> identities.apply(channel, headers));
              }
            });
  }

  /** The place of a connection, for another protocol on the same port. */
  public static Entrance.Ticket ticket(Channel channel) {
    return Objects.requireNonNull(channel.attr(TICKET).get());
  }

  /** The identity of a caller who proves none. */
  public static InetAddress address(Channel channel) {
    return ((InetSocketAddress) channel.remoteAddress()).getAddress();
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    return Objects.requireNonNull(Arrival.of(Context.current())).serve(call, headers, next);
  }

  private record Negotiator(Intake intake, InternalProtocolNegotiator.ProtocolNegotiator next)
      implements InternalProtocolNegotiator.ProtocolNegotiator {
    @Override
    public AsciiString scheme() {
      return next.scheme();
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
      grpc.decoder().frameListener(new FrameMeter(intake, grpc));
      return new ChannelInboundHandlerAdapter() {
        @Override
        public void handlerAdded(ChannelHandlerContext context) {
          Channel channel = context.channel();
          // From here a close passes gRPC's handler by, which would wait for the calls.
          Entrance.Ticket ticket = intake.entrance.arrive(address(channel), context::close);
          channel.attr(TICKET).set(ticket);
          channel.closeFuture().addListener(closed -> ticket.close());
          context.pipeline().addAfter(context.name(), null, next.newHandler(grpc));
        }
      };
    }

    @Override
    public void close() {
      next.close();
    }
  }
}
