package dev.lockstep.sql.server.checkpoint;

import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.NullMarked;

/** Sorts encoded rows as unsigned bytes. Those that exceed its memory go to temporary files. */
@NullMarked
final class ExternalSort implements Closeable {
  static final long BYTES_MAX = Runtime.getRuntime().maxMemory() / 8;

  private static final int ROW_OVERHEAD_BYTES = 32;
  private static final int END = -1;
  private static final String DAMAGED = "a temporary file of sorted rows is damaged";

  /** A merge holds one row of each run in memory, so more runs take several passes. */
  private static final int MERGED_RUNS_MAX = 8;

  private final Path folder;
  private final long bytesMax;
  private final List<byte[]> rows = new ArrayList<>();
  private final List<FileChannel> runs = new ArrayList<>();
  private long bytes;
  private int longestRow;

  private interface Source {
    void writeTo(Dump.Sink sink) throws IOException;
  }

  private record Head(byte[] row, CheckedInputStream rest) {}

  ExternalSort(Path folder, long bytesMax) {
    this.folder = folder;
    this.bytesMax = bytesMax;
  }

  void add(byte[] row) throws IOException {
    rows.add(row);
    longestRow = Math.max(longestRow, row.length);
    bytes += row.length + ROW_OVERHEAD_BYTES;
    if (bytes > bytesMax) {
      writeRun(this::drainMemory);
    }
  }

  /**
   * Gives all rows to a sink in ascending order, with their duplicates. A run is checked at its
   * end, so what the sink got is valid only if this returns.
   */
  void drain(Dump.Sink sink) throws IOException {
    if (runs.isEmpty()) {
      drainMemory(sink);
      return;
    }
    writeRun(this::drainMemory);
    while (runs.size() > MERGED_RUNS_MAX) {
      writeRun(run -> mergeOldest(MERGED_RUNS_MAX, run));
    }
    mergeOldest(runs.size(), sink);
  }

  private void drainMemory(Dump.Sink sink) throws IOException {
    rows.sort(Arrays::compareUnsigned);
    for (byte[] row : rows) {
      sink.row(row);
    }
    rows.clear();
    bytes = 0;
  }

  private void writeRun(Source source) throws IOException {
    FileChannel file =
        FileChannel.open(
            Files.createTempFile(folder, "lockstep-sort", null), READ, WRITE, DELETE_ON_CLOSE);
    runs.add(file);
    CRC32C checksum = new CRC32C();
    DataOutputStream out =
        new DataOutputStream(
            new CheckedOutputStream(
                new BufferedOutputStream(Channels.newOutputStream(file)), checksum));
    source.writeTo(row -> {
      out.writeInt(row.length);
      out.write(row);
    });
    out.writeInt(END);
    out.writeLong(checksum.getValue());
    out.flush();
  }

  private void mergeOldest(int count, Dump.Sink sink) throws IOException {
    Queue<Head> heads = new PriorityQueue<>((a, b) -> Arrays.compareUnsigned(a.row, b.row));
    for (FileChannel run : runs.subList(0, count)) {
      readHead(
          new CheckedInputStream(
              new BufferedInputStream(Channels.newInputStream(run.position(0))), new CRC32C()),
          heads);
    }
    while (!heads.isEmpty()) {
      Head least = heads.remove();
      sink.row(least.row);
      readHead(least.rest, heads);
    }
    deleteOldest(count);
  }

  private void readHead(CheckedInputStream run, Queue<Head> heads) throws IOException {
    DataInputStream in = new DataInputStream(run);
    try {
      int length = in.readInt();
      if (length >= 0 && length <= longestRow) {
        byte[] row = new byte[length];
        in.readFully(row);
        heads.add(new Head(row, run));
        return;
      }
      long checksum = run.getChecksum().getValue();
      if (length != END || in.readLong() != checksum) {
        throw new IOException(DAMAGED);
      }
    } catch (EOFException e) {
      throw new IOException(DAMAGED, e);
    }
  }

  private void deleteOldest(int count) throws IOException {
    for (int i = 0; i < count; i++) {
      runs.remove(0).close();
    }
  }

  @Override
  public void close() throws IOException {
    deleteOldest(runs.size());
  }
}
