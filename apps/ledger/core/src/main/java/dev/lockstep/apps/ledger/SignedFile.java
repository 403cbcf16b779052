package dev.lockstep.apps.ledger;

import dev.lockstep.config.DurableFile;
import dev.lockstep.crypto.DurableMove;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The file with the tree that covers all of a replica's signatures. It holds two copies, so that
 * neither a torn write nor a damaged sector loses anything. Not thread-safe.
 *
 * <pre>
 * copy   u32 length, u32 CRC-32C, and in so many bytes: u32 restores, a {@link Journal.State}
 * </pre>
 */
@NullMarked
final class SignedFile {
  /** Whole pages that hold the largest frontier. */
  private static final int COPY_BYTES = 88 << 10;

  private static final int PREFIX_BYTES = 8;

  /** A tree, and how often the group had been restored when it was signed. */
  record Content(int restores, Journal.State tree) {}

  private final Path folder;
  private final Path path;
  private boolean written;

  /** The copy that may not be on the disk yet. The next write must not endanger the other one. */
  private int unsynced;

  SignedFile(Path serviceFolder) {
    folder = serviceFolder;
    path = serviceFolder.resolve("ledger-signed");
  }

  Path path() {
    return path;
  }

  /** Returns null if there is no file. */
  @Nullable Content read() throws IOException {
    Content first;
    Content second;
    try (InputStream in = Files.newInputStream(path)) {
      first = decode(in.readNBytes(COPY_BYTES));
      second = decode(in.readNBytes(COPY_BYTES));
    } catch (NoSuchFileException e) {
      return null;
    }
    if (first == null && second == null) {
      throw new IOException(
          path
              + " is damaged; delete it, and start the replica with the version of the service that"
              + " it ran last");
    }
    return first == null || (second != null && second.tree.size() > first.tree.size())
        ? second
        : first;
  }

  /** Writes durably. After the first call it takes one sync, and the tree may only grow. */
  void write(Content content) throws IOException {
    byte[] copy = encode(content);
    if (written) {
      writeCopy(unsynced, copy, "rwd");
      unsynced = 1 - unsynced;
      writeCopy(unsynced, copy, "rw");
    } else {
      Files.createDirectories(folder);
      DurableFile.write(
          path, ByteBuffer.allocate(2 * COPY_BYTES).put(copy).put(COPY_BYTES, copy).array());
      DurableMove.syncFolder(folder.resolve(".."));
      written = true;
    }
  }

  private void writeCopy(int index, byte[] copy, String mode) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), mode)) {
      file.seek((long) index * COPY_BYTES);
      file.write(copy);
    }
  }

  private static byte[] encode(Content content) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    new DataOutputStream(out).writeInt(content.restores);
    content.tree.writeTo(out);
    byte[] body = out.toByteArray();
    return ByteBuffer.allocate(PREFIX_BYTES + body.length)
        .putInt(body.length)
        .putInt(crc(body))
        .put(body)
        .array();
  }

  /** Returns null for a torn or damaged copy. */
  private static @Nullable Content decode(byte[] copy) throws IOException {
    ByteBuffer prefix = ByteBuffer.wrap(copy);
    int length = copy.length < PREFIX_BYTES ? 0 : prefix.getInt();
    if (length < Integer.BYTES || length > copy.length - PREFIX_BYTES) {
      return null;
    }
    byte[] body = Arrays.copyOfRange(copy, PREFIX_BYTES, PREFIX_BYTES + length);
    DataInputStream in = new DataInputStream(new ByteArrayInputStream(body));
    int restores = in.readInt();
    return crc(body) != prefix.getInt() || restores < 0
        ? null
        : new Content(restores, Journal.State.read(in));
  }

  private static int crc(byte[] bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return (int) crc.getValue();
  }
}
