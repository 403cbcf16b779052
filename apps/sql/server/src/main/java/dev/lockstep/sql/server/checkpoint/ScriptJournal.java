package dev.lockstep.sql.server.checkpoint;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.server.state.DatabaseBroken;
import dev.lockstep.sql.server.state.ReplicatedState;
import dev.lockstep.sql.server.state.StoredRows;
import dev.lockstep.sql.server.state.StoredTable;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.NullMarked;

/**
 * A file with all that one script does to the replicated state. It is written before the engine
 * commits, and the store is changed from it afterwards. So a start can repeat a script that the
 * engine already has, although the rows that it has read may be gone.
 *
 * <p>Each record is a kind and its fields. The last has the definitions and the sequences, and a
 * CRC32C follows it.
 */
@NullMarked
public final class ScriptJournal implements Closeable {
  private static final String FOLDER = "scripts";
  private static final int BUFFER_BYTES = 1 << 16;
  private static final int END = 0;
  private static final int TABLE = 1;
  private static final int DROP = 2;
  private static final int ROW = 3;

  private final FileOutputStream file;
  private final CRC32C checksum = new CRC32C();
  private final DataOutputStream out;

  /** Begins that of the command at a position. */
  public ScriptJournal(Storage storage, long position) throws IOException {
    Files.createDirectories(storage.folder().resolve(FOLDER));
    file = new FileOutputStream(path(storage, position).toFile());
    out =
        new DataOutputStream(
            new BufferedOutputStream(new CheckedOutputStream(file, checksum), BUFFER_BYTES));
  }

  private static Path path(Storage storage, long position) {
    return storage.folder().resolve(FOLDER).resolve(Long.toString(position));
  }

  void put(StoredTable table) throws IOException {
    ByteWriter encoded = new ByteWriter();
    table.write(encoded);
    out.write(TABLE);
    write(encoded.toByteArray());
  }

  void drop(StoredTable table) throws IOException {
    out.write(DROP);
    out.writeLong(table.id());
  }

  void add(long table, byte[] row, int copies) throws IOException {
    out.write(ROW);
    out.writeLong(table);
    write(row);
    out.writeInt(copies);
  }

  private void write(byte[] bytes) throws IOException {
    out.writeInt(bytes.length);
    out.write(bytes);
  }

  /**
   * Ends it, and forces it to the disk.
   *
   * @param rest see {@link ReplicatedState#encodeSince}
   */
  public void finish(byte[] rest) throws IOException {
    out.write(END);
    write(rest);
    out.flush();
    out.writeLong(checksum.getValue());
    out.flush();
    file.getFD().sync();
  }

  @Override
  public void close() throws IOException {
    file.close();
  }

  /** Whether the script at a position has a journal, and that is undamaged. */
  public static boolean isWhole(Storage storage, long position) {
    Path path = path(storage, position);
    CRC32C checksum = new CRC32C();
    try (DataInputStream in = new DataInputStream(Files.newInputStream(path))) {
      for (long left = Files.size(path) - Long.BYTES; left > 0; left -= BUFFER_BYTES) {
        checksum.update(in.readNBytes((int) Math.min(left, BUFFER_BYTES)));
      }
      return in.readLong() == checksum.getValue();
    } catch (IOException e) {
      return false;
    }
  }

  /** Changes the stored rows as a journal says, and returns its rest. */
  public static byte[] apply(Storage storage, long position, StoredRows rows) {
    try (DataInputStream in =
        new DataInputStream(
            new BufferedInputStream(Files.newInputStream(path(storage, position)), BUFFER_BYTES))) {
      for (int kind = in.readByte(); kind != END; kind = in.readByte()) {
        switch (kind) {
          case TABLE -> rows.put(StoredTable.read(new ByteReader(read(in))));
          case DROP -> rows.drop(storage.store(), in.readLong());
          case ROW -> rows.add(storage.store(), in.readLong(), read(in), in.readInt());
          default -> throw new IOException("a record has the unknown kind " + kind);
        }
      }
      return read(in);
    } catch (IOException | RefusedException e) {
      throw new DatabaseBroken(path(storage, position) + " cannot be read", e);
    }
  }

  private static byte[] read(DataInputStream in) throws IOException {
    byte[] bytes = new byte[in.readInt()];
    in.readFully(bytes);
    return bytes;
  }

  /** Removes those up to a position. Any thread. */
  static void removeUpTo(Storage storage, long position) throws IOException {
    Path folder = Files.createDirectories(storage.folder().resolve(FOLDER));
    try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
      for (Path each : files) {
        String name = each.getFileName().toString();
        if (name.matches("[0-9]{1,18}") && Long.parseLong(name) <= position) {
          Files.deleteIfExists(each);
        }
      }
    }
  }
}
