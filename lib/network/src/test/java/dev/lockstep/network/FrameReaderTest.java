package dev.lockstep.network;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.lang.management.ManagementFactory;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** What a long frame that comes in pieces costs in memory. */
class FrameReaderTest {
  private static final int PIECE = 16 << 10;
  private static final int LONG = 64 * PIECE;

  private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private final FrameReader reader = new FrameReader();
  private byte[] payload;

  /** Announces a frame and gives so many of its bytes; returns how many were allocated. */
  private long read(int length, byte[] bytes) {
    reader.readHeader(Unpooled.copyInt(length));
    reader.begin();
    ByteBuf in = Unpooled.wrappedBuffer(bytes);
    long before = threads.getCurrentThreadAllocatedBytes();
    for (int at = 0; at < bytes.length; at += PIECE) {
      payload = reader.readPayloadOrNull(in.setIndex(at, Math.min(bytes.length, at + PIECE)));
    }
    return threads.getCurrentThreadAllocatedBytes() - before;
  }

  @Test
  void aLengthAloneCostsNoMoreThanTwiceWhatCameBefore() {
    read(PIECE, new byte[PIECE]);

    assertThat(read(LONG, new byte[1])).isLessThan(3 * PIECE);
    assertThat(payload).isNull();
  }

  @Test
  void aFrameAboutAsLongAsTheOneBeforeIsNotCopiedWhileItGrows() {
    byte[] bytes = new byte[LONG + 100];
    new Random(1).nextBytes(bytes);
    read(LONG, new byte[LONG]);

    assertThat(read(bytes.length, bytes)).isLessThan(LONG + PIECE);
    assertThat(payload).isEqualTo(bytes);
  }
}
