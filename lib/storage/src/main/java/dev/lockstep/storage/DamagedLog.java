package dev.lockstep.storage;

import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.record.RecordCodec;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * All that can be read of a damaged log, and whether that includes every vote that still counts. It
 * changes nothing.
 */
@NullMarked
public final class DamagedLog implements Closeable {
  private record Source(DiskFile file, long nonce) {}

  private record Numbered(long ordinal, Record record) {}

  private final LogConfig config;
  private final LogHeader header;
  private final LogSummary summary;
  private final NavigableMap<Long, Source> segments = new TreeMap<>();
  private final NavigableMap<Long, DecisionIndex.Position> decisions = new TreeMap<>();

  /** Votes above the summary's decision. */
  private final List<DecisionIndex.Position> votes = new ArrayList<>();

  private final List<Numbered> standing = new ArrayList<>();
  private long nextOrdinal = 1;
  private long synced;
  private long lastMuted;

  /** Where the first gap begins that the summary does not cover. */
  private long openGap = Long.MAX_VALUE;

  private boolean endsInOrder = true;

  DamagedLog(Disk disk, Path directory, LogConfig config, LogHeader header) throws IOException {
    this.config = config;
    this.header = header;
    summary = LogSummary.read(disk, directory, config.limits());
    synced = Math.max(header.synced(), summary.ordinal());
    try {
      for (String name : disk.list(directory)) {
        if (Segment.number(name) >= header.firstSegment()) {
          scan(Segment.number(name), new LenientFile(disk.openReadOnly(directory.resolve(name))));
        }
      }
    } catch (IOException | RuntimeException e) {
      close();
      throw e;
    }
  }

  private void scan(long number, DiskFile file) throws IOException {
    Source source = new Source(file, SegmentHeader.nonceOf(file));
    segments.put(number, source);
    SegmentHeader start = SegmentHeader.read(file);
    if (start != null) {
      if (!start.cluster().equals(config.cluster()) || start.replica() != config.replica()) {
        throw new LogException(Segment.name(number) + " belongs to another replica or cluster");
      }
      nextOrdinal = number == header.firstSegment() ? start.firstOrdinal() : nextOrdinal;
      advanceTo(start.firstOrdinal(), start.synced());
    }
    long before = nextOrdinal;
    SegmentCursor cursor = new SegmentCursor(file, source.nonce, SegmentHeader.BYTES);
    do {
      while (cursor.next()) {
        take(number, cursor.frame(), cursor.payload());
      }
      endsInOrder = cursor.isTorn() && (start != null || nextOrdinal > before);
    } while (skipDamage(cursor));
  }

  private boolean skipDamage(SegmentCursor cursor) throws IOException {
    if (!cursor.skipDamage()) {
      return false;
    }
    // Even a header whose frame is torn shows what is missing before it.
    advanceTo(cursor.frame().ordinal(), cursor.frame().synced());
    return true;
  }

  private void advanceTo(long ordinal, long syncedThen) {
    if (ordinal > nextOrdinal && ordinal - 1 > summary.settled()) {
      openGap = Math.min(openGap, nextOrdinal);
    }
    nextOrdinal = Math.max(nextOrdinal, ordinal);
    synced = Math.max(synced, syncedThen);
  }

  private void take(long segment, Frame frame, byte[] payload) throws IOException {
    if (frame.ordinal() < nextOrdinal) {
      return;
    }
    advanceTo(frame.ordinal(), frame.synced());
    nextOrdinal++;
    DecisionIndex.Position position = new DecisionIndex.Position(segment, frame.offset());
    if (frame.isDecision()) {
      decisions.put(frame.instance(), position);
    } else if (frame.instance() == 0) {
      standing.add(new Numbered(frame.ordinal(), decode(payload)));
      lastMuted = frame.type() == Frame.MUTED ? frame.ordinal() : lastMuted;
    } else if (frame.instance() > summary.decided() && frame.ordinal() < openGap) {
      votes.add(position);
    }
  }

  private Record decode(byte[] payload) throws LogException {
    try {
      return RecordCodec.decode(payload, config.limits());
    } catch (DecodeException e) {
      throw new LogException(
          "the log holds a record that this program cannot read: " + e.getMessage(), e);
    }
  }

  /** Whether the first open gap is what a power failure leaves of unconfirmed records. */
  private boolean isTorn() {
    return openGap != Long.MAX_VALUE
        && openGap > synced
        && !header.bootId().equals(config.bootId());
  }

  /** Whether a vote or a promise that still counts may be missing. */
  boolean hasLostVotes() {
    if (header.lostAt() > 0 && (lastMuted < header.lostAt() || lastMuted > openGap)) {
      return true;
    } else if (openGap != Long.MAX_VALUE) {
      return !isTorn();
    } else if (header.state() == LogHeader.State.CLEAN) {
      return nextOrdinal <= synced && synced > summary.settled();
    }
    // Without a clean stop, nothing says how many records an unreadable end had.
    return nextOrdinal <= synced || !endsInOrder;
  }

  /** The decisions up to this instance stand for the votes on them. */
  long settled() {
    return summary.decided();
  }

  long lastDecision() {
    return Math.max(settled(), decisions.isEmpty() ? 0 : decisions.lastKey());
  }

  /** The next instance of which a decision may be here, or one after the last. */
  long nextDecision(long after) {
    return Objects.requireNonNullElse(decisions.higherKey(after), lastDecision() + 1);
  }

  long lastSegment() {
    return segments.isEmpty() ? header.firstSegment() : segments.lastKey();
  }

  /** The promise, the incarnations and the certified views. */
  public List<Record> standing() {
    StandingRecords all = new StandingRecords();
    summary.standing().forEach(all::add);
    standing.stream()
        .filter(each -> !isTorn() || each.ordinal < openGap)
        .forEach(each -> all.add(each.record));
    return all.records();
  }

  void copyVotesTo(LogAppender appender) throws IOException {
    for (DecisionIndex.Position position : votes) {
      SegmentCursor.Found found = at(position.segment(), position.offset());
      if (found == null) {
        throw new LogException(Segment.name(position.segment()) + " changed while it was read");
      }
      appender.append(decode(found.payload()));
    }
  }

  /** Null if it cannot be read. Any thread. */
  public Record.@Nullable Decided decision(long instance) throws IOException {
    DecisionIndex.Position position = decisions.get(instance);
    SegmentCursor.Found found = position == null ? null : at(position.segment(), position.offset());
    if (found == null) {
      return null;
    } else if (found.frame().type() == Frame.DECIDED) {
      return decode(found.payload()) instanceof Record.Decided decided ? decided : null;
    }
    try {
      DecisionReference reference = DecisionReference.decode(found.payload(), config.limits());
      return reference.resolve(at(reference.segment(), reference.offset()), config.limits());
    } catch (DecodeException batchIsDamaged) {
      return null;
    }
  }

  private SegmentCursor.@Nullable Found at(long segment, long offset) throws IOException {
    Source source = segments.get(segment);
    return source == null ? null : SegmentCursor.at(source.file, source.nonce, offset);
  }

  @Override
  public void close() throws IOException {
    for (Source source : segments.values()) {
      source.file.close();
    }
  }
}
