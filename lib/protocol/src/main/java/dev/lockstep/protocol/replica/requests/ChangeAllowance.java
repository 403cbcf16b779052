package dev.lockstep.protocol.replica.requests;

import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.state.Sessions;
import dev.lockstep.protocol.state.Standing;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Limits the RECONFIGUREs that a client has pending (RULES 32), because each costs every replica a
 * signature check. A change that the managers signed is exempt, whoever shares its identity.
 */
@NullMarked
public final class ChangeAllowance {
  static final int PENDING = 4;

  private final RequestPool pool;
  private final Sessions sessions;
  private final Predicate<Request> hasPriority;

  /**
   * Creates the allowance.
   *
   * @param hasPriority whether a RECONFIGURE is a change that the group would accept
   */
  public ChangeAllowance(RequestPool pool, Sessions sessions, Predicate<Request> hasPriority) {
    this.pool = pool;
    this.sessions = sessions;
    this.hasPriority = hasPriority;
  }

  /** Whether the request may be offered to the pool. If not, it counts against its client. */
  public boolean admits(Request request, long nowMicros) {
    if (request.kind() != Request.Kind.RECONFIGURE
        || !isExcess(request)
        || hasPriority.test(request)) {
      return true;
    }
    pool.turnAway(request, nowMicros);
    return false;
  }

  /** A request that is next in its session has more room, or its successors could shut it out. */
  private boolean isExcess(Request request) {
    ClientQueue queue = pool.pending.queueOrNull(request.client());
    Standing standing = sessions.standing(request);
    return queue != null
        && queue.reconfigurations() >= (standing == Standing.NEXT ? 2 * PENDING : PENDING)
        && !standing.isOver()
        && !pool.isPending(request.digest());
  }
}
