package dev.lockstep.cli.web;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.lockstep.crypto.DurableMove;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** A random secret in a file that only its owner can read, for a server on this machine. */
@NullMarked
public final class LocalSecret {
  private static final int RANDOM_BYTES = 24;
  private static final Set<PosixFilePermission> OWNER_ONLY =
      PosixFilePermissions.fromString("rw-------");

  private LocalSecret() {}

  public static String random() {
    byte[] bytes = new byte[RANDOM_BYTES];
    new SecureRandom().nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  /** Reads the secret, after writing a new one if there is no file. */
  public static String in(Path file) throws IOException {
    if (!Files.exists(file)) {
      Path draft = draft(file, random());
      try {
        Files.move(draft, file);
      } catch (FileAlreadyExistsException e) {
        Files.delete(draft);
      }
    }
    if (file.getFileSystem().supportedFileAttributeViews().contains("posix")
        && !OWNER_ONLY.containsAll(Files.getPosixFilePermissions(file))) {
      throw new IOException(
          file + " is open to other users; delete it, and a new secret is written");
    }
    String secret = Files.size(file) > 1024 ? "" : Files.readString(file, ISO_8859_1).strip();
    if (!secret.matches("[\\w.~+/=-]{16,}")) {
      throw new IOException(
          file
              + " must hold 16 to 1,000 letters and digits; delete it, and a new secret is written");
    }
    return secret;
  }

  /** Replaces a file with a line that contains a secret. */
  public static void write(Path file, String line) throws IOException {
    DurableMove.replace(draft(file, line), file);
  }

  /** Temporary files are created for their owner alone. */
  private static Path draft(Path file, String line) throws IOException {
    return Files.writeString(
        Files.createTempFile(file.toAbsolutePath().getParent(), "secret", ".tmp"), line + "\n");
  }
}
