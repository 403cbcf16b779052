package dev.lockstep.apps.secret;

import dev.lockstep.api.ServiceCondition;
import dev.lockstep.api.ServiceHealth.Group;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Counts the secrets by who has their shares, for a replica's health. It follows from the store,
 * which other threads must not read. Thread-safe.
 */
@NullMarked
final class ShareCensus {
  /** Writers choose the holders, so a faulty one could make any number of kinds. */
  static final int MAX_KINDS = 1024;

  private record Kind(List<Integer> holders, int threshold) {
    /** Negative if these members cannot give the value. */
    int spareAmong(List<Integer> members) {
      return (int) holders.stream().filter(members::contains).count() - threshold;
    }
  }

  private final Map<Kind, Long> counts = new HashMap<>();
  private long uncounted;

  synchronized void add(SecretInfo info) {
    if (info.isDeleted()) {
      return;
    }
    Kind kind = new Kind(info.holders(), info.threshold());
    if (counts.size() < MAX_KINDS || counts.containsKey(kind)) {
      counts.merge(kind, 1L, Long::sum);
    } else {
      uncounted++;
    }
  }

  synchronized void remove(SecretInfo info) {
    Kind kind = new Kind(info.holders(), info.threshold());
    if (counts.containsKey(kind)) {
      counts.computeIfPresent(kind, (same, count) -> count > 1 ? count - 1 : null);
    } else if (!info.isDeleted()) {
      uncounted--;
    }
  }

  synchronized void replace(SecretInfo before, SecretInfo after) {
    remove(before);
    add(after);
  }

  /** A lost secret does not count, because no further loss can harm it. */
  synchronized OptionalInt spare(Group group) {
    return counts.keySet().stream()
        .filter(kind -> kind.spareAmong(group.members()) >= 0)
        .mapToInt(kind -> kind.spareAmong(group.reachable()))
        .min();
  }

  synchronized List<ServiceCondition> conditions(Group group) {
    long lost = count(kind -> kind.spareAmong(group.members()) < 0);
    long unreadable = count(kind -> kind.spareAmong(group.reachable()) < 0) - lost;
    long stale =
        count(kind ->
            kind.spareAmong(group.members()) >= 0 && !kind.holders.containsAll(group.members()));
    List<ServiceCondition> all = new ArrayList<>();
    if (lost > 0) {
      all.add(
          ServiceCondition.degraded(
              "the members have too few shares of " + secrets(lost),
              "See 'lockstep secret status'. Try 'lockstep secret recover' with a backup, and then write or delete each."));
    }
    if (unreadable > 0) {
      all.add(
          ServiceCondition.degraded(
              "the members in reach have too few shares of " + secrets(unreadable),
              "Start the members that are down, and keep their signing keys."));
    }
    if (stale > 0) {
      all.add(
          ServiceCondition.warning(
              "some members have no share of " + secrets(stale),
              "Have the owners run 'lockstep secret reshare' while all members are up."));
    }
    if (uncounted > 0) {
      all.add(
          ServiceCondition.warning(
              "it has not counted the shares of "
                  + secrets(uncounted)
                  + ", because their holders vary too much",
              "See 'lockstep secret status'."));
    }
    return all;
  }

  private long count(Predicate<Kind> wanted) {
    return counts.entrySet().stream()
        .filter(each -> wanted.test(each.getKey()))
        .mapToLong(Map.Entry::getValue)
        .sum();
  }

  private static String secrets(long count) {
    return count + (count == 1 ? " secret" : " secrets");
  }
}
