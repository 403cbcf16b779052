package dev.lockstep.protocol.client;

import dev.lockstep.protocol.rules.ProgressRule;
import dev.lockstep.protocol.view.View;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Tells the host when a push may have been missed (RULES 31). A member's pushes are
 * <i>interrupted</i> if its channel was made again, it says that it skipped some, its votes were
 * evicted, or it has just become a member. A push is lost only if more than f members were
 * interrupted, so the faulty ones alone cause no notice.
 */
@NullMarked
final class PushGaps {
  private final ProgressRule rule;
  private final ClientActions actions;

  /** Members that were interrupted since the last notice. */
  private final Set<Integer> interrupted = new HashSet<>();

  private View view;

  PushGaps(View view, ProgressRule rule, ClientActions actions) {
    this.view = view;
    this.rule = rule;
    this.actions = actions;
  }

  void onInterrupted(int replica) {
    if (view.contains(replica) && interrupted.add(replica)) {
      review();
    }
  }

  /** Only the members of this view count from now on. */
  void enter(View next) {
    interrupted.removeIf(replica -> !next.contains(replica));
    for (View.Member member : next.members()) {
      if (!view.contains(member.replica())) {
        interrupted.add(member.replica());
      }
    }
    view = next;
    review();
  }

  private void review() {
    if (rule.mayHaveMissedPushes(view, interrupted.size())) {
      interrupted.clear();
      actions.pushesMissed();
    }
  }
}
