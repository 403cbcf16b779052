package dev.lockstep.replica.execution;

import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.port.Delivery;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Accounts for the service time that unordered reads take, per client identity. While other
 * identities have work, the expensive reads of one identity get a tenth of the time, and those of
 * all identities together half of it. Cheap reads cost nothing, and an identity that is alone never
 * waits.
 *
 * <p>Each account is a token bucket, stored as the time at which its debt is paid. All times are in
 * nanoseconds of one monotonic clock. Not thread-safe.
 */
@NullMarked
final class ReadAccounts {
  /** The part of each command's cost that is free. Round-robin is fair enough for such reads. */
  static final long FREE_NANOS = 20_000;

  /** What other threads spend to encode, encrypt and send one byte of a result. */
  static final long NANOS_PER_BYTE = 4;

  /** A cost is paid after this multiple of it has passed. */
  private static final int IDENTITY_FACTOR = 10;

  /** The same for an identity that sends reads much faster than they are served. */
  private static final int FLOOD_FACTOR = 50;

  private static final int TOTAL_FACTOR = 2;

  /**
   * Debt that causes no wait: 100 ms of service time. Cost is elapsed time, because a service may
   * block, so this must also absorb a garbage collection in the middle of a cheap read.
   */
  static final long BURST_NANOS = 1_000_000_000;

  /** The longest wait after any read, well below the default timeout of a call. */
  static final long MAX_WAIT_NANOS = 10_000_000_000L;

  /**
   * An identity counts as having work for this long after the service last did some for it. This
   * must exceed the round trip of a client that is far away, or that the reads already slow down.
   */
  static final long ACTIVE_NANOS = 1_000_000_000;

  private static final long NEVER = Long.MIN_VALUE / 2;

  /** Only identities with recent expensive reads have an entry. */
  private final Map<ClientId, Long> paidAt = new HashMap<>();

  private long totalPaidAt = NEVER;
  private long sweptAt = NEVER;

  /** The identity whose read is being executed, if it floods. */
  private @Nullable ClientId flooding;

  /** The identity that had work last, when that was, and when any other identity last had work. */
  private @Nullable ClientId latest;

  private long latestAt = NEVER;
  private long otherAt = NEVER;

  /** The service executes this batch. */
  void onBatch(Delivery delivery, long now) {
    for (Delivery.Command command : delivery.commands()) {
      onWork(command.client(), now);
    }
  }

  /** The service executes an ordered command of this identity. */
  void onWork(ClientId client, long now) {
    if (!client.equals(latest)) {
      latest = client;
      otherAt = latestAt;
    }
    latestAt = now;
  }

  /** The service executed a read of one or more commands between the two times. */
  void onRead(ClientId client, int commands, int resultBytes, long start, long end) {
    long cost = end - start + NANOS_PER_BYTE * resultBytes - FREE_NANOS * commands;
    if (cost > 0) {
      charge(client, cost, start, end);
    }
    flooding = null;
    // Identities that are all in debt do not hold each other back: the service would stand idle.
    if (overdraft(client, end) <= 0) {
      onWork(client, end);
    }
  }

  /**
   * The identity's next read is served while many more are held back. Receiving and refusing those
   * is work too, so that read costs more.
   */
  void onFlood(ClientId client) {
    flooding = client;
  }

  private void charge(ClientId client, long cost, long start, long end) {
    long own = Math.max(start, paidAt.getOrDefault(client, start));
    long total = Math.max(start, totalPaidAt);
    if (othersActiveUntil(client) <= start) {
      // Time that nobody else wanted does not add up.
      own = Math.min(own, start + BURST_NANOS);
      total = Math.min(total, start + BURST_NANOS);
    }
    long limit = end + BURST_NANOS + MAX_WAIT_NANOS;
    totalPaidAt = Math.min(limit, total + TOTAL_FACTOR * cost);
    own = Math.min(limit, own + (client.equals(flooding) ? FLOOD_FACTOR : IDENTITY_FACTOR) * cost);
    paidAt.put(client, totalPaidAt > end + BURST_NANOS ? Math.max(own, totalPaidAt) : own);
    if (end - sweptAt > BURST_NANOS) {
      sweptAt = end;
      paidAt.values().removeIf(time -> time <= end);
    }
  }

  /** How long the identity's next read must wait, as far as is known now; 0 if it may run. */
  long delay(ClientId client, long now) {
    return Math.max(0, Math.min(overdraft(client, now), othersActiveUntil(client) - now));
  }

  private long overdraft(ClientId client, long now) {
    Long time = paidAt.get(client);
    return time == null ? 0 : time - BURST_NANOS - now;
  }

  private long othersActiveUntil(ClientId client) {
    return (client.equals(latest) ? otherAt : latestAt) + ACTIVE_NANOS;
  }

  /** The number of identities that have an account. */
  int size() {
    return paidAt.size();
  }
}
