package dev.lockstep.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * A file whose unreadable sectors read as ones, so that they fail a checksum like any other damage.
 */
@NullMarked
record LenientFile(DiskFile file) implements DiskFile {
  private static final int SECTOR_BYTES = 4096;

  @Override
  public int read(ByteBuffer target, long position) throws IOException {
    int start = target.position();
    try {
      return file.read(target, position);
    } catch (ClosedChannelException e) {
      throw e;
    } catch (IOException somewhere) {
      target.position(start);
      long end = Math.min(size(), position + target.remaining());
      for (long at = position; at < end; at = position + target.position() - start) {
        target.put(sector(at, (int) Math.min(end - at, SECTOR_BYTES - at % SECTOR_BYTES)));
      }
      return target.position() - start;
    }
  }

  private byte[] sector(long position, int length) throws ClosedChannelException {
    byte[] bytes = new byte[length];
    try {
      file.read(ByteBuffer.wrap(bytes), position);
    } catch (ClosedChannelException e) {
      throw e;
    } catch (IOException here) {
      Arrays.fill(bytes, (byte) -1);
    }
    return bytes;
  }

  @Override
  public void write(ByteBuffer source, long position) throws IOException {
    file.write(source, position);
  }

  @Override
  public void force() throws IOException {
    file.force();
  }

  @Override
  public long size() throws IOException {
    return file.size();
  }

  @Override
  public void truncate(long size) throws IOException {
    file.truncate(size);
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
