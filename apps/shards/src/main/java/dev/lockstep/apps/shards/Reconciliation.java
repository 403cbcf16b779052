package dev.lockstep.apps.shards;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Decides who owns each key after some groups were set back to their backups. The claim with the
 * highest epoch in any group wins, and a group that was not restored keeps what it serves, unless
 * another such group serves it in a higher epoch.
 */
@NullMarked
final class Reconciliation {
  private final Map<String, GroupStatus> statuses = new LinkedHashMap<>();
  private final Map<String, Rewrite> rewrites = new LinkedHashMap<>();
  private final List<String> changes = new ArrayList<>();

  /** Sealed slices that their targets can still adopt. */
  private final List<Move> pending = new ArrayList<>();

  private RangeMap owners = RangeMap.UNKNOWN;

  Reconciliation(List<GroupStatus> groups, Set<String> restored, boolean takeOver) {
    groups.stream()
        .sorted(Comparator.comparing(status -> !restored.contains(status.name())))
        .forEach(status -> statuses.put(status.name(), status));
    for (GroupStatus status : statuses.values()) {
      for (Claim claim : status.map().claims()) {
        if (!claim.group().equals(Claim.UNKNOWN)) {
          owners = owners.with(claim, old -> old.epoch() <= claim.epoch());
        }
      }
    }
    List<Claim> served = new ArrayList<>();
    for (GroupStatus status : groups) {
      if (!restored.contains(status.name())) {
        status.map().claims().stream()
            .filter(claim -> claim.group().equals(status.name()))
            .forEach(served::add);
      }
    }
    served.sort(Comparator.comparingLong(Claim::epoch));
    served.forEach(claim -> owners = owners.with(claim));
    assignOrphans(takeOver);
    groups.forEach(
        status -> status.sealed().stream().filter(this::isPending).forEach(pending::add));
    groups.forEach(status -> decide(status, restored.contains(status.name())));
  }

  /** By group; only for the groups that must change. */
  Map<String, Rewrite> rewrites() {
    return rewrites;
  }

  List<String> changes() {
    return changes;
  }

  /** A sealed slice returns to its source. Other keys go to a restored group, if there is one. */
  private void assignOrphans(boolean takeOver) {
    long epoch =
        1 + statuses.values().stream().mapToLong(GroupStatus::lastEpoch).max().orElseThrow();
    Predicate<Claim> isOrphan = claim -> !statuses.containsKey(claim.group());
    Optional<Claim> orphan = owners.claims().stream().filter(isOrphan).findFirst();
    if (orphan.isPresent() && !takeOver) {
      String group = orphan.get().group();
      throw new ShardException(
          "the last known owner of %s is %s, which is not in %s; add that group again, or give --take-over if it is gone for good"
              .formatted(
                  orphan.get().range(),
                  group.isEmpty() ? "an unknown group" : "group " + group,
                  StoreFolder.FILE));
    }
    for (GroupStatus status : statuses.values()) {
      for (Move slice : status.sealed()) {
        owners = owners.with(new Claim(slice.range(), status.name(), epoch), isOrphan);
      }
    }
    owners =
        owners.with(new Claim(KeyRange.ALL, statuses.keySet().iterator().next(), epoch), isOrphan);
  }

  private boolean isPending(Move slice) {
    GroupStatus target = statuses.get(slice.target());
    return target != null
        && owners.within(slice.range()).equals(List.of(slice.claim()))
        && target.map().epochs(slice.range()).getMax() < slice.epoch();
  }

  private void decide(GroupStatus status, boolean isRestored) {
    String name = status.name();
    RangeMap map = isRestored ? owners : status.map();
    for (Claim claim : owners.claims()) {
      map = map.with(claim, old -> claim.group().equals(name) || old.group().equals(name));
    }
    for (Move slice : pending) {
      if (slice.target().equals(name) && isRestored) {
        map = map.with(new Claim(slice.range(), slice.source(), slice.epoch() - 1));
      } else if (slice.target().equals(name)) {
        for (Claim before : status.map().within(slice.range())) {
          map = map.with(before);
        }
      }
    }
    // A group that was not restored drops its other slices in the ordinary way, by attestation.
    List<Move> discarded =
        status.sealed().stream()
            .filter(
                slice ->
                    isRestored ? !pending.contains(slice) : !statuses.containsKey(slice.target()))
            .toList();
    if (isRestored || !map.equals(status.map()) || !discarded.isEmpty()) {
      rewrites.put(name, new Rewrite(status.map().digest(), map, discarded));
      describe(status, map, isRestored);
    }
  }

  private void describe(GroupStatus status, RangeMap map, boolean isRestored) {
    String name = status.name();
    if (isRestored) {
      changes.add("Group " + name + " was restored, and serves again.");
    }
    for (Claim before : status.map().claims()) {
      for (Claim after : map.within(before.range())) {
        boolean had = before.group().equals(name);
        boolean has = after.group().equals(name);
        String owner = owners.ownerOfStart(after.range());
        if (had && !has) {
          changes.add(
              owner.equals(name)
                  ? "Group %s replaces its outdated copy of %s by a slice in transit."
                      .formatted(name, after.range())
                  : "Group %s deletes its outdated copy of %s, which group %s owns."
                      .formatted(name, after.range(), owner));
        } else if (has && !had) {
          boolean holdsSlice =
              status.sealed().stream()
                  .anyMatch(slice -> slice.range().intersection(after.range()) != null);
          changes.add(
              "Group %s takes %s, whose data is LOST%s."
                  .formatted(
                      name,
                      after.range(),
                      holdsSlice ? " except for slices that it holds sealed" : ""));
        }
      }
    }
  }
}
