package dev.lockstep.storage;

import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.record.RecordCodec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * A second copy of what the beginning of a log still means for a replica's votes. With it, damage
 * there is no loss of votes (RULES 50). The format is in {@code docs/internals/storage.md}.
 *
 * @param ordinal the last record that it covers; stored only once that record is synced
 * @param settled up to this ordinal, no record is a vote on an instance above {@code decided}
 * @param decided the highest decision among the covered records
 * @param standing the {@link StandingRecords} among them
 */
@NullMarked
record LogSummary(long ordinal, long settled, long decided, List<Record> standing) {
  static final String NAME = "log.summary";
  static final LogSummary NONE = new LogSummary(0, 0, 0, List.of());

  private static final int VERSION = 1;
  private static final int MAX_BYTES = 64 << 20;

  /** {@link #NONE} if the file is missing or damaged. */
  static LogSummary read(Disk disk, Path directory, CodecLimits limits) throws IOException {
    Decoder in = CheckedFile.read(disk, directory.resolve(NAME), VERSION, MAX_BYTES).orElse(null);
    if (in == null) {
      return NONE;
    }
    try {
      return new LogSummary(
          in.i64(),
          in.i64(),
          in.i64(),
          in.list(MAX_BYTES, Integer.BYTES, "records", each -> RecordCodec.get(each, limits)));
    } catch (DecodeException e) {
      return NONE;
    }
  }

  /** A crash may leave the summary before it, which is still true. */
  void write(Disk disk, Path directory) throws IOException {
    Encoder out = new Encoder().i64(ordinal).i64(settled).i64(decided).i32(standing.size());
    standing.forEach(record -> RecordCodec.put(out, record));
    CheckedFile.write(disk, directory.resolve(NAME), VERSION, out);
  }
}
