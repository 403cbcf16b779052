package dev.lockstep.storage;

import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Digest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The layout of a checkpoint's file, complete or not. Big-endian:
 *
 * <pre>
 *  0  8    "LSTPCKP" and a zero byte
 *  8  u32  format version: 1, or 2 if the content is in {@link PieceFiles}
 * 12  32   digest that names the cluster
 * 44  i64  instance
 * 52  u32  CRC32C of bytes 0 to 51
 * 56  ..   content, in version 1 only
 *     ..   manifest, written last
 *     u32  length of the manifest
 *     u32  CRC32C of the manifest
 *     8    "LSTPEND" and a zero byte
 * </pre>
 */
final class CheckpointFile {
  static final int CONTENT = 56;

  private static final long MAGIC = 0x4c53_5450_434b_5000L;
  private static final long END_MAGIC = 0x4c53_5450_454e_4400L;
  private static final int VERSION = 1;
  private static final int SHARED_VERSION = 2;
  private static final int CRC_COVERS = 52;
  private static final int TRAILER = 16;

  private CheckpointFile() {}

  static void writeHeader(DiskFile file, Digest cluster, long instance, boolean shared)
      throws IOException {
    ByteBuffer out = ByteBuffer.allocate(CONTENT);
    out.putLong(MAGIC).putInt(shared ? SHARED_VERSION : VERSION);
    SegmentHeader.putDigest(out, cluster);
    out.putLong(instance).putInt(Frame.crc(out.array(), 0, CRC_COVERS));
    file.write(out.flip(), 0);
  }

  /** Whether the header says that the content is in {@link PieceFiles}. */
  static boolean isShared(DiskFile file) throws IOException {
    return read(file, Long.BYTES, Integer.BYTES).getInt() == SHARED_VERSION;
  }

  /** Afterwards the file only needs to be forced. */
  static void writeManifest(DiskFile file, CheckpointManifest manifest) throws IOException {
    long start = CONTENT + (isShared(file) ? 0 : manifest.totalBytes());
    int length = 0;
    CRC32C crc = new CRC32C();
    for (byte[] part : manifest.encodeInParts()) {
      crc.update(part);
      // In pieces: Java copies what is written into a native buffer as long, and keeps that.
      for (int from = 0; from < part.length; from += CheckpointManifest.PIECE_BYTES) {
        int count = Math.min(CheckpointManifest.PIECE_BYTES, part.length - from);
        file.write(ByteBuffer.wrap(part, from, count).slice(), start + length);
        length += count;
        if ((from / CheckpointManifest.PIECE_BYTES + 1) % CheckpointStore.PIECES_PER_FORCE == 0) {
          file.force(); // the held replies can be 64 MB
        }
      }
    }
    ByteBuffer trailer = ByteBuffer.allocate(TRAILER).putInt(length).putInt((int) crc.getValue());
    file.write(trailer.putLong(END_MAGIC).flip(), start + length);
  }

  /** Null if the file is not a complete checkpoint of that cluster and instance. */
  static CheckpointManifest readManifest(DiskFile file, Digest cluster, long instance)
      throws IOException {
    long size = file.size();
    if (size < CONTENT + TRAILER) {
      return null;
    }
    ByteBuffer header = read(file, 0, CONTENT);
    String name = "the checkpoint at instance " + instance;
    boolean shared = isShared(file);
    if (!shared
        && header.getLong(0) == MAGIC
        && header.getInt(CRC_COVERS) == Frame.crc(header.array(), 0, CRC_COVERS)) {
      FormatVersion.check(name, header.getInt(Long.BYTES), VERSION, SHARED_VERSION);
    }
    ByteBuffer trailer = read(file, size - TRAILER, TRAILER);
    int length = trailer.getInt();
    if (header.getLong() != MAGIC
        || header.getInt() != (shared ? SHARED_VERSION : VERSION)
        || !SegmentHeader.getDigest(header).equals(cluster)
        || header.getLong() != instance
        || header.getInt() != Frame.crc(header.array(), 0, CRC_COVERS)
        || length < 0
        || length > size - TRAILER - CONTENT) {
      return null;
    }
    byte[] bytes = read(file, size - TRAILER - length, length).array();
    if (trailer.getInt() != Frame.crc(bytes, 0, length) || trailer.getLong() != END_MAGIC) {
      return null;
    }
    if (length > 0) {
      FormatVersion.check("the manifest of " + name, bytes[0] & 0xff, CheckpointManifest.VERSION);
    }
    try {
      CheckpointManifest manifest = CheckpointManifest.decode(bytes);
      boolean fits =
          manifest.instance() == instance
              && CONTENT + (shared ? 0 : manifest.totalBytes()) + length + TRAILER == size;
      return fits ? LegacyHead.convert(manifest) : null;
    } catch (DecodeException e) {
      return null;
    }
  }

  /** A piece, or null if it is not what the manifest says. */
  static byte[] readPiece(DiskFile file, CheckpointManifest manifest, int index)
      throws IOException {
    byte[] piece = read(file, offset(manifest, index), manifest.pieceBytes(index)).array();
    return Digest.hash(piece).equals(manifest.pieces().get(index)) ? piece : null;
  }

  static long offset(CheckpointManifest manifest, int index) {
    return CONTENT + (long) index * manifest.pieceSize();
  }

  /** What lies behind the end of the file reads as zeros. */
  private static ByteBuffer read(DiskFile file, long offset, int length) throws IOException {
    ByteBuffer in = ByteBuffer.allocate(length);
    file.read(in, offset);
    return in.rewind();
  }
}
