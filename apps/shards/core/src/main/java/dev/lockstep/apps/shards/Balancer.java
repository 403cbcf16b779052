package dev.lockstep.apps.shards;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.ToLongBiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Finds one move that evens out the calls of the busiest and the least busy group. */
@NullMarked
public final class Balancer {
  /** A move must lower the higher of the two loads at least to this share. */
  private static final double MIN_GAIN = 0.9;

  /** Below this rate the samples say too little. */
  private static final double MIN_CALLS_PER_SECOND = 5;

  /** The starts that are tried for the range, spread evenly over the sampled keys. */
  private static final int STARTS = 8;

  /** Among ranges that balance this nearly as well as the best, the smallest is moved. */
  private static final double TOLERANCE = 1.03;

  /**
   * A move, with the present load in calls per second.
   *
   * @param ranges of the source; several if other groups own keys between them
   */
  public record Proposal(
      String source,
      String target,
      List<KeyRange> ranges,
      long bytes,
      double sourceRate,
      double targetRate,
      double movedRate) {}

  private record Candidate(List<KeyRange> ranges, double rate, double peak) {}

  private Balancer() {}

  /** Returns empty if no move helps: the load is even, too low, or on a single key. */
  public static Optional<Proposal> propose(Groups groups) {
    Groups.Survey survey = groups.survey();
    survey.problems().keySet().forEach(survey::require);
    groups.requireSingleOwners(survey);
    Map<String, List<KeyRange>> owned = new LinkedHashMap<>();
    for (GroupStatus status : survey.statuses().values()) {
      if (status.outgoing() != null) {
        throw new ShardException(
            "group "
                + status.name()
                + " has an unfinished move; wait for it, or run 'lockstep shards resume'");
      }
      owned.put(status.name(), status.owned(KeyRange.ALL));
    }
    return propose(
        owned, groups.load(owned.keySet()), (group, range) -> groups.get(group).bytesIn(range));
  }

  static Optional<Proposal> propose(
      Map<String, List<KeyRange>> owned, Load load, ToLongBiFunction<String, KeyRange> sizes) {
    Map<String, Double> rates = new LinkedHashMap<>();
    owned.forEach((group, ranges) -> rates.put(group, load.rate(ranges)));
    Map.Entry<String, Double> busy =
        Collections.max(rates.entrySet(), Map.Entry.comparingByValue());
    Map.Entry<String, Double> idle =
        Collections.min(rates.entrySet(), Map.Entry.comparingByValue());
    if (busy.getValue() < MIN_CALLS_PER_SECOND) {
      return Optional.empty();
    }
    List<Candidate> candidates =
        candidates(
            Objects.requireNonNull(owned.get(busy.getKey())),
            load,
            busy.getValue(),
            idle.getValue());
    double best = candidates.stream().mapToDouble(Candidate::peak).min().orElse(0);
    return candidates.stream()
        .filter(each -> each.peak() <= Math.min(best * TOLERANCE, busy.getValue() * MIN_GAIN))
        .map(each ->
            new Proposal(
                busy.getKey(),
                idle.getKey(),
                each.ranges(),
                each.ranges().stream()
                    .mapToLong(range -> sizes.applyAsLong(busy.getKey(), range))
                    .sum(),
                busy.getValue(),
                idle.getValue(),
                each.rate()))
        .min(Comparator.comparingLong(Proposal::bytes));
  }

  /** For each start, the two ends between which the moved load crosses half of the difference. */
  private static List<Candidate> candidates(
      List<KeyRange> owned, Load load, double busy, double idle) {
    List<byte[]> keys = load.keysIn(owned);
    List<Candidate> found = new ArrayList<>();
    int step = Math.max(1, keys.size() / STARTS);
    for (int start = 0; start < keys.size(); start += step) {
      int low = start;
      int high = keys.size() - 1;
      while (low < high) {
        int middle = (low + high) >>> 1;
        if (load.rate(window(owned, keys, start, middle)) < (busy - idle) / 2) {
          low = middle + 1;
        } else {
          high = middle;
        }
      }
      for (int last = Math.max(start, low - 1); last <= low; last++) {
        List<KeyRange> ranges = window(owned, keys, start, last);
        double rate = load.rate(ranges);
        found.add(new Candidate(ranges, rate, Math.max(busy - rate, idle + rate)));
      }
    }
    return found;
  }

  /** The owned keys from one sampled key up to the one that follows the last. */
  private static List<KeyRange> window(
      List<KeyRange> owned, List<byte[]> keys, int first, int last) {
    KeyRange window =
        KeyRange.of(keys.get(first), last + 1 < keys.size() ? keys.get(last + 1) : null);
    return owned.stream().flatMap(range -> Stream.ofNullable(range.intersection(window))).toList();
  }
}
