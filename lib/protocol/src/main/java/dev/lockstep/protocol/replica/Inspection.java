package dev.lockstep.protocol.replica;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.port.Divergence;
import dev.lockstep.protocol.replica.facts.Peers;
import dev.lockstep.protocol.replica.facts.Slot;
import dev.lockstep.protocol.state.ReplyCache;
import dev.lockstep.protocol.view.View;
import java.util.Map;

/**
 * What can be asked of a replica, on its thread, when it is to be understood or checked: questions
 * that cost more than those of {@link CoreStatus}, or are about somebody else. Changes nothing.
 */
public final class Inspection {
  private final Assembly parts;

  Inspection(Assembly parts) {
    this.parts = parts;
  }

  /**
   * The highest instance that at least one correct other replica had delivered of late, as far as
   * can be told: f others may lie.
   */
  public long highestHeard() {
    return parts.peers.highestHeard();
  }

  /** Whether it lost its votes and still needs the answers of a quorum of the others. */
  public boolean isRecovering() {
    return parts.voice.isLearner();
  }

  /**
   * Whether it lost its votes and the other replica, if it is in reach, does not help it to learn
   * them: then that one has lost its own.
   */
  public boolean isAskingInVain(int other) {
    return parts.recovery.isAsking(other);
  }

  /**
   * Whether the service's state after this instance may be attested to third parties: it is
   * delivered, and rests neither on an unverified transfer nor on the keys of a past view.
   */
  public boolean mayAttest(long instance) {
    return !parts.voice.isHalted() && instance <= parts.log.lastApplied() && parts.voice.mayPush();
  }

  /** The oldest delivered instance that the service has not finished, or 0. */
  public long executing() {
    return parts.executing.size() == 0 ? 0 : parts.log.lastApplied() - parts.executing.size() + 1;
  }

  /** For one of {@link Replica#peers}. */
  public PeerStatus peer(int id) {
    Peers peers = parts.peers;
    return new PeerStatus(
        parts.clock.now() - peers.heardAt(id),
        parts.timeouts.distances().isReachable(id),
        peers.votes(id),
        peers.regency(id),
        peers.lastDelivered(id),
        peers.signals(id));
  }

  /** The view that orders an instance, as far as views are known. */
  public View viewAt(long instance) {
    return parts.views.at(instance);
  }

  /** Where its effects differ from those of the others (RULES 48). The host stores it. */
  public Divergence divergence() {
    return parts.effects.found();
  }

  /** Whether a peer has said, on its latest connection, that its own effects differ. */
  public boolean hasDiverged(int peer) {
    return parts.effects.hasDiverged(peer);
  }

  /** How long this replica waits for a leader now, in microseconds (RULES 36). */
  public long timeoutMicros() {
    return parts.timeouts.current();
  }

  /** Whether every peer that has answered a probe is in the local network (RULES 41). */
  public boolean areAllNear() {
    return parts.timeouts.distances().areAllNear();
  }

  /** Number of requests held on the word of a peer alone. */
  public int sponsoredRequests(int peer) {
    return parts.pool.sponsoredBy(peer);
  }

  /** Digest of the delivered session state, equal at equal {@link Replica#lastDelivered}. */
  public Digest sessionHash() {
    return parts.sessions.hash();
  }

  /** The last executed instance, and a digest of the replies that a checkpoint of it holds. */
  public Map.Entry<Long, Digest> replyHash() {
    ReplyCache replies = parts.held;
    return Map.entry(replies.lastInstance(), Digest.hash(replies.snapshot().array()));
  }

  /** The protocol's part of a checkpoint at the last delivered instance, which must be executed. */
  public Bytes checkpointHead() {
    return parts.protocolState.executed(parts.protocolState.delivered()).get();
  }

  /** Human-readable summary of what this replica waits for, for stall reports. */
  public String describe() {
    StringBuilder out = new StringBuilder();
    out.append("replica ").append(parts.self).append(": last ").append(parts.log.last());
    out.append(", ").append(parts.stops.describe()).append(parts.syncLeader.describe());
    out.append(", ").append(parts.recovery.describe()).append(parts.transfer.describe());
    out.append(", pending ")
        .append(parts.pool.pendingCount())
        .append(' ')
        .append(parts.pool.describe());
    for (Slot slot : parts.window.slots()) {
      out.append("\n    instance ").append(slot.instance).append(": proposal ");
      out.append(slot.proposal == null ? "none" : slot.proposal.batch());
      out.append(", voted in ").append(slot.consensus.votedIn());
      out.append(", decided ").append(slot.consensus.decision() != null);
      out.append(", values ").append(slot.values.keySet());
      for (Batch value : slot.values.values()) {
        out.append(", lacking ").append(parts.pool.lacking(value, true).size());
      }
    }
    return out.toString();
  }

  /** The newest view that is certified here. No unverified state has a say in it. */
  public View certifiedView() {
    return parts.views.certified();
  }

  /** The highest instance of a peer's ACCEPT that has arrived since the start, or 0. */
  public long highestVoteOf(int peer) {
    return parts.oldCopies.highestVoteOf(peer);
  }
}
