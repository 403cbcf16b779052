package dev.lockstep.simulator.check;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.view.Limits;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** An ordered request of a correct client that waits, and how many timeouts it may (RULES 36). */
@NullMarked
final class RequestWait {
  /** Two timeouts, two extensions, one more for vouches, and one for the change of leader. */
  static final int PER_WAIT = 6;

  /** How often later requests of the same client may restart the wait, the last time in part. */
  private static final int RESTARTS = 5;

  private static final double PORTIONS_PER_BATCH = 16;

  final Request request;
  final double since;

  /** The client's requests that were waiting when this one was sent. */
  private final Set<Digest> earlier;

  private final Map<ClientId, Double> othersWork = new HashMap<>();
  private double earlierWork;
  private double laterWork;

  RequestWait(Request request, double since, Set<Digest> earlier) {
    this.request = request;
    this.since = since;
    this.earlier = earlier;
  }

  /** Another request was delivered. */
  void onDelivered(Request other, Limits limits) {
    double share =
        Math.max(
            1.0 / limits.batchRequests(),
            Math.max(
                (double) other.commands() / limits.batchCommands(),
                (double) other.operation().length() / limits.batchBytes()));
    double portions = Math.min(1, PORTIONS_PER_BATCH * share);
    if (!other.client().equals(request.client())) {
      othersWork.merge(other.client(), portions, Double::sum);
    } else if (earlier.contains(other.digest())) {
      earlierWork += portions;
    } else {
      laterWork += portions;
    }
  }

  /** The client may be in a wait already, and begins another after each portion of its own. */
  double allowed() {
    double waits =
        (earlier.isEmpty() ? 1 : 2) + Math.floor(earlierWork + Math.min(RESTARTS, laterWork));
    return PER_WAIT * waits
        + othersWork.values().stream().mapToDouble(work -> Math.min(waits, work)).sum();
  }
}
