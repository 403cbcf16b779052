package dev.lockstep.cli;

import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** What a group must look like after the operator's actions, with its own quorum arithmetic. */
final class GroupModel {
  final boolean byzantine;
  final SortedMap<Integer, Integer> weights = new TreeMap<>();
  final SortedSet<Integer> learners = new TreeSet<>();

  /** Replicas whose machines are gone for now. */
  final SortedSet<Integer> dead = new TreeSet<>();

  int faults;

  GroupModel(boolean byzantine) {
    this.byzantine = byzantine;
  }

  GroupModel copy() {
    GroupModel copy = new GroupModel(byzantine);
    copy.weights.putAll(weights);
    copy.learners.addAll(learners);
    copy.dead.addAll(dead);
    copy.faults = faults;
    return copy;
  }

  List<Integer> everybody() {
    return Stream.concat(weights.keySet().stream(), learners.stream()).toList();
  }

  List<Integer> alive() {
    return everybody().stream().filter(id -> !dead.contains(id)).toList();
  }

  void remove(int id) {
    weights.remove(id);
    learners.remove(id);
    dead.remove(id);
  }

  /** The successor gets the role and the weight of the old replica. */
  void replace(int old, int successor) {
    if (learners.contains(old)) {
      learners.add(successor);
    } else {
      weights.put(successor, weights.get(old));
    }
    remove(old);
  }

  /** Whether the view fits the fault model, and its live members can order requests. */
  boolean works() {
    return weight(id -> true) > (byzantine ? 3 : 2) * heaviest()
        && isQuorum(id -> !dead.contains(id));
  }

  /** Whether the live members can order requests without this one. */
  boolean canSpare(int replica) {
    return isQuorum(id -> id != replica && !dead.contains(id));
  }

  /** Whether every quorum needs this one. */
  boolean isEssential(int replica) {
    return !isQuorum(id -> id != replica);
  }

  private boolean isQuorum(Predicate<Integer> voters) {
    return 2 * weight(voters) > weight(id -> true) + (byzantine ? heaviest() : 0);
  }

  private int weight(Predicate<Integer> replicas) {
    return weights.keySet().stream().filter(replicas).mapToInt(weights::get).sum();
  }

  private int heaviest() {
    return weights.values().stream()
        .sorted(Comparator.reverseOrder())
        .limit(faults)
        .mapToInt(Integer::intValue)
        .sum();
  }

  @Override
  public String toString() {
    return "%s, f = %d, weights %s, learners %s, dead %s"
        .formatted(byzantine ? "Byzantine" : "crash", faults, weights, learners, dead);
  }
}
