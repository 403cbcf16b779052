package dev.lockstep.cli.input;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import org.jspecify.annotations.NullMarked;

/** Hashes files of any size. */
@NullMarked
public final class FileHash {
  private FileHash() {}

  /** The SHA-256 of a file. */
  public static byte[] sha256(Path file) throws IOException {
    if (Files.isDirectory(file)) {
      throw new IOException(file + " is a folder but must be a file");
    }
    try (InputStream in = Files.newInputStream(file)) {
      DigestInputStream hashing = new DigestInputStream(in, MessageDigest.getInstance("SHA-256"));
      hashing.transferTo(OutputStream.nullOutputStream());
      return hashing.getMessageDigest().digest();
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }
}
