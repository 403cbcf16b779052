package dev.lockstep.protocol.replica.requests;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.rules.ProgressRule;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Finds out whether late requests are the leader's fault (RULES 43). A client can make its requests
 * late by withholding them, or their predecessors, from the leader. So while a trial is open, this
 * replica forwards requests as they arrive, and times them from when the leader must be able to
 * propose them. Times are in microseconds.
 */
@NullMarked
public final class LeaderTrial {
  /** Requests forwarded in one period at most. */
  static final int PER_PERIOD = 1_000;

  /** A trial starts over after so many periods, which bounds what it remembers. */
  static final int PERIODS = 10;

  private final RequestPool pool;
  private final ProgressRule rule;
  private final ClientWaits all = new ClientWaits();
  private final ClientWaits proven = new ClientWaits();

  /** Forwarded, and still without enough vouches. */
  private final Set<Digest> forwarded = new HashSet<>();

  /** By request: since when the leader must have it. */
  private final Map<Digest, Long> knownSince = new HashMap<>();

  /** By session: since when the leader must have had all its delivered requests. */
  private final Map<Long, Long> prefixSince = new HashMap<>();

  /** How many periods the open trial has begun, or 0. */
  private int periods;

  private int allowance;
  private boolean hasBacklog;

  public LeaderTrial(RequestPool pool, ProgressRule rule) {
    this.pool = pool;
    this.rule = rule;
  }

  /** This period's waits since the requests arrived here. */
  public ClientWaits all() {
    return all;
  }

  /** This period's waits that the leader answers for. */
  public ClientWaits proven() {
    return proven;
  }

  /** Begins a period, with or without a trial. */
  public void nextPeriod(boolean isOpen) {
    all.clear();
    proven.clear();
    periods = isOpen ? periods % PERIODS + 1 : 0;
    allowance = isOpen ? PER_PERIOD : 0;
    hasBacklog = periods == 1 && rule.triesBacklog();
    if (periods <= 1) {
      forwarded.clear();
      knownSince.clear();
      prefixSince.clear();
    }
  }

  /** A request has become authentic here. Returns whether to forward it to all. */
  public boolean forwards(Request request, long now) {
    if (allowance == 0 || !pool.isPending(request.digest()) || !forwarded.add(request.digest())) {
      return false;
    }
    allowance--;
    onVouch(request, now);
    return true;
  }

  /**
   * What to forward of the requests that were pending when the trial opened. Later ones may wait
   * behind them for longer than the trial lasts (trace F63).
   */
  public List<Request> takeBacklog(long now) {
    if (!hasBacklog) {
      return List.of();
    }
    hasBacklog = false;
    List<Request> backlog = new ArrayList<>();
    for (Request request : pool.pending.firstOfEach(PER_PERIOD / 2)) {
      if (forwards(request, now)) {
        backlog.add(request);
      }
    }
    return backlog;
  }

  /** Another member has vouched for the request. */
  public void onVouch(Request request, long now) {
    if (!forwarded.isEmpty() && forwarded.contains(request.digest())) {
      PooledRequest entry = pool.index.getOrNull(request.digest());
      if (entry != null
          && entry.isPending()
          && (entry.lane == null || entry.lane.open)
          && pool.vouches.reachedLeader(entry)) {
        forwarded.remove(request.digest());
        knownSince.putIfAbsent(request.digest(), now);
      }
    }
  }

  /**
   * The request is about to be delivered.
   *
   * @param expected how long it may have waited
   */
  public void onDelivery(PooledRequest entry, long now, long expected) {
    Request request = entry.request;
    long waited = entry.isPending() ? now - entry.pendingSinceMicros : 0;
    all.add(request.client(), waited > expected, rule.weight(waited));
    if (periods == 0) {
      return;
    }
    Long known = knownSince.remove(request.digest());
    long since = known == null ? now : known;
    if (request.session() != 0) {
      since = prefixSince.merge(request.session(), since, Math::max);
    }
    // A greylisted client waits for more vouches, which is not the leader's doing.
    if (known != null && !pool.greylisting().isGreylisted(request.client(), now)) {
      proven.add(request.client(), now - since > expected, rule.weight(now - since));
    }
  }
}
