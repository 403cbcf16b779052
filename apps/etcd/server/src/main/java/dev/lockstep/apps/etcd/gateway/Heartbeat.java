package dev.lockstep.apps.etcd.gateway;

import dev.lockstep.apps.etcd.proto.Command;
import dev.lockstep.apps.etcd.proto.StoreStatus;
import dev.lockstep.apps.etcd.proto.Tick;
import dev.lockstep.apps.etcd.store.EtcdError;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Asks the store for its status once a second. That finds revisions whose hints were lost, and
 * shows whether there is a quorum. While leases exist or history waits to be freed the question is
 * ordered, because both advance only with batches. It also renews the subscription to hints.
 */
@NullMarked
final class Heartbeat {
  private static final long PERIOD_MICROS = 1_000_000;
  private static final long MIN_PAUSE_MICROS = 5_000;
  private static final long RENEWAL_NANOS = TimeUnit.SECONDS.toNanos(15);

  private final StoreClient store;
  private final ScheduledExecutorService loop;
  private final WatchHub hub;
  private final CompletableFuture<Void> firstAnswer = new CompletableFuture<>();

  // Confined to the loop. There is no next beat while a question is in flight.
  private @Nullable ScheduledFuture<?> next;
  private boolean isHurried;
  private boolean needsBatches;
  private long subscribedAt = System.nanoTime() - RENEWAL_NANOS;

  Heartbeat(StoreClient store, ScheduledExecutorService loop, WatchHub hub) {
    this.store = store;
    this.loop = loop;
    this.hub = hub;
  }

  CompletableFuture<Void> start() {
    loop.execute(this::beat);
    return firstAnswer;
  }

  /** Brings the next beat forward. For any thread. */
  void hurry() {
    loop.execute(() -> {
      if (next != null && next.cancel(false)) {
        beat();
      } else {
        isHurried = true;
      }
    });
  }

  void subscribeIfDue() {
    if (isRenewalDue()) {
      hurry();
    }
  }

  private boolean isRenewalDue() {
    return hub.watcherCount() > 0 && System.nanoTime() - subscribedAt >= RENEWAL_NANOS;
  }

  private void beat() {
    next = null;
    isHurried = false;
    long known = store.revision();
    boolean subscribes = isRenewalDue();
    boolean isOrdered = subscribes || needsBatches;
    Command.Builder tick = Command.newBuilder().setTick(Tick.newBuilder().setSubscribe(subscribes));
    (isOrdered ? store.write(tick) : store.read(tick))
        .whenCompleteAsync(
            (reply, failure) -> {
              long pause = PERIOD_MICROS;
              if (failure == null) {
                firstAnswer.complete(null);
                if (reply.getRevision() < known) {
                  hub.rewind(reply.getRevision());
                }
                subscribedAt = subscribes ? System.nanoTime() : subscribedAt;
                pause = pauseAfter(reply.getStatus(), isOrdered);
              } else if (Calls.error(failure) == EtcdError.PERMISSION_DENIED) {
                firstAnswer.complete(null);
                hub.denyAll();
              }
              next = loop.schedule(this::beat, isHurried ? 0 : pause, TimeUnit.MICROSECONDS);
            },
            loop);
  }

  private long pauseAfter(StoreStatus status, boolean wasOrdered) {
    needsBatches =
        !status.getImporting()
            && (status.getLeases() > 0 || status.getSweeping() || status.getHistoryExpires());
    if (!needsBatches) {
      return PERIOD_MICROS;
    } else if (status.getSweeping() || !wasOrdered) {
      return MIN_PAUSE_MICROS;
    } else if (status.getLeases() == 0) {
      return PERIOD_MICROS;
    }
    return Math.min(PERIOD_MICROS, status.getNextExpiryMicros() + MIN_PAUSE_MICROS);
  }
}
