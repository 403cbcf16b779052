package dev.lockstep.protocol.replica.catchup;

import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Signals;
import dev.lockstep.protocol.replica.facts.DecisionLog;
import dev.lockstep.protocol.replica.facts.Peers;
import dev.lockstep.protocol.replica.facts.Regency;
import dev.lockstep.protocol.replica.facts.Timeouts;
import dev.lockstep.protocol.replica.facts.Voice;
import dev.lockstep.protocol.replica.facts.Window;
import dev.lockstep.protocol.replica.kernel.Clock;
import dev.lockstep.protocol.replica.kernel.DeliveryListener;
import dev.lockstep.protocol.replica.kernel.Outbox;
import dev.lockstep.protocol.replica.kernel.RegencyListener;
import dev.lockstep.protocol.replica.kernel.Resends;
import dev.lockstep.protocol.replica.requests.RequestPool;
import dev.lockstep.protocol.view.PeerTable;
import dev.lockstep.protocol.view.ViewHistory;
import java.util.List;

/**
 * Says periodically how far this replica is, and has what a peer lacks by its own STATUS said to it
 * again (RULES 24). What one peer can make this replica send per STATUS period is bounded.
 */
public final class StatusExchange implements DeliveryListener, RegencyListener {
  /** Of so many STATUS of an idle group one is sent; fewer than {@link Peers#FRESH_PERIODS}. */
  static final int IDLE_PERIODS = 3;

  private static final class Helped {
    /** Its last word; null before the first. */
    Message.Status said;

    /** When the peer was helped last, in microseconds. */
    long at = Long.MIN_VALUE / 2;

    /** What it had delivered by its last word, and since when it says that. */
    long lastDelivered = -1;

    long standsSince;
  }

  private final ViewHistory views;
  private final Clock clock;
  private final Outbox out;
  private final DecisionLog log;
  private final Window window;
  private final RequestPool pool;
  private final Regency regency;
  private final Voice voice;
  private final Peers peers;
  private final Timeouts timeouts;
  private final List<Resends> regencyResends;
  private final Resends votes;
  private final DecisionServer server;
  private final long periodMicros;
  private final PeerTable<Helped> helped;
  private long nextStatus;

  /** What was said to all last, or null, and how often it was left out since. */
  private Message.Status said;

  private int leftOut;

  /** The last delivered instance when STATUS was sent last. */
  private long lastDeliveredAtStatus;

  /**
   * @param regencyResends who repeats what belongs to the change of regency, in this order
   * @param votes repeats votes and proposals
   * @param periodMicros how often STATUS is sent
   */
  public StatusExchange(
      ViewHistory views,
      Clock clock,
      Outbox out,
      DecisionLog log,
      Window window,
      RequestPool pool,
      Regency regency,
      Voice voice,
      Peers peers,
      Timeouts timeouts,
      List<Resends> regencyResends,
      Resends votes,
      DecisionServer server,
      long periodMicros) {
    this.views = views;
    this.clock = clock;
    this.out = out;
    this.log = log;
    this.window = window;
    this.pool = pool;
    this.regency = regency;
    this.voice = voice;
    this.peers = peers;
    this.timeouts = timeouts;
    this.regencyResends = List.copyOf(regencyResends);
    this.votes = votes;
    this.server = server;
    this.periodMicros = periodMicros;
    helped = views.perPeer(id -> new Helped());
  }

  public void start() {
    nextStatus = clock.now();
  }

  public long nextDeadline() {
    return nextStatus;
  }

  /**
   * A STATUS that is late shows that this replica did not get to run: then the others may have
   * spoken, and it has not heard them yet (RULES 36).
   */
  public void noteLateness() {
    if (clock.now() > nextStatus) {
      timeouts.onTook(clock.now() - nextStatus);
    }
  }

