package dev.lockstep.replica.execution;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.replica.execution.ServiceWork.Query;
import dev.lockstep.replica.execution.ServiceWork.Throttled;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The unordered reads that wait for the service. Identities are served round-robin, each in the
 * order of arrival, except those that {@link ReadAccounts} holds back.
 *
 * <p>A read that is held back for long is answered BUSY, so that its client does not order it. It
 * keeps its place: if it were dropped, newer reads of the same identity could overtake each of its
 * retries. Times are in nanoseconds. Not thread-safe.
 */
@NullMarked
final class ReadQueue {
  /** The wait after which a held read is answered BUSY. By default clients order it at 200 ms. */
  static final long BUSY_AFTER_NANOS = 50_000_000;

  /** How often the reads of an identity that is held back are checked against that wait. */
  static final long CHECK_NANOS = 20_000_000;

  /** Reads of one identity that keep their place after BUSY. Further ones are dropped. */
  static final int MAX_KEPT = 256;

  /** An identity floods while more of its reads than this wait after BUSY. */
  static final int FLOOD_READS = 32;

  private record Arrival(Query query, long time) {}

  /** The reads of one identity; never empty. */
  private static final class Backlog {
    final ClientId client;

    /** Reads that were answered BUSY, by the digest that their retries have too. */
    final Map<Digest, Query> kept = new LinkedHashMap<>();

    /** Reads that arrived after those. */
    final ArrayDeque<Arrival> recent = new ArrayDeque<>(2);

    long checkAt;

    Backlog(ClientId client) {
      this.client = client;
    }

    Query removeFirst() {
      if (kept.isEmpty()) {
        return recent.remove().query();
      }
      Iterator<Query> oldest = kept.values().iterator();
      Query query = oldest.next();
      oldest.remove();
      return query;
    }
  }

  private final ReadAccounts accounts;
  private final Consumer<Throttled> throttled;

  /** Each backlog is also in exactly one of {@link #ready} and {@link #held}. */
  private final Map<ClientId, Backlog> backlogs = new HashMap<>();

  private final ArrayDeque<Backlog> ready = new ArrayDeque<>();
  private final PriorityQueue<Backlog> held =
      new PriorityQueue<>(Comparator.comparingLong(backlog -> backlog.checkAt));

  /**
   * Creates an empty queue.
   *
   * @param throttled receives the reads that are to be answered BUSY
   */
  ReadQueue(ReadAccounts accounts, Consumer<Throttled> throttled) {
    this.accounts = accounts;
    this.throttled = throttled;
  }

  /** Adds a read. A retry takes the place of its first copy, since it may name another replier. */
  void add(Query query, long now) {
    Backlog backlog = backlogs.get(query.client());
    if (backlog == null) {
      backlog = new Backlog(query.client());
      backlogs.put(query.client(), backlog);
      ready.add(backlog);
    }
    Query earlier =
        backlog.kept.isEmpty() ? null : backlog.kept.replace(query.request().digest(), query);
    if (earlier == null) {
      backlog.recent.add(new Arrival(query, now));
    } else {
      throttled.accept(new Throttled(earlier, true));
    }
  }

  /** Removes and returns the next read that may run, or null if there is none. */
  @Nullable Query poll(long now) {
    while (!held.isEmpty() && held.element().checkAt <= now) {
      ready.add(held.remove());
    }
    for (Backlog backlog = ready.poll(); backlog != null; backlog = ready.poll()) {
      long delay = accounts.delay(backlog.client, now);
      if (delay == 0) {
        return serve(backlog);
      }
      hold(backlog, delay, now);
    }
    return null;
  }

  private Query serve(Backlog backlog) {
    if (backlog.kept.size() > FLOOD_READS) {
      accounts.onFlood(backlog.client);
    }
    Query query = backlog.removeFirst();
    if (backlog.kept.isEmpty() && backlog.recent.isEmpty()) {
      backlogs.remove(backlog.client);
    } else {
      ready.add(backlog);
    }
    return query;
  }

  private void hold(Backlog backlog, long delay, long now) {
    while (!backlog.recent.isEmpty() && now - backlog.recent.element().time() >= BUSY_AFTER_NANOS) {
      Query query = backlog.recent.remove().query();
      boolean isKept =
          backlog.kept.size() < MAX_KEPT
              && backlog.kept.putIfAbsent(query.request().digest(), query) == null;
      throttled.accept(new Throttled(query, !isKept));
    }
    backlog.checkAt = now + Math.min(delay, CHECK_NANOS);
    held.add(backlog);
  }

  /** The time until {@link #poll} is due: 0 for now, {@link Long#MAX_VALUE} if no read waits. */
  long nanosUntilDue(long now) {
    if (!ready.isEmpty()) {
      return 0;
    }
    return held.isEmpty() ? Long.MAX_VALUE : Math.max(0, held.element().checkAt - now);
  }

  /** Drops all reads. */
  void dropAll() {
    for (Backlog backlog : backlogs.values()) {
      backlog.kept.values().forEach(query -> throttled.accept(new Throttled(query, true)));
      backlog.recent.forEach(arrival -> throttled.accept(new Throttled(arrival.query(), true)));
    }
    backlogs.clear();
    ready.clear();
    held.clear();
  }
}
