package dev.lockstep.protocol.replica.checkpoint;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.replica.facts.DecisionLog;
import dev.lockstep.protocol.replica.facts.Peers;
import dev.lockstep.protocol.replica.kernel.Clock;
import dev.lockstep.protocol.view.PeerTable;
import dev.lockstep.protocol.view.ViewHistory;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Checkpoints outside the schedule (RULES 51). The host asks for one to replace damaged files, to
 * free space or for a backup. A peer asks for the hash of one, which is not kept. On the core's
 * thread.
 */
@NullMarked
public final class ExtraCheckpoints {
  /** Hashes that one peer gets between two turns of the schedule, or in {@link #RENEWAL_MICROS}. */
  private static final int ALLOWANCE = 3;

  private static final long RENEWAL_MICROS = 600_000_000;

  private static final class Asker {
    long instance;
    @Nullable Digest hash;
    int spent;
    long spentAt;
  }

  private final Checkpoints checkpoints;
  private final DecisionLog log;
  private final Peers peers;
  private final Clock clock;
  private final PeerTable<Asker> askers;

  /** The first instance at which one is to be kept. */
  private long wanted = Long.MAX_VALUE;

  /** Whether that one stands for a turn of the schedule. */
  private boolean isOwed;

  ExtraCheckpoints(
      Checkpoints checkpoints, ViewHistory views, DecisionLog log, Peers peers, Clock clock) {
    this.checkpoints = checkpoints;
    this.log = log;
    this.peers = peers;
    this.clock = clock;
    askers = views.perPeer(id -> new Asker());
  }

  /**
   * Takes one at this instance, or as soon as possible after it. An idle group orders empty
   * batches.
   */
  public void takeFrom(long instance) {
    if (checkpoints.areTaken()) {
      wanted = instance;
      peers.awaitInstance(Math.max(instance, log.last() + 1));
    }
  }

  /** Whether one is wanted or being written. */
  public boolean isBusy() {
    return wanted != Long.MAX_VALUE || checkpoints.isTaking();
  }

  /**
   * A peer asks for the hash of the state after an instance, in place of its earlier wish.
   *
   * @return whether the hash may still come
   */
  public boolean hashFor(int peer, long instance) {
    Asker asker = askers.of(peer);
    if (instance <= log.last() || instance < log.lastApplied()) {
      return checkpoints.isTaking(instance);
    }
    if (clock.now() - asker.spentAt > RENEWAL_MICROS) {
      asker.spent = 0;
    }
    if (asker.spent == ALLOWANCE || !checkpoints.areTaken()) {
      return false;
    }
    asker.instance = instance;
    asker.hash = null;
    return true;
  }

  /** The hash of this replica's verified state after an instance, if it has one. */
  public @Nullable Digest hashAt(long instance) {
    for (int i = 0; i < askers.size(); i++) {
      if (askers.at(i).instance == instance && askers.at(i).hash != null) {
        return askers.at(i).hash;
      }
    }
    KeptCheckpoint kept = checkpoints.keptOrNull(instance);
    return kept == null ? null : kept.hash;
  }

  /**
   * Keeps a checkpoint and the log after it for a while, as for a peer that fetches it. Returns
   * whether it is kept.
   */
  public boolean pin(long instance) {
    KeptCheckpoint kept = checkpoints.keptOrNull(instance);
    if (kept != null) {
      checkpoints.onAsked(kept);
    }
    return kept != null;
  }

  boolean isWanted(long instance) {
    return isOwed || instance >= wanted;
  }

  boolean isAskedFor(long instance) {
    for (int i = 0; i < askers.size(); i++) {
      if (askers.at(i).instance == instance && askers.at(i).spent < ALLOWANCE) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether a peer has asked for this instance, and charges those that have. */
  boolean charge(long instance) {
    boolean isAsked = false;
    for (int i = 0; i < askers.size(); i++) {
      Asker asker = askers.at(i);
      if (asker.instance == instance && asker.spent < ALLOWANCE) {
        asker.spent++;
        asker.spentAt = clock.now();
        isAsked = true;
      }
    }
    return isAsked;
  }

  /** A hash for a peer was in the way of this replica's turn. */
  void onMissedTurn() {
    isOwed = true;
  }

  /** One that will be kept is begun. */
  void onBegun(long instance, boolean isOnSchedule) {
    isOwed = false;
    wanted = instance >= wanted ? Long.MAX_VALUE : wanted;
    // A late turn renews nothing, or a peer could displace every turn that a transfer waits for.
    if (isOnSchedule) {
      askers.forEachState(asker -> asker.spent = 0);
    }
  }

  void onHashed(long instance, Digest hash) {
    askers.forEachState(asker -> asker.hash = asker.instance == instance ? hash : asker.hash);
    if (wanted <= log.last()) {
      takeFrom(wanted);
    }
  }
}
