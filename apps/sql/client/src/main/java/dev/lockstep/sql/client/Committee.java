package dev.lockstep.sql.client;

import dev.lockstep.sql.message.SessionMessage.Inquiry;
import dev.lockstep.sql.message.SessionMessage.Report;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.message.Standing;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Knows which replicas run a client's statements, and how far the order has come. Safe for any
 * number of threads.
 */
@NullMarked
final class Committee {
  private static final long INQUIRY_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long FLOOR_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final long CONNECT_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long COMPLAINT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** Longer than the group waits between two complaints of one client. */
  private static final long SUSPICION_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final int LOSSES_MAX = 3;

  private final ReplicatedSqlClient client;
  private final long madeNanos = System.nanoTime();
  private final AtomicLong numbers = new AtomicLong();
  private final Map<Long, Inquiring> inquiries = new ConcurrentHashMap<>();

  /** Until when each replica that has failed a statement comes last. */
  private final Map<Integer, Long> suspects = new ConcurrentHashMap<>();

  /** By replica, the transactions that it has lost one after the other. */
  private final Map<Integer, Losses> losses = new ConcurrentHashMap<>();

  private volatile long slowUntilNanos = madeNanos;
  private volatile long waryUntilNanos = madeNanos;
  private long turn = -1;
  private List<Integer> order = List.of();
  private long complainedNanos = madeNanos - COMPLAINT_NANOS;

  private record Inquiring(
      List<Integer> asked, Map<Integer, Standing> reports, CountDownLatch enough) {}

  private record Losses(int count, long lastNanos) {}

  Committee(ReplicatedSqlClient client) {
    this.client = client;
  }

  /** The network's thread. */
  void onReport(int replica, Report report) {
    Inquiring inquiring = inquiries.get(report.number());
    if (inquiring != null
        && inquiring.asked.contains(replica)
        && inquiring.reports.putIfAbsent(replica, report.standing()) == null) {
      inquiring.enough.countDown();
    }
  }

  /** Tells the replicas that this client still wants its transactions. */
  void keepAlive() {
    client.links().send(client.all(), new Inquiry(0));
  }

  /**
   * A standing whose version covers every commit that was acknowledged before this call: any n-f
   * replicas include a correct one that has acknowledged it. A faulty replica can make the version
   * too high. Null if too few answer.
   */
  @Nullable Standing inquire(long deadline) throws SQLException {
    List<Standing> reports = reports(deadline);
    if (reports.isEmpty()) {
      return null;
    }
    // The (f+1)th highest is no higher than that of a correct replica, and no lower.
    int vouched = reports.size() - 1 - client.faults();
    return new Standing(
        covering(reports),
        sorted(reports, Standing::timeMicros)[vouched],
        sorted(reports, Standing::notified)[vouched],
        0,
        List.of());
  }

  /**
   * A version that covers every commit that was acknowledged before these reports were asked for.
   */
  long covering(List<Standing> reports) {
    return sorted(reports, Standing::version)[
        Math.min(reports.size(), client.all().size() - client.faults()) - 1];
  }

  /** A version that all later inquiries cover, because n-f replicas say that they have it. */
  long settled(List<Standing> reports) {
    return sorted(reports, Standing::version)[
        Math.max(0, reports.size() - (client.all().size() - client.faults()))];
  }

  /** Those of at least n-f replicas; none if fewer answer. */
  List<Standing> reports(long deadline) throws SQLException {
    List<Integer> all = client.all();
    int needed = all.size() - client.faults();
    client.links().awaitConnected(all, madeNanos + CONNECT_NANOS);
    List<Standing> reports =
        ask(all, needed, Math.min(INQUIRY_NANOS, deadline - System.nanoTime()));
    reports.stream()
        .filter(one ->
            reports.stream()
                    .filter(other ->
                        one.turn() == other.turn() && one.replicas().equals(other.replicas()))
                    .count()
                > client.faults())
        .forEach(this::learn);
    return reports;
  }

  /** None unless enough replicas answer within the time. */
  private List<Standing> ask(List<Integer> replicas, int needed, long nanos) throws SQLException {
    long number = numbers.incrementAndGet();
    Inquiring inquiring =
        new Inquiring(replicas, new ConcurrentHashMap<>(), new CountDownLatch(needed));
    inquiries.put(number, inquiring);
    try {
      client.links().send(replicas, new Inquiry(number));
      return inquiring.enough.await(nanos, TimeUnit.NANOSECONDS)
          ? List.copyOf(inquiring.reports.values())
          : List.of();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw SqlErrors.exception("57014", "interrupted while waiting for the replicas");
    } finally {
      inquiries.remove(number);
    }
  }

