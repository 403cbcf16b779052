package dev.lockstep.simulator.check;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.TentativeReply;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.view.Policy;
import dev.lockstep.simulator.Observer;
import dev.lockstep.simulator.Sighting;
import dev.lockstep.simulator.Violation;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * I18: a tentative reply rests on durable locks of its regency, on its instance and on every
 * undelivered one before it, and on no older regency than its sender has promised. Its view allows
 * it, and no other is pending. The checker also knows which requests such replies have bound.
 */
@NullMarked
final class TentativeChecker implements Observer {
  private record Round(int view, long regency, long instance, Digest result) {}

  private static final class Known {
    /** The regency of the durable lock, by instance. */
    final Map<Long, Long> locks = new HashMap<>();

    final TreeMap<Long, Record.Locked> unconfirmed = new TreeMap<>();
    long promised;
    long delivered;

    /** The newest view that it knows. */
    int view;
  }

  private final Set<Integer> byzantine;
  private final Map<Integer, Known> replicas = new HashMap<>();
  private final Map<Integer, Group> groups = new HashMap<>();

  /** By request: the correct replicas that have answered it tentatively. */
  private final Map<Digest, Map<Round, Long>> answered = new HashMap<>();

  TentativeChecker(CheckContext context) {
    byzantine = context.byzantine();
    groups.put(context.view().id(), new Group(context.view(), byzantine));
  }

  @Override
  public void saw(long now, Sighting sighting) {
    if (sighting instanceof Sighting.Started seen) {
      replicas.put(seen.replica(), new Known());
      of(seen.replica()).delivered =
          seen.state().checkpoint() == null ? 0 : seen.state().checkpoint().instance();
    } else if (sighting instanceof Sighting.Proved seen) {
      of(seen.replica()).delivered = seen.instance();
    } else if (sighting instanceof Sighting.Delivered seen) {
      of(seen.replica()).delivered = seen.delivery().instance();
    } else if (sighting instanceof Sighting.Persisting seen) {
      persisting(of(seen.replica()), seen.ticket(), seen.record());
    } else if (sighting instanceof Sighting.Persisted seen) {
      Known known = of(seen.replica());
      Map<Long, Record.Locked> durable = known.unconfirmed.headMap(seen.ticket(), true);
      durable.values().forEach(lock -> known.locks.put(lock.instance(), lock.regency()));
      durable.clear();
    } else if (sighting instanceof Sighting.ViewKnown seen) {
      groups.putIfAbsent(seen.view().id(), new Group(seen.view(), byzantine));
      of(seen.replica()).view = seen.view().id();
    } else if (sighting instanceof Sighting.Replied seen
        && seen.message() instanceof TentativeReply reply) {
      replied(seen.replica(), reply.regency(), reply.reply());
    }
  }

  private Known of(int replica) {
    return replicas.computeIfAbsent(replica, any -> new Known());
  }

  private static void persisting(Known known, long ticket, Record record) {
    if (record instanceof Record.Locked lock) {
      known.unconfirmed.put(ticket, lock);
    } else if (record instanceof Record.Promised promise) {
      known.promised = Math.max(known.promised, promise.regency());
    }
  }

  private void replied(int replica, long regency, Message.Reply reply) {
    Known known = of(replica);
    Policy policy = Objects.requireNonNull(groups.get(reply.view())).view().limits().policy();
    if (known.view > reply.view() || policy.replies() != Policy.Replies.TENTATIVE) {
      throw new Violation(
          "I18",
          "replica %d answers tentatively in view %d, which forbids that or has a successor"
              .formatted(replica, reply.view()));
    }
    for (long t = known.delivered + 1; t <= reply.instance(); t++) {
      if (known.locks.getOrDefault(t, -1L) != regency || known.promised > regency) {
        throw new Violation(
            "I18",
            "replica %d answers instance %d tentatively in regency %d, but has promised %d, and its durable lock on %d is of regency %s"
                .formatted(
                    replica, reply.instance(), regency, known.promised, t, known.locks.get(t)));
      }
    }
    answered
        .computeIfAbsent(reply.requestDigest(), any -> new HashMap<>())
        .merge(
            new Round(reply.view(), regency, reply.instance(), reply.resultDigest()),
            1L << replica,
            (one, other) -> one | other);
  }

  /**
   * Whether a quorum, with all Byzantine replicas, has answered the request alike in one regency.
   */
  boolean isBound(Digest request) {
    return answered.getOrDefault(request, Map.of()).entrySet().stream()
        .anyMatch(each ->
            Objects.requireNonNull(groups.get(each.getKey().view()))
                .isVoteQuorumWithByzantine(each.getValue()));
  }
}
