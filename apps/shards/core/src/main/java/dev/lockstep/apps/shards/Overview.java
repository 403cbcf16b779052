package dev.lockstep.apps.shards;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The ranges of a store, in the order of their keys.
 *
 * @param unfinished moves that are running or were interrupted
 * @param problems groups that cannot be used, and keys that are not served
 * @param lost ranges that are not served until a backup brings their data, or they are given up
 */
@NullMarked
public record Overview(
    List<Range> ranges,
    List<String> emptyGroups,
    List<Unfinished> unfinished,
    List<String> problems,
    List<KeyRange> lost) {
  /** An overview without lost ranges. */
  public Overview(
      List<Range> ranges,
      List<String> emptyGroups,
      List<Unfinished> unfinished,
      List<String> problems) {
    this(ranges, emptyGroups, unfinished, problems, List.of());
  }

  /**
   * A range that a group serves.
   *
   * @param bytes as the quota counts them; an estimate for a large range
   */
  public record Range(KeyRange keys, String group, long bytes, double callsPerSecond) {}

  /**
   * A move that has not ended.
   *
   * @param paused slices that are sealed and not adopted, so that nobody serves their keys
   */
  public record Unfinished(Move move, int paused) {}

  /** Asks all groups. The client needs the right to read all keys. */
  public static Overview of(Groups groups) {
    Groups.Survey survey = groups.survey();
    Load load = groups.load(survey.statuses().keySet());
    List<Range> ranges = new ArrayList<>();
    List<String> empty = new ArrayList<>();
    List<Unfinished> unfinished = new ArrayList<>();
    for (GroupStatus status : survey.statuses().values()) {
      List<KeyRange> owned = status.owned(KeyRange.ALL);
      for (KeyRange keys : owned) {
        long bytes = groups.get(status.name()).bytesIn(keys);
        ranges.add(new Range(keys, status.name(), bytes, load.rate(List.of(keys))));
      }
      if (owned.isEmpty()) {
        empty.add(status.name());
      }
      Move plan = status.outgoing();
      if (plan != null) {
        long paused =
            status.sealed().stream()
                .filter(slice -> !survey.unserved(slice.range()).isEmpty())
                .count();
        unfinished.add(new Unfinished(plan, (int) paused));
      }
    }
    ranges.sort(Comparator.comparing(range -> range.keys().from(), Arrays::compareUnsigned));
    List<String> problems = new ArrayList<>();
    survey
        .problems()
        .values()
        .forEach(problem -> problems.add(String.valueOf(problem.getMessage())));
    groups.doubleOwner(survey).ifPresent(problems::add);
    for (GroupStatus target : survey.statuses().values()) {
      for (Move plan : target.incoming()) {
        if (unfinished.stream().noneMatch(each -> each.move().equals(plan))) {
          unfinished.add(new Unfinished(plan, 0)); // it may still reserve room
        }
      }
    }
    List<KeyRange> lost = survey.lost();
    lost.forEach(keys -> problems.add(Groups.lostAdvice(keys)));
    for (KeyRange keys : survey.unserved(KeyRange.ALL)) {
      if (!lost.contains(keys)
          && unfinished.stream()
              .noneMatch(each -> each.paused() > 0 && each.move().range().contains(keys))) {
        problems.add("no group that answers serves " + keys);
      }
    }
    return new Overview(ranges, empty, unfinished, problems, lost);
  }
}
