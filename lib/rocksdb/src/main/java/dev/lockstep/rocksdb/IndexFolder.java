package dev.lockstep.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;

/**
 * The files of an index. The live database is never opened a second time, so nothing depends on
 * what a crash leaves of it. A start links the files of an image into a new one.
 *
 * <pre>
 *   live/             the open database
 *   image-INSTANCE/   a RocksDB checkpoint; it counts once it has the file 'label'
 *   damaged           RocksDB found corruption; the images share files with it, and must go
 * </pre>
 */
@NullMarked
final class IndexFolder {
  private static final String IMAGE = "image-";
  private static final String LABEL = "label";

  private final Path folder;

  IndexFolder(Path folder) {
    this.folder = folder;
  }

  Path live() {
    return folder.resolve("live");
  }

  Path image(long instance) {
    return folder.resolve(IMAGE + instance);
  }

  private Path damageMark() {
    return folder.resolve("damaged");
  }

  void markDamaged() throws IOException {
    Files.createDirectories(folder);
    Files.write(damageMark(), new byte[0]);
  }

  private List<Long> instances() throws IOException {
    return list(folder).stream()
        .map(path -> path.getFileName().toString())
        .filter(name -> name.matches(IMAGE + "[0-9]{1,18}"))
        .map(name -> Long.valueOf(name.substring(IMAGE.length())))
        .toList();
  }

  void dropImagesIfDamaged() throws IOException {
    if (Files.exists(damageMark())) {
      dropImages(any -> true);
      Files.delete(damageMark());
    }
  }

  Map<Long, byte[]> labels() throws IOException {
    dropImagesIfDamaged();
    Map<Long, byte[]> labels = new TreeMap<>();
    for (long instance : instances()) {
      Path label = image(instance).resolve(LABEL);
      if (Files.exists(label)) {
        byte[] bytes = readOrEmpty(label);
        labels.put(
            instance,
            Arrays.copyOfRange(bytes, Math.min(Integer.BYTES, bytes.length), bytes.length));
      }
    }
    return labels;
  }

  /**
   * A checksum of an image's file names and sizes, and of the bytes of all but its tables. RocksDB
   * checks tables as it reads them, but takes a manifest that was cut short for an older database.
   */
  private int checksum(long instance) throws IOException {
    CRC32C crc = new CRC32C();
    for (Path file : list(image(instance))) {
      String name = file.getFileName().toString();
      if (!name.startsWith(LABEL)) {
        crc.update((name + " " + Files.size(file)).getBytes(UTF_8));
        if (!isTable(file)) {
          crc.update(readOrEmpty(file));
        }
      }
    }
    return (int) crc.getValue();
  }

  private static boolean isTable(Path file) {
    return file.toString().endsWith(".sst");
  }

  /** Whether an image that has a label is as it was made. */
  boolean isIntact(long instance) throws IOException {
    byte[] label = readOrEmpty(image(instance).resolve(LABEL));
    return label.length >= Integer.BYTES && ByteBuffer.wrap(label).getInt() == checksum(instance);
  }

  /** An image with an unreadable file then fails its checksum. */
  private static byte[] readOrEmpty(Path file) {
    try {
      return Files.readAllBytes(file);
    } catch (IOException unreadable) {
      return new byte[0];
    }
  }

  /** Completes an image whose other files are durable. A damaged label matches no segments. */
  void label(long instance, byte[] label) throws IOException {
    Path temporary = image(instance).resolve(LABEL + ".tmp");
    byte[] bytes =
        ByteBuffer.allocate(Integer.BYTES + label.length)
            .putInt(checksum(instance))
            .put(label)
            .array();
    Files.write(
        temporary,
        bytes,
        StandardOpenOption.CREATE,
        StandardOpenOption.WRITE,
        StandardOpenOption.SYNC);
    Files.move(temporary, image(instance).resolve(LABEL), StandardCopyOption.ATOMIC_MOVE);
  }

  void dropImages(LongPredicate which) throws IOException {
    for (long instance : instances()) {
      if (which.test(instance)) {
        Files.deleteIfExists(image(instance).resolve(LABEL));
        delete(image(instance));
      }
    }
    for (Path path : list(folder)) {
      // What RocksDB leaves when it is killed while it makes an image.
      if (path.getFileName().toString().matches(IMAGE + ".*\\.tmp")) {
        delete(path);
      }
    }
  }

  /** Fills the empty live folder. Tables never change, so they are linked; the rest is copied. */
  void cloneImage(long instance) throws IOException {
    Files.createDirectories(live());
    for (Path file : list(image(instance))) {
      Path copy = live().resolve(file.getFileName());
      if (!isTable(file) || !link(copy, file)) {
        Files.copy(file, copy);
      }
    }
  }

  private static boolean link(Path link, Path file) throws IOException {
    try {
      Files.createLink(link, file);
      return true;
    } catch (UnsupportedOperationException | FileSystemException noLinksHere) {
      return false;
    }
  }

  /** Deletes a folder that has only files, if it is there. */
  static void delete(Path flat) throws IOException {
    if (Files.exists(flat)) {
      for (Path file : list(flat)) {
        Files.delete(file);
      }
      Files.delete(flat);
    }
  }

  private static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.sorted().toList();
    } catch (NoSuchFileException deleted) {
      return List.of();
    }
  }
}
