package dev.lockstep.simulator.run;

import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Testimony;
import dev.lockstep.protocol.view.QuorumRule;
import dev.lockstep.protocol.view.QuorumSystem;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.VoteSet;
import dev.lockstep.simulator.SimCrypto;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;

/**
 * One episode of lost messages around a change of the group. A quorum of the old view stays behind
 * while the others reach the new view, so the two sides begin the next regency with different ideas
 * of who its members and its leader are.
 */
@NullMarked
final class ChangeSplit {
  /** Replicas that do not go with their side. */
  private static final int STRAY_PERCENT = 8;

  private static final int RARELY_PERCENT = 10;
  private static final int MOSTLY_PERCENT = 75;

  private final long regency;
  private final long firstInstance;
  private final long untilMicros;
  private final long salt;

  /** The replicas that stay behind. */
  private final VoteSet behind;

  /** By replica, the last instance whose decision it hears of. */
  private final long[] lastDecision;

  /** By replica, whether it gets the proposals of the new view. */
  private final boolean[] hearsNewView;

  /**
   * Draws an episode.
   *
   * @param next the view that the proposed change would make of {@code view}
   */
  ChangeSplit(View view, View next, int replicas, long untilMicros, SplittableRandom random) {
    this.untilMicros = untilMicros;
    regency = next.regencyBase();
    firstInstance = next.firstInstance();
    salt = random.nextLong();
    long change = firstInstance - view.window();
    // Those behind stop before the change, or between the change and the end of the old view.
    boolean unaware = view.window() == 1 || random.nextInt(3) == 0;
    long stop = unaware ? change - 1 : random.nextLong(change, firstInstance - 1);
    List<Integer> ahead =
        List.of(next.leader(regency), unaware ? view.leader(regency) : next.leader(regency + 1));
    behind = quorumWithout(ahead, view, random);
    lastDecision = new long[replicas];
    hearsNewView = new boolean[replicas];
    for (int id = 0; id < replicas; id++) {
      lastDecision[id] = behind.contains(id) ? stop : firstInstance - random.nextInt(2);
      if (random.nextInt(100) < STRAY_PERCENT) {
        lastDecision[id] = random.nextLong(change - 1, firstInstance + 1);
      }
      // Either those ahead may decide there, or votes there are few and far between.
      int percent = unaware ? (behind.contains(id) ? RARELY_PERCENT : MOSTLY_PERCENT) : 30;
      hearsNewView[id] = random.nextInt(100) < percent;
    }
  }

  /** The fewest members in a random order that are a quorum, or all that are left. */
  private static VoteSet quorumWithout(List<Integer> ahead, View view, SplittableRandom random) {
    List<Integer> rest = new ArrayList<>(view.leaderOrder());
    rest.removeAll(ahead);
    VoteSet chosen = new QuorumSystem(view, QuorumRule.STANDARD).none();
    while (!rest.isEmpty() && !chosen.isVoteQuorum()) {
      chosen.add(rest.remove(random.nextInt(rest.size())));
    }
    return chosen;
  }

  boolean isOver(long nowMicros) {
    return nowMicros >= untilMicros;
  }

  /** Whether this message between two replicas is lost. */
  boolean loses(int from, int to, Message message) {
    boolean across = behind.contains(from) != behind.contains(to);
    if (message instanceof Message.Propose propose) {
      return propose.regency() == regency
          && propose.instance() >= firstInstance
          && !hearsNewView[to];
    } else if (message instanceof Message.Accept accept) {
      return accept.regency() == regency && accept.instance() > lastDecision[to];
    } else if (message instanceof Message.Decision decision) {
      return decision.certificate().regency() == regency
          && decision.batch().instance() > lastDecision[to];
    } else if (message instanceof Message.StopData data) {
      // A starter behind rarely hears of the progress of others, one ahead rarely of their votes.
      Testimony core = data.testimony().core();
      boolean telling =
          behind.contains(to)
              ? across
              : core.open().stream().anyMatch(open -> open.instance() >= firstInstance);
      return isLost(telling, 1, core.regency(), from, to);
    } else if (message instanceof Message.Sync sync) {
      return isLost(across, 2, sync.regency(), from, to);
    }
    boolean ofViews = message instanceof Message.Certify || message instanceof Message.Views;
    return ofViews && isLost(across, 3, 0, from, to);
  }

  /** The same for every repetition of a message. */
  private boolean isLost(boolean mostly, int kind, long inRegency, int from, int to) {
    long hash = SimCrypto.mix(SimCrypto.mix(salt + kind, inRegency), 64L * from + to);
    return Math.floorMod(hash, 100L) < (mostly ? MOSTLY_PERCENT : RARELY_PERCENT);
  }
}
