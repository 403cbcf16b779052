package dev.lockstep.storage.rolling;

import dev.lockstep.api.Snapshot;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import org.jspecify.annotations.NullMarked;

/**
 * Embeds a stream of unknown length: chunks with a u16 length, and then an empty one. All but the
 * last are full, so the bytes do not depend on how the service divides its writes.
 */
@NullMarked
final class Chunks {
  private static final int BYTES = 1 << 15;

  private Chunks() {}

  static void write(Snapshot snapshot, DataOutputStream out) throws IOException {
    ByteArrayOutputStream chunk = new ByteArrayOutputStream();
    snapshot.writeTo(
        new OutputStream() {
          @Override
          public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
          }

          @Override
          public void write(byte[] bytes, int from, int length) throws IOException {
            for (int done = 0; done < length; ) {
              int count = Math.min(length - done, BYTES - chunk.size());
              chunk.write(bytes, from + done, count);
              done += count;
              if (chunk.size() == BYTES) {
                passOn(chunk, out);
              }
            }
          }
        });
    if (chunk.size() > 0) {
      passOn(chunk, out);
    }
    out.writeShort(0);
  }

  private static void passOn(ByteArrayOutputStream chunk, DataOutputStream out) throws IOException {
    out.writeShort(chunk.size());
    chunk.writeTo(out);
    chunk.reset();
  }

  static InputStream read(DataInputStream in) {
    return new InputStream() {
      private int left;
      private boolean ended;

      @Override
      public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
      }

      @Override
      public int read(byte[] target, int from, int length) throws IOException {
        if (left == 0 && !ended) {
          left = in.readUnsignedShort();
          ended = left == 0;
        }
        int count = Math.min(length, left);
        in.readFully(target, from, count);
        left -= count;
        return ended && length > 0 ? -1 : count;
      }
    };
  }
}
