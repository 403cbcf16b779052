package dev.lockstep.network;

import dev.lockstep.network.NetworkCounters.Event;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.concurrent.TimeUnit;

/**
 * In the pipeline of a listening socket: lets connections in at a bounded rate. Who opens more of
 * them waits in the kernel, which is cheap, instead of taking the processors from those who are
 * connected. Runs on the socket's event loop.
 */
final class AcceptRate extends ChannelInboundHandlerAdapter {
  /** That many may come at once: all clients after a network was down. */
  static final int BURST = 1000;

  private static final long PAUSE_MILLIS = 20;

  private final NetworkCounters counters;
  private final Allowance allowance =
      new Allowance(Admission.ACCEPTS_PER_SECOND, BURST, System.nanoTime());

  AcceptRate(NetworkCounters counters) {
    this.counters = counters;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object accepted) {
    context.fireChannelRead(accepted);
    allowance.take(System.nanoTime());
    if (isSpent() && context.channel().config().isAutoRead()) {
      counters.count(Event.ACCEPTING_PAUSED);
      context.channel().config().setAutoRead(false);
      resumeLater(context);
    }
  }

  private void resumeLater(ChannelHandlerContext context) {
    context
        .executor()
        .schedule(
            () -> {
              if (isSpent()) {
                resumeLater(context);
              } else {
                context.channel().config().setAutoRead(true);
              }
            },
            PAUSE_MILLIS,
            TimeUnit.MILLISECONDS);
  }

  private boolean isSpent() {
    return allowance.isSpent(System.nanoTime());
  }
}
