package dev.lockstep.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.lockstep.crypto.DurableMove;
import dev.lockstep.crypto.Hpke;
import dev.lockstep.protocol.bytes.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.NullMarked;

/**
 * The folder with an organisation's keys for sealed values, or a backup of it. Any number of
 * processes may share it: files appear whole, and never change.
 *
 * <pre>
 * ring-1               32 bytes, with which a subject's name gives its ID
 * sealing/PUBLIC-KEY   the seed of a sealing key
 * subjects/ID/DIGEST   a key of a subject. It has several if processes made them at once
 * erased/ID            empty; it overrides any key of that subject
 * </pre>
 */
@NullMarked
public record KeyRing(Path folder) {
  /** The length of a subject's id. */
  public static final int ID_BYTES = 16;

  static final String SECRET = "ring-1";
  static final String SEALING = "sealing";
  static final String SUBJECTS = "subjects";
  static final String ERASED = "erased";

  private static final int KEY_BYTES = 32;
  private static final int NAME_LENGTH = 255;
  private static final HexFormat HEX = HexFormat.of();
  private static final SecureRandom RANDOM = new SecureRandom();

  /** The ring of an organisation, beside {@code cluster.yaml}. It need not exist. */
  public static KeyRing of(Path clusterFolder, String organisation) {
    return new KeyRing(clusterFolder.resolve("keyring-" + organisation));
  }

  /** Whether it is there, and this user may read it. */
  public boolean exists() {
    return Files.isReadable(folder.resolve(SECRET));
  }

  /** Makes the ring if necessary, and returns the public half of a further sealing key. */
  public Bytes newSealingKey() throws IOException {
    if (!exists()) {
      create(newKey());
    }
    byte[] seed = newKey();
    byte[] published = new Hpke(seed).publicKey();
    DurableFile.write(folder.resolve(SEALING).resolve(HEX.formatHex(published)), seed);
    return new Bytes(published);
  }

  void create(byte[] secret) throws IOException {
    Folders.createPrivate(folder);
    for (String part : List.of(SEALING, SUBJECTS, ERASED)) {
      Files.createDirectory(folder.resolve(part));
    }
    DurableFile.write(folder.resolve(SECRET), secret);
    DurableMove.syncFolder(requireNonNull(folder.toAbsolutePath().getParent()));
  }

  byte[] secret() throws IOException {
    return read(folder.resolve(SECRET))
        .orElseThrow(
            () -> new ConfigException(folder + " is not a key ring that this user can read"));
  }

  /** Whether {@link #sealingKey} has this one. It spares the arithmetic. */
  public boolean hasSealingKey(Bytes published) {
    return Files.isReadable(folder.resolve(SEALING).resolve(HEX.formatHex(published.array())));
  }

  /** The pair with this public key, if it is or was this ring's. */
  public Optional<Hpke> sealingKey(Bytes published) throws IOException {
    return read(folder.resolve(SEALING).resolve(HEX.formatHex(published.array()))).map(Hpke::new);
  }

  /** The id that stands for a subject in the ring and in its values. */
  public Bytes idOf(String subject) throws IOException {
    if (subject.isEmpty()
        || subject.length() > NAME_LENGTH
        || !subject.matches("[!-~]+( [!-~]+)*")) {
      throw new ConfigException(
          "a subject has 1 to 255 printable ASCII characters, with single spaces only between words");
    }
    return new Bytes(Arrays.copyOf(hmac(secret(), subject.getBytes(UTF_8)), ID_BYTES));
  }

  /** The key that seals a subject's new values. The first call makes it. Empty after an erasure. */
  public Optional<byte[]> keyForSealing(Bytes id) throws IOException {
    String name = HEX.formatHex(id.array());
    if (names(subject(name)).isEmpty()) {
      byte[] key = newKey();
      add(name, HEX.formatHex(digestOf(key).array()), key);
    }
    List<String> digests = names(subject(name));
    return digests.isEmpty() ? Optional.empty() : subjectKey(name, digests.get(0));
  }

  /** The key of a subject that has this {@linkplain #digestOf digest}. */
  public Optional<byte[]> subjectKey(Bytes id, Bytes digest) throws IOException {
    return subjectKey(HEX.formatHex(id.array()), HEX.formatHex(digest.array()));
  }

  private Optional<byte[]> subjectKey(String id, String digest) throws IOException {
    Path file = subject(id).resolve(digest);
    Optional<byte[]> key = read(file);
    // In this order, because an erasure may have just overwritten it with zeros.
    if (isErased(id)) {
      return Optional.empty();
    } else if (key.isPresent() && !HEX.formatHex(digestOf(key.get()).array()).equals(digest)) {
      throw damaged(file);
    }
    return key;
  }

  /** An erasure may come at any moment, so it looks again afterwards. */
  void add(String id, String digest, byte[] key) throws IOException {
    if (!isErased(id)) {
      Files.createDirectories(subject(id));
      DurableMove.syncFolder(folder.resolve(SUBJECTS));
      DurableFile.write(subject(id).resolve(digest), key);
      if (isErased(id)) {
        erase(id);
      }
    }
  }

  /** Whether the subject has a key here, or had one. */
  public boolean knows(Bytes id) throws IOException {
    String name = HEX.formatHex(id.array());
    return isErased(name) || !names(subject(name)).isEmpty();
  }

  boolean isErased(String id) {
    return Files.exists(folder.resolve(ERASED).resolve(id));
  }

  /** Records the erasure, and then overwrites and deletes the subject's keys. */
  void erase(String id) throws IOException {
    if (!isErased(id)) {
      DurableFile.write(folder.resolve(ERASED).resolve(id), new byte[0]);
    }
    if (Files.isDirectory(subject(id))) {
      try (DirectoryStream<Path> keys = Files.newDirectoryStream(subject(id))) {
        for (Path key : keys) {
          Files.write(key, new byte[KEY_BYTES], StandardOpenOption.WRITE, StandardOpenOption.SYNC);
          Files.delete(key);
        }
      }
      Files.delete(subject(id));
      DurableMove.syncFolder(folder.resolve(SUBJECTS));
    }
  }

  Path subject(String id) {
    return folder.resolve(SUBJECTS).resolve(id);
  }

  /** The finished entries of a part of a ring, ascending. */
  static List<String> names(Path part) throws IOException {
    try (Stream<Path> entries = Files.list(part)) {
      return entries
          .map(each -> String.valueOf(each.getFileName()))
          .filter(name -> name.matches("[0-9a-f]+"))
          .sorted()
          .toList();
    } catch (NoSuchFileException none) {
      return List.of();
    }
  }

  static Optional<byte[]> read(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] key = in.readNBytes(KEY_BYTES + 1);
      if (key.length != KEY_BYTES) {
        throw damaged(file);
      }
      return Optional.of(key);
    } catch (NoSuchFileException | AccessDeniedException none) {
      return Optional.empty();
    }
  }

  private static ConfigException damaged(Path file) {
    return new ConfigException(file + " is damaged; delete it, and run 'lockstep keyring restore'");
  }

  /** 32 random bytes. */
  public static byte[] newKey() {
    byte[] key = new byte[KEY_BYTES];
    RANDOM.nextBytes(key);
    return key;
  }

  /** Names a key, and tells nothing about it. */
  public static Bytes digestOf(byte[] key) {
    return new Bytes(hmac(key, "lockstep key digest 1".getBytes(UTF_8)));
  }

  /** HMAC-SHA256. */
  public static byte[] hmac(byte[] key, byte[] message) {
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(key, mac.getAlgorithm()));
      return mac.doFinal(message);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JVM has HMAC-SHA256", e);
    }
  }
}
