package dev.lockstep.apps.etcd.http;

import dev.lockstep.grpc.Intake;
import dev.lockstep.http.UnixUsers;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.ProtocolNegotiationEvent;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AsciiString;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Lets HTTP/1 share the port of a gRPC server. After TLS, the first bytes of a connection decide.
 * HTTP/2 goes on as if the port were gRPC's alone, and all else is relayed to the HTTP server.
 * Either way, each call has the {@link Peer} of its connection.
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
    builder.handshakeTimeout(Long.MAX_VALUE, TimeUnit.MILLISECONDS);
    http.intake.install(
        builder,
        new SharedPort(tls, http),
        (channel, headers) ->
            http.identity(channel.attr(Peer.OF_CHANNEL).get(), Intake.address(channel), headers));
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
    private Peer peer = Peer.UNKNOWN;
    private @Nullable ProtocolNegotiationEvent negotiation;
    private @Nullable Future<?> deadline;

    FirstBytes(GrpcHttp2ConnectionHandler grpc) {
      this.grpc = grpc;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
      if (tls != null) {
        context.pipeline().addFirst(tls.newHandler(context.alloc()));
      } else {
        readOnceTheUserIsKnown(context.channel());
      }
      deadline =
          context.executor().schedule(() -> context.close(), FIRST_BYTES_SECONDS, TimeUnit.SECONDS);
    }

    private void readOnceTheUserIsKnown(Channel channel) {
      channel.config().setAutoRead(false);
      UnixUsers.of(
              (InetSocketAddress) channel.remoteAddress(),
              (InetSocketAddress) channel.localAddress())
          .thenAcceptAsync(
              user -> {
                peer = new Peer(user, Optional.empty());
                channel.config().setAutoRead(true);
              },
              channel.eventLoop());
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext context) {
      if (deadline != null) {
        deadline.cancel(false);
      }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
      if (event instanceof ProtocolNegotiationEvent begun) {
        negotiation = begun;
      } else {
        super.userEventTriggered(context, event);
      }
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
      if (in.readableBytes() < Integer.BYTES) {
        return;
      }
      if (tls != null) {
        peer = Peer.of(context.pipeline().get(SslHandler.class).engine().getSession());
      }
      if (in.getInt(in.readerIndex()) == PREFACE) {
        context.channel().attr(Peer.OF_CHANNEL).set(peer);
        context.pipeline().addAfter(context.name(), null, plain.newHandler(grpc));
        ProtocolNegotiationEvent event = Objects.requireNonNull(negotiation);
        context.fireUserEventTriggered(
            InternalProtocolNegotiationEvent.withAttributes(
                event, peer.addTo(InternalProtocolNegotiationEvent.getAttributes(event))));
      } else {
        context.pipeline().addAfter(context.name(), null, new Relay(http, peer));
      }
      context.pipeline().remove(this); // passes the bytes on
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
      context.close();
    }
  }
}
