package dev.lockstep.protocol.replica.catchup;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.replica.facts.DecisionLog;
import dev.lockstep.protocol.replica.facts.Early;
import dev.lockstep.protocol.replica.facts.Handover;
import dev.lockstep.protocol.replica.facts.Peers;
import dev.lockstep.protocol.replica.facts.Slot;
import dev.lockstep.protocol.replica.facts.Sources;
import dev.lockstep.protocol.replica.facts.Timeouts;
import dev.lockstep.protocol.replica.facts.Window;
import dev.lockstep.protocol.replica.kernel.Clock;
import dev.lockstep.protocol.replica.kernel.DeliveryListener;
import dev.lockstep.protocol.replica.kernel.Outbox;
import dev.lockstep.protocol.replica.kernel.Timers;
import dev.lockstep.protocol.replica.requests.PooledRequest;
import dev.lockstep.protocol.replica.requests.RequestPool;
import dev.lockstep.protocol.rules.ProgressRule;
import dev.lockstep.protocol.view.Genesis;
import dev.lockstep.protocol.view.QuorumSystem;
import dev.lockstep.protocol.view.ViewHistory;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;

/**
 * Brings this replica forward by decisions when it is behind (RULES 24): a bounded number of
 * FETCH_DECISIONS is under way, for different ranges, spread over the peers that claim to have
 * them; the next one leaves as soon as one is answered, so that a laggard gains on a group that
 * decides at full speed.
 *
 * <p>Who was only slow has the requests from their clients. It asks for decisions without bodies,
 * and then for the bodies that it lacks; once it lacked any, for whole decisions, which saves the
 * second question.
 *
 * <p>Decisions prove themselves, so a source can only be useless: silent, slow, or without what it
 * claims. It is replaced after {@link #patience} and shunned for a while, longer each time.
 */
public final class DecisionFetcher implements DeliveryListener {
  /** Decisions asked for at a time. */
  private static final int RANGE = 64;

  /**
   * Fewer are not asked for while there are more than can be kept: with each delivery there is room
   * for one, and a laggard that asked for one at a time would stay one.
   */
  private static final int LEAST_RANGE = RANGE / 2;

  /** Bytes asked for at a time. */
  private static final int RANGE_BYTES = 1 << 20;

  /** Questions under way. */
  private static final int OUTSTANDING = 4;

  /** How much longer than a single answer a whole range may take. */
  private static final int RANGE_PATIENCE = 4;

  /** What one peer was asked for. */
  private static final class Range {
    final long from;
    final long to;
    final int source;
    final long since;
    final boolean hasBodies;
    long next;

    /** When its source last brought a decision of it. */
    long heardAt;

    Range(long from, long to, int source, long since, boolean hasBodies) {
      this.from = from;
      this.to = to;
      this.source = source;
      this.since = since;
      this.hasBodies = hasBodies;
      next = from;
      heardAt = since;
    }
  }

  private final int self;
  private final Genesis genesis;
  private final ViewHistory views;
  private final Clock clock;
  private final Outbox out;
  private final DecisionLog log;
  private final Window window;
  private final Early early;
  private final RequestPool pool;
  private final Timeouts timeouts;
  private final Handover handover;
  private final long fetchPeriodMicros;
  private final CatchUpPatience catchUp;
  private final Sources sources;
  private final RangeTimes times = new RangeTimes();
  private final ProgressRule rule;
  private final Archives archives;
  private final long patienceMicros;
  private final List<Range> ranges = new ArrayList<>();
  private boolean catching;

  /** Bodies had to be asked for since this replica fell behind. */
  private boolean lackedBodies;

  /** Up to here nothing was missing when it was looked last, and nothing can be since. */
  private long complete;

  private long nextLook;

  /** Nobody was ahead at the last look. */
  private boolean wasLevel;

  private long deliveredAt;

  /** When no distant peer was ahead for the last time. */
  private long levelAt = Long.MIN_VALUE;

  /**
   * @param fetchPeriodMicros how long to wait before it is looked again what is missing
   * @param statusPeriodMicros how often peers speak of themselves
   */
  public DecisionFetcher(
      int self,
      Genesis genesis,
      ViewHistory views,
      Clock clock,
      Outbox out,
      DecisionLog log,
      Window window,
      Early early,
      RequestPool pool,
      Timeouts timeouts,
      Handover handover,
      ProgressRule rule,
      long fetchPeriodMicros,
      long statusPeriodMicros) {
    this.self = self;
    this.genesis = genesis;
    this.views = views;
    this.clock = clock;
    this.out = out;
    this.log = log;
    this.window = window;
    this.early = early;
    this.pool = pool;
    this.timeouts = timeouts;
    this.handover = handover;
    this.rule = rule;
    this.fetchPeriodMicros = fetchPeriodMicros;
    catchUp = new CatchUpPatience(clock, rule, statusPeriodMicros);
    patienceMicros = 4 * fetchPeriodMicros;
    sources = new Sources(self, views, clock, patienceMicros);
    archives = new Archives(self, views, clock, sources, Peers.FRESH_PERIODS * statusPeriodMicros);
  }

