package dev.lockstep.replica.health;

import dev.lockstep.protocol.message.Signals;
import dev.lockstep.protocol.view.QuorumRule;
import dev.lockstep.protocol.view.QuorumSystem;
import dev.lockstep.protocol.view.View;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * The other members of a view, as one replica sees them.
 *
 * @param answering those that it reaches in both directions
 * @param available those that count, each with its signals
 * @param missing those that have not counted for long, each with the reason
 */
@NullMarked
public record Voters(
    int self,
    View view,
    List<Integer> answering,
    SortedMap<Integer, Long> available,
    SortedMap<Integer, String> missing) {
  static Voters none(int self, View view) {
    return new Voters(self, view, List.of(), new TreeMap<>(), new TreeMap<>());
  }

  /** Pairs of available members of which one says that it does not reach the other. */
  List<List<Integer>> brokenLinks() {
    return available.keySet().stream()
        .flatMap(one ->
            available.keySet().stream()
                .filter(other -> one < other && isBroken(one, other))
                .map(other -> List.of(one, other)))
        .toList();
  }

  private boolean isBroken(int one, int other) {
    return (available.getOrDefault(one, 0L) & Signals.noLinkTo(other)) != 0
        || (available.getOrDefault(other, 0L) & Signals.noLinkTo(one)) != 0;
  }

  /**
   * Available members that all reach each other. The worst connected go first, so a liar costs one
   * place.
   */
  List<Integer> working() {
    List<Integer> left = new ArrayList<>(available.keySet());
    List<List<Integer>> broken = new ArrayList<>(brokenLinks());
    while (!broken.isEmpty()) {
      Integer worst =
          Collections.max(
              left,
              Comparator.comparingLong(
                  id -> broken.stream().filter(link -> link.contains(id)).count()));
      left.remove(worst);
      broken.removeIf(link -> link.contains(worst));
    }
    return left;
  }

  boolean reachesQuorum() {
    return isQuorumWith(answering);
  }

  boolean isQuorumWith(Collection<Integer> others) {
    return spareOf(others, true) >= 0;
  }

  /** How many more members may stop, whichever they are; -1 if those that count are no quorum. */
  public int spare(boolean countsItself) {
    return spareOf(available.keySet(), countsItself) < 0
        ? -1
        : Math.max(0, spareOf(working(), countsItself));
  }

  private int spareOf(Collection<Integer> others, boolean withItself) {
    List<Integer> all = new ArrayList<>(others);
    if (withItself) {
      all.add(self);
    }
    return new QuorumSystem(view, QuorumRule.STANDARD).spare(all);
  }
}
