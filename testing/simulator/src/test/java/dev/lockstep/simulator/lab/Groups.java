package dev.lockstep.simulator.lab;

import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.Policy;
import dev.lockstep.protocol.view.View;
import java.util.List;

/** Groups with f = 1 and the default limits. */
final class Groups {
  private Groups() {}

  static View view(
      View.Mode mode, int window, List<Integer> weights, int leader, Policy.Replies replies) {
    Limits limits =
        Limits.defaults(View.RequestAuthentication.VOUCHED)
            .with(Policy.DEFAULT.withReplies(replies));
    View first = View.genesis(mode, window, weights, 1, limits);
    return new View(0, 1, mode, window, first.members(), 1, first.leaderOrder(), -leader, limits);
  }
}
