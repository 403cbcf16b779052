package dev.lockstep.protocol.replica.facts;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.consensus.Consensus;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.Testimony;
import dev.lockstep.protocol.view.QuorumSystem;
import dev.lockstep.protocol.view.View;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/** What a replica holds of one instance that it has not delivered. */
public final class Slot {
  public final long instance;

  /** The view that orders the instance, and its quorums: positions of members are of this view. */
  public final View view;

  public final QuorumSystem quorums;

  /** Votes and decision. */
  public final Consensus consensus;

  /** Values by digest: proposed, written, bound or decided here. Few; their bodies are pinned. */
  public final Map<Digest, Batch> values = new LinkedHashMap<>();

  /** What is asked for, so that there can be a vote or a delivery. */
  public final Questions questions = new Questions();

  /** The first PROPOSE of the current regency, or null. */
  public Proposal proposal;

  /** A PROPOSE that came before its time, of the nearest regency only; or null. */
  public Proposal early;

  /** When the current proposal or bound value became known, in microseconds, or -1. */
  public long openSince = -1;

  /** When this replica last cast a first vote here since its start, in microseconds, or -1. */
  public long votedSince = -1;

  /** When this replica last had the first votes that an ACCEPT needs, in microseconds, or -1. */
  public long quorumSince = -1;

  /** When this replica's last ACCEPT was made, in microseconds, or -1. */
  public long acceptedSince = -1;

  /** The last lock that this replica made here since its start, in Byzantine mode. */
  public Testimony.Lock lock = Testimony.Lock.NONE;

  /** Whether its record is as durable as the mode demands. */
  public boolean isLockDurable;

  /** The requests of the decided value, once they were asked for. */
  private Set<Digest> decidedRequests;

  Slot(long instance, View view, QuorumSystem quorums, Instances instances) {
    this.instance = instance;
    this.view = view;
    this.quorums = quorums;
    consensus = instances.open(this);
  }

  /** The decided value if decision and value are here, else null. */
  public Batch decidedValueOrNull() {
    return consensus.decision() == null ? null : values.get(consensus.decision().digest());
  }

  /** Whether the decided value, if it is known, has the request. */
  public boolean hasDecided(Digest request) {
    Batch decided = decidedValueOrNull();
    if (decided == null) {
      return false;
    }
    if (decidedRequests == null) {
      decidedRequests = new HashSet<>(2 * decided.references().size());
      decided.references().forEach(reference -> decidedRequests.add(reference.digest()));
    }
    return decidedRequests.contains(request);
  }
}
