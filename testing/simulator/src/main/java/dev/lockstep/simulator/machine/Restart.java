package dev.lockstep.simulator.machine;

import dev.lockstep.protocol.port.StartState;
import dev.lockstep.protocol.record.Record;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** What a host tells the core at a start. The checkers see the whole disk instead. */
@NullMarked
final class Restart {
  private Restart() {}

  /** Like a real host, it does not read the decisions that the checkpoint covers. */
  static StartState seenByTheCore(StartState found, Flaw flaw) {
    long checkpoint = found.checkpoint() == null ? 0 : found.checkpoint().instance();
    List<Record> records = new ArrayList<>();
    Set<Long> covered = new HashSet<>();
    for (Record record : flaw.remembered(found.records())) {
      if (record instanceof Record.Decided decided && decided.batch().instance() <= checkpoint) {
        covered.add(decided.batch().instance());
      } else {
        records.add(record);
      }
    }
    long first = 0;
    for (long instance = checkpoint; covered.contains(instance); instance--) {
      first = instance;
    }
    return new StartState(found.kind(), records, found.checkpoint(), first);
  }
}