  public void start() {
    nextLook = clock.now() + fetchPeriodMicros;
    // Nobody had a chance to send anything yet.
    deliveredAt = clock.now();
    catchUp.onInReach();
  }

  public long nextDeadline() {
    // The timer of STATUS calls it too, which is often enough while nobody is ahead.
    long next = wasLevel ? Timers.NEVER : nextLook;
    for (Range range : ranges) {
      next = Math.min(next, deadline(range));
    }
    return next;
  }

  /** The peer says itself how far it is. */
  public void onClaim(int from, long lastDelivered) {
    archives.onLast(from, lastDelivered);
    sources.onHeard(from);
    if (lastDelivered > log.last() + 2L * genesis.window()) {
      pump();
    }
  }

  /** A message shows that the peer has delivered at least this. */
  public void onHint(int from, long lastDelivered) {
    sources.onHeard(from);
    if (lastDelivered > archives.lastOf(from)) {
      archives.onLast(from, lastDelivered);
      if (ranges.size() < OUTSTANDING && lastDelivered > log.last() + 2L * genesis.window()) {
        pump();
      }
    }
  }

  /** Asks for as much as may be under way, if this replica is behind. */
  private void pump() {
    long last = log.last();
    long target = archives.highest();
    if (target <= last) {
      catching = false;
      lackedBodies = false;
      times.clear();
      return;
    }
    if (!catching && target <= last + 2L * genesis.window()) {
      return;
    }
    catching = true;
    long end = Math.min(target, early.lookahead());
    while (ranges.size() < OUTSTANDING) {
      long from = firstMissing(Math.max(last, complete) + 1, end);
      complete = from - 1;
      if (from > end || end < target && end - from + 1 < LEAST_RANGE) {
        return;
      }
      int source = sources.choose(id -> archives.has(id, from) && mayGive(id, from));
      if (source < 0) {
        return;
      }
      askFrom(source, from, Math.min(end, from + RANGE - 1));
    }
  }

  private void askFrom(int source, long from, long end) {
    Batch decided = decidedOrNull(from);
    if (decided != null) {
      lackedBodies = true;
      ask(source, from, from, placesWithoutBodies(decided));
    } else if (!lackedBodies && from <= pendingUpTo()) {
      ask(source, from, endOfGap(from, Math.min(end, pendingUpTo())), Bytes.EMPTY);
    } else {
      ask(source, from, endOfGap(from, end), null);
    }
  }

  /** How far what is pending here without gaps reaches, if batches are like the last one. */
  private long pendingUpTo() {
    DecisionLog.Entry last = log.entryOrNull(log.last());
    int each = last == null ? 1 : Math.max(1, Request.commands(last.bodies()));
    return log.last() + (pool.proposableCount() + each - 1) / each;
  }

  private Bytes placesWithoutBodies(Batch decided) {
    PooledRequest[] named = pool.named(decided);
    BitSet places = new BitSet();
    for (int i = 0; i < named.length; i++) {
      places.set(i, named[i].requestOrNull() == null);
    }
    return new Bytes(places.toByteArray());
  }

  private long firstMissing(long from, long end) {
    long t = from;
    while (t <= end) {
      Range range = rangeOf(t);
      if (range != null) {
        t = range.to + 1;
      } else if (isHeld(t)) {
        t++;
      } else {
        return t;
      }
    }
    return t;
  }

  private long endOfGap(long from, long end) {
    long t = from;
    while (t < end
        && rangeOf(t + 1) == null
        && !early.hasDecision(t + 1)
        && decidedOrNull(t + 1) == null) {
      t++;
    }
    return t;
  }

  private Range rangeOf(long instance) {
    for (Range range : ranges) {
      if (range.next <= instance && instance <= range.to) {
        return range;
      }
    }
    return null;
  }

  private boolean isHeld(long instance) {
    Batch decided = decidedOrNull(instance);
    return decided == null ? early.hasDecision(instance) : pool.hasAllBodies(decided);
  }

  private Batch decidedOrNull(long instance) {
    Slot slot = instance <= log.last() ? null : window.slotOrNull(instance);
    return slot == null ? null : slot.decidedValueOrNull();
  }

  /** What is above the horizon has to be kept meanwhile. */
  private boolean mayGive(int source, long instance) {
    return instance <= window.horizon() || early.hasRoom(source);
  }

  private void ask(int source, long from, long to, Bytes bodiesOrNull) {
    Range range = new Range(from, to, source, clock.now(), !Bytes.EMPTY.equals(bodiesOrNull));
    times.onAsked(source, from, clock.now());
    ranges.add(range);
    sources.onAsked(source);
    out.send(source, new Message.FetchDecisions(from, to, RANGE_BYTES, bodiesOrNull));
  }

  /**
   * How long a source may say nothing. On a busy machine all take longer, and whoever shuns them
   * for it has nobody left to ask.
   */
  private long patience(int source) {
    return rule.patienceWithSource(
        timeouts.lossAfter(source, patienceMicros),
        Math.min(times.quickest(), timeouts.longest() / 2));
  }

