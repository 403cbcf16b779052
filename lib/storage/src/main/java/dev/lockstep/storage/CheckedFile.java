package dev.lockstep.storage;

import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Encoder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** A small file that is replaced whole: a version byte, its fields, and the CRC32C of both. */
@NullMarked
final class CheckedFile {
  private CheckedFile() {}

  /** The fields, or empty if the file is missing, damaged, too long or of another version. */
  static Optional<Decoder> read(Disk disk, Path path, int version, int maxBytes)
      throws IOException {
    try (DiskFile file = new LenientFile(disk.openReadOnly(path))) {
      ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(file.size(), maxBytes));
      int end = file.read(bytes, 0) - Integer.BYTES;
      return end > 0
              && bytes.get(0) == version
              && bytes.getInt(end) == Frame.crc(bytes.array(), 0, end)
          ? Optional.of(
              new Decoder(Arrays.copyOfRange(bytes.array(), 1, end), CodecLimits.DEFAULTS))
          : Optional.empty();
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  static void write(Disk disk, Path path, int version, Encoder fields) throws IOException {
    byte[] bytes = new Encoder().u8(version).raw(fields.toByteArray()).toByteArray();
    disk.replace(
        path, new Encoder().raw(bytes).i32(Frame.crc(bytes, 0, bytes.length)).toByteArray());
  }
}
