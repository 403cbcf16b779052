package dev.lockstep.protocol.replica.facts;

import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Signals;
import dev.lockstep.protocol.replica.kernel.Clock;
import dev.lockstep.protocol.rules.ProgressRule;
import dev.lockstep.protocol.view.Genesis;
import dev.lockstep.protocol.view.PeerTable;
import dev.lockstep.protocol.view.ViewHistory;
import dev.lockstep.protocol.view.VoteSet;

/** What the other replicas last said of themselves in STATUS. All of it may be a lie. */
public final class Peers {
  /** STATUS older than this many periods says nothing about the present. */
  public static final int FRESH_PERIODS = 5;

  /** In place of a replica's id. */
  public static final int NOBODY = -1;

  private static final long UNHEARD = Long.MIN_VALUE / 2;

  private static final class Peer {
    /** The last instance that it has delivered. */
    long lastDelivered;

    /** The newest view that it can show to be in force. */
    int view;

    /** The instance that it must see to become a full member, or 0. */
    long learnUntil;

    /** What it heard of such a wish from a learner that may not reach this replica, or 0. */
    long othersLearnUntil;

    /** The leader to which it has no link; negative for none. */
    long lostLeader = NOBODY;

    long regency;

    /** See {@link Signals}. */
    long signals;

    /** How many of its ACCEPTs have arrived, in time or not. */
    long votes;

    /** When it said so, in microseconds. */
    long heardAt = UNHEARD;
  }

  private final int self;
  private final Genesis genesis;
  private final ViewHistory views;
  private final DecisionLog log;
  private final Clock clock;
  private final ProgressRule rule;
  private final long freshMicros;
  private final PeerTable<Peer> peers;

  /** Last delivery, or when a learner was first heard of after none was; in microseconds. */
  private long waitingSince;

  private int lostLeader = NOBODY;
  private long ownSignals;

  /** The instance whose delivery confirms what this replica replayed of past views (RULES 35). */
  private long confirming;

  /** The instance of a checkpoint outside the schedule (RULES 51). */
  private long awaited;

  /** The instance that gives waiting reads a newer time (RULES 56). */
  private long refreshing;

  /**
   * @param statusPeriodMicros how often STATUS is sent
   */
  public Peers(
      int self,
      Genesis genesis,
      ViewHistory views,
      DecisionLog log,
      Clock clock,
      ProgressRule rule,
      long statusPeriodMicros) {
    this.self = self;
    this.genesis = genesis;
    this.views = views;
    this.log = log;
    this.clock = clock;
    this.rule = rule;
    freshMicros = FRESH_PERIODS * statusPeriodMicros;
    peers = views.perPeer(id -> new Peer());
  }

  /** A peer speaks of itself. */
  public void onStatus(int from, Message.Status status) {
    Peer peer = peers.of(from);
    boolean waitBegins =
        peer.heardAt == UNHEARD
            || !rule.isAwaitingInstances(highestWish() > 0, views.pendingOrNull() != null);
    peer.lastDelivered = status.lastDelivered();
    peer.view = status.view();
    peer.regency = status.regency();
    peer.signals = Signals.of(status);
    boolean removed = views.isRemoved(from);
    peer.learnUntil = removed ? 0 : Math.max(0, status.learnUntil());
    peer.othersLearnUntil = removed ? 0 : Math.max(0, status.othersLearnUntil());
    peer.lostLeader = removed ? NOBODY : Signals.lostLeaderOf(status);
    peer.heardAt = clock.now();
    if (waitBegins) {
      waitingSince = clock.now();
    }
  }

  /** This replica asks for empty batches up to the instance, as if for a learner. */
  public void awaitConfirmation(long instance) {
    confirming = instance;
    waitingSince = clock.now();
  }

  /** The same for a checkpoint, which may be further ahead. */
  public void awaitInstance(long instance) {
    beginWait();
    awaited = instance;
  }

  /** The same for reads that need a newer time. */
  public void awaitNewerTime(long instance) {
    beginWait();
    refreshing = Math.max(refreshing, instance);
  }

  private void beginWait() {
    if (highestWish() == 0 && views.pendingOrNull() == null) {
      waitingSince = clock.now();
    }
  }

  /** Something was delivered: nobody waits in vain. */
  public void learnersWaitAnew() {
    waitingSince = clock.now();
  }

  // -------- how far they are

  /** Whether the peer spoke of late. */
  public boolean isFresh(int replica) {
    return isFresh(peers.of(replica));
  }

  /** Whether the peer has spoken, but not of late. */
  public boolean hasFallenSilent(int replica) {
    return peers.of(replica).heardAt != UNHEARD && !isFresh(replica);
  }

  private boolean isFresh(Peer peer) {
    return clock.now() - peer.heardAt <= freshMicros;
  }