  private long deadline(Range range) {
    long patience = patience(range.source);
    return Math.min(range.heardAt + patience, range.since + RANGE_PATIENCE * patience);
  }

  /** A good decision came from the peer, asked for or not. */
  public void onDecision(int from, long instance) {
    boolean lacksBodies = decidedOrNull(instance) != null && !isHeld(instance);
    for (Range range : ranges) {
      if (range.source == from
          && range.from <= instance
          && instance <= range.to
          && !(lacksBodies && range.hasBodies)) {
        range.next = Math.max(range.next, instance + 1);
        range.heardAt = clock.now();
      }
    }
    if (lacksBodies && catching) {
      complete = 0;
      pump();
    }
  }

  /** Ends a question; what it did not bring is missing again. */
  private void remove(Iterator<Range> current) {
    current.remove();
    complete = 0;
  }

  /** The peer sent something that is no decision although it says so. */
  public void onFalseDecision(int from) {
    for (Iterator<Range> each = ranges.iterator(); each.hasNext(); ) {
      if (each.next().source == from) {
        remove(each);
        sources.onAnswered(from);
      }
    }
    sources.shun(from);
    pump();
  }

  public void onFetched(int from, Message.Fetched fetched) {
    times.onAnswered(from, fetched, clock.now());
    for (Iterator<Range> each = ranges.iterator(); each.hasNext(); ) {
      Range range = each.next();
      if (range.source == from && range.from == fetched.from()) {
        remove(each);
        sources.onAnswered(from);
        sources.onHeard(from);
        archives.onRange(from, fetched.first(), fetched.lastDelivered());
        if (range.next > range.from || fetched.lastDelivered() < range.from) {
          sources.onUseful(from);
        } else {
          sources.shun(from);
        }
        pump();
        return;
      }
    }
  }

  /**
   * Whether peers of which one is correct say that the next decision is gone, and nothing came
   * forward for a while, or too little.
   */
  public boolean isOutOfReach() {
    return isStuck() || isTrickling();
  }

  private boolean isStuck() {
    long pause = clock.now() - deliveredAt;
    return isDropped()
        && pause > patienceMicros
        && !(catchUp.toleratesPause(pause) && archives.anybodyClaimed(log.last() + 1));
  }

  /** Whether they have said so for a long time, whatever was delivered meanwhile. */
  public boolean isTrickling() {
    return isDropped() && views.certified().byzantine() && catchUp.isOver();
  }

  private boolean isDropped() {
    if (archives.droppedBy(views.installing(), log.last() + 1).hasOneCorrect()) {
      return true;
    }
    QuorumSystem former = handover.formerOrNull();
    return former != null && archives.droppedBy(former, log.last() + 1).hasOneCorrect();
  }

  /** Whether all who are ahead say that the next decision is gone, but for those who are silent. */
  public boolean isGone() {
    return !archives.anybodyHas(log.last() + 1) && isStuck();
  }

  /** The transfer of the installed state has taken so long, which another one would take too. */
  public void onTransferred(long micros) {
    catchUp.onTransferred(micros);
  }

  /** This replica goes on from somewhere else. */
  private void restart() {
    ranges.clear();
    complete = 0;
    sources.forgetQuestions();
    sources.pardonAll();
    deliveredAt = clock.now();
    catchUp.onAdopted();
    catching = true;
    pump();
  }

  @Override
  public void onAdopted(long instance) {
    restart();
  }

  /** Something was delivered: there may be room to ask for more. */
  @Override
  public void onDelivered() {
    deliveredAt = clock.now();
    if (catching && ranges.size() < OUTSTANDING) {
      pump();
    }
  }

  public void onTime() {
    if (!isDropped()) {
      catchUp.onInReach();
    }
    boolean look = clock.now() >= nextLook;
    boolean expired = expire();
    if (look) {
      nextLook = clock.now() + fetchPeriodMicros;
      wasLevel = archives.highest() <= log.last();
      catchUp.onProgress(archives.reachedByOneCorrect(), log.last());
      if (wasLevel && !timeouts.distances().isLocal()) {
        levelAt = clock.now();
      }
      complete = 0;
      // A peer is ahead and nothing happens: what would bring this replica forward was lost.
      catching |=
          clock.now() - Math.max(deliveredAt, levelAt) >= timeouts.lossAfter(fetchPeriodMicros);
    }
    if (look || expired) {
      pump();
    }
  }

  private boolean expire() {
    boolean any = false;
    for (Iterator<Range> each = ranges.iterator(); each.hasNext(); ) {
      Range range = each.next();
      if (clock.now() < deadline(range)) {
        continue;
      }
      remove(each);
      sources.onAnswered(range.source);
      any = true;
      if (range.next <= range.to && log.last() < range.to) {
        sources.shun(range.source);
        times.onLate(range.source);
        out.count(Event.SOURCE_REPLACED, range.source);
      }
    }
    return any;
  }
}
