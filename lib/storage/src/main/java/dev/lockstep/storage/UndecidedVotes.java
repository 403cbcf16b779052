package dev.lockstep.storage;

import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.record.RecordCodec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * A replica's votes on the instances after its last stored decision. A reply waits for votes to be
 * durable, and not for the decision, so these may be the only trace of an acknowledged write. A
 * backup has them in the file {@value #FILE}, outside its log.
 */
@NullMarked
final class UndecidedVotes {
  static final String FILE = "undecided";

  private static final int VERSION = 1;
  private static final int MAX_BYTES = Integer.MAX_VALUE - 8;

  private final int window;
  private final TreeMap<Long, List<Record>> byInstance = new TreeMap<>();

  UndecidedVotes(int window) {
    this.window = window;
  }

  /** Follows a log, in which {@code next} is the first instance without a decision so far. */
  void onRecord(Record record, long next) {
    byInstance.headMap(next).clear();
    long instance =
        record instanceof Record.Wrote wrote
            ? wrote.instance()
            : record instanceof Record.Locked locked ? locked.instance() : 0;
    if (instance >= next) {
      List<Record> votes = byInstance.computeIfAbsent(instance, any -> new ArrayList<>());
      votes.removeIf(earlier -> supersedes(record, earlier));
      votes.add(record);
      // Votes after a gap may follow another survivor's last decision. The newest window suffices.
      long passed = byInstance.lastKey() - window;
      byInstance.tailMap(next + window).keySet().removeIf(each -> each <= passed);
    }
  }

  /** A vote for a bound value may lack requests that an earlier one has. */
  private static boolean supersedes(Record vote, Record earlier) {
    return vote instanceof Record.Wrote wrote
        ? earlier instanceof Record.Wrote before
            && before.batch().equals(wrote.batch())
            && before.bodies().size() <= wrote.bodies().size()
        : earlier instanceof Record.Locked;
  }

  /** Writes those from this instance on, if there are any. */
  void write(Path state, long next) throws IOException {
    Encoder out = new Encoder();
    byInstance.tailMap(next).values().stream()
        .flatMap(List::stream)
        .forEach(vote -> RecordCodec.put(out, vote));
    if (out.length() > 0) {
      CheckedFile.write(Disk.SYSTEM, state.resolve(FILE), VERSION, out);
      Disk.SYSTEM.syncDirectory(state);
    }
  }

  static List<Record> read(Path state, CodecLimits limits) throws IOException {
    Path file = state.resolve(FILE);
    List<Record> votes = new ArrayList<>();
    if (Files.exists(file)) {
      Decoder in =
          CheckedFile.read(Disk.SYSTEM, file, VERSION, MAX_BYTES)
              .orElseThrow(() -> new LogException(file + " is damaged"));
      try {
        while (in.remaining() > 0) {
          votes.add(RecordCodec.get(in, limits));
        }
      } catch (DecodeException e) {
        throw new LogException(file + " cannot be read: " + e.getMessage(), e);
      }
    }
    return votes;
  }
}
