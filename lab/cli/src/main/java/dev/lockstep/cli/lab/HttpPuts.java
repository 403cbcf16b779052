package dev.lockstep.cli.lab;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.pool.AbstractChannelPoolHandler;
import io.netty.channel.pool.SimpleChannelPool;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Repeats one put at an HTTP gateway, on a connection for each call in flight. The JDK's client
 * would take more processor time than the gateway.
 */
@NullMarked
final class HttpPuts implements AutoCloseable {
  private static final int ANSWER_BYTES = 8 << 10;
  private static final AttributeKey<CompletableFuture<Boolean>> CALL =
      AttributeKey.valueOf("lockstep-put");

  private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final SimpleChannelPool pool;
  private final ByteBuf request;

  HttpPuts(int port, String token, byte[] value) {
    String head =
        "PUT /v1/kv/k HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer %s\r\nContent-Length: %d\r\n\r\n"
            .formatted(token, value.length);
    request = Unpooled.directBuffer().writeBytes(head.getBytes(US_ASCII)).writeBytes(value);
    pool =
        new SimpleChannelPool(
            new Bootstrap()
                .group(loop)
                .channel(NioSocketChannel.class)
                .remoteAddress("127.0.0.1", port),
            new AbstractChannelPoolHandler() {
              @Override
              public void channelCreated(Channel channel) {
                channel
                    .pipeline()
                    .addLast(
                        new HttpResponseDecoder(),
                        new HttpObjectAggregator(ANSWER_BYTES),
                        new Answers());
              }
            });
  }

  /** Gives false if the gateway is busy. */
  CompletableFuture<Boolean> put() {
    CompletableFuture<Boolean> call = new CompletableFuture<>();
    Future<Channel> acquired = pool.acquire();
    acquired.addListener(done -> {
      if (done.isSuccess()) {
        acquired.getNow().attr(CALL).set(call);
        acquired.getNow().writeAndFlush(request.retainedDuplicate());
      } else {
        call.completeExceptionally(done.cause());
      }
    });
    return call;
  }

  private final class Answers extends SimpleChannelInboundHandler<FullHttpResponse> {
    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpResponse answer) {
      CompletableFuture<Boolean> call = context.channel().attr(CALL).getAndSet(null);
      int status = answer.status().code();
      pool.release(context.channel());
      if (status == 200 || status == 429) {
        call.complete(status == 200);
      } else {
        call.completeExceptionally(new IOException("status " + status));
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      CompletableFuture<Boolean> call = context.channel().attr(CALL).get();
      if (call != null) {
        call.completeExceptionally(new IOException("the connection has closed"));
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
      context.close();
    }
  }

  @Override
  public void close() {
    loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    request.release();
  }
}
