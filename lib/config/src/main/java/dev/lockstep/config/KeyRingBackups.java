package dev.lockstep.config;

import dev.lockstep.crypto.Hpke;
import dev.lockstep.protocol.bytes.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps a {@link KeyRing} and its backups in step. Each lists the others in its file {@code
 * backups}, so an erasure reaches them all. Keys are only ever added, and an erasure in any copy
 * wins.
 */
@NullMarked
public final class KeyRingBackups {
  private static final String LIST = "backups";

  private KeyRingBackups() {}

  /** The folders to which the ring was backed up. */
  public static List<Path> of(KeyRing ring) throws IOException {
    Path file = ring.folder().resolve(LIST);
    return Files.exists(file)
        ? Files.readAllLines(file).stream().filter(line -> !line.isBlank()).map(Path::of).toList()
        : List.of();
  }

  /** Makes a backup in a new folder, or brings an earlier one up to date. */
  public static void backUp(KeyRing ring, Path folder) throws IOException {
    KeyRing backup = new KeyRing(folder);
    if (absolute(folder).startsWith(absolute(ring.folder()))) {
      throw new ConfigException("a backup must be outside the key ring " + ring.folder());
    }
    requireCopyOf(ring, backup);
    // Listed before it has keys, so that no erasure misses it.
    list(ring, List.of(folder));
    list(backup, of(ring));
    copyErasures(backup, ring);
    copyErasures(ring, backup);
    copyKeys(ring, backup);
    copyErasures(ring, backup);
  }

  /**
   * Adds the keys of backups to the ring, which need not exist. It takes the erasures of those, and
   * of all other backups that they list, and passes them on to all of these.
   *
   * @return the listed backups that are not there now, or cannot be written
   */
  public static List<Path> restore(KeyRing ring, List<Path> folders) throws IOException {
    List<KeyRing> given = folders.stream().map(KeyRing::new).toList();
    for (KeyRing backup : given) {
      requireCopyOf(backup, ring);
    }
    for (KeyRing backup : given) {
      list(ring, Stream.concat(of(backup).stream(), Stream.of(backup.folder())).toList());
    }
    List<Path> missing = new ArrayList<>();
    List<KeyRing> reachable = reachable(ring, missing);
    for (KeyRing backup : reachable) {
      copyErasures(backup, ring);
    }
    for (KeyRing backup : reachable) {
      try {
        copyErasures(ring, backup);
      } catch (IOException e) {
        missing.add(backup.folder());
      }
    }
    for (KeyRing backup : given) {
      copyKeys(backup, ring);
    }
    return missing;
  }

  /**
   * Destroys a subject's keys in the ring and in its backups.
   *
   * @return the backups that are not there now, or cannot be written
   */
  public static List<Path> erase(KeyRing ring, Bytes id) throws IOException {
    String name = HexFormat.of().formatHex(id.array());
    ring.erase(name);
    List<Path> missed = new ArrayList<>();
    for (KeyRing backup : reachable(ring, missed)) {
      try {
        backup.erase(name);
      } catch (IOException e) {
        missed.add(backup.folder());
      }
    }
    return missed;
  }

  private static List<KeyRing> reachable(KeyRing ring, List<Path> missing) throws IOException {
    List<KeyRing> found = new ArrayList<>();
    for (Path folder : of(ring)) {
      KeyRing backup = new KeyRing(folder);
      if (backup.exists() && Arrays.equals(backup.secret(), ring.secret())) {
        found.add(backup);
      } else {
        missing.add(folder);
      }
    }
    return found;
  }

  /** Makes the copy if there is nothing in its place. */
  private static void requireCopyOf(KeyRing original, KeyRing copy) throws IOException {
    byte[] secret = original.secret();
    if (!Files.exists(copy.folder())) {
      copy.create(secret);
    } else if (!copy.exists()) {
      throw new ConfigException(
          copy.folder() + " exists, and is not a key ring; a new one needs a new folder");
    } else if (!Arrays.equals(secret, copy.secret())) {
      throw new ConfigException(
          original.folder() + " and " + copy.folder() + " are different key rings");
    }
  }

  private static void list(KeyRing ring, List<Path> more) throws IOException {
    DurableFile.write(
        ring.folder().resolve(LIST),
        Stream.concat(of(ring).stream(), more.stream())
            .map(KeyRingBackups::absolute)
            .filter(each -> !each.equals(absolute(ring.folder())))
            .distinct()
            .map(each -> each + "\n")
            .collect(Collectors.joining()));
  }

  private static Path absolute(Path folder) {
    return folder.toAbsolutePath().normalize();
  }

  private static void copyErasures(KeyRing from, KeyRing to) throws IOException {
    for (String id : KeyRing.names(from.folder().resolve(KeyRing.ERASED))) {
      to.erase(id);
    }
  }

  private static void copyKeys(KeyRing from, KeyRing to) throws IOException {
    for (String name : KeyRing.names(from.folder().resolve(KeyRing.SEALING))) {
      Path part = Path.of(KeyRing.SEALING, name);
      if (!Files.exists(to.folder().resolve(part))) {
        Path file = from.folder().resolve(part);
        DurableFile.write(
            to.folder().resolve(part), checked(file, seed -> new Hpke(seed).publicKey()));
      }
    }
    for (String id : KeyRing.names(from.folder().resolve(KeyRing.SUBJECTS))) {
      for (String digest : KeyRing.names(from.subject(id))) {
        if (!from.isErased(id) && !Files.exists(to.subject(id).resolve(digest))) {
          to.add(
              id,
              digest,
              checked(from.subject(id).resolve(digest), key -> KeyRing.digestOf(key).array()));
        }
      }
    }
  }

  /** A key's file is named after it, so damage shows. */
  private static byte[] checked(Path file, UnaryOperator<byte[]> name) throws IOException {
    return KeyRing.read(file)
        .filter(key -> file.endsWith(HexFormat.of().formatHex(name.apply(key))))
        .orElseThrow(() -> new ConfigException(file + " is damaged or cannot be read"));
  }
}
