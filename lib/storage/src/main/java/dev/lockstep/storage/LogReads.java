package dev.lockstep.storage;

import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.message.Reference;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.record.RecordCodec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentSkipListMap;

/** Reads the records of a log, while it is written to and truncated. Any thread. */
final class LogReads {
  private final ConcurrentSkipListMap<Long, Segment> segments;
  private final DecisionIndex index;
  private final CodecLimits limits;

  LogReads(ConcurrentSkipListMap<Long, Segment> segments, DecisionIndex index, CodecLimits limits) {
    this.segments = segments;
    this.index = index;
    this.limits = limits;
  }

  /**
   * All records that are there, in their order, but those of instances up to {@code covered}. Of
   * the records that every segment begins with, only the first segment's are given.
   *
   * @param window values of so many of the last covered instances are given, if they lack a
   *     decision
   */
  List<Record> replay(long covered, int window) throws IOException {
    List<Record> records = new ArrayList<>();
    NearbyFrames frames = new NearbyFrames();
    for (Segment segment : segments.values()) {
      boolean isFirst = segment.number() == segments.firstKey();
      SegmentCursor cursor =
          new SegmentCursor(segment.file(), segment.header().nonce(), SegmentHeader.BYTES);
      while (cursor.next()) {
        Frame frame = cursor.frame();
        boolean wanted =
            frame.type() == Frame.STANDING
                ? isFirst
                : frame.instance() == 0 || isNeeded(frame.instance(), covered, window);
        Record record = wanted ? decode(segment, frame, cursor.payload(), frames) : null;
        boolean isCovered = frame.instance() > 0 && frame.instance() <= covered;
        if (isCovered ? record instanceof Record.Wrote : record != null) {
          records.add(record);
        }
      }
    }
    return records;
  }

  private boolean isNeeded(long instance, long covered, int window) {
    return instance > covered || (instance > covered - window && index.find(instance) == null);
  }

  /** Null for a decision whose batch was dropped with an older segment. */
  private Record decode(Segment segment, Frame frame, byte[] payload, NearbyFrames frames)
      throws IOException {
    try {
      if (frame.type() != Frame.DECIDED_REFERENCE) {
        return RecordCodec.decode(payload, limits);
      }
      DecisionReference reference = DecisionReference.decode(payload, limits);
      Segment other = segments.get(reference.segment());
      if (other == null || !other.acquire()) {
        return null;
      }
      try {
        return reference.resolve(
            frames.at(other.file(), other.header().nonce(), reference.offset()), limits);
      } finally {
        other.release();
      }
    } catch (DecodeException e) {
      throw LogRecovery.unreadable(segment, frame.offset(), e);
    }
  }

  /** See {@link ReplicaLog#readDecisions}. */
  List<Record.Decided> decisions(long from, long to, long mostBytes) throws IOException {
    List<Record.Decided> decisions = new ArrayList<>();
    NearbyFrames frames = new NearbyFrames();
    long bytes = 0;
    for (long instance = from; instance <= to; instance++) {
      DecisionIndex.Position position = index.find(instance);
      if (position == null || !(read(position, frames) instanceof Record.Decided decided)) {
        return decisions;
      }
      bytes += weight(decided);
      if (!decisions.isEmpty() && bytes > mostBytes) {
        return decisions;
      }
      decisions.add(decided);
    }
    return decisions;
  }

  private static long weight(Record.Decided decided) {
    long size = 256 + decided.certificate().weight();
    size += (long) decided.batch().references().size() * Reference.BYTES;
    for (Request body : decided.bodies()) {
      size += body.weight();
    }
    return size;
  }

  /** See {@link #read(DecisionIndex.Position, NearbyFrames)}. */
  Record read(DecisionIndex.Position position) throws IOException {
    return read(position, new NearbyFrames());
  }

  /** Null if the segment was dropped meanwhile. */
  private Record read(DecisionIndex.Position position, NearbyFrames frames) throws IOException {
    Segment segment = segments.get(position.segment());
    if (segment == null || !segment.acquire()) {
      return null;
    }
    try {
      SegmentCursor.Found found =
          frames.at(segment.file(), segment.header().nonce(), position.offset());
      if (found == null) {
        throw new LogException(
            "the record at byte " + position.offset() + " of " + segment.path() + " is damaged");
      }
      return decode(segment, found.frame(), found.payload(), frames);
    } finally {
      segment.release();
    }
  }
}
