package dev.lockstep.protocol.replica.catchup;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.replica.facts.Peers;
import dev.lockstep.protocol.replica.facts.Slot;
import dev.lockstep.protocol.replica.facts.Timeouts;
import dev.lockstep.protocol.replica.facts.Window;
import dev.lockstep.protocol.replica.kernel.Clock;
import dev.lockstep.protocol.replica.kernel.Outbox;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewHistory;
import dev.lockstep.protocol.view.VoteSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Measures the round trip to each peer (RULES 41), and how long a quorum takes to answer (RULES
 * 36). No leader is involved.
 *
 * <p>The probe asks for a piece of a checkpoint that cannot exist. Replicas of every wire version
 * answer that with an empty piece of the same number. The number is unpredictable, so nobody can
 * answer before the probe has arrived.
 */
@NullMarked
public final class RoundTrips {
  /** The instance that a probe names is at least this. */
  private static final long FIRST_PROBE = 1L << 62;

  private static final int MAX_OPEN_PROBES = 32;

  /** Periods between two probes while instances are fast. */
  static final int IDLE_PERIODS = 10;

  /** A peer that has missed two such probes is unreachable. */
  private static final int UNREACHABLE_PERIODS = 3 * IDLE_PERIODS;

  /**
   * @param absent the peers that fell silent while it was open
   */
  private record Probe(long sentAt, VoteSet members, Set<Integer> answered, Set<Integer> absent) {}

  private final int self;
  private final ViewHistory views;
  private final Clock clock;
  private final Outbox out;
  private final Window window;
  private final Peers peers;
  private final Timeouts timeouts;
  private final Digest entropy;
  private final long periodMicros;

  /** By the instance that they name, the oldest first. */
  private final Map<Long, Probe> open = new LinkedHashMap<>();

  private long sentAt = Long.MIN_VALUE / 2;

  /** When the newest probe that a quorum has answered was sent. */
  private long settledAt = Long.MIN_VALUE;

  /**
   * Creates the prober.
   *
   * @param entropy secret bytes from which the numbers of probes are made
   * @param periodMicros the least time between two probes
   */
  public RoundTrips(
      int self,
      ViewHistory views,
      Clock clock,
      Outbox out,
      Window window,
      Peers peers,
      Timeouts timeouts,
      Digest entropy,
      long periodMicros) {
    this.self = self;
    this.views = views;
    this.clock = clock;
    this.out = out;
    this.window = window;
    this.peers = peers;
    this.timeouts = timeouts;
    this.entropy = entropy;
    this.periodMicros = periodMicros;
  }

  /** Sends a probe if one is due. To be called about once per period. */
  public void onTime() {
    probeIfDue();
    for (View.Member member : views.acting().members()) {
      if (member.replica() != self && peers.hasFallenSilent(member.replica())) {
        open.values().forEach(probe -> probe.absent().add(member.replica()));
      }
    }
  }

  private void probeIfDue() {
    long now = clock.now();
    if (now - sentAt < periodMicros || (now - sentAt < IDLE_PERIODS * periodMicros && !isSlow())) {
      return;
    }
    sentAt = now;
    if (open.size() == MAX_OPEN_PROBES) {
      open.remove(open.keySet().iterator().next());
    }
    long nonce = new Encoder(64).label("LOCKSTEP-PROBE").digest(entropy).i64(now).hash().a();
    long instance = FIRST_PROBE + (nonce >>> 3);
    VoteSet members = views.inForce().none();
    members.add(self);
    open.put(instance, new Probe(now, members, new HashSet<>(), new HashSet<>()));
    out.broadcast(new Message.FetchPiece(instance, 0));
    review();
  }

  private boolean isSlow() {
    return views.acting().byzantine() && timeouts.needsRoundTrip(oldestLockMicros());
  }

  private long oldestLockMicros() {
    long oldest = 0;
    for (Slot slot : window.slots()) {
      if (slot.acceptedSince >= 0) {
        oldest = Math.max(oldest, clock.now() - slot.acceptedSince);
      }
    }
    return oldest;
  }

  /** Takes the piece if it answers a probe. */
  public void onPiece(int from, Message.Piece piece) {
    Probe probe = open.get(piece.instance());
    if (probe == null || !probe.answered().add(from)) {
      return;
    }
    long micros = clock.now() - probe.sentAt();
    out.roundTrip(from, micros);
    if (!probe.absent().contains(from)) {
      timeouts.distances().onSample(from, micros, clock.now());
      review();
    }
    probe.members().add(from);
    // A late quorum for an older probe would say nothing about the network.
    if (probe.sentAt() > settledAt && probe.members().isVoteQuorum()) {
      settledAt = probe.sentAt();
      timeouts.onRoundTrip(micros);
    }
  }

  /** Probes that waited for the new channel must not count as distance. */
  public void onReconnect(int peer) {
    open.values().forEach(probe -> probe.answered().add(peer));
    timeouts.distances().forget(peer);
  }

  private void review() {
    timeouts
        .distances()
        .review(views.acting(), self, clock.now() - UNREACHABLE_PERIODS * periodMicros);
  }
}
