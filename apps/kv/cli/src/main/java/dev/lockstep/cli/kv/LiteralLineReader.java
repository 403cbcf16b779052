package dev.lockstep.cli.kv;

import dev.lockstep.cli.input.BadRecordException;
import dev.lockstep.cli.input.InputText;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * Reads one record per line, without quoting. A line ends with LF or CRLF, or with CR in a file
 * that has no LF.
 *
 * @param parser as {@link RecordType#fromLine}
 * @param header whether to skip the first line
 */
@NullMarked
record LiteralLineReader<T>(Function<String, Optional<T>> parser, boolean header)
    implements RecordReader<T> {
  @Override
  public List<String> read(InputText text, RecordType.Sink<T> sink)
      throws IOException, InterruptedException {
    boolean onlyCr = text.start().indexOf('\n') < 0 && text.start().indexOf('\r') >= 0;
    char end = onlyCr ? '\r' : '\n';
    char[] buffer = new char[8192];
    StringBuilder pending = new StringBuilder();
    long line = 1;
    for (int count = text.read(buffer); count >= 0; count = text.read(buffer)) {
      int from = 0;
      for (int i = 0; i < count; i++) {
        if (buffer[i] == end) {
          if (!accept(text, line, pending.append(buffer, from, i - from), sink)) {
            return List.of();
          }
          pending.setLength(0);
          from = i + 1;
          text.beginRecord(++line);
        }
      }
      pending.append(buffer, from, count - from);
    }
    if (!pending.isEmpty()) {
      accept(text, line, pending, sink);
    }
    return List.of();
  }

  private boolean accept(InputText text, long line, StringBuilder read, RecordType.Sink<T> sink)
      throws BadRecordException, InterruptedException {
    if (header && line == 1) {
      return true;
    }
    boolean crlf = !read.isEmpty() && read.charAt(read.length() - 1) == '\r';
    String content = read.substring(0, read.length() - (crlf ? 1 : 0));
    text.check(line, content);
    Optional<T> record;
    try {
      record = parser.apply(content);
    } catch (IllegalArgumentException e) {
      throw new BadRecordException(line, String.valueOf(e.getMessage()));
    }
    return record.isEmpty() || sink.accept(line, record.get());
  }
}
