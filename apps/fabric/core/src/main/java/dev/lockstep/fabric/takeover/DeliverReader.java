package dev.lockstep.fabric.takeover;

import dev.lockstep.fabric.follow.NodeSource;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.hyperledger.fabric.protos.common.Status;
import org.hyperledger.fabric.protos.orderer.DeliverResponse;
import org.jspecify.annotations.NullMarked;

/** Reads one Deliver stream on the caller's thread, one message at a time. */
@NullMarked
final class DeliverReader implements NodeSource.Listener {
  private static final int SILENCE_SECONDS = 60;

  /** Messages as byte arrays, and the end as a string. */
  private final BlockingQueue<Object> events = new LinkedBlockingQueue<>();

  private final Pace pace;

  DeliverReader(Pace pace) {
    this.pace = pace;
  }

  @Override
  public void onMessage(byte[] message) {
    events.add(message);
  }

  @Override
  public void onEnd(String reason) {
    events.add(reason);
  }

  /**
   * Reads until the status SUCCESS, or until it has read so many blocks, and cancels the stream.
   *
   * @param source names the other end in messages
   */
  void read(String source, NodeSource.Stream stream, long blocks, BlockSource.Sink sink)
      throws IOException {
    try {
      for (long left = blocks; left > 0; left--) {
        stream.request(1);
        long start = System.nanoTime();
        Object event =
            events.poll(
                Math.min(pace.leftNanos(), TimeUnit.SECONDS.toNanos(SILENCE_SECONDS)),
                TimeUnit.NANOSECONDS);
        pace.onWaited(System.nanoTime() - start);
        if (pace.isTooSlow()) {
          throw new IOException(source + " is too slow");
        }
        if (!(event instanceof byte[] message)) {
          throw new IOException(
              source
                  + (event == null ? " sent nothing for " + SILENCE_SECONDS + " s" : ": " + event));
        }
        DeliverResponse response = DeliverResponse.parseFrom(message);
        if (response.hasBlock()) {
          sink.accept(response.getBlock());
          pace.onBlock(response.getBlock().getData().getSerializedSize());
        } else if (response.getStatus() == Status.SUCCESS) {
          return;
        } else {
          throw new IOException(source + " answered " + response.getStatus());
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while reading from " + source);
    } finally {
      stream.cancel();
    }
  }
}