  private static long[] sorted(List<Standing> reports, ToLongFunction<Standing> value) {
    return reports.stream().mapToLong(value).sorted().toArray();
  }

  /**
   * A version that a statement's members must have. It asks only so many other replicas that they
   * are n-f together: the correct one among those that has an acknowledged commit either reports it
   * here, or is a member and runs the statement after it.
   */
  long floor(List<Integer> members, Group group, long deadline) throws SQLException {
    int needed = client.all().size() - client.faults() - members.size();
    List<Integer> asked =
        candidates().stream().filter(replica -> !members.contains(replica)).limit(needed).toList();
    if (asked.size() == needed && System.nanoTime() - waryUntilNanos > 0) {
      List<Standing> reports =
          ask(asked, needed, Math.min(FLOOR_NANOS, deadline - System.nanoTime()));
      if (reports.size() == needed) {
        return reports.stream().mapToLong(Standing::version).max().orElse(0);
      }
      noteBadReport();
    }
    return fresh(group, deadline).version();
  }

  /**
   * A replica has reported no version, or one that the order has not reached. All are asked for a
   * while.
   */
  void noteBadReport() {
    waryUntilNanos = System.nanoTime() + SUSPICION_NANOS;
  }

  /** Orders a {@link SqlCommand.Pin}. */
  Standing pin(Group group, long transaction, int attempt, long deadline) throws SQLException {
    SqlReply reply = group.call(new SqlCommand.Pin(transaction, attempt), deadline);
    if (!(reply instanceof SqlReply.Pinned pinned)) {
      throw Group.unexpected(reply);
    }
    learn(pinned.standing());
    return pinned.standing();
  }

  /** Like {@link #inquire}, but it asks through the order if it must. */
  Standing fresh(Group group, long deadline) throws SQLException {
    Standing standing = inquire(deadline);
    return standing != null && !order().isEmpty()
        ? standing
        : pin(group, 0, SqlCommand.Pin.NOTHING, deadline);
  }

  private synchronized void learn(Standing standing) {
    if (standing.turn() >= turn) {
      turn = standing.turn();
      order = standing.replicas();
    }
  }

  private synchronized List<Integer> order() {
    return order;
  }

  /**
   * The members that can be reached, in the order in which they serve. It complains of those that
   * are missing from the committee.
   */
  List<Integer> candidates() throws SQLException {
    List<Integer> all = client.all();
    client.links().awaitConnected(all, madeNanos + CONNECT_NANOS);
    suspects.values().removeIf(until -> System.nanoTime() - until > 0);
    List<Integer> candidates = new ArrayList<>();
    for (int replica :
        Stream.concat(order().stream().filter(all::contains), all.stream()).distinct().toList()) {
      if (client.links().isConnected(replica)) {
        candidates.add(replica);
      } else {
        suspect(replica);
      }
      if (suspects.containsKey(replica)) {
        complain(replica);
      }
    }
    candidates.sort(
        Comparator.comparing(replica -> suspects.getOrDefault(replica, madeNanos) - madeNanos));
    return candidates;
  }

  /** Whether a {@link QuickQuery} has lately waited in vain. */
  boolean isSlow() {
    return System.nanoTime() - slowUntilNanos < 0;
  }

  void noteSlow() {
    slowUntilNanos = System.nanoTime() + SLOW_NANOS;
  }

  /** All transactions of this client do without a replica for a while, if they can. */
  void suspect(int replica) {
    suspects.put(replica, System.nanoTime() + SUSPICION_NANOS);
  }

  /**
   * A member has lost a transaction that began at this time. A correct one loses all at once, but a
   * faulty one could go on for ever.
   */
  void noteLoss(int replica, long begunNanos) {
    Losses found =
        losses.merge(
            replica,
            new Losses(1, System.nanoTime()),
            (earlier, next) ->
                begunNanos - earlier.lastNanos > 0
                    ? new Losses(earlier.count + 1, next.lastNanos)
                    : earlier);
    if (found.count > LOSSES_MAX) {
      losses.remove(replica);
      suspect(replica);
    }
  }

  /** A member has kept a transaction until its commit. */
  void noteKept(int replica) {
    losses.remove(replica);
  }

  /**
   * Asks the group to replace a member of the committee, so that all clients turn to the same
   * replicas. It does not wait.
   */
  @SuppressWarnings("FutureReturnValueIgnored")
  private void complain(int replica) throws SQLException {
    synchronized (this) {
      int place = order.indexOf(replica);
      if (place < 0
          || place > client.faults()
          || System.nanoTime() - complainedNanos < COMPLAINT_NANOS) {
        return;
      }
      complainedNanos = System.nanoTime();
    }
    client.group().order(new SqlCommand.Replace(replica));
  }
}
