package dev.lockstep.protocol.replica.facts;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.Claim;
import dev.lockstep.protocol.view.ViewHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * How often each other replica lost its votes, as far as this replica acknowledged it (RULES 27).
 * What a replica stated in a lower incarnation does not count beside a STOPDATA that names the
 * higher one: it has forgotten it itself.
 */
public final class Incarnations {
  /** What one replica claimed last. */
  private static final class Known {
    /** On the disk, so acknowledged; null before the first loss. Its incarnation never descends. */
    Claim acknowledged;

    /** The highest that was handed to the disk; at least the acknowledged one. */
    long begun;
  }

  private final ViewHistory views;

  /**
   * By replica. Also of those that are no peers yet: a start finds claims before it finds the views
   * that name the claimants. Only genuine claims get here, so there are few.
   */
  private final TreeMap<Integer, Known> replicas = new TreeMap<>();

  public Incarnations(ViewHistory views) {
    this.views = views;
  }

  /** The highest incarnation of the replica that this one acknowledged; 0 of a stranger. */
  public long of(int replica) {
    Known known = replicas.get(replica);
    return known == null || known.acknowledged == null ? 0 : known.acknowledged.incarnation();
  }

  /** The claimant's signature of {@link #of}; empty for 0. */
  public Bytes signatureOf(int replica) {
    return of(replica) == 0 ? Bytes.EMPTY : replicas.get(replica).acknowledged.signature();
  }

  /** All that this replica acknowledged of its peers but the given one, ascending by replica. */
  public List<Claim> acknowledgedBut(int replica) {
    List<Claim> claims = new ArrayList<>();
    for (int id : views.peers()) {
      if (id != replica && of(id) > 0) {
        claims.add(replicas.get(id).acknowledged);
      }
    }
    return claims;
  }

  /** Whether this very claim is acknowledged here, so that it needs no second check. */
  public boolean isAcknowledged(Claim claim) {
    Known known = replicas.get(claim.replica());
    return known != null && claim.equals(known.acknowledged);
  }

  /** Whether this incarnation or a higher one was handed to the disk. */
  public boolean isBegun(int replica, long incarnation) {
    Known known = replicas.get(replica);
    return known != null && incarnation <= known.begun;
  }

  /**
   * The claim is about to be written; acknowledged once that is durable.
   *
   * @return false if it or a higher one was written before
   */
  public boolean begin(Claim claim) {
    Known known = replicas.computeIfAbsent(claim.replica(), any -> new Known());
    if (claim.incarnation() <= known.begun) {
      return false;
    }
    known.begun = claim.incarnation();
    return true;
  }

  /** The claim is durable. */
  public void acknowledge(Claim claim) {
    Known known = replicas.computeIfAbsent(claim.replica(), any -> new Known());
    if (claim.incarnation() > of(claim.replica())) {
      known.acknowledged = claim;
      known.begun = Math.max(known.begun, claim.incarnation());
    }
  }
}
