package dev.lockstep.protocol.replica.catchup;

import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.port.VoteStorage;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.replica.facts.Cost;
import dev.lockstep.protocol.replica.facts.DecisionLog;
import dev.lockstep.protocol.replica.facts.PeerCosts;
import dev.lockstep.protocol.replica.kernel.Outbox;
import dev.lockstep.protocol.rules.TransferRule;
import dev.lockstep.protocol.view.PeerTable;
import dev.lockstep.protocol.view.ViewHistory;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * Gives decisions to peers that are behind: pushed a few at a time, or as answers to
 * FETCH_DECISIONS, from memory or from storage. What one peer can have is bounded in bytes per
 * second, in questions per STATUS period and in reads of the storage at the same time.
 */
public final class DecisionServer {
  /** Most decisions in one answer. */
  private static final int RANGE = 256;

  /** Most bytes in one answer, but for a single decision. */
  private static final int BYTES = 4 << 20;

  /** Decisions pushed to one peer per STATUS period. */
  private static final int PUSHED = 32;

  /**
   * Their bytes. All who are ahead push the same, mostly to one who is only busy; for what is
   * larger it asks one of them.
   */
  static final int PUSHED_BYTES = 128 << 10;

  /** Reads of the storage for one peer at the same time. */
  private static final int READS = 8;

  /** A decision may be asked for in two halves: without bodies, then with those that lack. */
  private static final int HALVES = 2;

  private static final class Peer {
    /** Decisions that may still be pushed to it in this period. */
    int pushesLeft = PUSHED;

    long pushedBytes;

    /** Its questions for which storage is being read. */
    final List<Message.FetchDecisions> reads = new ArrayList<>();

    /** Decisions up to here were sent in this period: not again unless it asks. */
    long pushedUpTo;

    /** It asks for what it needs itself. */
    boolean asks;

    /** Halves of decisions that it may be given before they count as given again. */
    long due;

    /** The last one that {@link #due} knows of. */
    long counted;
  }

  private final ViewHistory views;
  private final Outbox out;
  private final DecisionLog log;
  private final PeerCosts costs;
  private final VoteStorage storage;
  private final TransferRule rule;
  private final PeerTable<Peer> peers;

  public DecisionServer(
      ViewHistory views,
      Outbox out,
      DecisionLog log,
      PeerCosts costs,
      VoteStorage storage,
      TransferRule rule) {
    this.views = views;
    this.out = out;
    this.log = log;
    this.costs = costs;
    this.storage = storage;
    this.rule = rule;
    peers = views.perPeer(id -> new Peer());
  }

  /** A STATUS period begins. */
  void onPeriod() {
    peers.forEachState(peer -> {
      peer.pushesLeft = PUSHED;
      peer.pushedUpTo = 0;
      peer.pushedBytes = 0;
      peer.asks = false;
    });
  }

  /** Sends a peer that is a little behind the decisions above {@code from}, but no long bodies. */
  void push(int other, long from) {
    Peer peer = peers.of(other);
    if (peer.asks) {
      return;
    }
    for (long t = Math.max(1, Math.max(from, peer.pushedUpTo) + 1);
        t <= lastFor(other) && peer.pushesLeft > 0 && mayBePushed(other);
        t++, peer.pushesLeft--) {
      DecisionLog.Entry entry = inMemoryOrNull(t);
      if (entry == null || peer.pushedBytes + entry.bytes() > PUSHED_BYTES) {
        return;
      }
      peer.pushedBytes += entry.bytes();
      send(other, entry, entry.bodies().stream().filter(Request::isShort).toList());
      peer.pushedUpTo = t;
    }
  }

  private DecisionLog.Entry inMemoryOrNull(long instance) {
    DecisionLog.Entry entry = log.entryOrNull(instance);
    return entry == null && rule.givesPassedDecisions() ? log.passedOrNull(instance) : entry;
  }

  private boolean isOnlyStored(long instance) {
    return instance >= log.firstGivable()
        ? instance < log.first()
        : rule.givesPassedDecisions() && log.isPassedAndMayBeStored(instance);
  }

  private long lastFor(int other) {
    return Math.min(log.last(), views.lastInstanceOf(other));
  }

  private boolean mayHave(int other) {
    return costs.has(other, Cost.ANSWERED_BYTES)
        && (isDue(peers.of(other)) || costs.has(other, Cost.BYTES_GIVEN_AGAIN));
  }

  /** Pushes leave half of each budget to the peer's questions, which alone bring long bodies. */
  private boolean mayBePushed(int other) {
    return costs.hasPlenty(other, Cost.ANSWERED_BYTES)
        && (isDue(peers.of(other)) || costs.hasPlenty(other, Cost.BYTES_GIVEN_AGAIN));
  }

