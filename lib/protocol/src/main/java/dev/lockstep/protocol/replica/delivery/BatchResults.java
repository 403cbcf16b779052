package dev.lockstep.protocol.replica.delivery;

import dev.lockstep.protocol.message.ServiceResult;
import dev.lockstep.protocol.port.Delivery;
import dev.lockstep.protocol.state.ReplyCache;
import dev.lockstep.protocol.view.GroupRule;
import dev.lockstep.protocol.view.View;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * The results of one batch, while the service makes them (RULES 11). A long result loses its bytes
 * as soon as later ones would drive it out of the {@link ReplyCache}.
 *
 * <p>Before version 4 of the rules the cache must end up as if it had been given all bytes. There,
 * a session whose replies the batch may release is counted by itself: its results need not drive
 * out those of others, and an OPEN may return them.
 */
@NullMarked
public final class BatchResults {
  /** Short results always stay. Together they take at most this part of the cache. */
  private static final int SHORT_PART = 4;

  /** Results that drive each other out, by their index, the oldest first. */
  private static final class Rivals {
    final ArrayDeque<Integer> indexes = new ArrayDeque<>();
    long cost;
  }

  /** In place of a session: local results must not decide what becomes of the others. */
  private static final long LOCAL = -1;

  private final Delivery delivery;
  private final int cacheBytes;
  private final List<ServiceResult> results;

  /** By the session if it is counted by itself, and otherwise under 0. */
  private final Map<Long, Rivals> rivals = new HashMap<>();

  private Set<Long> apart = Set.of();
  private long totalCost;

  /** How many results were weighed. None is while all fit. */
  private int weighed;

  /** The last result that can be sent but not held, or -1. */
  private int unholdable = -1;

  /** The size is {@code limits.replyCacheBytes}. */
  public BatchResults(Delivery delivery, int cacheBytes) {
    this.delivery = delivery;
    this.cacheBytes = cacheBytes;
    results = new ArrayList<>(delivery.commands().size());
  }

  /** Takes the result of the next request. */
  public void add(ServiceResult result) {
    results.add(result);
    totalCost += cost(result);
    if (totalCost > cacheBytes && weighed == 0) {
      apart = sessionsApart();
    }
    while (totalCost > cacheBytes && weighed < results.size()) {
      weigh(weighed++);
    }
  }

  /** How many requests have their results. */
  public int size() {
    return results.size();
  }

  /** In the order of the requests. */
  public List<ServiceResult> all() {
    return results;
  }

  private void weigh(int index) {
    ServiceResult result = results.get(index);
    if (result.bytes().length() > cacheBytes) {
      drop(index);
    } else if (cost(result) > cacheBytes && !result.isLocal()) {
      if (unholdable >= 0) {
        drop(unholdable);
      }
      unholdable = index;
    } else {
      long session = delivery.commands().get(index).session();
      Rivals its =
          rivals.computeIfAbsent(
              result.isLocal() ? LOCAL : apart.contains(session) ? session : 0,
              any -> new Rivals());
      its.indexes.add(index);
      its.cost += cost(result);
      while (its.cost > cacheBytes) {
        int oldest = its.indexes.remove();
        its.cost -= cost(results.get(oldest));
        drop(oldest);
      }
    }
  }

  private void drop(int index) {
    ServiceResult result = results.get(index);
    int share = cacheBytes / SHORT_PART / delivery.commands().size();
    if (result.bytes().length() > Math.max(share, ReplyCache.OVERHEAD_BYTES)) {
      results.set(index, result.dropped());
    }
  }

  private Set<Long> sessionsApart() {
    View view = delivery.view();
    if (view == null || GroupRule.RESULTS_COUNT_TOGETHER.holdsIn(view)) {
      return Set.of();
    }
    Set<Long> sessions = new HashSet<>(delivery.disturbed());
    Map<Long, Integer> counts = new HashMap<>();
    for (Delivery.Command command : delivery.commands()) {
      if (counts.merge(command.session(), 1, Integer::sum) > view.limits().sessionWindow()) {
        sessions.add(command.session());
      }
    }
    return sessions;
  }

  private static long cost(ServiceResult result) {
    return (long) ReplyCache.OVERHEAD_BYTES + result.bytes().length();
  }
}
