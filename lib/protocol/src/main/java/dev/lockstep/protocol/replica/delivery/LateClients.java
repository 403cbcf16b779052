package dev.lockstep.protocol.replica.delivery;

import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.replica.facts.Slot;
import dev.lockstep.protocol.replica.kernel.Outbox;
import dev.lockstep.protocol.replica.requests.RequestPool;
import java.util.Set;

/**
 * Holds against a client the time for which an instance waited for its request (RULES 13). How long
 * it waited, and for whose vote, is seen here; that member says whose requests were late. The word
 * of any other does not count: on busy machines a liar would have everybody blamed. Times are in
 * microseconds.
 */
final class LateClients {
  /** The first votes take a way there and one back; a third is for what varies. */
  private static final int ROUNDS = 3;

  /** Instances after which the quickest is forgotten, roughly: wires change too. */
  private static final int QUICKEST_MEMORY = 1024;

  private final RequestPool pool;
  private final Outbox out;

  /** The least time from a proposal to a quorum of first votes. */
  private long quickest = Long.MAX_VALUE;

  LateClients(RequestPool pool, Outbox out) {
    this.pool = pool;
    this.out = out;
  }

  /**
   * The instance is about to be delivered.
   *
   * @param reach 0 in a local network
   * @param ownDelay by how much this replica has lately been late itself
   */
  void onDecided(Slot slot, long now, long reach, long ownDelay) {
    if (slot.proposal == null || slot.quorumSince < slot.proposal.since) {
      return;
    }
    long first = slot.quorumSince - slot.proposal.since;
    quickest = first < quickest ? first : quickest + (first - quickest) / QUICKEST_MEMORY;
    // The quickest tells of long wires, the second votes and its own delay of busy machines.
    long round =
        Math.max(
            quickest,
            Math.max(
                slot.acceptedSince < slot.quorumSince ? 0 : now - slot.acceptedSince, ownDelay));
    long heldUp = first - (reach > 0 ? round + reach : ROUNDS * round);
    if (heldUp <= 0) {
      return;
    }
    Set<ClientId> clients = slot.proposal.late.getOrDefault(slot.proposal.awaited, Set.of());
    for (ClientId client : clients) {
      // They share the time: when many are late at once, the member is more likely the cause.
      if (pool.greylisting().heldUp(client, heldUp / clients.size(), now)) {
        out.count(Event.LATE_CLIENT);
      }
    }
  }
}
