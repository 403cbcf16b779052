package dev.lockstep.simulator.check;

import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Testimony;
import dev.lockstep.protocol.message.Testimony.Lock;
import dev.lockstep.protocol.message.Testimony.Open;
import dev.lockstep.protocol.view.View;
import dev.lockstep.simulator.Observer;
import dev.lockstep.simulator.Sighting;
import dev.lockstep.simulator.Violation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * I21: a correct replica sends only a SYNC whose entries settle every instance of its range. An
 * unsound SYNC breaks agreement only if the missing entries hide a decision, which is rare.
 */
@NullMarked
final class SyncChecker implements Observer {
  private final Groups groups;

  SyncChecker(CheckContext context) {
    groups = new Groups(context);
  }

  @Override
  public void saw(long now, Sighting sighting) {
    groups.saw(sighting);
    if (sighting instanceof Sighting.Sent seen && seen.message() instanceof Message.Sync sync) {
      List<Testimony> entries = sync.entries().stream().map(Message.SignedTestimony::core).toList();
      long prefix = entries.stream().mapToLong(Testimony::lastDelivered).max().orElse(0);
      int window = groups.viewAt(prefix + 1).window();
      for (long instance = prefix + 1; instance <= prefix + window; instance++) {
        if (!isSettled(instance, entries)) {
          throw new Violation(
              "I21",
              "replica %d sends a SYNC of regency %d whose entries do not settle instance %d"
                  .formatted(seen.from(), sync.regency(), instance));
        }
      }
    }
  }

  private boolean isSettled(long instance, List<Testimony> entries) {
    Group group = groups.at(instance);
    View view = group.view();
    Map<Integer, Open> rows = new HashMap<>();
    for (Testimony entry : entries) {
      Open row =
          entry.open().stream()
              .filter(each -> each.instance() == instance)
              .findAny()
              .orElse(new Open(instance, null, Lock.NONE, List.of()));
      if (row.decided() != null) {
        return true;
      }
      if (entry.lastDelivered() >= view.firstInstance() - view.window()) {
        rows.put(entry.replica(), row);
      }
    }
    return group.isVoteQuorum(
            senders(group, rows, row -> row.lock().isNone() || !group.isByzantineMode()))
        || rows.values().stream().anyMatch(row -> isBound(row.lock(), group, rows));
  }

  private static boolean isBound(Lock lock, Group group, Map<Integer, Open> rows) {
    Predicate<Open> yields =
        row -> row.lock().regency() < lock.regency() || row.lock().equals(lock);
    return !lock.isNone()
        && group.isVoteQuorum(senders(group, rows, yields))
        && group.hasOneCorrect(senders(group, rows, row -> hasWritten(row, lock)));
  }

  /** Whether the sender wrote or locked the value in the lock's regency or later. */
  private static boolean hasWritten(Open row, Lock lock) {
    return (row.lock().regency() >= lock.regency() && row.lock().digest().equals(lock.digest()))
        || row.writeSet().stream()
            .anyMatch(
                each -> each.regency() >= lock.regency() && each.digest().equals(lock.digest()));
  }

  private static long senders(Group group, Map<Integer, Open> rows, Predicate<Open> condition) {
    return rows.entrySet().stream()
        .filter(each -> condition.test(each.getValue()))
        .mapToLong(each -> group.bit(each.getKey()))
        .reduce(0, (one, other) -> one | other);
  }
}