  public void onTime() {
    if (clock.now() >= nextStatus) {
      nextStatus = clock.now() + periodMicros;
      server.onPeriod();
      lastDeliveredAtStatus = log.last();
      if (++leftOut >= IDLE_PERIODS || !isIdle()) {
        send();
      }
    }
  }

  /** Sends STATUS to all. */
  public void send() {
    leftOut = 0;
    said = status();
    out.broadcast(said);
  }

  /** Whether nothing is under way, and nobody has anything to learn from anybody. */
  private boolean isIdle() {
    for (int peer : out.others()) {
      if (!peers.isFresh(peer) || !isTrueHere(helped.of(peer).said)) {
        return false;
      }
    }
    return isTrueHere(said)
        && !peers.somebodyWaits()
        && regency.isSynced()
        && window.size() == 0
        && pool.pendingCount() == 0;
  }

  private boolean isTrueHere(Message.Status wordOrNull) {
    return wordOrNull != null && wordOrNull.equals(status(wordOrNull.clockMicros()));
  }

  private Message.Status status() {
    return status(Math.max(0, clock.wall()));
  }

  private Message.Status status(long clockMicros) {
    long wish = Math.max(voice.learnUntil(), voice.joinsAfter());
    return new Message.Status(
        views.certified().id(),
        regency.installed(),
        regency.asked(),
        regency.isSynced(),
        log.last(),
        Signals.orWish(peers.signals(regency.self()), wish),
        peers.othersLearnUntil(),
        clockMicros);
  }

  /** A peer speaks of itself; what it lacks is said again, at most twice per period. */
  public void onStatus(int from, Message.Status status) {
    Helped peer = helped.of(from);
    peer.said = status;
    if (clock.now() - peer.at < periodMicros / 2) {
      return; // no refusal: its word was heard, only the help waits
    }
    peer.at = clock.now();
    // Far away, a STATUS that crosses the votes of a new instance is no sign of a loss.
    boolean isLevel =
        timeouts.distances().roundTrip(from) > 0 && status.lastDelivered() >= log.last();
    if (status.lastDelivered() != peer.lastDelivered || isLevel) {
      peer.lastDelivered = status.lastDelivered();
      peer.standsSince = clock.now();
    }
    long lossAfter = timeouts.lossAfter(from, periodMicros);
    Resends.Lack lack =
        new Resends.Lack(
            from,
            status.regency(),
            status.synced(),
            status.lastDelivered(),
            clock.now() - lossAfter);
    regencyResends.forEach(each -> each.resend(lack));
    // What one lacks that has just caught up came when it could not use it.
    if (clock.now() - peer.standsSince < lossAfter && status.lastDelivered() < log.last()) {
      return; // it moves on: what it lacks is on its way, or waits to be read
    }
    // A peer that lacks what was delivered a period ago did not just happen to look too early.
    if (status.lastDelivered() < lastDeliveredAtStatus) {
      server.push(from, status.lastDelivered());
    }
    votes.resend(lack);
  }

  /** The sender of a STOPDATA had not delivered more than this when it sent it. */
  public void noteLastDelivered(int from, long lastDelivered) {
    if (lastDelivered >= 0 && lastDelivered < lastDeliveredAtStatus) {
      server.push(from, lastDelivered);
    }
  }

  /** The channel to the peer was made anew; what was sent on the old one may be lost. */
  public void onReconnect(int peer) {
    out.send(peer, status());
    Resends.Lack lack =
        new Resends.Lack(peer, regency.installed(), false, peers.lastDelivered(peer), clock.now());
    votes.resend(lack);
    regencyResends.forEach(each -> each.resend(lack));
  }

  /** After a SYNC: whoever is behind its prefix hears at once what it lacks. */
  @Override
  public void onSynced(List<Batch> values) {
    for (int peer : out.others()) {
      if (peers.isFresh(peer) && peers.lastDelivered(peer) < log.last()) {
        server.push(peer, peers.lastDelivered(peer));
      }
    }
  }

  @Override
  public void onDelivered() {
    peers.learnersWaitAnew();
  }
}
