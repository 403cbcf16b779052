package dev.lockstep.simulator.check;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.LeasedReply;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.TentativeReply;
import dev.lockstep.protocol.view.LeasePolicy;
import dev.lockstep.protocol.view.Policy;
import dev.lockstep.simulator.Observer;
import dev.lockstep.simulator.Sighting;
import dev.lockstep.simulator.Violation;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * I20: a correct client accepts a result only from replies that are enough in their view. Too few
 * replies are usually right as well, so the result alone rarely shows a miscount.
 */
@NullMarked
final class AnswerChecker implements Observer {
  /** Stands for the regency of replies that are not tentative. */
  private static final long FINAL = -1;

  /** The same for leased replies. */
  private static final long LEASED = -2;

  private record Answer(ClientId client, int view, Digest request, Digest result) {
    static Answer of(ClientId client, Message.Reply reply) {
      return new Answer(client, reply.view(), reply.requestDigest(), reply.resultDigest());
    }
  }

  private final Set<Integer> byzantine;
  private final Map<Integer, Group> groups = new HashMap<>();

  /** The replicas that gave each answer, by regency. */
  private final Map<Answer, Map<Long, Long>> heard = new HashMap<>();

  AnswerChecker(CheckContext context) {
    byzantine = context.byzantine();
    groups.put(context.view().id(), new Group(context.view(), byzantine));
  }

  @Override
  public void saw(long now, Sighting sighting) {
    if (sighting instanceof Sighting.Followed seen) {
      groups.putIfAbsent(seen.view().id(), new Group(seen.view(), byzantine));
    } else if (sighting instanceof Sighting.Heard seen) {
      if (seen.message() instanceof Message.Reply reply) {
        add(seen, reply, FINAL);
      } else if (seen.message() instanceof LeasedReply leased) {
        add(seen, leased.reply(), LEASED);
      } else if (seen.message() instanceof TentativeReply tentative) {
        add(seen, tentative.reply(), Math.max(0, tentative.regency()));
      }
    } else if (sighting instanceof Sighting.Completed seen && !isEnough(seen)) {
      throw new Violation("I20", seen.client() + " accepts " + seen.reply() + " from too few");
    }
  }

  private void add(Sighting.Heard seen, Message.Reply reply, long regency) {
    heard
        .computeIfAbsent(Answer.of(seen.client(), reply), any -> new HashMap<>())
        .merge(regency, 1L << seen.replica(), (one, other) -> one | other);
  }

  private boolean isEnough(Sighting.Completed seen) {
    Group group = Objects.requireNonNull(groups.get(seen.reply().view()));
    Map<Long, Long> replies = heard.getOrDefault(Answer.of(seen.client(), seen.reply()), Map.of());
    long certain = replies.getOrDefault(FINAL, 0L) | replies.getOrDefault(LEASED, 0L);
    boolean isRead = seen.reply().session() == 0;
    Policy.Replies policy = group.view().limits().policy().replies();
    if (isRead && LeasePolicy.of(group.view()) > 0 && replies.containsKey(LEASED)) {
      return true;
    }
    if (isRead || policy == Policy.Replies.QUORUM) {
      return group.isVoteQuorum(certain);
    }
    return group.hasOneCorrect(certain)
        || (policy == Policy.Replies.TENTATIVE
            && replies.values().stream().anyMatch(some -> group.isVoteQuorum(some | certain)));
  }
}
