package dev.lockstep.sql.reader.release6.server;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.reader.release6.server.engine.Dialect;
import dev.lockstep.sql.reader.release6.server.engine.SequenceState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** What version 2 of the SQL rules adds to the {@link ReplicatedState}. Service thread only. */
@NullMarked
final class Version2State {
  private static final int TEXT_BYTES_MAX = 1 << 24;

  /**
   * How the engine is given a definition again.
   *
   * @param sql empty if it is the text that the application sent
   * @param positions of the sequences that the definition may check
   */
  record EngineDefinition(String sql, Map<String, SequenceState> positions) {}

  final Sequences sequences;

  /** What the switch to version 2 has changed in the schema. No checkpoint holds it. */
  final List<String> upgradedDefaults = new ArrayList<>();

  /** One for each of the last definitions; those before them were made under version 1. */
  final List<EngineDefinition> definitions = new ArrayList<>();

  /** The group's time at the last change. No read-only transaction has an earlier time. */
  long changedMicros;

  Version2State(Dialect dialect) {
    sequences = new Sequences(dialect);
  }

  void write(ByteWriter out) {
    sequences.write(out.i64(changedMicros));
    out.i32(definitions.size());
    definitions.forEach(each -> SequenceState.write(out.text(each.sql), each.positions));
  }

  void read(ByteReader in) throws RefusedException {
    changedMicros = in.i64();
    sequences.read(in);
    for (int i = in.count(8); i > 0; i--) {
      definitions.add(new EngineDefinition(in.string(TEXT_BYTES_MAX), SequenceState.read(in)));
    }
  }
}
