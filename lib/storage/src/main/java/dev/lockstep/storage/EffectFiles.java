package dev.lockstep.storage;

import java.io.Closeable;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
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
 * because earlier releases refuse a log with unknown records. Thread-safe. It uses no channel,
 * since a service that interrupts its own thread would close one.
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

  // The open file. Knowing its length and position leaves one system call for each new instance.
  private @Nullable RandomAccessFile file;
  private long number;
  private long length;
  private long position;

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
    RandomAccessFile in = seek(instance);
    if (position + EffectRecord.BYTES > length) {
      return null;
    }
    byte[] bytes = new byte[EffectRecord.BYTES];
    in.readFully(bytes);
    position += bytes.length;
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
    seek(record.digest().instance()).write(record.encode());
    position += EffectRecord.BYTES;
    length = Math.max(length, position);
  }

  /** The last record of {@link #writeState}, or null if there is no valid one. */
  public @Nullable EffectRecord readState() throws IOException {
    Path path = directory.resolve(STATE);
    if (!Files.exists(path)) {
      return null;
    }
    try (InputStream in = new FileInputStream(path.toFile())) {
      byte[] bytes = Arrays.copyOf(in.readNBytes(EffectRecord.BYTES), EffectRecord.BYTES);
      return EffectRecord.decode(bytes, ByteBuffer.wrap(bytes).getLong(Integer.BYTES));
    }
  }

  /**
   * Keeps one record whose {@code writes} are the checksum of the service's whole snapshot after
   * its instance.
   */
  public void writeState(EffectRecord record) throws IOException {
    try (RandomAccessFile out = new RandomAccessFile(directory.resolve(STATE).toFile(), "rw")) {
      out.write(record.encode());
      out.getFD().sync();
    }
  }

  /** Files of earlier instances are deleted when the next file is opened. Never waits. */
  public void truncateBelow(long instance) {
    neededFrom = instance;
  }

  private boolean isOpenAt(long instance) {
    return file != null && number == instance / RECORDS_PER_FILE;
  }

  private RandomAccessFile seek(long instance) throws IOException {
    if (closed) {
      throw new IOException("the effect digests in " + directory + " are closed");
    }
    if (!isOpenAt(instance)) {
      switchTo(instance / RECORDS_PER_FILE);
    }
    RandomAccessFile open = Objects.requireNonNull(file);
    long offset = (instance % RECORDS_PER_FILE) * EffectRecord.BYTES;
    if (position != offset) {
      open.seek(offset);
      position = offset;
    }
    return open;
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
    file = new RandomAccessFile(path(next).toFile(), writable ? "rw" : "r");
    number = next;
    length = file.length();
    position = 0;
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
    try (RandomAccessFile last = file) {
      file = null;
      if (last != null && writable) {
        last.getFD().sync();
      }
    }
  }
}
