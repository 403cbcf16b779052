package dev.lockstep.storage;

import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Encoder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** When the last recent backup of a replica began, in the file {@value #FILE} of its data. */
@NullMarked
public final class LastBackup {
  public static final String FILE = "last-backup";

  private static final int VERSION = 1;
  private static final int MAX_BYTES = 64;

  private LastBackup() {}

  /** Replaces the file. Another user than the replica's may do so. */
  public static void write(Path data, Instant began) throws IOException {
    Path file = data.resolve(FILE);
    Disk.SYSTEM.delete(data.resolve(FILE + LogRecovery.TEMPORARY)); // may be a third user's
    CheckedFile.write(Disk.SYSTEM, file, VERSION, new Encoder().i64(began.toEpochMilli()));
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    Disk.SYSTEM.syncDirectory(data);
  }

  /** Empty if there was no such backup, or the file cannot be read. */
  public static Optional<Instant> read(Path data) {
    try {
      Optional<Decoder> in = CheckedFile.read(Disk.SYSTEM, data.resolve(FILE), VERSION, MAX_BYTES);
      return in.isEmpty() ? Optional.empty() : Optional.of(Instant.ofEpochMilli(in.get().i64()));
    } catch (IOException | DecodeException e) {
      return Optional.empty();
    }
  }
}
