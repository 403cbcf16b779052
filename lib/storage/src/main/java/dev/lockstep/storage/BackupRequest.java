package dev.lockstep.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Encoder;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/**
 * A backup's request to the running replica for a checkpoint with {@link Vouchers}. It is a file in
 * the data directory, so whoever may write there may ask, and needs no key. While the request
 * exists, the replica keeps that checkpoint.
 *
 * @param file empty when it is asked; the replica replaces it by its answers
 */
@NullMarked
public record BackupRequest(Path file) implements Closeable {
  private static final String FOLDER = "backup-requests";
  private static final int VERSION = 1;
  private static final int MAX_BYTES = 4096;

  /** How far a request has come. */
  public enum Stage {
    ASKED,
    WORKING,
    /** The vouchers are there, or the log needs none because it starts at instance 1. */
    VOUCHED,
    UNVOUCHED,
    /** More than f members agree on another state. */
    CONTRADICTED
  }

  /** The reason is a clause, or empty. */
  public record Answer(Stage stage, String reason) {}

  /** Shows that the starting replica takes requests, and drops those to its earlier processes. */
  public static void accept(Path data) throws IOException {
    for (BackupRequest old : all(data)) {
      old.close();
    }
  }

  /** The requests that are not closed. For the replica. */
  public static List<BackupRequest> all(Path data) throws IOException {
    Path folder = data.resolve(FOLDER);
    if (!Files.exists(folder)) {
      Files.createDirectory(folder);
    }
    return Disk.SYSTEM.list(folder).stream()
        .filter(name -> !name.endsWith(LogRecovery.TEMPORARY))
        .map(name -> new BackupRequest(folder.resolve(name)))
        .toList();
  }

  /** Throws {@link NoSuchFileException} if the replica's release takes no requests. */
  public static BackupRequest make(Path data) throws IOException {
    return new BackupRequest(
        Files.createFile(data.resolve(FOLDER).resolve(UUID.randomUUID().toString())));
  }

  /** The latest one. */
  public Answer answer() throws IOException {
    try {
      // The replica may not be allowed to read a file that another user made.
      Optional<Decoder> in =
          Files.size(file) == 0
              ? Optional.empty()
              : CheckedFile.read(Disk.SYSTEM, file, VERSION, MAX_BYTES);
      return in.isEmpty()
          ? new Answer(Stage.ASKED, "")
          : new Answer(
              Stage.values()[in.get().u8() % Stage.values().length],
              new String(in.get().bytes(MAX_BYTES, "reason").array(), UTF_8));
    } catch (NoSuchFileException | DecodeException e) {
      return new Answer(Stage.UNVOUCHED, "the replica was restarted");
    }
  }

  /** Does nothing if the request was closed. */
  public void tell(Answer answer) throws IOException {
    if (Files.exists(file)) {
      CheckedFile.write(
          Disk.SYSTEM,
          file,
          VERSION,
          new Encoder().u8(answer.stage.ordinal()).bytes(new Bytes(answer.reason.getBytes(UTF_8))));
    }
  }

  @Override
  public void close() throws IOException {
    Files.deleteIfExists(file);
  }
}
