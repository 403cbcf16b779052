package dev.lockstep.protocol.replica.requests;

import dev.lockstep.protocol.view.Limits;

/**
 * How many requests one client or one peer can make this replica hold.
 *
 * @param clientRequests pending requests of one client identity, and commands in its reads
 * @param clientBytes bytes of pending requests of one client identity
 * @param peerRequests requests held on the word of one peer only
 * @param peerBytes bytes of requests held on the word of one peer only
 */
public record RequestBudgets(
    int clientRequests, long clientBytes, int peerRequests, long peerBytes) {

  /**
   * A replica holds what the client has under way and what others have delivered and it has not: so
   * many times the former there is room for.
   */
  private static final int ROOM = 4;

  /**
   * Budgets in which a correct client always has room: it keeps to the limits, and has at most one
   * OPEN and one CLOSE for each session besides.
   */
  public static RequestBudgets of(Limits limits, int peerRequests, long peerBytes) {
    return new RequestBudgets(
        ROOM * limits.clientInFlight() + 2 * limits.sessionsPerClient(),
        ROOM * limits.clientInFlightBytes(),
        peerRequests,
        peerBytes);
  }

  /** What the pending requests of all clients together may take, with what holding them costs. */
  public long totalBytes() {
    return 8 * Math.min(clientBytes, Long.MAX_VALUE / 64);
  }

  /** Bytes of pending requests that keep the group busy, so that more need not be read. */
  public long backlogBytes() {
    return totalBytes() / 4;
  }
}
