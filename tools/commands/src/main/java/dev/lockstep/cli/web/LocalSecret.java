package dev.lockstep.cli.web;

import static java.nio.charset.StandardCharsets.UTF_8;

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
    String remedy = "delete it, and a new secret is written";
    return read(file, OWNER_ONLY, remedy, remedy);
  }

  /**
   * Reads a secret that the operator provides. Its group may read it, as with a Kubernetes Secret.
   */
  public static String given(Path file) throws IOException {
    return read(
        file,
        PosixFilePermissions.fromString("rwxr-x---"),
        "give it mode 0400 or 0440",
        "'openssl rand -hex 24' makes them");
  }

  private static String read(
      Path file, Set<PosixFilePermission> allowed, String ifOpen, String ifInvalid)
      throws IOException {
    if (Files.exists(file) && !Files.isRegularFile(file)) {
      throw new IOException(file + " is not a file");
    } else if (file.getFileSystem().supportedFileAttributeViews().contains("posix")
        && !allowed.containsAll(Files.getPosixFilePermissions(file))) {
      throw new IOException(file + " is open to other users; " + ifOpen);
    }
    String text = Files.size(file) > 1024 ? "" : new String(Files.readAllBytes(file), UTF_8);
    String secret = text.replace("\uFEFF", "").strip();
    if (!secret.matches("[\\w.~+/=-]{16,}")) {
      throw new IOException(
          file
              + " must hold 16 to 1,000 letters and digits on one line, in ASCII or UTF-8; "
              + ifInvalid);
    }
    return secret;
  }

  /** Throws unless a secret can be written into the folder, and names the option that avoids it. */
  public static void requireWritable(Path folder, String option) throws IOException {
    if (!Files.isWritable(folder)) {
      throw new IOException(folder + " is read-only; give the secret with " + option);
    }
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
