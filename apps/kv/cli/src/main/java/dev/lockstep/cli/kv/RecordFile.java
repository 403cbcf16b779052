package dev.lockstep.cli.kv;

import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.input.BadRecordException;
import dev.lockstep.cli.input.InputText;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** An input file of {@code load}, which is read once to check it and again to write it. */
@NullMarked
final class RecordFile implements AutoCloseable {
  private static final int SHORT_BYTES = 4 << 10;

  private final Path name;
  private final Path content;
  private final LoadOptions options;
  private final List<String> assumptions = new ArrayList<>();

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
   * @param areShort whether no record makes a command of over {@link #SHORT_BYTES}
   * @param remarks what was assumed about it
   */
  record Checked<T>(RecordReader<T> reader, long records, boolean areShort, List<String> remarks) {}

  Path name() {
    return name;
  }

  /** The start of the text. */
  String start() throws IOException {
    try (InputText text = open()) {
      return text.start();
    }
  }

  /** Adds to the remarks of the next {@link #check}. */
  void remark(String sentence) {
    assumptions.add(sentence);
  }

  /** Passes on the lines up to the first fault, which {@link #check} will report. */
  void readLines(RecordType.Sink<String> sink) throws IOException, InterruptedException {
    isWellFormed(new LiteralLineReader<>(Optional::of, false), sink);
  }

  /** Whether the whole file can be read as TSV with a spreadsheet's quoting. */
  <T> boolean isTsv(RecordType<T> type) throws IOException, InterruptedException {
    return isWellFormed(
        options.readers(RecordFormat.TSV, type, start()).get(0), (line, record) -> true);
  }

  private <T> boolean isWellFormed(RecordReader<T> reader, RecordType.Sink<T> sink)
      throws IOException, InterruptedException {
    try (InputText text = open()) {
      reader.read(text, sink);
      return true;
    } catch (BadRecordException e) {
      return false;
    }
  }

  /**
   * Finds the way in which the whole file is well-formed.
   *
   * @throws IOException if there is none, or it is ambiguous
   * @throws CommandFailure if a record is too large for the group, or lacks its key
   */
  <T> Checked<T> check(RecordFormat format, RecordType<T> type, int maxCommandBytes)
      throws IOException, InterruptedException {
    List<Fit<T>> fits = new ArrayList<>();
    BadRecordException furthest = null;
    for (RecordReader<T> reader : options.readers(format, type, start())) {
      Counter<T> counter = new Counter<>(type, maxCommandBytes, format == RecordFormat.JSONL);
      try (InputText text = open()) {
        fits.add(new Fit<>(reader, reader.read(text, counter), counter));
      } catch (BadRecordException e) {
        furthest = furthest == null || e.line() > furthest.line() ? e : furthest;
      }
    }
    if (fits.isEmpty()) {
      throw refused(Objects.requireNonNull(furthest).getMessage());
    }
    List<Fit<T>> withRecords = fits.stream().filter(fit -> fit.counter().records > 0).toList();
    Fit<T> found = withRecords.size() > 1 ? preferComma(withRecords) : fits.get(0);
    if (found.counter().firstRefusal != null) {
      throw new CommandFailure(
          name + ", " + found.counter().firstRefusal + ". Nothing was written.");
    }
    assumptions.addAll(found.remarks());
    found.counter().repeats.remark().ifPresent(assumptions::add);
    return new Checked<>(
        found.reader(),
        found.counter().records,
        found.counter().areShort,
        List.copyOf(assumptions));
  }

  /** A reader that reached the end of the file. */
  private record Fit<T>(RecordReader<T> reader, List<String> remarks, Counter<T> counter) {
    DelimitedReader<T> delimited() {
      return (DelimitedReader<T>) reader;
    }
  }

  /** The comma wins, unless it would leave a semicolon or a tab in the first key, as in a;1,5. */
  private <T> Fit<T> preferComma(List<Fit<T>> fits) throws IOException {
    String both =
        "Both %s and %s could separate the fields of every row; "
            .formatted(
                fits.get(0).delimited().delimiterName(), fits.get(1).delimited().delimiterName());
    String firstKey = start().stripLeading().split(",", 2)[0];
    for (Fit<T> fit : fits) {
      if (fit.delimited().delimiter() == ','
          && !firstKey.contains(";")
          && !firstKey.contains("\t")) {
        remark(both + "the comma is used (--delimiter names another).");
        return fit;
      }
    }
    throw refused(both + "say which with --delimiter");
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
    private final boolean takesEmptyKey;
    private final RepeatedKeys repeats = new RepeatedKeys();
    private long records;
    private boolean areShort = true;
    private @Nullable String firstRefusal;

    Counter(RecordType<T> type, int maxCommandBytes, boolean takesEmptyKey) {
      this.takesEmptyKey = takesEmptyKey;
      this.type = type;
      this.maxCommandBytes = maxCommandBytes;
    }

    @Override
    public boolean accept(long line, T record) {
      records++;
      areShort = areShort && type.tooLarge(record, SHORT_BYTES).isEmpty();
      Optional<byte[]> key = type.key(record);
      key.ifPresent(bytes -> repeats.add(line, bytes));
      if (firstRefusal == null) {
        firstRefusal =
            type.tooLarge(record, maxCommandBytes)
                .or(() ->
                    key.filter(bytes -> bytes.length == 0 && !takesEmptyKey)
                        .map(empty -> "the key is empty (if that is meant, use JSON Lines)"))
                .map(reason -> "line " + line + ": " + reason)
                .orElse(null);
      }
      return true;
    }
  }
}
