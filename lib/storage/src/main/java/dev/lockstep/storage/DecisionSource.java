package dev.lockstep.storage;

import dev.lockstep.protocol.record.Record;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Where a starting replica gets the decisions that its damaged log has lost. */
@NullMarked
public interface DecisionSource {
  /** Called first. The log can be read until the repair ends, for peers that repair theirs. */
  void onDamage(String what, DamagedLog log) throws IOException;

  /**
   * Verified decisions from the first on, without a gap. None if the replica must do without.
   *
   * @param isNeeded whether it then cannot reach the state that it had
   * @throws IOException to give up the start; the log stays as it was
   */
  List<Record.Decided> fetch(long from, long to, boolean isNeeded) throws IOException;
}