  /** Id of the newest view that the peer knows to be in force, by its word, however old. */
  public int viewOf(int replica) {
    return peers.of(replica).view;
  }

  /** The last instance that the peer has delivered, by its word, however old. */
  public long lastDelivered(int replica) {
    return peers.of(replica).lastDelivered;
  }

  /**
   * The highest instance that at least one correct other replica had delivered of late, as far as
   * can be told: f others may lie.
   */
  public long highestHeard() {
    return views
        .inForce()
        .reachedByOneCorrect(id -> {
          Peer peer = peers.of(id);
          return isFresh(peer) ? peer.lastDelivered : 0;
        });
  }

  /** Whether enough others are so far ahead that this replica's own complaints mean nothing. */
  public boolean isLagging() {
    VoteSet ahead = views.installing().none();
    for (int i = 0; i < peers.size(); i++) {
      Peer peer = peers.at(i);
      if (rule.showsLag(isFresh(peer)) && peer.lastDelivered > log.last() + genesis.window()) {
        ahead.add(peers.idAt(i));
      }
    }
    return !ahead.isEmpty() && ahead.hasOneCorrect();
  }

  // -------- how they are

  /** The {@link Signals} of this replica, or those that a peer gave last. */
  public long signals(int replica) {
    return replica == self ? ownSignals : peers.of(replica).signals;
  }

  /** Whether this replica, or a peer that spoke recently, gives any of these signals. */
  public boolean signals(int replica, long any) {
    return (signals(replica) & any) != 0 && (replica == self || isFresh(replica));
  }

  /** Gives or withdraws signals of this replica. */
  public void signal(long signals, boolean isGiven) {
    ownSignals = isGiven ? ownSignals | signals : ownSignals & ~signals;
  }

  /** The regency that the peer has installed, by its word. */
  public long regency(int replica) {
    return peers.of(replica).regency;
  }

  /** When its last STATUS arrived, in microseconds. */
  public long heardAt(int replica) {
    return peers.of(replica).heardAt;
  }

  public void onVote(int from) {
    peers.of(from).votes++;
  }

  public long votes(int replica) {
    return peers.of(replica).votes;
  }

  // -------- who has no link to the leader

  /** The leader to which this replica reports having no link, or {@link #NOBODY}. */
  public int lostLeader() {
    return lostLeader;
  }

  public void setLostLeader(int leader) {
    lostLeader = leader;
  }

  /**
   * That field of this replica's STATUS. It passes wishes on to the leader, so it is free while
   * there is no link to the leader, and then names that leader.
   */
  public long othersLearnUntil() {
    return lostLeader == NOBODY ? highestWish() : Signals.lost(lostLeader);
  }

  /** The other members that have recently reported having no link to this leader. */
  public VoteSet withoutLinkTo(int leader) {
    VoteSet members = views.installing().none();
    for (int i = 0; i < peers.size(); i++) {
      Peer peer = peers.at(i);
      if (isFresh(peer) && peer.lostLeader == leader) {
        members.add(peers.idAt(i));
      }
    }
    return members;
  }

  // -------- who learns

  private long ownWish() {
    long goal = Math.max(awaited, refreshing);
    long step = goal > log.last() ? Math.min(goal, log.last() + 2L * genesis.window()) : 0;
    return Math.max(step, rule.awaitedConfirmation(confirming, log.last()));
  }

  /** The highest wish of this replica and of learners themselves, or 0: others would echo. */
  public long highestWish() {
    long highest = ownWish();
    for (int i = 0; i < peers.size(); i++) {
      Peer peer = peers.at(i);
      if (isWish(peer, peer.learnUntil)) {
        highest = Math.max(highest, peer.learnUntil);
      }
    }
    return highest;
  }

  /**
   * Whether more instances are waited for: because another view is pending, or by a replica that
   * lost its votes, by its own word or, for the leader, by that of somebody who heard it (RULES 19,
   * 27).
   */
  public boolean somebodyWaits() {
    if (views.pendingOrNull() != null || ownWish() > 0) {
      return true;
    }
    for (int i = 0; i < peers.size(); i++) {
      Peer peer = peers.at(i);
      if (isWish(peer, peer.learnUntil) || isWish(peer, peer.othersLearnUntil)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Whether a view is pending, or a learner told this replica itself, for longer than this without
   * any delivery.
   */
  public boolean waitInVain(long micros) {
    return (views.pendingOrNull() != null || highestWish() > 0)
        && clock.now() - waitingSince > micros;
  }

  /** Whether another replica says that it lost its votes. */
  public boolean isLearning(int replica) {
    Peer peer = peers.of(replica);
    return replica != self && isWish(peer, peer.learnUntil);
  }

  /** More than 4W ahead of this replica is no honest wish, or none that it can help with yet. */
  private boolean isWish(Peer peer, long until) {
    return isFresh(peer) && until > log.last() && until <= log.last() + 4L * genesis.window();
  }
}
