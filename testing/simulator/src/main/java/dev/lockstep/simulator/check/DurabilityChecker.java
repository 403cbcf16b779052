package dev.lockstep.simulator.check;

import dev.lockstep.protocol.port.StartState;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.simulator.Observer;
import dev.lockstep.simulator.Sighting;
import dev.lockstep.simulator.Violation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * D2: a start that calls its votes intact finds each promise, vote and decision that its log had
 * confirmed, unless a checkpoint or a decision stands for it. After damage, decisions may be gone.
 */
@NullMarked
final class DurabilityChecker implements Observer {
  private static final class Log {
    final Deque<Sighting.Persisting> pending = new ArrayDeque<>();
    final List<Record> confirmed = new ArrayList<>();
    boolean isDamaged;
  }

  private final Map<Integer, Log> logs = new HashMap<>();

  private Log of(int replica) {
    return logs.computeIfAbsent(replica, any -> new Log());
  }

  @Override
  public void saw(long now, Sighting sighting) {
    if (sighting instanceof Sighting.Persisting seen) {
      of(seen.replica()).pending.add(seen);
    } else if (sighting instanceof Sighting.Persisted seen) {
      Log log = of(seen.replica());
      while (!log.pending.isEmpty() && log.pending.getFirst().ticket() <= seen.ticket()) {
        log.confirmed.add(log.pending.removeFirst().record());
      }
    } else if (sighting instanceof Sighting.Damaged seen) {
      of(seen.replica()).isDamaged = true;
    } else if (sighting instanceof Sighting.Started seen) {
      Log log = of(seen.replica());
      if (seen.state().kind() == StartState.Kind.INTACT) {
        check(seen.replica(), log, seen.state());
      }
      logs.remove(seen.replica());
      // A start syncs what it has read.
      of(seen.replica()).confirmed.addAll(seen.state().records());
    }
  }

  private static void check(int replica, Log log, StartState start) {
    long checkpoint = start.checkpoint() == null ? 0 : start.checkpoint().instance();
    Set<String> found =
        start.records().stream().map(DurabilityChecker::name).collect(Collectors.toSet());
    long promised = highest(start.records(), Record.Promised.class, Record.Promised::regency);
    // A repair drops the votes up to the last decision that it knew of.
    List<Record> known = new ArrayList<>(start.records());
    if (log.isDamaged) {
      known.addAll(log.confirmed);
      log.pending.forEach(each -> known.add(each.record()));
    }
    long settled =
        Math.max(checkpoint, highest(known, Record.Decided.class, each -> each.batch().instance()));
    for (Record record : log.confirmed) {
      boolean isDue =
          (record instanceof Record.Promised promise && promise.regency() > promised)
              || (record instanceof Record.Wrote wrote && wrote.instance() > settled)
              || (record instanceof Record.Locked lock && lock.instance() > settled)
              || (record instanceof Record.Decided decided
                  && decided.batch().instance() > checkpoint
                  && !log.isDamaged);
      if (isDue && !found.contains(name(record))) {
        throw new Violation(
            "D2", "replica " + replica + " starts without the confirmed record " + name(record));
      }
    }
  }

  private static <T> long highest(List<Record> records, Class<T> kind, ToLongFunction<T> number) {
    return records.stream()
        .filter(kind::isInstance)
        .map(kind::cast)
        .mapToLong(number)
        .max()
        .orElse(0);
  }

  private static String name(Record record) {
    if (record instanceof Record.Wrote wrote) {
      return "WROTE " + wrote.instance() + " in " + wrote.regency();
    } else if (record instanceof Record.Locked lock) {
      return "LOCKED " + lock.instance() + " in " + lock.regency();
    }
    return record instanceof Record.Decided decided
        ? "DECIDED " + decided.batch().instance()
        : record.toString();
  }
}
