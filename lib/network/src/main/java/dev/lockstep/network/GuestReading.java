package dev.lockstep.network;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Charges reads to the {@link Guests}. Before TLS, since bytes that never become a message take
 * time too.
 */
@NullMarked
final class GuestReading extends ChannelInboundHandlerAdapter {
  private final Consumer<Runnable> charged;

  GuestReading(Consumer<Runnable> charged) {
    this.charged = charged;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object bytes) {
    charged.accept(() -> context.fireChannelRead(bytes));
  }
}
