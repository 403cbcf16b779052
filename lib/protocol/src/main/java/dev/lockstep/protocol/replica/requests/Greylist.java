package dev.lockstep.protocol.replica.requests;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Reference;
import dev.lockstep.protocol.view.QuorumSystem;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Clients of which each replica may hold other unsigned requests: what they ask for is proposed
 * only when enough replicas vouch for it (RULES 13).
 *
 * <p>A client whose requests were proposed and were not authentic at enough replicas is here for a
 * number of delivered requests, and not for a time, so that an idle group forgives nobody: it may
 * have cost a change of regency. One that sends far more than it may have under way is here while
 * it does: of that, each replica refuses another part. So is one for whose requests this leader's
 * proposals wait more than a small part of the time.
 */
final class Greylist {
  /**
   * Delivered requests for which a client stays greylisted the first time (RULES 13). Some seconds
   * of a small group's work: each greylisting may have cost a regency change, and an honest client
   * loses little by it.
   */
  static final long REQUESTS = 4096;

  /** Each further time it is this many times as long, up to {@link #MOST}. */
  static final long GROWTH = 4;

  private static final long MOST = REQUESTS << 8;

  /** So many refusals, less those that time has made good, and a client is greylisted. */
  static final int REFUSALS = 256;

  /** In this time one refusal is forgotten, in microseconds. */
  static final long FORGOTTEN_MICROS = 31_250;

  /** A client may hold up the group for one part of the time in so many. */
  static final int HELD_UP_PART = 20;

  /** And for so long at once, in microseconds: on busy machines anybody is late now and then. */
  static final long HELD_UP_MICROS = 100_000;

  /** Well over the time between two questions for vouches, in microseconds. */
  static final long PROLONGED_MICROS = 1_000_000;

  /** Nobody is remembered as late for longer, in microseconds. */
  static final long LATE_MICROS_MOST = 30_000_000;

  /**
   * @param until delivered requests at which it ends
   * @param length delivered requests that it lasts
   */
  private record Listed(long until, long length) {}

  private QuorumSystem quorums;

  /** Of each request who complained that it lacks it. */
  private final Map<Digest, Long> complaints = new Remembering<>();

  private final Map<ClientId, Listed> listed = new Remembering<>();

  /** When the last refusal of each client will be forgotten, in microseconds. */
  private final Map<ClientId, Long> refused = new Remembering<>();

  /** When the time for which each client held up the group will be made good, in microseconds. */
  private final Map<ClientId, Long> late = new Remembering<>();

  /** The same for clients that have held it up only once since then. */
  private final Map<ClientId, Long> lateOnce = new Remembering<>();

  private long deliveredRequests;

  Greylist(QuorumSystem quorums) {
    this.quorums = quorums;
  }

  /** Another view is in force: its members' words count. */
  void enter(QuorumSystem next) {
    complaints.replaceAll((digest, members) -> quorums.translated(members, next));
    quorums = next;
  }

  /** Returns true when enough members lack the request that its client was greylisted now. */
  boolean complain(Reference reference, int replica) {
    long mask = complaints.merge(reference.digest(), quorums.bit(replica), (a, b) -> a | b);
    if (!quorums.hasOneCorrect(mask)) {
      return false;
    }
    complaints.remove(reference.digest());
    add(reference.client());
    return true;
  }

  /** The request is done with. */
  void forgetComplaints(Digest digest) {
    if (!complaints.isEmpty()) {
      complaints.remove(digest);
    }
  }

  /** Greylists the client unless it is. */
  void add(ClientId client) {
    Listed before = listed.get(client);
    if (before == null || deliveredRequests >= before.until) {
      long length = before == null ? REQUESTS : Math.min(MOST, before.length * GROWTH);
      listed.put(client, new Listed(deliveredRequests + length, length));
    }
  }

  /**
   * A proposal waited so long for a request of the client. Returns true if it is greylisted for
   * that from now on. The first time may be the pause of a machine, and counts only with the next.
   */
  boolean heldUp(ClientId client, long micros, long nowMicros) {
    boolean was = isLate(client, nowMicros);
    long owedUntil = Math.max(late.getOrDefault(client, 0L), lateOnce.getOrDefault(client, 0L));
    long madeGood = Math.max(nowMicros, owedUntil) + HELD_UP_PART * micros;
    (owedUntil > nowMicros ? late : lateOnce)
        .put(client, Math.min(madeGood, nowMicros + LATE_MICROS_MOST));
    return !was && isLate(client, nowMicros);
  }

  /**
   * The others still lack what a greylisted client has given to this replica, so it stays: else
   * that would be proposed when it is forgiven.
   */
  void prolong(ClientId client, long nowMicros) {
    late.merge(client, nowMicros + HELD_UP_PART * HELD_UP_MICROS + PROLONGED_MICROS, Math::max);
  }

  private boolean isLate(ClientId client, long nowMicros) {
    return !late.isEmpty()
        && late.getOrDefault(client, 0L) - nowMicros > HELD_UP_PART * HELD_UP_MICROS;
  }

  /** There was no room for a request of the client, or for another session of it. */
  void refused(ClientId client, long nowMicros) {
    long forgotten = Math.max(nowMicros, refused.getOrDefault(client, 0L)) + FORGOTTEN_MICROS;
    refused.put(client, Math.min(forgotten, nowMicros + 2 * REFUSALS * FORGOTTEN_MICROS));
  }

  boolean contains(ClientId client, long nowMicros) {
    Listed known = listed.isEmpty() ? null : listed.get(client);
    return (known != null && deliveredRequests < known.until)
        || isFlooding(client, nowMicros)
        || isLate(client, nowMicros);
  }

  /** Whether the client sends what a correct one cannot: others may be wrong, this is seen here. */
  boolean isFlooding(ClientId client, long nowMicros) {
    return !refused.isEmpty()
        && refused.getOrDefault(client, 0L) - nowMicros >= REFUSALS * FORGOTTEN_MICROS;
  }

  /** Whether no client was ever to be found here. */
  boolean isEmpty() {
    return listed.isEmpty() && refused.isEmpty() && late.isEmpty();
  }

  /** Those that are greylisted now, in the order in which they first were. */
  List<ClientId> clients(long nowMicros) {
    Set<ClientId> known = new LinkedHashSet<>(listed.keySet());
    known.addAll(refused.keySet());
    known.addAll(late.keySet());
    known.removeIf(client -> !contains(client, nowMicros));
    return List.copyOf(known);
  }

  void onDelivered() {
    deliveredRequests++;
  }
}
