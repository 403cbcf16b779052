package dev.lockstep.cli;

import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * Changes a byte of a stored file, and makes the checksums fit again, as a faulty replica could.
 */
final class Forgery {
  private static final int SEGMENT_HEADER = 84;
  private static final int FRAME_HEADER = 38;
  private static final int CONTENT = 56;

  private Forgery() {}

  /** A checkpoint must have one piece, in its own file. */
  static void change(Path file, int at) throws Exception {
    ByteBuffer before = ByteBuffer.wrap(Files.readAllBytes(file));
    ByteBuffer bytes = ByteBuffer.wrap(before.array().clone());
    int size = bytes.capacity();
    bytes.array()[at] ^= 1;
    String name = file.getFileName().toString();
    if (name.endsWith(".seg")) {
      mendSegment(before, bytes);
    } else if (name.endsWith(".ckpt")) {
      int manifest = size - 16 - before.getInt(size - 16);
      bytes.putInt(CONTENT - 4, crc(bytes.slice(0, CONTENT - 4)));
      bytes.put(size - 48, sha256(Arrays.copyOfRange(bytes.array(), CONTENT, manifest)));
      bytes.putInt(size - 12, crc(bytes.slice(manifest, size - 16 - manifest)));
    } else if (name.matches("log\\..*|vouchers")) {
      bytes.putInt(size - 4, crc(bytes.slice(0, size - 4)));
    }
    // Only the changed bytes, because a replica may be appending.
    try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
      for (int i = 0; i < size; i++) {
        if (bytes.get(i) != before.get(i)) {
          out.seek(i);
          out.write(bytes.get(i));
        }
      }
    }
    for (Path list :
        List.of(
            file.resolveSibling("backup.yaml"), file.getParent().resolveSibling("backup.yaml"))) {
      if (Files.exists(list) && !list.equals(file)) {
        HexFormat hex = HexFormat.of();
        Files.writeString(
            list,
            Files.readString(list)
                .replace(
                    hex.formatHex(sha256(before.array())), hex.formatHex(sha256(bytes.array()))));
      }
    }
  }

  private static void mendSegment(ByteBuffer before, ByteBuffer bytes) {
    bytes.putInt(SEGMENT_HEADER - 4, crc(bytes.slice(0, SEGMENT_HEADER - 4)));
    for (int frame = SEGMENT_HEADER;
        frame + FRAME_HEADER < bytes.capacity() && before.getInt(frame) > 0;
        frame += FRAME_HEADER + before.getInt(frame) + 1) {
      bytes.putInt(frame + 29, crc(bytes.slice(frame + FRAME_HEADER, before.getInt(frame))));
      bytes.putInt(frame + 33, crc(bytes.slice(72, 8), bytes.slice(frame, 33)));
    }
  }

  private static int crc(ByteBuffer... parts) {
    CRC32C crc = new CRC32C();
    Stream.of(parts).forEach(crc::update);
    return (int) crc.getValue();
  }

  private static byte[] sha256(byte[] bytes) throws Exception {
    return MessageDigest.getInstance("SHA-256").digest(bytes);
  }
}
