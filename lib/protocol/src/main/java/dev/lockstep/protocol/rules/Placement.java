package dev.lockstep.protocol.rules;

import dev.lockstep.protocol.view.SiteMatrix;
import dev.lockstep.protocol.view.View;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * Sites for the members of a group, and their leader order.
 *
 * @param sites in the matrix, by the members' positions in the view
 * @param leaderOrder positions in the view, the leader first
 * @param meanMicros the {@link Forecast} for the clients, under that leader
 */
@NullMarked
public record Placement(List<Integer> sites, List<Integer> leaderOrder, long meanMicros) {
  /** The search starts from so many neighborhoods. */
  private static final int STARTS = 8;

  private static final int SMALL_GROUP = 10;

  /** The search ends after about so many message delays were looked at: a few seconds. */
  private static final long MAX_STEPS = 200_000_000;

  /**
   * Searches for the placement with the lowest mean latency. It starts with each site and its
   * nearest neighbors, and exchanges two sites at a time while that helps. So it may miss the
   * optimum of a large group.
   *
   * @param view gives the size, the weights and the policy
   * @param candidates sites that may each get one member; at least as many as there are members
   * @param silent sites at which a member would send nothing
   */
  public static Placement best(
      View view,
      SiteMatrix matrix,
      List<Integer> candidates,
      List<Integer> clients,
      Set<Integer> silent) {
    return new Search(view, matrix, clients, silent).best(candidates);
  }

  /** Candidates in the order of the members' positions; those beyond get no member. */
  private record Trial(List<Integer> sites, int leader, long meanMicros) {}

  private static final class Search {
    private final View view;
    private final SiteMatrix matrix;
    private final List<Integer> clients;
    private final Set<Integer> silent;
    private long trialsLeft;

    Search(View view, SiteMatrix matrix, List<Integer> clients, Set<Integer> silent) {
      this.view = view;
      this.matrix = matrix;
      this.clients = clients;
      this.silent = silent;
      trialsLeft = MAX_STEPS / ((long) view.size() * view.size() * clients.size());
    }

    Placement best(List<Integer> candidates) {
      Comparator<Trial> quickest = Comparator.comparingLong(Trial::meanMicros);
      Trial best =
          candidates.stream()
              .map(center -> around(center, candidates))
              .sorted(quickest)
              .limit(STARTS)
              .map(this::improved)
              .min(quickest)
              .orElseThrow();
      List<Integer> sites = List.copyOf(best.sites().subList(0, view.size()));
      // A successor is needed when the leader has failed.
      Forecast without = new Forecast(view, matrix, sites, 1L << best.leader());
      long[] means =
          positions()
              .mapToLong(
                  member -> member == best.leader() ? -1 : without.meanMicros(member, clients))
              .toArray();
      List<Integer> order =
          positions()
              .boxed()
              .sorted(
                  Comparator.<Integer, Boolean>comparing(
                          member -> member != best.leader() && silent.contains(sites.get(member)))
                      .thenComparingLong(member -> means[member]))
              .toList();
      return new Placement(sites, order, best.meanMicros());
    }

    private IntStream positions() {
      return IntStream.range(0, view.size());
    }

    /** The leader is at the center, and the heavier a member is, the nearer to it. */
    private Trial around(int center, List<Integer> candidates) {
      List<Integer> nearest =
          candidates.stream()
              .sorted(Comparator.comparingLong(site -> matrix.oneWayMicros(center, site)))
              .toList();
      List<Integer> heaviest =
          positions().boxed().sorted(Comparator.comparingInt(member -> -weight(member))).toList();
      List<Integer> sites = new ArrayList<>(nearest);
      positions().forEach(rank -> sites.set(heaviest.get(rank), nearest.get(rank)));
      return trial(sites, heaviest.get(0));
    }

    private Trial improved(Trial start) {
      Trial best = start;
      long before = Long.MAX_VALUE;
      while (best.meanMicros() < before) {
        before = best.meanMicros();
        for (int member = 0; member < view.size() && trialsLeft > 0; member++) {
          best = better(best, trial(best.sites(), member));
          for (int other = member + 1; other < best.sites().size() && trialsLeft > 0; other++) {
            if (weight(member) != weight(other)) {
              List<Integer> sites = new ArrayList<>(best.sites());
              Collections.swap(sites, member, other);
              best = better(best, withBestLeader(sites, best.leader(), member, other));
            }
          }
        }
      }
      return best;
    }

    /** A large group tries only the leaders that an exchange of two members concerns. */
    private Trial withBestLeader(List<Integer> sites, int leader, int one, int other) {
      return positions()
          .filter(each ->
              view.size() <= SMALL_GROUP
                  || each == leader
                  || (leader == one && each == other)
                  || (leader == other && each == one))
          .mapToObj(each -> trial(sites, each))
          .reduce(Search::better)
          .orElseThrow();
    }

    private static Trial better(Trial best, Trial other) {
      return other.meanMicros() < best.meanMicros() ? other : best;
    }

    private int weight(int position) {
      return position < view.size() ? view.members().get(position).weight() : 0;
    }

    private Trial trial(List<Integer> sites, int leader) {
      trialsLeft--;
      long mask =
          positions()
              .filter(member -> silent.contains(sites.get(member)))
              .mapToLong(member -> 1L << member)
              .sum();
      return new Trial(
          sites,
          leader,
          new Forecast(view, matrix, sites.subList(0, view.size()), mask)
              .meanMicros(leader, clients));
    }
  }
}
