package dev.lockstep.launch;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.RandomAccessFile;
import java.io.Reader;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/** Reads the output of a background process. The file may be large. */
@NullMarked
public final class ProcessLog {
  private static final int TAIL_BYTES = 64 << 10;

  private ProcessLog() {}

  /**
   * The last line that is not blank, without control characters; "nothing" if there is none.
   *
   * @param start the offset of the first byte that counts
   */
  public static String lastLine(Path log, long start) throws IOException {
    if (!Files.exists(log)) {
      return "nothing";
    }
    byte[] tail;
    try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "r")) {
      long from = Math.max(start > file.length() ? 0 : start, file.length() - TAIL_BYTES);
      tail = new byte[(int) (file.length() - from)];
      file.seek(from);
      file.readFully(tail);
    }
    return new String(tail, StandardCharsets.UTF_8)
        .lines()
        .filter(line -> !line.isBlank())
        .reduce((earlier, later) -> later)
        .map(line -> printable(line.strip()))
        .orElse("nothing");
  }

  /** Counts the matching lines from an offset on. */
  public static long countLines(Path log, long start, Predicate<String> matches)
      throws IOException {
    if (!Files.exists(log)) {
      return 0;
    }
    try (SeekableByteChannel file = Files.newByteChannel(log)) {
      file.position(start > file.size() ? 0 : start);
      Reader text = new InputStreamReader(Channels.newInputStream(file), StandardCharsets.UTF_8);
      return new BufferedReader(text).lines().filter(matches).count();
    }
  }

  /** Replaces the characters that a terminal would interpret. */
  static String printable(String text) {
    return text.replaceAll("\\p{Cc}", "?");
  }
}
