package dev.lockstep.sql.reader.release6.server;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** What version 5 of the SQL rules adds to the {@link ReplicatedState}. Service thread only. */
@NullMarked
final class Version5State {
  final CommitHistory history = new CommitHistory();
  final CommitParts parts = new CommitParts();

  /**
   * Replicas that clients have complained of, the latest last. They are the last to join a
   * committee.
   */
  final List<Integer> benched = new ArrayList<>();

  /** How often a replica was benched. */
  long benchings;

  /** How many notifications were committed. */
  long notified;

  void write(ByteWriter out) {
    history.write(out);
    out.i32(benched.size());
    benched.forEach(out::i32);
    out.i64(benchings).i64(notified);
    parts.write(out);
  }

  static Version5State read(ByteReader in) throws RefusedException {
    Version5State state = new Version5State();
    state.history.read(in);
    for (int i = in.count(Integer.BYTES); i > 0; i--) {
      state.benched.add(in.i32());
    }
    state.benchings = in.i64();
    state.notified = in.i64();
    state.parts.read(in);
    return state;
  }
}
