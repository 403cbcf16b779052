package dev.lockstep.sql.server.state;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.server.determinism.Plan;
import dev.lockstep.sql.server.engine.SequenceState;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * A schema change that a rebuild repeats.
 *
 * @param sql as an export shows it
 * @param engineSql as the engine gets it; empty if that is the same
 * @param positions of the sequences that it may check
 */
@NullMarked
public record Definition(
    String schema,
    String sql,
    String engineSql,
    Map<String, SequenceState> positions,
    Plan.Circumstances circumstances) {
  private static final int TEXT_BYTES_MAX = 1 << 24;

  String forEngine() {
    return engineSql.isEmpty() ? sql : engineSql;
  }

  void write(ByteWriter out) {
    SequenceState.write(out.text(schema).text(sql).text(engineSql), positions);
    out.i64(circumstances.timestampMicros()).i64(circumstances.seed());
  }

  static Definition read(ByteReader in) throws RefusedException {
    return new Definition(
        in.string(TEXT_BYTES_MAX),
        in.string(TEXT_BYTES_MAX),
        in.string(TEXT_BYTES_MAX),
        SequenceState.read(in),
        new Plan.Circumstances(in.i64(), in.i64()));
  }
}
