package dev.lockstep.apps.etcd.http;

import dev.lockstep.grpc.Intake;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.ReferenceCountUtil;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Copies bytes between a client and the HTTP server, as fast as the slower side reads. Vert.x
 * serves only connections that it has accepted itself. Both channels share one event loop.
 */
@NullMarked
final class Relay extends ChannelInboundHandlerAdapter {
  private final HttpApi http;
  private final Peer peer;
  private final List<Object> early = new ArrayList<>();
  private @Nullable Channel server;

  Relay(HttpApi http, Peer peer) {
    this.peer = peer;
    this.http = http;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext client) {
    client.channel().config().setAutoRead(false);
    http.address()
        .whenCompleteAsync(
            (address, failure) -> {
              if (failure == null) {
                connect(client, address);
              } else {
                client.close();
              }
            },
            client.executor());
  }

  private void connect(ChannelHandlerContext client, InetSocketAddress address) {
    HttpApi.Source source =
        new HttpApi.Source(
            peer, Intake.address(client.channel()), Intake.ticket(client.channel()), client::close);
    ChannelFuture connecting =
        new Bootstrap()
            .group(client.channel().eventLoop())
            .channel(client.channel().getClass())
            .handler(new Responses(client))
            .connect(address);
    Channel channel = connecting.channel();
    client.channel().closeFuture().addListener(closed -> channel.close());
    connecting.addListener(connected -> {
      if (!connected.isSuccess()) {
        client.close();
        return;
      }
      Runnable forget = http.admit((InetSocketAddress) channel.localAddress(), source);
      channel.closeFuture().addListener(closed -> forget.run());
      server = channel;
      early.forEach(channel::writeAndFlush);
      early.clear();
      client.channel().config().setAutoRead(channel.isWritable());
    });
  }

  @Override
  public void channelRead(ChannelHandlerContext client, Object bytes) {
    if (server == null) {
      early.add(bytes);
    } else {
      server.writeAndFlush(bytes);
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext client) {
    if (server != null) {
      server.config().setAutoRead(client.channel().isWritable());
    }
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext client) {
    early.forEach(ReferenceCountUtil::release);
    early.clear();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext client, Throwable failure) {
    client.close();
  }

  private static final class Responses extends ChannelInboundHandlerAdapter {
    private final ChannelHandlerContext client;

    Responses(ChannelHandlerContext client) {
      this.client = client;
    }

    @Override
    public void channelRead(ChannelHandlerContext server, Object bytes) {
      client.writeAndFlush(bytes);
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext server) {
      client.channel().config().setAutoRead(server.channel().isWritable());
    }

    @Override
    public void channelInactive(ChannelHandlerContext server) {
      client.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(sent -> client.close());
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext server, Throwable failure) {
      server.close();
    }
  }
}
