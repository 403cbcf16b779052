package dev.lockstep.network;

import dev.lockstep.network.wire.Frames;
import io.netty.buffer.ByteBuf;
import java.util.Arrays;

/** Puts the frames of one connection together, in whatever pieces their bytes come. */
final class FrameReader {
  /** The number of connections bounds the memory of frames up to this length. */
  static final int SHORT_BYTES = 8 << 10;

  private static final byte[] NOTHING = new byte[0];

  /** Of a long frame this much is allocated before its bytes are there. */
  private static final int FIRST_ALLOCATION = 1 << 10;

  private int header;
  private int headerBytes;

  /** Null between two frames. */
  private byte[] payload;

  private int filled;

  /** Length of the last frame that came whole. */
  private int lastLength;

  /** Whether a header comes next. */
  boolean isBetweenFrames() {
    return payload == null;
  }

  /** Takes one byte at least; returns whether the header is complete now. */
  boolean readHeader(ByteBuf in) {
    if (headerBytes == 0 && in.readableBytes() >= Frames.HEADER_BYTES) {
      header = in.readInt();
      return true;
    }
    header = header << 8 | in.readUnsignedByte();
    headerBytes = (headerBytes + 1) % Frames.HEADER_BYTES;
    return headerBytes == 0;
  }

  /** What the header says, which may be anything. */
  int length() {
    return header;
  }

  /** The length was found good. */
  void begin() {
    payload = NOTHING;
  }

  /** Reads on in a frame that has begun; null until all of it is there. */
  byte[] readPayloadOrNull(ByteBuf in) {
    if (payload.length == 0) {
      // Who has sent a long frame could hold as much by sending most of another one.
      long trusted = Math.max(FIRST_ALLOCATION, 2L * Math.max(lastLength, in.readableBytes()));
      payload = new byte[(int) Math.min(header, trusted)];
      filled = 0;
    }
    int more = Math.min(header - filled, in.readableBytes());
    if (payload.length < filled + more) {
      // Grows with what has arrived, so that a length alone costs nothing.
      long wanted = Math.max(filled + more, 2L * payload.length);
      payload = Arrays.copyOf(payload, (int) Math.min(header, wanted));
    }
    in.readBytes(payload, filled, more);
    filled += more;
    if (filled < header) {
      return null;
    }
    lastLength = header;
    byte[] complete = payload;
    payload = null;
    return complete;
  }

  /** The memory of the frame that is not complete yet. */
  int heldBytes() {
    return payload == null ? 0 : payload.length;
  }

  /** Nothing more will come. */
  void discard() {
    payload = null;
  }
}
