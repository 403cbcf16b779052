package dev.lockstep.cli;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** An input file of {@code load}, which is read once to check it and again to write it. */
@NullMarked
final class RecordFile implements AutoCloseable {
  private final Path name;
  private final Path content;
  private final LoadOptions options;

  /** Copies a pipe to a temporary file, because a pipe cannot be read twice. */
  RecordFile(Path file, LoadOptions options) throws IOException {
    if (Files.isDirectory(file)) {
      throw new IOException(file + " is a folder, not a file");
    }
    name = file;
    this.options = options;
    content = Files.isRegularFile(file) ? file : copyOf(file);
  }

  private static Path copyOf(Path pipe) throws IOException {
    try (InputStream in = Files.newInputStream(pipe)) {
      Path copy = Files.createTempFile("lockstep-load-", ".tmp");
      copy.toFile().deleteOnExit();
      try (OutputStream out = Files.newOutputStream(copy)) {
        in.transferTo(out);
      }
      return copy;
    }
  }

  /**
   * A file that was read to its end without a fault.
   *
   * @param remarks what was assumed about it
   */
  record Checked<T>(RecordReader<T> reader, long records, List<String> remarks) {}

  Path name() {
    return name;
  }

  /** The start of the text. */
  String start() throws IOException {
    try (InputText text = open()) {
      return text.start();
    }
  }

  /**
   * Finds the one way in which the whole file is well-formed.
   *
   * @throws IOException if there is none, or more than one
   * @throws CommandFailure if a record is too large for the group
   */
  <T> Checked<T> check(RecordFormat format, RecordType<T> type, int maxCommandBytes)
      throws IOException, InterruptedException {
    Checked<T> found = null;
    String tooLarge = null;
    BadRecordException furthest = null;
    for (RecordReader<T> reader : options.readers(format, type, start())) {
      Counter<T> counter = new Counter<>(type, maxCommandBytes);
      List<String> remarks;
      try (InputText text = open()) {
        remarks = reader.read(text, counter);
      } catch (BadRecordException e) {
        furthest = furthest == null || e.line() > furthest.line() ? e : furthest;
        continue;
      }
      if (found == null) {
        found = new Checked<>(reader, counter.records, remarks);
        tooLarge = counter.firstTooLarge;
      } else if (counter.records > 0) {
        throw ambiguous(found.reader(), reader);
      }
    }
    if (found == null) {
      throw refused(Objects.requireNonNull(furthest).getMessage());
    } else if (tooLarge != null) {
      throw new CommandFailure(name + ", " + tooLarge + ". Nothing was written.");
    }
    return found;
  }

  private IOException ambiguous(RecordReader<?> one, RecordReader<?> other) {
    return refused(
        "Both "
            + ((DelimitedReader<?>) one).delimiterName()
            + " and "
            + ((DelimitedReader<?>) other).delimiterName()
            + " could separate the fields of every row; say which with --delimiter");
  }

  private IOException refused(@Nullable String reason) {
    String sentence = String.valueOf(reason);
    return new IOException(
        name + ": " + sentence + (sentence.endsWith("?") ? "" : ".") + " Nothing was written.");
  }

  /** Passes the records of a checked file to the sink. */
  <T> void read(Checked<T> checked, RecordType.Sink<T> sink)
      throws IOException, InterruptedException {
    try (InputText text = open()) {
      checked.reader().read(text, sink);
    } catch (BadRecordException e) {
      throw new IOException(name + " changed while it was loaded: " + e.getMessage(), e);
    }
  }

  private InputText open() throws IOException {
    try {
      return new InputText(content, options.encoding());
    } catch (InputText.NotTextException e) {
      throw refused(e.getMessage());
    }
  }

  @Override
  public void close() throws IOException {
    if (!content.equals(name)) {
      Files.deleteIfExists(content);
    }
  }

  private static final class Counter<T> implements RecordType.Sink<T> {
    private final RecordType<T> type;
    private final int maxCommandBytes;
    private long records;
    private @Nullable String firstTooLarge;

    Counter(RecordType<T> type, int maxCommandBytes) {
      this.type = type;
      this.maxCommandBytes = maxCommandBytes;
    }

    @Override
    public boolean accept(long line, T record) {
      records++;
      if (firstTooLarge == null) {
        firstTooLarge =
            type.tooLarge(record, maxCommandBytes)
                .map(reason -> "line " + line + ": " + reason)
                .orElse(null);
      }
      return true;
    }
  }
}
