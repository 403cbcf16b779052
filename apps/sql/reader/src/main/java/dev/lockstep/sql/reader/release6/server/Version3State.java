package dev.lockstep.sql.reader.release6.server;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.reader.release6.server.determinism.Plan;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** What version 3 of the SQL rules adds to the {@link ReplicatedState}. Service thread only. */
@NullMarked
final class Version3State {
  /** The time and the seed of each of the last definitions; those before them are older. */
  final List<Plan.Circumstances> definitions = new ArrayList<>();

  /**
   * They change only where a {@link Base} begins, so its commands can be repeated without a view.
   */
  Members members;

  Version3State(Members members) {
    this.members = members;
  }

  void write(ByteWriter out) {
    members.write(out);
    out.i32(definitions.size());
    definitions.forEach(each -> out.i64(each.timestampMicros()).i64(each.seed()));
  }

  static Version3State read(ByteReader in) throws RefusedException {
    Version3State state = new Version3State(Members.read(in));
    for (int i = in.count(2 * Long.BYTES); i > 0; i--) {
      state.definitions.add(new Plan.Circumstances(in.i64(), in.i64()));
    }
    return state;
  }
}
