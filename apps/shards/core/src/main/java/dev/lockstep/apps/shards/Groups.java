package dev.lockstep.apps.shards;

import dev.lockstep.api.InvocationException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** Connections to the groups of a store, in the order of its file. */
@NullMarked
public final class Groups implements AutoCloseable {
  private final Map<String, Group> byName = new LinkedHashMap<>();

  /** Takes over the groups' proxies. There must be at least one, and names must differ. */
  public Groups(List<Group> groups) {
    groups.forEach(group -> byName.put(group.name(), group));
    if (groups.isEmpty() || byName.size() < groups.size()) {
      throw new IllegalArgumentException("a store needs at least one group, and distinct names");
    }
  }

  List<Group> all() {
    return List.copyOf(byName.values());
  }

  Group get(String name) {
    Group group = byName.get(name);
    if (group == null) {
      throw new ShardException(
          "there is no group "
              + name
              + " in "
              + StoreFolder.FILE
              + "; it has "
              + String.join(", ", byName.keySet()));
    }
    return group;
  }

  /** The longest command that all groups accept from a {@link ShardRouter}. */
  public int maxCommandBytes() {
    return all().stream().mapToInt(group -> group.proxy().maxOperationBytes()).min().orElseThrow()
        - Operation.CALL.with(new byte[0]).length;
  }

  /**
   * What the groups said at about one time.
   *
   * @param problems why the other groups cannot be used
   */
  record Survey(Map<String, GroupStatus> statuses, Map<String, InvocationException> problems) {
    GroupStatus require(String group) {
      InvocationException problem = problems.get(group);
      if (problem != null) {
        throw problem;
      }
      return Objects.requireNonNull(statuses.get(group));
    }

    /** The parts of a range that none of these groups serves. */
    List<KeyRange> unserved(KeyRange range) {
      RangeMap owners = RangeMap.UNKNOWN;
      for (GroupStatus status : statuses.values()) {
        for (KeyRange owned : status.owned(range)) {
          owners = owners.with(new Claim(owned, status.name(), 1));
        }
      }
      return owners.ownedBy(Claim.UNKNOWN, range);
    }

    /** The ranges that a reconciliation has marked as lost. */
    List<KeyRange> lost() {
      RangeMap marks = RangeMap.of("-", 0);
      for (GroupStatus status : statuses.values()) {
        for (Claim claim : status.map().claims()) {
          marks = claim.isLost() ? marks.with(claim) : marks;
        }
      }
      return marks.ownedBy(Claim.UNKNOWN, KeyRange.ALL).stream()
          .flatMap(range -> unserved(range).stream())
          .toList();
    }
  }

  /** Describes keys that two groups serve. A survey is not atomic, so they must do so in two. */
  Optional<String> doubleOwner(Survey survey) {
    for (GroupStatus one : survey.statuses().values()) {
      for (GroupStatus other : survey.statuses().values()) {
        List<KeyRange> shared =
            one.name().compareTo(other.name()) < 0 ? shared(one, other, KeyRange.ALL) : List.of();
        for (KeyRange range : shared) {
          if (!shared(get(one.name()).status(), get(other.name()).status(), range).isEmpty()) {
            return Optional.of(
                "groups %s and %s both serve %s; list both in %s and run 'lockstep shards reconcile'"
                    .formatted(one.name(), other.name(), range, StoreFolder.FILE));
          }
        }
      }
    }
    return Optional.empty();
  }

  private static List<KeyRange> shared(GroupStatus one, GroupStatus other, KeyRange range) {
    return one.owned(range).stream().flatMap(owned -> other.owned(owned).stream()).toList();
  }

  static String lostAdvice(KeyRange range) {
    return "the data of "
        + range
        + " was LOST in a restore; 'lockstep shards reconcile' says how to get it back or give it up";
  }

  /** Otherwise a move would pass one group's false claim on to a correct group. */
  void requireSingleOwners(Survey survey) {
    Optional<String> problem = doubleOwner(survey);
    if (problem.isPresent()) {
      throw new ShardException(problem.get());
    }
  }

  /** Asks all groups concurrently. */
  Survey survey() {
    return survey(byName.keySet());
  }

  Survey survey(Collection<String> names) {
    Map<Group, CompletableFuture<GroupStatus>> asked = new LinkedHashMap<>();
    names.stream().map(this::get).forEach(group -> asked.put(group, group.statusAsync()));
    Survey survey = new Survey(new LinkedHashMap<>(), new LinkedHashMap<>());
    asked.forEach((group, status) -> {
      try {
        survey.statuses().put(group.name(), group.check(group.await(status)));
      } catch (InvocationException e) {
        survey.problems().put(group.name(), e);
      }
    });
    requireOneStore(survey.statuses().values());
    return survey;
  }

  static void requireOneStore(Collection<GroupStatus> statuses) {
    if (statuses.stream().map(status -> status.identity().store()).distinct().count() > 1) {
      throw new ShardException(
          "the groups "
              + statuses.stream().map(GroupStatus::name).toList()
              + " belong to different stores");
    }
  }

  Load load(Collection<String> names) {
    byte[] query = Operation.LOAD.with(out -> {});
    return new Load(
        names.stream()
            .map(this::get)
            .map(group -> group.await(group.askMembers(query, Load::read)))
            .toList());
  }

  @Override
  public void close() {
    byName.values().forEach(group -> group.proxy().close());
  }
}
