package dev.lockstep.storage;

import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;

/** Running 64-bit checksums. They find mistakes, and prove nothing against an adversary. */
@NullMarked
public final class Checksums {
  /** The checksum of no values. */
  public static final long START = 1;

  private Checksums() {}

  /** Extends a checksum by a number. The order matters. */
  public static long add(long checksum, long value) {
    long mixed = (checksum ^ value) * 0x9E3779B97F4A7C15L + 1;
    return mixed ^ (mixed >>> 32);
  }

  /** Extends a checksum by the length and the CRC32C of some bytes. */
  public static long add(long checksum, byte[] bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, bytes.length);
    return add(checksum, ((long) bytes.length << 32) | crc.getValue());
  }
}
