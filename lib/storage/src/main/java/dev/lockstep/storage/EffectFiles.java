package dev.lockstep.storage;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The {@link EffectRecord}s of a data directory, each at a fixed offset. They are beside the log
 * because earlier releases refuse a log with unknown records. Thread-safe. It ignores interrupts,
 * since a service that interrupts its own thread would close its channel.
 */
@NullMarked
public final class EffectFiles implements Closeable {
  static final int RECORDS_PER_FILE = 16_384;
  private static final Pattern NAME = Pattern.compile("effects-([0-9]{15})\\.dig");

  private static final String STATE = "state.dig";

  private final Path directory;
  private final boolean writable;
  private volatile long neededFrom;
  private boolean closed;

  // The open file. Knowing its length leaves one system call for each new instance.
  private @Nullable DiskFile file;
  private long number;
  private long length;

  private EffectFiles(Path directory, boolean writable) {
    this.directory = directory;
    this.writable = writable;
  }

  /** For the process that holds the lock of the directory's log. */
  public static EffectFiles open(Path directory) {
    return new EffectFiles(directory, true);
  }

  /** Changes nothing, so a replica may use the directory. */
  public static EffectFiles readOnly(Path directory) {
    return new EffectFiles(directory, false);
  }

  /** Copies the records of a range of instances, with both ends. */
  static void copy(Path source, Path target, long first, long last) throws IOException {
    try (EffectFiles from = readOnly(source);
        EffectFiles to = open(target)) {
      EffectRecord state = from.readState();
      if (state != null) {
        to.writeState(state);
      }
      for (long instance = first; instance <= last; instance++) {
        EffectRecord found = from.read(instance);
        if (found != null) {
          to.write(found);
        }
      }
    }
  }

  /** Null if the instance has no valid record. */
  public synchronized @Nullable EffectRecord read(long instance) throws IOException {
    if (!writable && !isOpenAt(instance) && !Files.exists(path(instance / RECORDS_PER_FILE))) {
      return null;
    }
    DiskFile in = fileOf(instance);
    if (offset(instance) + EffectRecord.BYTES > length) {
      return null;
    }
    byte[] bytes = new byte[EffectRecord.BYTES];
    in.read(ByteBuffer.wrap(bytes), offset(instance));
    return EffectRecord.decode(bytes, instance);
  }

  /** The valid record of the highest instance in the newest two files, or null. */
  public synchronized @Nullable EffectRecord newest() throws IOException {
    for (long each : numbers().stream().limit(2).toList()) {
      long records = Math.min(RECORDS_PER_FILE, Files.size(path(each)) / EffectRecord.BYTES);
      for (long slot = records - 1; slot >= 0; slot--) {
        EffectRecord found = read(each * RECORDS_PER_FILE + slot);
        if (found != null) {
          return found;
        }
      }
    }
    return null;
  }

  /** Adds or replaces a record, without an fsync. It survives a killed process. */
  public synchronized void write(EffectRecord record) throws IOException {
    long instance = record.digest().instance();
    fileOf(instance).write(ByteBuffer.wrap(record.encode()), offset(instance));
    length = Math.max(length, offset(instance) + EffectRecord.BYTES);
  }

  /** The last record of {@link #writeState}, or null if there is no valid one. */
  public @Nullable EffectRecord readState() throws IOException {
    Path path = directory.resolve(STATE);
    if (!Files.exists(path)) {
      return null;
    }
    try (DiskFile in = new UninterruptibleFile(path, false)) {
      byte[] bytes = new byte[EffectRecord.BYTES];
      in.read(ByteBuffer.wrap(bytes), 0);
      return EffectRecord.decode(bytes, ByteBuffer.wrap(bytes).getLong(Integer.BYTES));
    }
  }

  /**
   * Keeps one record whose {@code writes} are the checksum of the service's whole snapshot after
   * its instance.
   */
  public void writeState(EffectRecord record) throws IOException {
    try (DiskFile out = new UninterruptibleFile(directory.resolve(STATE), true)) {
      out.write(ByteBuffer.wrap(record.encode()), 0);
      out.force();
    }
  }

  /** Files of earlier instances are deleted when the next file is opened. Never waits. */
  public void truncateBelow(long instance) {
    neededFrom = instance;
  }

  private boolean isOpenAt(long instance) {
    return file != null && number == instance / RECORDS_PER_FILE;
  }

  private DiskFile fileOf(long instance) throws IOException {
    if (closed) {
      throw new IOException("the effect digests in " + directory + " are closed");
    }
    if (!isOpenAt(instance)) {
      switchTo(instance / RECORDS_PER_FILE);
    }
    return Objects.requireNonNull(file);
  }

  private static long offset(long instance) {
    return (instance % RECORDS_PER_FILE) * EffectRecord.BYTES;
  }

  private void switchTo(long next) throws IOException {
    if (file != null) {
      file.close();
      file = null;
    }
    for (long each : numbers()) {
      if (each < neededFrom / RECORDS_PER_FILE) {
        Files.deleteIfExists(path(each));
      }
    }
    file = new UninterruptibleFile(path(next), writable);
    number = next;
    length = file.size();
  }

  /** Of the files, highest first. */
  private List<Long> numbers() throws IOException {
    return Disk.SYSTEM.list(directory).stream()
        .map(NAME::matcher)
        .filter(Matcher::matches)
        .map(name -> Long.valueOf(name.group(1)))
        .filter(each -> each < Long.MAX_VALUE / RECORDS_PER_FILE)
        .sorted(Comparator.reverseOrder())
        .toList();
  }

  private Path path(long fileNumber) {
    return directory.resolve(String.format(Locale.ROOT, "effects-%015d.dig", fileNumber));
  }

  /** Fsyncs the file that was used last. */
  @Override
  public synchronized void close() throws IOException {
    closed = true;
    try (DiskFile last = file) {
      file = null;
      if (last != null && writable) {
        last.force();
      }
    }
  }
}
