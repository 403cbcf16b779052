package dev.lockstep.apps.diversity.feed;

import dev.lockstep.apps.diversity.pool.InvalidValue;
import java.io.BufferedInputStream;
import java.io.CharConversionException;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import org.jspecify.annotations.NullMarked;

/** Finds feed files, and unpacks gzip and zip as streams. */
@NullMarked
final class FeedFiles {
  private static final Pattern JSON = Pattern.compile("(?is).*\\.(json|jsonl|ndjson)(\\.gz)?");
  private static final Pattern ZIP = Pattern.compile("(?is).*\\.zip");
  private static final Pattern HIDDEN = Pattern.compile("(?s)(.*/)?\\.[^/]*");
  private static final int BUFFER = 1 << 16;

  private FeedFiles() {}

  /** Lists the feed files below a folder. Hidden files and folders are left out. */
  static List<Path> find(Path root, Consumer<String> ignored) throws IOException {
    if (!Files.exists(root)) {
      throw new FeedException("there is no folder " + root);
    }
    List<Path> found = new ArrayList<>();
    Files.walkFileTree(
        root,
        Set.of(FileVisitOption.FOLLOW_LINKS),
        Integer.MAX_VALUE,
        new SimpleFileVisitor<>() {
          private boolean isHidden(Path path) {
            return !path.equals(root) && String.valueOf(path.getFileName()).startsWith(".");
          }

          @Override
          public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
            return isHidden(folder) ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            String name = file.toString();
            if (isHidden(file)) {
              return FileVisitResult.CONTINUE;
            } else if (JSON.matcher(name).matches() || ZIP.matcher(name).matches()) {
              found.add(file);
            } else {
              ignored.accept(name);
            }
            return FileVisitResult.CONTINUE;
          }
        });
    if (found.isEmpty()) {
      throw new FeedException(root + " has no .json, .jsonl, .json.gz, .jsonl.gz or .zip file");
    }
    Collections.sort(found);
    return found;
  }

  /** Passes all records of a file, or of all files in a zip archive, to the handler. */
  static void read(Path file, JsonRecords.Handler handler, Consumer<String> ignored)
      throws IOException {
    if (!Files.isRegularFile(file)) {
      throw new FeedException(file + " is not a regular file");
    }
    try {
      if (ZIP.matcher(file.toString()).matches()) {
        readZip(file, handler, ignored);
      } else {
        try (InputStream in = Files.newInputStream(file)) {
          readStream(in, file.toString(), handler);
        }
      }
    } catch (ZipException | EOFException | CharConversionException e) {
      String reason = e.getMessage() == null ? "" : ": " + InvalidValue.printable(e.getMessage());
      throw new FeedException(file + " is damaged or cut off" + reason);
    }
  }

  private static void readZip(Path file, JsonRecords.Handler handler, Consumer<String> ignored)
      throws IOException {
    int files = 0;
    // Latin-1 accepts any bytes in an entry's name.
    try (ZipFile zip = new ZipFile(file.toFile(), StandardCharsets.ISO_8859_1)) {
      for (Iterator<? extends ZipEntry> all = zip.stream().iterator(); all.hasNext(); ) {
        ZipEntry entry = all.next();
        if (entry.isDirectory() || HIDDEN.matcher(entry.getName()).matches()) {
          continue;
        }
        String name = file + "!" + InvalidValue.printable(entry.getName());
        if (!JSON.matcher(entry.getName()).matches()) {
          ignored.accept(name);
          continue;
        }
        // ZipFile does not verify checksums.
        try (CheckedInputStream in =
            new CheckedInputStream(zip.getInputStream(entry), new CRC32())) {
          readStream(in, name, handler);
          if (in.getChecksum().getValue() != entry.getCrc()) {
            throw new FeedException(name + " is damaged: its checksum is wrong");
          }
        }
        files++;
      }
    }
    if (files == 0) {
      throw new FeedException(file + " has no JSON file");
    }
  }

  /** Goes by the content, because browsers unpack gzip without changing the name. */
  private static void readStream(InputStream raw, String name, JsonRecords.Handler handler)
      throws IOException {
    InputStream in = new BufferedInputStream(raw, 2);
    in.mark(2);
    boolean isGzip = (in.read() | in.read() << 8) == GZIPInputStream.GZIP_MAGIC;
    in.reset();
    if (isGzip) {
      try (InputStream unpacked = new GZIPInputStream(in, BUFFER)) {
        JsonRecords.read(unpacked, name, handler);
      }
    } else {
      JsonRecords.read(in, name, handler);
    }
  }
}