  /**
   * Whether the peer was given fewer decisions than there are. Which ones does not matter: a
   * laggard asks for several ranges at a time, and gets parts of them in any order.
   */
  private boolean isDue(Peer peer) {
    long givable = log.last() - log.firstGivable() + 1;
    peer.due = Math.min(HALVES * givable, peer.due + HALVES * (log.last() - peer.counted));
    peer.counted = log.last();
    return peer.due > 0;
  }

  /**
   * How many decisions storage may be asked for now. What it brings was granted by then, so no more
   * than is due, less what others under way may bring; or one range that counts as given again.
   */
  private long mostRead(int other) {
    Peer peer = peers.of(other);
    if (peer.reads.size() >= READS) {
      return 0;
    }
    return peer.reads.isEmpty() && costs.has(other, Cost.BYTES_GIVEN_AGAIN)
        ? RANGE
        : peer.due / HALVES - (long) peer.reads.size() * RANGE;
  }

  private void answer(int other, DecisionLog.Entry entry, Message.FetchDecisions fetch) {
    List<Request> bodies = entry.bodies();
    if (fetch.bodiesOrNull() != null) {
      BitSet places = BitSet.valueOf(fetch.bodiesOrNull().array()).get(0, bodies.size());
      bodies = places.stream().mapToObj(bodies::get).toList();
    }
    send(other, entry, bodies);
  }

  /** Its bytes count whole, whatever is left out: it may have been read from storage. */
  private void send(int other, DecisionLog.Entry entry, List<Request> bodies) {
    costs.owe(other, Cost.ANSWERED_BYTES, entry.bytes());
    Peer peer = peers.of(other);
    if (isDue(peer)) {
      peer.due -= bodies.size() < entry.bodies().size() ? 1 : HALVES;
    } else {
      costs.givenAgain(other, entry.bytes());
    }
    out.send(other, new Message.Decision(entry.batch(), entry.certificate(), bodies));
    out.count(Event.DECISION_PUSHED, other);
  }

  public void onFetch(int sender, Message.FetchDecisions fetch) {
    Peer peer = peers.of(sender);
    if (!costs.charge(sender, Cost.QUESTION)) {
      return;
    }
    if (fetch.from() < 1 || fetch.to() < fetch.from()) {
      out.count(Event.OVER_BUDGET, sender);
      return;
    }
    peer.asks = true;
    long from = fetch.from();
    // Written so that no sum can overflow.
    long to = fetch.to() - from < RANGE ? fetch.to() : from + RANGE - 1;
    to = Math.min(to, lastFor(sender));
    int bytes = Math.max(1, Math.min(fetch.bytes(), BYTES));
    if (!mayHave(sender)) {
      out.count(Event.OVER_BUDGET, sender);
    } else if (from <= to && isOnlyStored(from)) {
      long most = mostRead(sender);
      if (most > 0) {
        peer.reads.add(fetch);
        storage.readDecisions(sender, from, Math.min(to, from + most - 1), bytes);
      } else {
        out.count(Event.OVER_BUDGET, sender);
      }
      return;
    } else {
      long sent = 0;
      long t = from;
      for (; t <= to && mayHave(sender); t++) {
        DecisionLog.Entry entry = inMemoryOrNull(t);
        if (entry == null || (sent > 0 && sent + entry.bytes() > bytes)) {
          break;
        }
        sent += entry.bytes();
        answer(sender, entry, fetch);
      }
      finish(sender, from, t);
      return;
    }
    finish(sender, from, from);
  }

  /**
   * Storage read decisions for a peer. They were granted when it asked: if what it was given from
   * memory meanwhile counted against them, a laggard with a small budget would never get the ones
   * that it needs first.
   */
  public void onRead(int requester, long from, List<Record.Decided> decisions) {
    Peer peer = peers.ofOrNull(requester);
    Message.FetchDecisions fetch =
        peer == null
            ? null
            : peer.reads.stream().filter(each -> each.from() == from).findFirst().orElse(null);
    if (fetch == null) {
      return;
    }
    peer.reads.remove(fetch);
    long t = from;
    for (Record.Decided decided : decisions) {
      if (decided.batch().instance() != t) {
        break;
      }
      answer(
          requester,
          DecisionLog.Entry.of(decided.batch(), decided.certificate(), decided.bodies()),
          fetch);
      t++;
    }
    finish(requester, from, t);
  }

  private void finish(int to, long from, long next) {
    boolean byzantine = views.certified().byzantine();
    long first = rule.firstReported(log.firstGivable(), log.firstAhead(), byzantine);
    out.send(to, new Message.Fetched(from, next, first, lastFor(to)));
  }
}
