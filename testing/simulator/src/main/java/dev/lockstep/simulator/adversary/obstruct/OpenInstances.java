package dev.lockstep.simulator.adversary.obstruct;

import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.simulator.adversary.AdversaryContext;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Proposes empty batches and leaves them open, so that reads wait at the read barrier. It answers
 * no read itself, and completes the instances when a client orders something.
 */
@NullMarked
public final class OpenInstances extends Obstructer {
  private enum Way {
    /** Just enough replicas vote, and one of them locks. */
    ONE_LOCKS,

    /** Just enough replicas lock, and lack this leader's ACCEPT. */
    ALL_LOCK,

    /** All decide the second instance, and nobody gets the first. */
    GAP,

    /** All decide the second instance, and too few vote on the first. */
    VOTED_GAP
  }

  private record Kept(int to, Message.ReplicaMessage message) {}

  private final List<Kept> kept = new ArrayList<>();

  /** The first instance that is left open, or 0. */
  private long open;

  private long openedAt;

  public OpenInstances(String name) {
    super(name);
  }

  private Way way() {
    return Way.values()[pick(Way.values().length, 1)];
  }

  @Override
  public void onTimer(AdversaryContext context) {
    boolean completesInTime = chance(30, 2);
    if (!obstructs(context)
        || (completesInTime
            && context.nowMicros() > openedAt + percent(context, 170)
            && open > 0)) {
      complete(context);
    } else if (open == 0 && context.nowMicros() > openedAt + percent(context, 50)) {
      open = context.lastDelivered() + 1;
      openedAt = context.nowMicros();
      askForEmptyBatches(context, way() == Way.GAP || way() == Way.VOTED_GAP ? open + 1 : open);
    }
  }

  /** Only the wrapped core hears that a learner waits. */
  private static void askForEmptyBatches(AdversaryContext context, long upTo) {
    long regency = context.regency();
    context.tellCore(
        context.others().get(0),
        new Message.Status(
            context.view().id(), regency, regency, true, context.lastDelivered(), upTo));
  }

  private void complete(AdversaryContext context) {
    kept.forEach(each -> context.send(each.to(), each.message()));
    kept.clear();
    open = 0;
  }

  @Override
  public void onSend(AdversaryContext context, int to, Message.ReplicaMessage message) {
    if (open > 0 && withholds(context, to, message)) {
      kept.add(new Kept(to, message));
    } else {
      context.send(to, message);
    }
  }

  private boolean withholds(AdversaryContext context, int to, Message.ReplicaMessage message) {
    if (message instanceof Message.Decision decision) {
      return decision.batch().instance() >= open;
    }
    if (!(message instanceof Message.InstanceMessage vote) || vote.instance() < open) {
      return false;
    }
    int rank = justEnough(context, 3).indexOf(to);
    return switch (way()) {
      case GAP -> vote.instance() == open;
      case VOTED_GAP -> vote.instance() == open && (rank < 0 || !(vote instanceof Message.Propose));
      case ALL_LOCK -> rank < 0 || vote instanceof Message.Accept;
      case ONE_LOCKS ->
          rank < 0 || vote instanceof Message.Accept || (vote instanceof Message.Write && rank > 0);
    };
  }

  @Override
  public boolean onClientRequest(AdversaryContext context, Message.ClientRequest request) {
    if (request.request().kind() == Request.Kind.UNORDERED) {
      return !obstructs(context);
    }
    complete(context);
    return true;
  }
}
