package dev.lockstep.sql.reader.release6.message;

import dev.lockstep.services.command.ByteWriter;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Where the order stands.
 *
 * @param version how many commits have changed the database
 * @param notified how many notifications they have sent
 * @param turn grows whenever the order of the replicas changes
 * @param replicas all members. The first is the master, and the first f+1 are the committee
 */
@NullMarked
public record Standing(
    long version, long timeMicros, long notified, long turn, List<Integer> replicas) {
  public Standing {
    replicas = List.copyOf(replicas);
  }

  void write(ByteWriter out) {
    MessageCodec.writeList(
        out.i64(version).i64(timeMicros).i64(notified).i64(turn), replicas, ByteWriter::i32);
  }
}
