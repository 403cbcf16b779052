package dev.lockstep.config;

import dev.lockstep.protocol.view.QuorumRule;
import dev.lockstep.protocol.view.QuorumSystem;
import dev.lockstep.protocol.view.View;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Whether a group can go on without one replica. The admin endpoint's {@code /may-stop}, {@code
 * lockstep may-stop} and {@code lockstep roll} all decide by this.
 *
 * @param view has the right members, weights and f
 * @param available the other members that can vote now, and reach each other
 */
@NullMarked
public record StopCheck(int replica, View view, List<Integer> available) {
  /** Whether stopping it now costs no more than stopping it ever must. */
  public boolean mayStop() {
    return isQuorum(
        isEssential() ? Stream.concat(available.stream(), Stream.of(replica)).toList() : available);
  }

  /** Whether there is no quorum without the replica even when all others are up. */
  public boolean isEssential() {
    return !isQuorum(others().toList());
  }

  /** The other members that are down, out of reach or behind. */
  public List<Integer> unavailable() {
    return others().filter(id -> !available.contains(id)).toList();
  }

  private Stream<Integer> others() {
    return view.members().stream().map(View.Member::replica).filter(id -> id != replica);
  }

  private boolean isQuorum(List<Integer> replicas) {
    return new QuorumSystem(view, QuorumRule.STANDARD).spare(replicas) >= 0;
  }
}
