package dev.lockstep.protocol.view;

import java.math.BigInteger;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * WHEAT's two weights. A group has <i>spare</i> members if it has more than the fault model needs.
 * Then 2f members (crash mode: f) can be <i>heavy</i>, so that they form a quorum with any one
 * more. They have the weight f + spare and the others f, both divided by their common factor.
 */
@NullMarked
public final class Weights {
  private Weights() {}

  /** How many members are heavy; 0 if the group has no spare member or tolerates no fault. */
  public static int heavyCount(View.Mode mode, int size, int faults) {
    return spare(mode, size, faults) > 0 ? Math.max(0, (factor(mode) - 1) * faults) : 0;
  }

  private static int factor(View.Mode mode) {
    return mode == View.Mode.BYZANTINE ? 3 : 2;
  }

  private static long spare(View.Mode mode, int size, int faults) {
    return size - (long) factor(mode) * faults - 1;
  }

  /**
   * The weights of these members, in their order.
   *
   * @throws IllegalArgumentException with a sentence, unless {@link #heavyCount} of them are heavy
   */
  public static List<Integer> of(
      View.Mode mode, int faults, List<Integer> members, Collection<Integer> heavy) {
    int count = heavyCount(mode, members.size(), faults);
    if (count == 0 && !heavy.isEmpty()) {
      throw new IllegalArgumentException(
          "heavy replicas need f >= 1 and more than %df+1 replicas, but there are %d with f = %d"
              .formatted(factor(mode), members.size(), faults));
    }
    for (int id : heavy) {
      if (!members.contains(id)) {
        throw new IllegalArgumentException("replica " + id + " is not a member");
      }
    }
    int given = Set.copyOf(heavy).size();
    if (given != count) {
      throw new IllegalArgumentException(
          "with f = %d, exactly %d of the replicas must be heavy, not %d"
              .formatted(faults, count, given));
    }
    if (count == 0) {
      return Collections.nCopies(members.size(), 1);
    }
    int more = faults + (int) spare(mode, members.size(), faults);
    int common = BigInteger.valueOf(more).gcd(BigInteger.valueOf(faults)).intValue();
    return members.stream().map(id -> (heavy.contains(id) ? more : faults) / common).toList();
  }

  /** The members that are heavier than the lightest one, ascending. */
  public static List<Integer> heavy(View view) {
    int least = view.members().stream().mapToInt(View.Member::weight).min().orElseThrow();
    return ids(view.members().stream().filter(member -> member.weight() > least).toList());
  }

  /** The same change, in which exactly these members are heavy. */
  public static ViewChange withHeavy(View.Mode mode, ViewChange change, Collection<Integer> heavy) {
    List<Integer> weights = of(mode, change.faults(), ids(change.members()), heavy);
    ViewChange weighted = change;
    for (int i = 0; i < weights.size(); i++) {
      weighted = weighted.withMember(change.members().get(i).withWeight(weights.get(i)));
    }
    return weighted;
  }

  /**
   * Recomputes the weights if the change alters the members or f of a view with WHEAT's weights.
   * Heavy members stay heavy. A vacancy goes to a new member, or else to the next in the leader
   * order. Any other weights are left as they are.
   */
  public static ViewChange rebalanced(View base, ViewChange change) {
    List<Integer> members = ids(change.members());
    if (!isWheat(base)
        || (members.equals(ids(base.members())) && change.faults() == base.faults())) {
      return change;
    }
    Set<Integer> preferred = new LinkedHashSet<>(base.leaderOrder());
    preferred.retainAll(heavy(base));
    members.stream().filter(id -> !base.contains(id)).forEach(preferred::add);
    preferred.addAll(base.leaderOrder());
    preferred.retainAll(members);
    int count = heavyCount(base.mode(), members.size(), change.faults());
    return withHeavy(base.mode(), change, preferred.stream().limit(count).toList());
  }

  private static boolean isWheat(View view) {
    List<Integer> heavy = heavy(view);
    return !heavy.isEmpty()
        && heavy.size() == heavyCount(view.mode(), view.size(), view.faults())
        && of(view.mode(), view.faults(), ids(view.members()), heavy)
            .equals(view.members().stream().map(View.Member::weight).toList());
  }

  private static List<Integer> ids(List<View.Member> members) {
    return members.stream().map(View.Member::replica).toList();
  }
}
