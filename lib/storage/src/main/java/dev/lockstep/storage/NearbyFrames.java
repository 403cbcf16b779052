package dev.lockstep.storage;

import dev.lockstep.storage.SegmentCursor.Found;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Reads frames one by one of which most stand close to the one before: a question to the disk for
 * each of them would cost more than all else. For one thread, and one task after another: what was
 * read ahead may be old later.
 */
final class NearbyFrames {
  private static final int BLOCK = 1 << 16;

  private byte[] block = {};
  private DiskFile file;
  private long start;
  private int length;

  /** The frame at an offset, or null if there is none. */
  Found at(DiskFile from, long nonce, long offset) throws IOException {
    long blockStart = offset - offset % BLOCK;
    if (from != file || blockStart != start) {
      int wanted = (int) Math.max(0, Math.min(BLOCK, from.size() - blockStart));
      block = block.length < wanted ? new byte[wanted] : block;
      length = from.read(ByteBuffer.wrap(block), blockStart);
      file = from;
      start = blockStart;
    }
    int position = (int) (offset - start);
    Frame frame =
        position + Frame.HEADER_BYTES <= length
            ? Frame.parse(block, position, offset, nonce)
            : null;
    if (frame != null && frame.end() <= start + length) {
      int payload = position + Frame.HEADER_BYTES;
      byte[] rest = Arrays.copyOfRange(block, payload, payload + frame.length() + 1);
      if (frame.isWhole(rest)) {
        return new Found(frame, Arrays.copyOf(rest, frame.length()));
      }
    }
    // It does not fit, or was written since.
    return SegmentCursor.at(from, nonce, offset);
  }
}
