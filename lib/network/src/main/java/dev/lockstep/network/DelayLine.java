package dev.lockstep.network;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Holds back the bytes of one connection, in both directions and in order. It is the first handler,
 * so TLS handshakes are delayed too. It emulates distance, not TCP's congestion control.
 */
@NullMarked
final class DelayLine extends ChannelDuplexHandler {
  /** Bytes or an end of input on their way in, or bytes with a promise on their way out. */
  private record Held(long dueNanos, Object message, @Nullable ChannelPromise promise) {}

  private final long delayNanos;
  private final ArrayDeque<Held> line = new ArrayDeque<>();
  private @Nullable Future<?> timer;

  DelayLine(long oneWayMicros) {
    delayNanos = TimeUnit.MICROSECONDS.toNanos(oneWayMicros);
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    // Otherwise the other end's close would overtake its last bytes.
    context.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    hold(context, message, null);
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    // Fired when the bytes are released.
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof ChannelInputShutdownEvent) {
      hold(context, event, null);
    } else {
      context.fireUserEventTriggered(event);
    }
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    hold(context, message, promise);
  }

  @Override
  public void flush(ChannelHandlerContext context) {
    // Done when the bytes are released.
  }

  private void hold(
      ChannelHandlerContext context, Object message, @Nullable ChannelPromise promise) {
    line.add(new Held(System.nanoTime() + delayNanos, message, promise));
    arm(context);
  }

  private void arm(ChannelHandlerContext context) {
    Held first = line.peek();
    if (timer == null && first != null) {
      timer =
          context
              .executor()
              .schedule(
                  () -> release(context),
                  first.dueNanos() - System.nanoTime(),
                  TimeUnit.NANOSECONDS);
    }
  }

  private void release(ChannelHandlerContext context) {
    boolean hasRead = false;
    long now = System.nanoTime();
    while (!line.isEmpty() && line.getFirst().dueNanos() - now <= 0) {
      Held held = line.removeFirst();
      if (held.promise() != null) {
        context.write(held.message(), held.promise());
      } else if (held.message() instanceof ChannelInputShutdownEvent) {
        context.close();
      } else {
        hasRead = true;
        context.fireChannelRead(held.message());
      }
    }
    context.flush();
    if (hasRead) {
      context.fireChannelReadComplete();
    }
    timer = null;
    arm(context);
  }

  /** The channel is closed, or moves to another event loop. A timer belongs to one loop. */
  @Override
  public void channelUnregistered(ChannelHandlerContext context) {
    if (timer != null) {
      timer.cancel(false);
      timer = null;
    }
    context.fireChannelUnregistered();
  }

  @Override
  public void channelRegistered(ChannelHandlerContext context) {
    arm(context);
    context.fireChannelRegistered();
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    for (Held held = line.poll(); held != null; held = line.poll()) {
      ReferenceCountUtil.release(held.message());
      if (held.promise() != null) {
        held.promise().tryFailure(new ClosedChannelException());
      }
    }
  }
}
