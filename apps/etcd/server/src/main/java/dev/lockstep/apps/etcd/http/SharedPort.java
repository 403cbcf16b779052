package dev.lockstep.apps.etcd.http;

import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.ProtocolNegotiationEvent;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.SslContext;
import io.netty.util.AsciiString;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Lets HTTP/1 share the port of a gRPC server. After TLS, the first bytes of a connection decide.
 * HTTP/2 goes on as if the port were gRPC's alone, and all else is relayed to the HTTP server.
 */
@NullMarked
public final class SharedPort implements InternalProtocolNegotiator.ProtocolNegotiator {
  /** gRPC clients offer only HTTP/2. Those that offer both, like curl, want the HTTP interface. */
  public static final ApplicationProtocolConfig PROTOCOLS =
      new ApplicationProtocolConfig(
          ApplicationProtocolConfig.Protocol.ALPN,
          ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
          ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
          ApplicationProtocolNames.HTTP_1_1,
          ApplicationProtocolNames.HTTP_2);

  /** "PRI ", with which HTTP/2 begins. */
  private static final int PREFACE = 0x50524920;

  private static final long FIRST_BYTES_SECONDS = 120;

  private final InternalProtocolNegotiator.ProtocolNegotiator plain =
      InternalProtocolNegotiators.serverPlaintext();
  private final @Nullable SslContext tls;
  private final HttpApi http;

  private SharedPort(@Nullable SslContext tls, HttpApi http) {
    this.tls = tls;
    this.http = http;
  }

  /** The TLS context must offer {@link #PROTOCOLS}. */
  public static void install(NettyServerBuilder builder, @Nullable SslContext tls, HttpApi http) {
    // For gRPC, the handshake of a relayed connection never ends.
    builder
        .protocolNegotiator(new SharedPort(tls, http))
        .handshakeTimeout(Long.MAX_VALUE, TimeUnit.MILLISECONDS);
  }

  @Override
  public AsciiString scheme() {
    return AsciiString.of(tls == null ? "http" : "https");
  }

  @Override
  public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
    return new FirstBytes(grpc);
  }

  @Override
  public void close() {
    plain.close();
  }

  private final class FirstBytes extends ByteToMessageDecoder {
    private final GrpcHttp2ConnectionHandler grpc;
    private @Nullable Object negotiation;
    private @Nullable Future<?> deadline;

    FirstBytes(GrpcHttp2ConnectionHandler grpc) {
      this.grpc = grpc;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
      if (tls != null) {
        context.pipeline().addFirst(tls.newHandler(context.alloc()));
      }
      deadline =
          context.executor().schedule(() -> context.close(), FIRST_BYTES_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext context) {
      if (deadline != null) {
        deadline.cancel(false);
      }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
      if (event instanceof ProtocolNegotiationEvent) {
        negotiation = event;
      } else {
        super.userEventTriggered(context, event);
      }
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
      if (in.readableBytes() < Integer.BYTES) {
        return;
      }
      if (in.getInt(in.readerIndex()) == PREFACE) {
        context.pipeline().addAfter(context.name(), null, plain.newHandler(grpc));
        context.fireUserEventTriggered(Objects.requireNonNull(negotiation));
      } else {
        context.pipeline().addAfter(context.name(), null, new Relay(http));
      }
      context.pipeline().remove(this); // passes the bytes on
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
      context.close();
    }
  }
}
